package oracles

// etcd: every response carries the store's revision, which counts the writes
// of the whole store, so it orders operations of all keys.
func etcd() builtin {
	const doc = `Orders operations by the revision of the whole etcd store.
The write that created a revision comes before the reads that report it.
An operation that changes no key keeps the revision and is ordered as a read: a
failed compare, a delete of an absent key, a lease operation, a compaction. A
delete is a write if its result or the preceding writes show that the key existed.
Two acknowledged writes with the same revision are a violation. mod_revision is
the revision of the write that a read saw: that write comes before the read, and their
values must match.`
	return native("etcd", doc, true, []string{"revision", "mod_revision"}, countsChanges("revision", steps(
		numberLine("revision", "revision"), unique(true, "revision"),
		(&readsFrom{read: "mod_revision", write: "revision", grows: true}).order(true))))
}
