package recorder

// This file counts the calls of a test, for the message of a pass. A pass means little if no calls overlapped, or
// if most returned an error, whose results cannot be checked. Both the recorder and the stress tester log these
// counts, with a notice in such cases.

import (
	"cmp"
	"errors"
	"fmt"

	"pinyon/engine/spec"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// A tally says how much a pass has tested.
type tally struct {
	calls, errors int
	// aborted counts the transactions that the test itself aborted. They are not among the errors.
	aborted    int
	overlapped int // calls during which another was running
	firstError error
}

// addToTally adds ops, which are in the order of their calls, to t.
func addToTally[In, Out any](t *tally, ops []loggedOp[In, Out]) {
	lastReturn := int32(-1)
	for i, op := range ops {
		if lastReturn > op.callSeq || i+1 < len(ops) && ops[i+1].callSeq < op.retSeq {
			t.overlapped++
		}
		lastReturn = max(lastReturn, op.retSeq)
		if errors.Is(op.err, errAborted) {
			t.aborted++
		} else if op.err != nil {
			t.errors++
			t.firstError = cmp.Or(t.firstError, op.err)
		}
	}
	t.calls += len(ops)
}

func (t tally) String() string {
	return fmt.Sprintf("%s: %s returned an error, %s overlapped another",
		counted(t.calls, "call"), phrase.Number(t.errors), phrase.Number(t.overlapped))
}

// notices returns a notice for each reason why a pass shows little, unless one of the given remarks has that reason. A
// check gives none for a short history, or for the rounds of a stress test.
func (t tally) notices(given spec.Remarks) (notices []string) {
	if t.overlapped == 0 && !remark.NoOverlap.In(given) {
		notices = append(notices, "no two calls overlapped, so this test could not have found a race; pinyon.Stress, "+
			"StressMap and the like make calls overlap")
	}
	if 2*t.errors > t.calls && !remark.MostlyErrors.In(given) {
		notices = append(notices,
			fmt.Sprintf("most calls returned an error, so little was checked; the first was: %v", t.firstError))
	}
	return notices
}

// noticeLines returns a line, after a newline, for each notice.
func noticeLines(notices []string) string {
	return phrase.Join(notices, "", func(text string) string { return "\nnotice: " + text })
}

// counted writes a number with a noun whose plural ends in s.
func counted(n int, noun string) string { return phrase.Counted(n, noun, noun+"s") }
