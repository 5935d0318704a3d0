package main

const etcdNoOpsTest = "TestEtcdNoOpsKeepTheRevision"

// These rules say which operations need a revision of their own.
var _ = add([]mutation{
	by("oracles", etcdNoOpsTest, "etcd: a no-op is ordered as a read.", designOrderGo,
		`seen.Read[op] = seen.Read[op] || idle && !n.Info[op]`, `_, _ = op, idle`),
	by("oracles", etcdNoOpsTest, "etcd: a pending delete may have removed the key.", designOrderGo,
		`if !hasRival || !restarts`, `if !hasRival || true || !restarts`),
	by("oracles", "TestEtcdAcceptsACorrectStore", "etcd: either of two tied deletes may be the write.", designOrderGo,
		`mayBeIdle[op] = mayBeIdle[op] && tied[op]`, `mayBeIdle[op] = false`),
})
