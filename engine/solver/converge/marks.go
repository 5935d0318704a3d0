package converge

// This file reads the hint that marks a read as final.

import (
	"fmt"

	"pinyon/engine/history"
)

// readMark reports whether operation x is marked as final. A mark is a word for yes or no, the word "final" itself,
// or an integer, of which only 0 says no. known is false for any other mark.
func readMark(marks *history.Column, x int32) (isFinal, known bool) {
	if n, isInt := marks.Int(x); isInt {
		return n != 0, true
	}
	text, _ := marks.Text(x)
	if text == "" || text == FinalHint {
		return text != "", true
	}
	return history.FlagOf(history.String(text))
}

// IsFinal reports whether the history marks operation x of v as a read that was made after the store had settled.
func IsFinal(v *history.View, x int32) bool {
	if len(v.Hints) == 0 || v.Hints[FinalHint] == nil {
		return false
	}
	isFinal, known := readMark(v.Hints[FinalHint], x)
	return isFinal && known
}

// checkMarks refuses a mark that says neither yes nor no. Taken for yes, it would make an early read look like
// divergence, and taken for no it would hide divergence.
func (k *key) checkMarks() error {
	marks := k.view.Hints[FinalHint]
	for x := int32(0); marks != nil && x < int32(k.view.N); x++ {
		if _, known := readMark(marks, x); !known {
			text, _ := marks.Text(x)
			return &history.Error{Msg: fmt.Sprintf("%s has the hint final = %q, which says neither yes nor no; write "+
				"true for a read that was made after the store had settled, and otherwise false",
				k.subject.Where(k.ops[x]), text)}
		}
	}
	return nil
}
