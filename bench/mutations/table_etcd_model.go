package main

// This file has the rules of the model etcd about compactions, and about fields at their zero value.

const (
	etcdGo             = "models/etcd.go"
	etcdCompactionTest = "TestEtcdCompactionsOnlyAdvance"
	etcdZeroTest       = "TestEtcdFieldsAtTheirZeroValue"
)

var _ = add([]mutation{
	by("internal/pipeline", etcdCompactionTest, "etcd compacts a revision only once.", etcdGo,
		`s.Compacted < in.Revision &&`, `s.Compacted <= in.Revision &&`),
	by("internal/pipeline", etcdCompactionTest, "A range cannot read a revision before a compaction.", etcdGo,
		` || in.Revision != 0 && in.Revision < s.Compacted`, ``),
	by("internal/pipeline", etcdZeroTest, "Lease 0 is no lease.", "models/etcd_decode.go",
		`op.Lease = unlessZero(field.Value)`, `op.Lease = field.Value`),
	by("internal/pipeline", etcdZeroTest, "A revision or version of 0 was not recorded.", "models/etcd_zero.go",
		`return m.Value == history.Int(0) && countsFromOne(m.Key)`, `return false`),
	by("internal/pipeline", etcdZeroTest, "A store that starts at revision 0 cannot return to it.", etcdGo,
		`ok = ok && next.Revision == 0`, ``),
})
