package interpret

// This file notices if --answer discards something that a result says. For example, push:*=ok discards the new length
// of a queue. That may be the only sign of a fault, so a pass says what was not checked.

import (
	"slices"

	"pinyon/engine/history"
	guessed "pinyon/internal/reading"
)

// losses collects the operations whose results lose something, each with one example.
type losses struct {
	h       *history.Raw
	found   []guessed.Unchecked
	isFound map[string]bool      // by operation
	first   map[[2]string]string // by operation and meaning, what was discarded of the first such result
}

// note looks at operation i, which returned result before it was rewritten. s is the statement that was applied, or
// nil. about has all statements about the operation.
func (l *losses) note(i int, result history.Value, s *guessed.Statement, about guessed.Answers) {
	f := l.h.F(i)
	if l.isFound[f] || result == history.Absent || !l.loses(i, result, s, about) {
		return
	}
	l.isFound[f] = true
	l.found = append(l.found, guessed.Unchecked{Operation: f, Example: result, Where: l.h.Where(i)})
}

// loses reports whether s discards something that may depend on the state of the store. That is so if it covers a
// result that the user has not named, or if it has treated another result alike.
func (l *losses) loses(i int, result history.Value, s *guessed.Statement, about guessed.Answers) bool {
	if s == nil {
		// A * does not cover null. But a null that stands for data, such as an old value, is not checked either.
		ignoresRest := func(s guessed.Statement) bool { return s.NamesAnyOther() && s.Meaning == guessed.Ignored }
		return result == history.Null && slices.ContainsFunc(about, ignoresRest)
	}
	discarded := guessed.Spelling(result)
	switch {
	case s.Part != "":
		discarded = guessed.IntegersOutside(result, s.Part)
		if discarded == "" {
			return false
		}
	case s.Meaning == guessed.Old: // of a refusal, only the value that it did not find remains
		return l.h.Out(i) == history.False
	case s.Meaning == guessed.Duplicate: // any call but a retry keeps its result
		return s.NamesAnyOther() && l.h.NoOut(i)
	case s.Meaning != guessed.OK && s.Meaning != guessed.Refused && s.Meaning != guessed.Ignored:
		return false
	case s.NamesAnyOther():
		return true
	case s.Meaning == guessed.Refused: // the user has named each reason for a refusal
		return false
	case !s.NamesOneResult(): // a range says that its numbers all mean the same
		discarded = s.Result
	}
	key := [2]string{l.h.F(i), s.Meaning}
	first, seen := l.first[key]
	if !seen {
		l.first[key] = discarded
	}
	return seen && first != discarded
}
