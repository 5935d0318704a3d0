package main

func init() { add(streamRules) }

// scanned is a rule of the analyses of streams, watches, queues and ids.
func scanned(test, name, file, from, to string) mutation {
	return by("models", test, name, "models/"+file+".go", from, to)
}

var streamRules = []mutation{
	scanned("TestStreamReference", "Scan: a failed send explains no record.", "ledger", `l.h.Outcome(m.op) != history.Fail`, `true`),
	scanned("TestStreamReference", "Scan: a pending send explains one record.", "ledger", `c.used+1, true`, `c.used, true`),
	scanned("TestPlantedScans", "Scan: offsets follow real time.", "when", `z.last.tag, z.precedes(op, z.last.op)`, `0, false`),
	scanned("TestStreamReference", "Scan: a poll from an offset skips nothing before its first record.", "stream", `(k > 0 || pass.from != noOffset)`, `k > 0`),
	scanned("TestStreamReference", "Scan: a log is drained only after the last send.", "stream", `last.precede(s.when, pass.empty)`, `true`),
	scanned("TestStreamReference", "Scan: a pending poll may move its group.", "stream", ` && !s.jumps[membership{pass.group, p}]`, ``),
	scanned("TestStreamReference", "Scan: a subscriber may be rebalanced between polls.", "stream_decode", `case c.shared:`, `case false:`),
	scanned("TestWatchReference", "Scan: a watch resumes at the requested revision.", "watch", `cmp.Or(x.from, from), to`, `from, to`),
	scanned("TestWatchReference", "Scan: a bookmark covers its own revision.", "watch", `all[k].offset <= to`, `all[k].offset < to`),
	scanned("TestPlantedScans", "Scan: a lease may delete a watched key.", "ledger", ` || l.expires && value == tombstone`, ``),
	scanned("TestMonotonicReference", "Scan: snowflake ids grow only per client.", "monotonic", `if perClient {`, `if false {`),
	scanned("TestMonotonicReference", "Scan: reading a growing number may repeat it.", "monotonic", `if op.In {`, `if true {`),
	scanned("TestRedeliveryReference", "Scan: an unacknowledged element must be redelivered.", "redelivery", `held && !expired`, `held`),
	scanned("TestRedeliveryReference", "Scan: a pending dequeue may hold an element.", "redelivery", `n > q.hidden,`, `n > 0,`),
	scanned("TestMisnumberedLog", "Scan: a log that contradicts itself stays a violation.", "log_positions", ` || !isStream(b)`, ``),
	by("", "TestRequire", "Require: a success during a fault returns before it ends.", "require.go", `calls.Return(i) <= p.To`, `true`),
	by("", "TestRequire", "Require: a violation stays one.", "require.go", `v.Kind == Violation || v.Kind == Unknown`, `v.Kind == Unknown`),
}
