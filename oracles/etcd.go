package oracles

// etcd: every response carries the store's revision, which counts the writes
// of the whole store, so it orders operations of all keys.
func etcd() builtin {
	const doc = `Orders operations by the revision of the whole etcd store.
The write that created a revision comes before the reads that report it.
An operation that changes no key keeps the revision and is ordered as a read: a
failed compare, a delete of an absent key, a lease operation, a compaction.
A renew or a defragment only comes after its revision, since a member that lags may answer it.
Two acknowledged writes with the same revision are a violation. mod_revision is
the revision of the write that a read saw: their values must match, and the read
comes after that write and before the next write of its key.`
	return numberedBy("etcd", doc, []string{"revision", "mod_revision"}, document{
		allKeys:   true,
		orderBy:   numberLine("revision", "revision"),
		unique:    anyParts([]string{"revision"}),
		readsFrom: &readsFrom{read: "mod_revision", write: "revision", grows: true},
		design:    etcdDesign.withOwnPositions(),
	})
}
