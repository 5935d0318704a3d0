package oracles

// zooKeeper: every response carries the zxid of the last transaction that the
// server had applied; a write's own, for a write.
func zooKeeper() builtin {
	const doc = `Orders ZooKeeper operations by zxid, the last transaction seen.
On a tie, the write comes before the read. Use with the level ordered-sequential, which
ZooKeeper guarantees: reads may lag behind real time.
Two acknowledged writes with the same zxid are a violation. mzxid is the zxid of the
write that a read saw: their values must match, and the read comes after that write
and before the next write of its key.`
	return numberedBy("zookeeper", doc, []string{"zxid", "mzxid"}, document{
		allKeys:   true,
		orderBy:   numberLine("zxid", "zxid"),
		unique:    anyParts([]string{"zxid"}),
		readsFrom: &readsFrom{read: "mzxid", write: "zxid", grows: true},
		design: design{
			idleWrites: idleNew, deletes: deletesContinue, positions: positionsOwn,
			expiresTogether: true, queuesWaiters: true,
		},
	})
}
