package decode

// This file decodes the answers of operations that a store may refuse, and of deletes. The normal form of such an answer
// is history.True or history.False.
//
// What an answer means is in one table, history.ResultOf. The few answers that depend on the rest of the history have
// been rewritten beforehand, in answer_style.go.

import "pinyon/engine/history"

// AnswerDoc describes the valid answers, for help and error messages.
const AnswerDoc = "true or false, 1 or 0, or a status such as 200 or 412"

// Result looks up the output in the table of answers. The value of a Jepsen completion may be a new input, such as
// the element that was added, so such a value is looked up only if it is a boolean, null or absent.
func (r Recorded) Result() history.Result {
	if r.IsCompletion && r.Out.Kind() != history.KindBool && !IsNil(r.Out) {
		return history.ResultOther
	}
	return history.ResultOf(r.Out)
}

// SaysAbsent reports whether the output says that there was no such key or element. Unlike a plain "no", a
// refusal with a reason, such as 412, does not say that.
func (r Recorded) SaysAbsent() bool {
	result := r.Result()
	return result == history.ResultNotFound || result == history.ResultRefused && history.WordOf(r.Out) == history.WordNo
}

// Declines reports whether an answer says that the operation had no effect.
func Declines(answer history.Value) bool {
	result := history.ResultOf(answer)
	return result == history.ResultRefused || result == history.ResultNotFound
}

// IsZeroOrOne reports whether v is 0 or 1, as a number or a string. A store may return such a count of what it changed
// in place of false or true.
func IsZeroOrOne(v history.Value) bool {
	v = Unquoted(v)
	return v == history.Int(0) || v == history.Int(1)
}

// isStatus reports whether v is one of the HTTP statuses in the table of answers.
func isStatus(v history.Value) bool {
	return IsInt(v) && !IsZeroOrOne(v) && history.ResultOf(v) != history.ResultOther
}

// Done is the output of an operation that returns nothing. Formats differ in what they record then: nothing, null, the
// input once more, or a word or status for success.
var Done = Shape{
	form: `nothing, null, true, "ok", or the input repeated`,
	read: func(r Recorded) (history.Value, *mismatch) {
		return ifValid(history.Absent, IsNil(r.Out) || r.Acknowledges()) // the first test is only quicker
	},
}.Unlisted()

// Answer is an output that must say whether the operation succeeded. Its normal form is a boolean.
var Answer = Custom(AnswerDoc, func(r Recorded) (history.Value, bool) {
	result := r.Result()
	succeeded := result == history.ResultSucceeded
	return history.Bool(succeeded), succeeded || result == history.ResultRefused
})

// OptionalAnswer is Answer for an operation that has succeeded unless its output says otherwise. refusals are further
// words that mean a refusal of this operation, such as "full".
func OptionalAnswer(refusals ...string) Shape {
	acknowledged := Custom("", func(r Recorded) (history.Value, bool) {
		// An output of false is a refusal, unless it only repeats an input of false.
		return history.True, r.Acknowledges() && (r.Out != history.False || r.Repeats())
	})
	return OneOf(acknowledged, Answer, Word(refusals...).Means(history.False)).Called(AnswerDoc)
}

// SwapAnswer is the answer of a compare-and-set. Many formats record none, or repeat the input, for one that succeeded.
var SwapAnswer = OneOf(Custom("", func(r Recorded) (history.Value, bool) {
	return history.True, r.Out == history.Absent || r.Out == r.In
}), Answer).Called(AnswerDoc).Noting(swapNote)

const swapNote = "an ok with no output, or with the input repeated, means true"

// KeySwapAnswer is SwapAnswer for a store in which a key may be missing. "Not found" is then a refusal, unless the
// call expected the key to be missing.
var KeySwapAnswer = OneOf(SwapAnswer, Custom("", func(r Recorded) (history.Value, bool) {
	pair, _ := r.In.Elems()
	expectedMissing := len(pair) == 2 && pair[0] == history.Null
	return history.False, r.Result() == history.ResultNotFound && !expectedMissing
})).Called(AnswerDoc).Noting(swapNote)

// Found says whether a delete found its key. Many stores answer true or 204 to every delete, so of all successes only
// the count 1 says that it did, and the others say nothing. If the history shows that the store does tell the two
// cases apart, settleAnswers has rewritten its successes to 1.
var Found = Custom("nothing, or whether the key existed (true or false, 1 or 0; log one delete for each key)",
	func(r Recorded) (history.Value, bool) {
		switch {
		case r.SaysAbsent():
			return history.False, true
		case r.Result() == history.ResultSucceeded && IsZeroOrOne(r.Out):
			return history.True, true
		}
		return history.Absent, r.Acknowledges()
	})

// NotFound is an answer that says that there was no such key or element. Its normal form is null.
var NotFound = Custom(`"not found"`, func(r Recorded) (history.Value, bool) {
	return history.Null, r.Result() == history.ResultNotFound && r.Out != r.In
})
