package pipeline

// This file has the alternative for a history in which the attempts of a request got different results. That is a
// violation if two of them ran. But one result may only mean "duplicate", which the model cannot know. So the attempts
// are checked as separate operations, and the order of that pass shows what each of them did.

import (
	"context"
	"fmt"

	"pinyon/consistency/report"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/allowance"
	"pinyon/internal/pipeline/internal/retries"
	"pinyon/internal/taxonomy"
)

// separateResults returns the change under which a request runs once for each result that it got.
func separateResults(_ context.Context, a answer) []change {
	if a.input == nil || a.input.disputedResult == nil {
		return nil
	}
	return []change{{effort: allowance.Decisive, edit: func(input *Input, o *Options) error {
		o.Resume = nil // a window with request ids is the whole history
		return input.joinByResult()
	}}}
}

func (input *Input) joinByResult() (err error) {
	input.Raw, err = retries.JoinByResult(input.attempts)
	input.attempts = nil // no other treatment of retries remains to be tried
	input.disputedResult = nil
	return err
}

// reportTwoRuns replaces the answer with a violation if the pass of separateResults shows that a request ran twice.
func reportTwoRuns(ctx context.Context, t trial) amendment {
	first := t.first
	input := new(*first.input)
	input.twoRuns = t.other.findTwoRuns(ctx)
	if input.twoRuns == nil {
		return amendment{}
	}
	if err := input.joinByResult(); err != nil {
		return amendment{err: err}
	}
	// The report must have both runs, so all its parts are made anew. The rule decides before any search.
	a := answer{Result: *first.undecided, path: first.path, input: input, options: first.options, allowance: first.allowance}
	a, err := a.decide(ctx)
	if err != nil {
		return amendment{err: err}
	}
	a.guesses = a.openGuesses(input, a.options)
	return amendment{adopt: &a, notices: []string{"attempts with different results are shown as separate operations"}}
}

// findTwoRuns returns the attempts that both ran in the orders of a pass. Some levels have no such orders.
func (a answer) findTwoRuns(ctx context.Context) (found []retries.TwoRuns) {
	b, end := budget.Start(ctx, a.options.timeLeft(), 0, 0)
	defer end()
	b.Run(func() {
		spec.Speculate(func() { found = retries.FindTwoRuns(b.Context(), a.Report.Raw, a.subject, a.Report.Verdict) })
	})
	return found
}

// forbidTwoRuns gives s, the bound history, the rule that no pair of input.twoRuns can both have completed. It replaces
// any rule of the model, which the check that found them has passed.
func (input *Input) forbidTwoRuns(s *spec.Subject) {
	h := input.Raw
	pairs := input.twoRuns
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
				text := describeTwoRuns(h, int(v.Ops[first]))
				return &spec.Proof{
					Kind: spec.ProofCore, Ops: algo.Sorted([]int32{first, second}), Words: text,
					Finding: &spec.Finding{Name: taxonomy.AppliedTwice, Text: text},
				}
			}
		}
		return nil
	}
}

// describeTwoRuns words the violation of the request of operation i.
func describeTwoRuns(h *history.Raw, i int) string {
	return history.Readable(fmt.Sprintf("both calls have the request id %s, but their different results fit two separate "+
		"updates. A retry must get the result of the attempt that was applied. If your store does not promise that, pass "+
		"--answer %s, which stops checking those results", h.Request(i).Label(), report.ShellWord(h.F(i)+":*=ignored")))
}
