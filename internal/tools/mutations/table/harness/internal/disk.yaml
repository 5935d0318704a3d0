- rule: "Disk: a failed call is not performed."
  file: calls.go
  old: 'if err := (*hook)(call); err != nil {'
  new: 'if err := (*hook)(call); err != nil && false {'
  test: TestFailedCallsHaveNoEffect

- rule: "Disk: data that was cut off does not come back among new data."
  file: contents_linux.go
  old: 'journaled.zero(file, size, math.MaxInt64)'
  new: ''
  test: TestTearAgainstReference

- rule: "Power: a block is saved before its first change only."
  file: contents_linux.go
  old: 'v.blocks[at]; saved {'
  new: 'v.blocks[at]; saved && false {'
  test: TestAgainstReference

- rule: "Power: truncated blocks come back."
  file: contents_linux.go
  old: 'c.saveData(latest, from, to)'
  new: 'c.saveData(latest, to, to)'
  test: TestAgainstReference

- rule: "Disk: a file with a hard link elsewhere is not damaged."
  file: damage.go
  old: 'links != namesInside[inode] ||'
  new: 'links < namesInside[inode] ||'
  test: TestDamageStaysInside

- rule: "Disk: a spared file is not damaged."
  file: damage.go
  old: ' || slices.Contains(s.Spared, c.path)'
  new: ''
  test: TestDamageChoosesFiles

- rule: "Power: an fsync makes contents durable."
  file: disk_linux.go
  old: 'd.markSynced(n)'
  new: ''
  test: TestAgainstReference

- rule: "Power: an fsync commits the names."
  file: disk_linux.go
  old: "d.commitOldest(len(d.journal))\n\td.commitContents()"
  new: 'd.commitContents()'
  test: TestAgainstReference

- rule: "Power: an fsync commits the truncations of other files."
  file: disk_linux.go
  old: 'd.commitContents()'
  new: ''
  test: TestAgainstReference

- rule: "Run: under the strict rule, an fsync of a file commits no name."
  file: disk_linux.go
  old: 'd.commitChangesOf(n)'
  new: 'd.commitJournal()'
  test: TestStrictFollowsFsync

- rule: "Disk: a mapped page keeps its data."
  file: handle_linux.go
  old: 'failure != nil && !mapped'
  new: 'failure != nil'
  test: TestFailedWriteBackKeepsMappedPages

- rule: "Disk: a write that partly fits is cut short."
  file: handle_linux.go
  old: 'fitting == 0 ||'
  new: 'fitting >= 0 ||'
  test: TestRefusedAllocations

- rule: "Power: a rewritten file is flushed when it is closed."
  file: handle_linux.go
  old: 'f.disk.flushFile(h.inode)'
  new: ''
  test: TestAgainstReference

- rule: "Power: names are restored newest first."
  file: journal_linux.go
  old: 'slices.Backward(d.journal)'
  new: 'slices.All(d.journal)'
  test: TestAgainstReference

- rule: "Power: a file that replaces another is flushed."
  file: names_linux.go
  old: 'd.flushFile(moved)'
  new: ''
  test: TestAgainstReference

- rule: "Disk: restoring an unchanged file is no effect."
  file: rollback.go
  old: 'if whole && now.size == old.size'
  new: 'if whole && now.size != old.size'
  test: TestRollBackRestoresAChangedFile

- rule: "Disk: a write within the file's last block needs no space."
  file: space_linux.go
  old: 'max(from-from%blockSize, roundUpToBlock(known))'
  new: 'max(from, known)'
  test: TestRefusedAllocations

- rule: "Disk: preallocated blocks need no space."
  file: space_linux.go
  old: 'known := d.preallocated[h.inode.id]'
  new: 'known := int64(0)'
  test: TestRefusedAllocations

- rule: "Disk: a lost sector gets its synced contents back."
  file: tear_linux.go
  old: 'c.durable.block(s.at - within)[within:]'
  new: 'zeroBlock[within:]'
  test: TestTearAgainstReference

- rule: "Disk: by default, appended data survives only as a prefix."
  file: tear_linux.go
  old: 'cutOff || p.appended && !survives[i]'
  new: 'cutOff && p.appended'
  test: TestAppendedPiecesSurviveOnlyAsAPrefix

- rule: "Disk: by default, a new block is not torn."
  file: tear_linux.go
  old: 'strict || !isNew:'
  new: 'true || !isNew:'
  test: TestTearAgainstReference

- rule: "Disk: a torn file keeps its synced size."
  file: tear_linux.go
  old: 'size := c.durable.size'
  new: 'size := int64(0)'
  test: TestTearAgainstReference

- rule: "Disk: a torn file keeps its sectors in order."
  file: tear_linux.go
  old: 'if how == Reordered || len(pieces) == 1 {'
  new: 'if true {'
  test: TestTearAgainstReference
