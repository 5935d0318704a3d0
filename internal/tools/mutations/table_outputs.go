package main

// This file has the mutations for the rules of how the models interpret what a store returned: refusals, the
// results of deletes, listings of keys, versions, and the bookmarks by which a watch reports its progress. doc.go
// explains the columns of a row.

var _ = add([]mutation{
	by("models", "TestEveryOperationHasTheSameVocabulary", "Null is a refusal beside explicit successes.",
		"models/internal/decode/answer_style.go", `case style.success == history.Absent:`, `case true:`),
	by("models", "TestNullDependsOnTheOtherAnswers", "An old value of 1 is not an explicit success.",
		"models/internal/decode/answer_style.go", `result == history.ResultSucceeded && !isNumber:`,
		`result == history.ResultSucceeded:`),
	by("models", "TestNumbersThatAreNotAnswers", "A tag that equals a status is not a refusal.",
		"models/lock_answers.go", `case isRelease(f), isNumber && numbers.HasData:`, `case isRelease(f):`),
	by("models", "TestDeleteAnswers", "True only acknowledges a delete, unless another answers false.",
		"models/internal/decode/answer_style.go", `!IsZeroOrOne(r.Out) && tellsApart {`, `!IsZeroOrOne(r.Out) && (tellsApart || true) {`),
	by("models", "TestDeleteAnswers", "A delete says whether its key existed.",
		"models/kv_presence.go", `return history.Bool(s != gone)`, `return recorded`),
	by("models", "TestListingsOfNames", "A listed name must exist.",
		"models/kv_presence.go", `row.Value == someValue && held != history.Null`, `row.Value == someValue`),
	by("models", "TestVersionsWithGaps", "Versions with gaps must still increase.",
		"models/versioned_gaps.go", `decode.CompareNumbers(out.Answer, in.Version) > 0`,
		`decode.CompareNumbers(out.Answer, in.Version) >= 0`),
	by("models", "TestVersionsWithGaps", "A refused put rules out its version.",
		"models/versioned_gaps.go", ` && !s.ruledOut.has(version)`, ``),
	by("models", "TestBookmarkBeforeTheStart", "A watch from R gets no bookmark below R-1.",
		"models/internal/analysis/watch.go", `e.bookmark && e.offset < sub.from-1:`, `e.bookmark && e.offset < sub.from-2:`),
})
