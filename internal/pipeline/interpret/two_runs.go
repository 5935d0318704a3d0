package interpret

// This file makes it a violation that a request ran twice, once package reconsider has found that it did.

import (
	"fmt"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/internal/retries"
	"pinyon/internal/taxonomy"
)

// JoinByResult changes the history so that a request runs once for each result that it got.
func (input *Input) JoinByResult() (err error) {
	input.Raw, err = retries.JoinByResult(input.Attempts)
	input.Attempts = nil // no other treatment of retries remains to be tried
	input.DisputedResult = nil
	return err
}

// forbidTwoRuns gives s, the bound history, the rule that no pair of input.TwoRuns can both have completed. It replaces
// any rule of the model, which the check that found them has passed.
func (input *Input) forbidTwoRuns(s *spec.Subject) {
	h := input.Raw
	pairs := input.TwoRuns
	delete(s.View.Hints, history.RequestHint) // a counterexample needs the ids in h, but here they would count as a hint
	s.Refute = func(v *history.View) *spec.Proof {
		completed := map[int64]int32{} // the positions in v, by the id of the operation
		for x, i := range v.Ops {
			if !v.Info[x] {
				completed[h.ID(int(i))] = int32(x)
			}
		}
		for _, pair := range pairs {
			first, hasFirst := completed[pair.First]
			second, hasSecond := completed[pair.Second]
			if hasFirst && hasSecond {
				finding := describeTwoRuns(h, int(v.Ops[first]), pair)
				ops := algo.Sorted([]int32{first, second})
				return &spec.Proof{Kind: spec.ProofCore, Ops: ops, Words: finding.Text, Finding: finding}
			}
		}
		return nil
	}
}

// describeTwoRuns names and words the violation of a pair, whose first attempt is operation i of h.
func describeTwoRuns(h *history.Raw, i int, pair retries.TwoRuns) *spec.Finding {
	text := fmt.Sprintf("both calls have the request id %s, but their different results fit two separate updates. "+
		"A retry must get the result of the attempt that was applied", h.Request(i).Label())
	if pair.MayBeOneRun && pair.KeyNeedsTwoRuns {
		text += ". The rest of the history shows that this request, or another with two results, did run twice"
	}
	if !pair.MayBeOneRun || pair.KeyNeedsTwoRuns {
		return &spec.Finding{Name: taxonomy.AppliedTwice, Text: history.Readable(text)}
	}
	text += fmt.Sprintf(". Either the request ran twice, or the store answered the retry with its current state. "+
		"If yours may do that, pass --answer %s, which stops checking all results of %s",
		phrase.ShellWord(h.F(i)+":*=ignored"), h.F(i))
	return &spec.Finding{Name: taxonomy.Impossible, Text: history.Readable(text)}
}
