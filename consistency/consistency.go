package consistency

import (
	"context"
	"errors"

	"pinyon/consistency/internal/question"
	"pinyon/consistency/internal/strategy"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/converge"
	"pinyon/engine/spec"
	"pinyon/internal/remark"
)

// Check decides whether h was possible under m at level. A pass that has left something unchecked is vacuous, unless
// o.Allow has the code of its warning. An error means that there is no verdict: the history is malformed, the model or
// the level is unusable, a user's function panicked, an oracle failed, or the verdict depends on something that only
// the caller knows.
func Check[S, In, Out any](ctx context.Context, h *history.Of[In, Out], m spec.Model[S, In, Out], level Level, o Options) (*spec.Verdict, error) {
	if h == nil {
		return nil, errors.New("the history is nil")
	}
	view, err := history.ValidView(h)
	if err != nil {
		return nil, err
	}
	s, err := spec.EraseView(h, view, m)
	if err != nil {
		return nil, err
	}
	if err := remark.ValidateAllowed(o.Allow); err != nil {
		return nil, err
	}
	policy := remark.PolicyOf(nil, o.Allow)
	if !o.Exhaustive {
		o.Exhaustive = true
		o.ExhaustiveFor = policy.RefusesCode
	}
	v, err := CheckSubject(ctx, s, level, o)
	if err != nil {
		return nil, err
	}
	if v.Kind == spec.Consistent {
		pass := Pass{Verdict: v, Subject: s, Level: level, Oracles: o.Oracles, Duration: durationOf(s.View)}
		if pass.WarnIfUntested(ctx).IsCut {
			v.AddRemarks(remark.WarningOfCutProbe(ctx))
		}
	}
	if v.Kind, err = policy.Settle(v.Kind, &v.Remarks); err != nil {
		return nil, err
	}
	return v, nil
}

// CheckSubject is the search behind [Check], for a history that its model has already decoded, as the Bind of a
// models.Entry does. It is one stage of Pinyon's own checks, which add their remarks and then weigh them all. So its
// verdict is not final.
func CheckSubject(ctx context.Context, s *spec.Subject, level Level, o Options) (v *spec.Verdict, err error) {
	return strategy.CheckSubject(ctx, s, level.internal(), o)
}

// AnalysisVerdict returns the verdict on a history that one analysis has judged, as the Bind of a models.Analysis
// returns it. No level applies to such a history.
func AnalysisVerdict(s *spec.Subject) *spec.Verdict { return question.OfAnalysis(s) }

// Options are the oracles and the limits of a check; the zero value uses the defaults.
type Options = strategy.Options

// Progress is what Options.Progress is told.
type Progress = strategy.Progress

// DefaultTimeout, 60 seconds, is the time limit of a check whose Options set none.
const DefaultTimeout = strategy.DefaultTimeout

// DefaultMemory returns the memory limit, in bytes, of a check whose Options set none. It is half
// of what the machine has or, if that is less, half of what the process's control group allows.
// It is 1 GiB if neither can be read.
func DefaultMemory() int64 { return budget.DefaultMemory() }

// ConditionsEngine is the Engine of a verdict that needed a search under the rules that hard order cannot express.
const ConditionsEngine = strategy.ConditionsEngine

// Errors that a check may wrap.
var (
	// ErrOptions marks options that do not go together.
	ErrOptions = question.ErrOptions
	// ErrLearns is returned if the model learns its state from reads (spec.Model.Learns), the level needs a known
	// state, and the state cannot be guessed.
	ErrLearns = question.ErrLearns
	// ErrNoConvergence is returned at the level eventual for a model or an operation that it cannot judge.
	ErrNoConvergence = converge.ErrModel
)

// LeavesResultsUnchecked reports whether v is a pass at a level that could not check some results, such as refusals.
// Such a verdict has a warning, and does not show that the level holds.
func LeavesResultsUnchecked(v *spec.Verdict) bool { return question.LeavesResultsUnchecked(v) }

// NumberingTest returns a function that reports whether an order of some operations of s fits the Numberings and the
// Logs of the hints. levelOrder and hints are what Level.OrderWith returned for s. It is for those who check a proof.
func NumberingTest(
	ctx context.Context, s *spec.Subject, levelOrder []order.Source, hints *order.Rules,
) func(ops []int32) bool {
	return question.NumberingTest(ctx, s, levelOrder, hints)
}
