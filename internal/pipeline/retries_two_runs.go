package pipeline

// This file has the alternative for a history in which the attempts of a request got different results. That is a
// violation if two of them ran. But one result may only mean "duplicate", which the model cannot know. So the attempts
// are checked as separate operations, and the order of that pass shows what each of them did.

import (
	"cmp"
	"context"
	"fmt"

	"pinyon/consistency/report"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/allowance"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/internal/retries"
	"pinyon/internal/remark"
	"pinyon/internal/taxonomy"
)

// separateResults returns the change under which a request runs once for each result that it got.
func separateResults(_ context.Context, a answer) []change {
	if a.input == nil || a.input.disputedResult == nil {
		return nil
	}
	effort := allowance.Decisive
	if a.Report.Verdict.Kind == spec.Violation && !a.options.Verifying { // only its explanation can change
		effort = allowance.Fair
	}
	return []change{{
		effort:    effort,
		condition: "a request ran twice",
		advice:    `if one result only means "duplicate", state that with --answer OP:RESULT=duplicate`,
		edit:      func(input *Input, _ *Options) error { return input.joinByResult() },
	}}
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
	pairs := t.other.findTwoRuns(ctx)
	if pairs == nil {
		return amendment{isUndecided: first.options.isOutOfTime()}
	}
	rankTwoRuns(pairs, first.Report.Verdict)
	// The report must have both runs, so all its parts are made anew. The rule decides before any search.
	withBothRuns := func(input *Input, _ *Options) error {
		input.twoRuns = pairs
		return input.joinByResult()
	}
	a, err := first.checkAgain(ctx, change{edit: withBothRuns, effort: allowance.Whole, needsEvidence: true})
	if a.Report.Verdict.Kind != spec.Violation { // the time ran out; separate attempts must never yield a pass
		return amendment{isUndecided: true, err: err}
	}
	a.guesses = a.openGuesses(a.input, a.options)
	notice := "as an exception, attempts of one request count as separate operations if their results differ"
	if len(pairs) > 1 {
		keys := phrase.Join(pairs, ", ", func(pair retries.TwoRuns) string { return history.Readable(pair.Key) })
		notice += fmt.Sprintf(". Such results are a violation on %d keys (%s); use --key to see each", len(pairs),
			report.Clipped(keys))
	}
	return amendment{adopt: &a, notices: remark.RetryResultsDiffer.Notices(notice)}
}

// rankTwoRuns sets KeyNeedsTwoRuns from the verdict on the joined attempts, and puts the most certain pairs first.
func rankTwoRuns(pairs []retries.TwoRuns, joined *spec.Verdict) {
	fails := map[string]bool{} // by key
	for _, p := range violatedParts(joined) {
		fails[cmp.Or(p.Key, p.Culprit)] = true
	}
	for i := range pairs {
		pairs[i].KeyNeedsTwoRuns = fails[pairs[i].Key] || fails[""]
	}
	doubt := func(pair retries.TwoRuns) int {
		switch {
		case !pair.MayBeOneRun:
			return 0
		case pair.KeyNeedsTwoRuns:
			return 1
		}
		return 2
	}
	algo.SortStableFunc(pairs, func(a, b retries.TwoRuns) int { return doubt(a) - doubt(b) })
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
		report.ShellWord(h.F(i)+":*=ignored"), h.F(i))
	return &spec.Finding{Name: taxonomy.Impossible, Text: history.Readable(text)}
}
