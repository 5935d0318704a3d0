package reconsider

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
	"pinyon/internal/pipeline/interpret"
	"pinyon/internal/pipeline/settings"
	"pinyon/internal/remark"
)

// separateResults returns the change under which a request runs once for each result that it got.
func separateResults(_ context.Context, a answer) []change {
	if a.Input == nil || a.Input.DisputedResult == nil {
		return nil
	}
	effort := allowance.Decisive
	if a.Report.Verdict.Kind == spec.Violation && !a.Options.Verifying { // only its explanation can change
		effort = allowance.Fair
	}
	return []change{{
		effort:    effort,
		condition: "a request ran twice",
		advice:    `if one result only means "duplicate", state that with --answer OP:RESULT=duplicate`,
		edit:      func(input *interpret.Input, _ *settings.Options) error { return input.JoinByResult() },
	}}
}

// reportTwoRuns replaces the answer with a violation if the pass of separateResults shows that a request ran twice.
func reportTwoRuns(ctx context.Context, t trial) amendment {
	first := t.first
	pairs := t.other.findTwoRuns(ctx)
	if pairs == nil {
		return amendment{isUndecided: first.Options.IsOutOfTime()}
	}
	rankTwoRuns(pairs, first.Report.Verdict)
	// The report must have both runs, so all its parts are made anew. The rule decides before any search.
	withBothRuns := func(input *interpret.Input, _ *settings.Options) error {
		input.TwoRuns = pairs
		return input.JoinByResult()
	}
	a, err := first.checkAgain(ctx, change{edit: withBothRuns, effort: allowance.Whole, needsEvidence: true})
	if a.Report.Verdict.Kind != spec.Violation { // the time ran out; separate attempts must never yield a pass
		return amendment{isUndecided: true, err: err}
	}
	a.guesses = openGuesses(&a.Result, a.Input, a.Options)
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
	fails := algo.SetOf(violatedParts(joined), func(p *spec.Part) string { return cmp.Or(p.Key, p.Culprit) })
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
	b, end := budget.Start(ctx, a.Options.TimeLeft(), 0, 0)
	defer end()
	b.Run(func() {
		spec.Speculate(func() { found = retries.FindTwoRuns(b.Context(), a.Report.Raw, a.Subject, a.Report.Verdict) })
	})
	return found
}
