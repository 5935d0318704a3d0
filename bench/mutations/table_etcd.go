package main

const changesGo = "oracles/changes.go"

// These rules say which operations need a revision of their own.
var _ = add([]mutation{
	by("oracles", "TestEtcdNoOpsKeepTheRevision", "etcd: a no-op is ordered as a read.", changesGo, `seen.Read[i] = true`, `seen.Read[i] = v.Read[i]`),
	by("oracles", "TestEtcdNoOpsKeepTheRevision", "etcd: a delete that found its key is a write.", changesGo, `seen.Read[i] = false`, `seen.Read[i] = true`),
	by("oracles", "TestEtcdNoOpsKeepTheRevision", "etcd: a pending delete may have removed the key.", changesGo, `free && unsure[del.key]`, `free && unsure[-1]`),
	by("oracles", "TestEtcdNoOpsKeepTheRevision", "etcd: a pending delete needs a free revision.", changesGo, `free := !shared ||`, `free := true ||`),
	by("oracles", "TestEtcdAcceptsACorrectStore", "etcd: either of two tied deletes may be the write.", changesGo, `claims[del.revision] > 1`, `true`),
	by("oracles", "TestEtcdNoOpsKeepTheRevision", "etcd: a cas does not hide a wrong mod_revision.", factsGo, `return pair[1], true`, `return pair[1], false`),
	by("oracles", "TestEtcdNoOpsKeepTheRevision", "etcd: a read may name a cas that rewrote its value.", factsGo, `v.Read[i] && !rewrites ||`, `v.Read[i] ||`),
})
