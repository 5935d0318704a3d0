package main

// These rules cover replace and exists of the model kv, refused releases, numbers that stand for text,
// slashes in names, and the answers that old proofs of sets ignored.
var _ = add([]mutation{
	by("models", "TestReplaceAndExists", "A replace does not create its key.", "models/kv.go",
		`isPresent(s, in.To, gone) == history.False`, `false`),
	by("models", "TestReplaceAndExists", "A conflict does not show that a key is absent.", "models/kv_presence.go",
		`history.WordOf(r.Out) != history.WordConflict`, `true`),
	by("models", "TestRefusedRelease", "The release of the holder is never refused.", "models/owner_mutex.go",
		`history.False, s != who`, `history.False, true`),
	by("models", "TestRefusedRelease", "Whose release was refused is not the unknown holder.", "models/unknown.go",
		`clues.notHolders.has(in.Owner)`, `false`),
	by("models", "TestNumbersInTablesCanBeAppendedTo", "A key that starts as a number keeps its numbers.",
		"models/kv_digits.go", `numberAsText(initial) == initial`, `true`),
	by("models", "TestMeaningOfSlashes", "Without a sign of directories, names are not taken for paths.",
		"models/namespace_slashes.go", `use.showsDirectory(&s.Ops[i])`, `true`),
	by("models", "TestMeaningOfSlashes", "Names are not taken for flat ones if one may be a renamed directory.",
		"models/namespace_slashes.go", `(movesIt || findsIt`, `(movesIt && false || findsIt`),
	by("internal/pipeline/proof", "TestEarlierProofsOfSets", "An old pass does not cover the answers that it ignored.",
		"internal/pipeline/proof/earlier.go", `v.proof.Verdict == spec.Violation.String()`, `true`),
	by("models", "TestShapesOfStreamsAndWatches", "A commit or seek that answers an error did not succeed.",
		"models/internal/analysis/stream_decode.go", `!decode.MayBeRefusal(r.Out, true)`, `true`),
	by("models", "TestShapesOfStreamsAndWatches", "A delete of a range is not taken for that of one key.",
		"models/internal/analysis/watch_decode.go", `end == history.False ||`, `true ||`),
})
