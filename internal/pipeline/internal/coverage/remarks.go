package coverage

// This file derives the warnings and notices about a pass that has tested little.

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/effects"
	"pinyon/internal/phrase"
	"pinyon/internal/pipeline/internal/require"
	"pinyon/internal/pipeline/settings"
	"pinyon/internal/remark"
)

// Calls are the operations as they were recorded, including those that failed. A *history.Raw is one.
type Calls interface {
	require.Calls
	Details(i int) (node, errorText string, hints []history.Hint)
}

// pass is a check that has found no violation.
type pass struct {
	*report.Input
	calls   Calls
	options *settings.Options
	// ctx ends the steps of the model.
	ctx context.Context
}

const (
	// A history with fewer errors of one operation, or fewer completed calls, is probably an example and not a test. Its
	// author can see what the notices would say.
	fewErrors = 5
	fewCalls  = 20
)

// Assess sets in.Tested for a pass or a vacuous verdict, and adds the remarks about what the check could not test. It
// stops calling the model when ctx ends, or when the time that the check has left is up.
func Assess(ctx context.Context, in *report.Input, calls Calls, o *settings.Options) {
	ctx, cancel := context.WithTimeout(ctx, in.TimeToExplain())
	defer cancel()
	start := time.Now()
	p := pass{Input: new(*in), calls: calls, options: o, ctx: ctx}
	p.Context = ctx // for DoubtModel
	v := in.Verdict
	isCut := p.noteNoWrites()
	if o.IsRound {
		return
	}
	p.DoubtModel()
	if v.Kind != spec.Consistent && v.Kind != spec.Vacuous {
		return
	}
	remark.MostlyErrors.Note(v, p.noteErrors()...)
	if v.Kind == spec.Consistent {
		changes := consistency.Pass{
			Verdict: v, Subject: p.Subject, Unhinted: p.UnhintedSubject, Raw: p.Raw, Level: p.CheckedLevel,
			Oracles: p.CheckedOracles, Duration: p.duration(), IsWindow: o.FirstCall != nil,
			HasKnownUnit: p.Raw != nil && settings.IsOfRun(&p.Raw.Header),
		}.WarnIfUntested(ctx)
		if changes.MayShow { // no exit status depends on this notice, so it is simply left out if ctx ends
			remark.NoOverlap.Note(v, p.noteNoOverlap())
		}
		isCut = isCut || changes.IsCut
	}
	if isCut && !slices.ContainsFunc(v.Warnings(), remark.ModelNotProbed.Is) {
		v.AddRemarks(remark.WarningOfCutProbe(ctx))
	}
	in.Budget.Spent = max(in.Budget.Spent, v.Elapsed) + time.Since(start)
	in.Tested = p.tableOnDemand(in.TimeToExplain())
}

// noteNoWrites warns if the history passed, writes were tried, and
// none was acknowledged or seen. In case of doubt, a write counts as acknowledged or seen. isCut says that
// p.ctx has left the question open.
func (p pass) noteNoWrites() (isCut bool) {
	// Without a failed or pending (Unanswered) operation, every write was acknowledged.
	if s := p.Subject; p.Verdict.Kind != spec.Consistent || s.Failed+s.Unanswered == 0 {
		return false
	}
	// A model may panic on an operation or in a state that the check never tried. Guarded recovers, and nothing is
	// noted.
	err := spec.Guarded(func() error {
		if effects.New(p.ctx, p.Subject, p.Raw).AnyWriteShown() {
			return nil
		}
		// Failed writes are not in the Subject. Revive returns one in which they are pending, so that they are
		// counted.
		all := p.Subject
		if all.Failed > 0 {
			var err error
			if all, err = p.Recording.Revive(); err != nil {
				return err
			}
		}
		if n := effects.New(p.ctx, all, p.Raw).CountPendingWrites(); n > 0 {
			brief := "the only write was neither acknowledged nor seen"
			if n > 1 {
				brief = fmt.Sprintf("none of the %d writes was acknowledged or seen", n)
			}
			p.Verdict.AddRemarks(remark.WarningOfNoChange(remark.NoWrites, brief))
		}
		return nil
	})
	return errors.Is(err, spec.ErrInterrupted)
}

// noteErrors returns a notice for each operation of which most calls ended in an error.
func (p pass) noteErrors() (notices []string) {
	if p.Subject.Failed+p.Subject.Unanswered < fewErrors {
		return nil
	}
	for _, row := range p.countCalls() {
		errors := row.Failed + row.Pending
		// Jepsen's clients record a compare-and-set that finds another value as failed, and most do in a good test.
		if history.IsConditional(row.F) && errors < row.Calls && 2*row.Pending <= row.Calls {
			continue
		}
		if errors < fewErrors || 2*errors <= row.Calls {
			continue
		}
		calls := "calls"
		if row.F != "" {
			calls += " of " + phrase.Clip(row.F, 60)
		}
		notice := fmt.Sprintf("%s of the %s %s ended in an error, and so have no result to check",
			phrase.Number(errors), phrase.Number(row.Calls), calls)
		if row.CommonestError != "" {
			notice += "; the most common error is: " + phrase.Clip(row.CommonestError, 200)
		}
		notices = append(notices, phrase.Printable(notice))
	}
	return notices
}

// noteNoOverlap returns a notice if no two calls could have raced, and otherwise "".
func (p pass) noteNoOverlap() string {
	// The session guarantees promise nothing about races, and are usually tested one call at a time.
	if p.Subject.OK < fewCalls || consistency.Implies("session", p.CheckedLevel.Name) {
		return ""
	}
	for limit := effects.FirstCalls; ; limit *= 8 {
		if overlapping, isKnown := p.overlappingCalls(limit); !isKnown || overlapping.Any() {
			return ""
		}
		if limit >= p.Subject.View.N {
			break
		}
	}
	notice := "no two calls overlapped on a key that one of them changed, so this history could not show a race. " +
		"To test for races, run more clients at once, on fewer keys"
	if p.Subject.Failed+p.Subject.Unanswered > 0 {
		return "apart from those that ended in an error, " + notice
	}
	return notice
}

// duration returns the time from the first call to the last event.
func (p pass) duration() time.Duration {
	clock := p.Clock()
	if first := p.options.FirstCall; first != nil {
		clock.First = min(clock.First, *first-p.Subject.View.TimeOrigin)
	}
	return time.Duration(clock.Last - clock.First)
}
