package main

// This file has the mutations for the faults of the disk: torn writes, damage to files, slow and failing calls, and
// triggers on calls. Most of their tests need /dev/fuse. doc.go explains the columns of a row.

func init() {
	disk := func(test, name, file, from, to string) mutation {
		return by("harness/internal/disk", test, "Disk: "+name, "harness/internal/disk/"+file+".go", from, to)
	}
	nemesis := func(test, name, file, from, to string) mutation {
		return by(nemesisPackage, test, "Disk: "+name, nemesisPackage+"/"+file+".go", from, to)
	}
	const tear = "TestTearAgainstReference"
	const space = "TestRefusedAllocations"
	add([]mutation{
		disk(tear, "a lost sector gets its synced contents back.", "tear_linux",
			`c.durable.block(s.at - within)[within:]`, `zeroBlock[within:]`),
		disk(tear, "data that was cut off does not come back among new data.", "contents_linux",
			`journaled.zero(file, size, math.MaxInt64)`, ``),
		disk(tear, "by default, appended data survives only as a prefix.", "tear_linux",
			`cutOff || p.appended && !survives[i]`, `cutOff && p.appended`),
		disk(tear, "by default, a new block is not torn.", "tear_linux", `strict || !isNew:`, `true || !isNew:`),
		disk("TestLargeWriteIsOneCall", "the hooks see a write once.", "calls", `if call.continued {`, `if false {`),
		disk("TestFailedWriteBackKeepsMappedPages", "a mapped page keeps its data.", "handle_linux",
			`failure != nil && !mapped`, `failure != nil`),
		disk(tear, "a torn file keeps its synced size.", "tear_linux", `size := c.durable.size`, `size := int64(0)`),
		disk(tear, "a torn file keeps its sectors in order.", "tear_linux",
			`if how == Reordered || len(pieces) == 1 {`, `if true {`),
		disk("TestFailedCallsHaveNoEffect", "a failed call is not performed.", "calls",
			`if err := (*hook)(call); err != nil {`, `if err := (*hook)(call); err != nil && false {`),
		disk(space, "a write within the file's last block needs no space.", "space_linux",
			`max(from-from%blockSize, roundUpToBlock(known))`, `max(from, known)`),
		disk(space, "preallocated blocks need no space.", "space_linux",
			`known := d.preallocated[h.inode.id]`, `known := int64(0)`),
		disk(space, "a write that partly fits is cut short.", "handle_linux", `fitting == 0 ||`, `fitting >= 0 ||`),
		disk("TestHooksTellMappedWrites", "writes of mapped pages are recognized.", "handle_linux",
			`in.WriteFlags&fuse.WRITE_CACHE != 0`, `false`),
		disk("TestReadDuringWriteLeavesNoStalePage", "opening a file that is being written keeps its pages.",
			"cache_linux", `return fuse.FOPEN_KEEP_CACHE`, `return fuse.FOPEN_KEEP_CACHE & 0`),
		disk("TestDamageStaysInside", "a file with a hard link elsewhere is not damaged.", "damage",
			`links != namesInside[inode] ||`, `links < namesInside[inode] ||`),
		disk("TestDamageChoosesFiles", "a spared file is not damaged.", "damage",
			` || slices.Contains(s.Spared, c.path)`, ``),
		disk("TestRollBackRestoresAChangedFile", "restoring an unchanged file is no effect.", "rollback",
			`if whole && now.size == old.size`, `if whole && now.size != old.size`),
		nemesis("TestFaultsOnAHeldWrite", "a kill drops the held write, and a torn power failure gets it.",
			"disktriggers", `(tears || call.Mapped)`, `(!tears || call.Mapped)`),
		nemesis("TestSlowAndFailingCalls", "an I/O error excuses the node.", "faults_disk",
			`excuse() // before`, `_ = excuse // before`),
		nemesis("TestDamageIsDurable", "a power failure does not undo damage.", "faults_disk",
			`h.cluster.SettleDisk(h.node)`, ``),
	})
}
