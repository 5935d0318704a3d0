package main

// This file has the mutations for the rules of pinyon probe that prevent false positives: it must not report a
// store for what the store never promised, or for its rate limits. probing and probeDir are in table_probe.go.
// doc.go explains the columns of a row.

var _ = add([]mutation{
	probing("TestS3MayInvertReadsDuringAPut", "Probe: S3 does not claim linearizability.",
		probeDir+"s3.go", `f.Claimed = q.name != s3Unclaimed`, `f.Claimed = true`),
	probing("TestS3MayInvertReadsDuringAPut", "Probe: S3's other guarantees allow a new-old inversion.",
		probeDir+"s3.go", `const s3Level = "regular"`, `const s3Level = "linearizable"`),
	probing("TestS3MustNotReadStaleDuringAPut", "Probe: a read during a put must not be stale.",
		probeDir+"s3_reads.go", `a.judgeReads(s3Level)`, `a.judgeReads(anyLag)`),
	probing("TestGaleraIsSerializableOnlyOnOneNode", "Probe: Galera does not claim serializability across nodes.",
		probeDir+"sql_cluster.go", `everywhere.unclaimed = true`, `everywhere.unclaimed = false`),
	probing("TestGaleraIsSerializableOnlyOnOneNode", "Probe: serializability on one node is tested on one node.",
		probeDir+"sql_cluster.go", `endpoints[:1]`, `endpoints`),
	probing("TestTwoWinnersBreakAWeakerPromiseToo", "Probe: compare-and-set is held to a weaker promise too.",
		probeDir+"kv.go", "f = promised\n\t\t\t\tf.Claimed = true", "f = promised\n\t\t\t\tf.Claimed = false"),
	probing("TestALimitOnEachKeyLeavesNothingUntested", "Probe: a key rests after the store throttled its writes.",
		probeDir+"pacing.go", `t.limits.hasKeyLimit = true`, `t.limits.hasKeyLimit = false`),
	probing("TestARacerThatWasDroppedAtRandomTestsNothing", "Probe: an overloaded store's 429 decides no race.",
		probeDir+"pacing.go", `t.overloaded() || `, ``),
})
