package main

// This file has the rules of the model etcd about compactions, and about fields at their zero value.

const (
	etcdGo             = "models/etcd.go"
	etcdCompactionsGo  = "models/etcd_compactions.go"
	etcdCompactionTest = "TestEtcdCompactionsOnlyAdvance"
	etcdZeroTest       = "TestEtcdFieldsAtTheirZeroValue"
)

var _ = add([]mutation{
	by("internal/pipeline", etcdCompactionTest, "etcd compacts a revision only once.", etcdCompactionsGo,
		`byRevision[c.revision] = c`, ``),
	by("internal/pipeline", etcdCompactionTest, "A range cannot read a compacted revision.", etcdCompactionsGo,
		`revisionRequests(s, store, "range")`, `revisionRequests(s, store, "")`),
	by("internal/pipeline", etcdCompactionTest, "A compaction keeps its own revision.", etcdCompactionsGo,
		`r.revision < c.revision`, `r.revision <= c.revision`),
	by("internal/pipeline", "TestEtcdCompactionsAreNoWrites", "A compaction is no version.", etcdGo,
		`case "range", "compact", "defragment":`, `case "compact": return false; case "range", "defragment":`),
	by("internal/pipeline", "TestEtcdCompactionsAreNoWrites", "A stale replica may miss a compaction.",
		"engine/spec/spec.go", `proof == nil && isLinearizable &&`, `(proof == nil || isLinearizable) &&`),
	by("internal/pipeline", etcdZeroTest, "Lease 0 is no lease.", "models/etcd_decode.go",
		`op.Lease = unlessZero(field.Value)`, `op.Lease = field.Value`),
	by("internal/pipeline", etcdZeroTest, "A revision or version of 0 was not recorded.", "models/etcd_zero.go",
		`return m.Value == history.Int(0) && countsFromOne(m.Key)`, `return false`),
	by("internal/pipeline", etcdZeroTest, "A store that starts at revision 0 cannot return to it.", etcdGo,
		`ok = ok && next.Revision == 0`, ``),
})
