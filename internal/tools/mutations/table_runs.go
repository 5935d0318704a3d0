package main

// This file has the mutations for the rules of the test harness that keep a run from passing by accident, and from
// reporting the crash of a node that the harness itself stopped. doc.go explains the columns of a row.

func init() {
	// toy makes a row for a test of package cmd. Such tests run the harness on small toy stores.
	toy := func(test, name, file, from, to string) mutation { return by("cmd", test, "Run: "+name, file, from, to) }
	add([]mutation{
		toy("TestToyCrashes", "a crash fails it.", "consistency/report/failures.go", `Allowed: c.Allowed`, `Allowed: true`),
		toy("TestToyCrashes", "a kill is no crash.", processGo, `p.doomed.Store(true)`, ``),
		toy("TestToyPower", "what a node writes as it starts is not its data.", "harness/internal/cluster/disks.go", `ds.startupWrites[id] += d.Writes() - before`, `_ = before`),
		by("harness/internal/checks", "TestFinalReadsEmptyAQueue", "Run: a queue is read until it is empty.", finalReadsGo, `p == workload.Finished`, `true`),
		toy("TestToyOwnWorkload", "an operation that the adapter cannot generate fails it.", "harness/internal/adapterproc/process.go", `cmp.Or(p.ended, p.failed)`, `p.ended`),
		by("harness/internal/workload", "TestScripts", "Run: a stream is read to its end.", "harness/internal/workload/scripts_streams.go", `s.nextOffset(r) > s.from[op.Key] &&`, `false &&`),
		by("harness/internal/workload", "TestScripts", "Run: a watch resumes after the last revision that it received.", "harness/internal/workload/scripts_streams.go", `max(s.from, latest+1)`, `max(s.from, latest)`),
		by("harness/internal/workload", "TestScripts", "Run: a lock that may be held is unlocked.", "harness/internal/workload/scripts_locks.go", `r.Outcome == history.Info || `, ``),
		by("harness/internal/cluster", "TestInterruptIsNoCrash", "Run: an interrupt excuses only a polite exit.", "harness/internal/cluster/crash.go", `(record.Polite || !record.ByItself) &&`, ``),
		by(nemesisPackage, "TestInsideCountsWhatAFaultEncloses", "Run: an operation that was called before a fault is not inside it.", "harness/internal/nemesis/inside.go", `called < since`, `since < 0`),
		by("kvstores", "TestKvtxnValidatesRanges", "Run: kvtxn validates the range of a scan.", "kvstores/kvtxn_log.go", `return r.has(key) }`, `return false && r.has(key) }`),
		by("faultnet", "TestFaultsOutlastTheFailover", "Run: faults outlast the failover.", planGo, `p.draw(r.fault)+longer(0)`, `p.draw(r.fault)`),
		by("harness/internal/disk", "TestStrictFollowsFsync", "Run: under the strict rule, an fsync of a file commits no name.", "harness/internal/disk/disk_linux.go", `d.commitChangesOf(n)`, `d.commitJournal()`),
	})
}
