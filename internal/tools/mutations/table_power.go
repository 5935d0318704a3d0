package main

// This file has the mutations for the rules of simulated power failures, in which a FUSE file system undoes what
// no fsync covered, and of shrinking the list of faults of a failed run. The tests of power failures need
// /dev/fuse. doc.go explains the columns of a row.

func init() {
	// disk makes a row about the file system. file lacks the suffix _linux.go.
	disk := func(name, file, from, to string) mutation {
		return by("harness/internal/disk", "TestAgainstReference", name, "harness/internal/disk/"+file+"_linux.go", from, to)
	}
	add([]mutation{
		disk("Power: an fsync makes contents durable.", "disk", `d.markSynced(n)`, ``),
		disk("Power: an fsync commits the names.", "disk", "d.commitOldest(len(d.journal))\n\td.commitContents()", `d.commitContents()`),
		disk("Power: an fsync commits the truncations of other files.", "disk", `d.commitContents()`, ``),
		disk("Power: a file that replaces another is flushed.", "names", `d.flushFile(moved)`, ``),
		disk("Power: a rewritten file is flushed when it is closed.", "handle", `f.disk.flushFile(h.inode)`, ``),
		disk("Power: a block is saved before its first change only.", "contents", `v.blocks[at]; saved {`, `v.blocks[at]; saved && false {`),
		disk("Power: truncated blocks come back.", "contents", `c.saveData(latest, from, to)`, `c.saveData(latest, to, to)`),
		disk("Power: names are restored newest first.", "journal", `slices.Backward(d.journal)`, `slices.All(d.journal)`),
		by(nemesisPackage, "TestPowerLosesWhatKillKeeps", "Power: the startup counts as synced.", clusterGo, `c.disks.sync()`, ``),
		by("harness/internal/shrink", "TestShrinkWithUnreliableRuns", "Shrink: one lucky run drops no fault.", "harness/internal/shrink/shrink.go", `need--`, `need = 0`),
	})
}
