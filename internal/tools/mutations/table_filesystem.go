package main

// This file has the mutations for the rules of the models of a distributed file system (directories, file
// contents, blocks, locks, leases and caches), and of what recordings of such systems need: an unknown initial
// state, and merged logs. doc.go explains the columns of a row.

func init() {
	add([]mutation{
		{Name: "A rename joins its two directories.", File: "models/namespace_decode.go",
			Old: `cmp.Or(n.joinedKey[in.dir], in.dir)`, New: `in.dir`, Package: "./models", Test: "TestObjectRules"},
		{Name: "A new file has no hard link from before the recording.", File: "models/namespace_state.go",
			Old: `a == originBeforeRecording && b == originBeforeRecording`, New: `a == originBeforeRecording || b == originBeforeRecording`, Package: "./models", Test: "TestObjectRules"},
		{Name: "A name that a rename kept has the inode of the new name.", File: "models/namespace_state.go",
			Old: `moved.inode = placeholder`, New: `_ = placeholder`, Package: "./models", Test: "TestObjectRules"},
		{Name: "A refused acquire names no owner of a lease.", File: "models/lease_owners.go",
			Old: ` && op.Out != history.False`, New: ``, Package: "./models", Test: "TestObjectRules"},
		{Name: "A pending acquire names the owner only if it was granted.", File: "models/lease_owners.go",
			Old: `if grantsTaken.has(grant.id) {`, New: `if true {`, Package: "./models", Test: "TestObjectRules"},
		{Name: "A refused attempt names no owner of a lock.", File: "models/lock_owners.go",
			Old: `case !c.pending && !c.refused:`, New: `case !c.pending:`, Package: "./models", Test: "TestObjectRules"},
		{Name: "Only an answer shows that a node is alive.", File: "models/crashes.go",
			Old: `h.Outcome(i) == history.OK`, New: `h.Outcome(i) != history.Info`, Package: "./models", Test: "TestObjectRules"},
		{Name: "Nothing sorts before the page at offset 0.", File: "models/namespace.go",
			Old: `in.offset <= 0`, New: `in.offset < 0`, Package: "./models", Test: "TestObjectRules"},
		{Name: "An fsync covers only the writes of its own node.", File: "models/extent.go",
			Old: `w.operation.node == in.node && `, New: ``, Package: "./models", Test: "TestObjectRules"},
		{Name: "Bytes that were read cannot be lost.", File: "models/extent.go",
			Old: `base == nil || len(writes) > 0`, New: `base == nil && len(writes) == 0 || false`, Package: "./models", Test: "TestObjectRules"},
		{Name: "A lost write still binds reads from before the crash.", File: "models/extent.go",
			Old: `s.withDurable(p, read, lost...)`, New: `s.withDurable(p, read, lost[:0]...)`, Package: "./models", Test: "TestObjectRules"},
		{Name: "A dead node keeps its locks until its last event.", File: "models/rw_mutex_timed.go",
			Old: `h.at = crash.lastAlive`, New: `h.at = crash.at`, Package: "./models", Test: "TestObjectRules"},
		{Name: "Every block of a range is reserved.", File: "models/block.go",
			Old: `s.with(in.Places, in.leaves)`, New: `s.with(singlePlace(in.From), in.leaves)`, Package: "./models", Test: "TestObjectRules"},
		{Name: "A fence includes its own generation.", File: "models/generation.go",
			Old: `highest) > 0`, New: `highest) >= 0`, Package: "./models", Test: "TestObjectRules"},
		{Name: "An invalidation serves one yield.", File: "models/internal/analysis/page_cache.go",
			Old: `finished[len(old):]`, New: `finished`, Package: "./models", Test: "TestObjectRules"},
		{Name: "A lease lasts for its time to live.", File: "models/lease.go",
			Old: `if ret < s.at {`, New: `if false {`, Package: "./models", Test: "TestObjectRules"},
		{Name: "A resource remembers the highest token.", File: "models/lease.go",
			Old: `s.written = token`, New: ``, Package: "./models", Test: "TestObjectRules"},
		{Name: "An initial value is certain only if nobody writes it.", File: "models/unknown_register.go",
			Old: `g.certain = !written`, New: `g.certain = true`, Package: "./models", Test: "TestFirstReadNeedNotBeInitial"},
		{Name: "A violation needs every possible initial value.", File: "engine/initial.go",
			Old: `range otherInitialValues(j.guessed, j.Rules)`, New: `range otherInitialValues(j.guessed, j.Rules)[:1]`, Package: "./models", Test: "TestObjectRules"},
		{Name: "A pending operation matters through another.", File: "engine/relevant.go",
			Old: `r.mark(r.touches[slot])`, New: ``, Package: "./models", Test: "TestObjectRules"},
		{Name: "A window starts in an unknown state.", File: "engine/spec/initial_states.go",
			Old: `StartAt(m, deref(t.model.unknown))`, New: ``, Package: "./models", Test: "TestWindowForgetsTheInitialState"},
		{Name: "Merged files share one time origin.", File: "internal/pipeline/internal/merge/merge.go",
			Old: `t + l.raw.Header.TimeOrigin - all.Header.TimeOrigin`, New: `t`, Package: "./internal/pipeline/internal/merge", Test: "TestTogetherCrashNotes"},
	})
}
