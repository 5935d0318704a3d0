package reconsider

// This file keeps a second check from explaining a violation away merely by giving up. A check that cannot decide the
// gaps of a log passes with a warning, and such a pass says nothing about a violation that rests on those gaps.

import (
	"context"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// onlySkipsGaps reports whether t has passed with its gaps unchecked, although the first violation may
// vanish without the gaps, and nothing shows that the change explains it.
func (t trial) onlySkipsGaps(ctx context.Context) bool {
	mayRestOnGaps := func(p *spec.Part) bool { return p.MayRestOnGaps }
	if !t.other.Report.Verdict.IgnoresGaps() || !slices.ContainsFunc(violatedParts(t.first.Report.Verdict), mayRestOnGaps) {
		return false
	}
	lenient := change{oracles: algo.Map(t.first.Report.CheckedOracles, withoutGaps), effort: t.effort, purpose: t.purpose}
	control, _ := t.first.checkAgain(ctx, lenient)
	return control.Report.Verdict.Kind != spec.Violation && !t.explainsBeginning(ctx)
}

// explainsBeginning reports whether the history up to the first violation fails without the change, but passes with it,
// gaps included. The gaps that were too hard then lie elsewhere.
func (t trial) explainsBeginning(ctx context.Context) bool {
	var failing []int32
	for _, part := range violatedParts(t.first.Report.Verdict) {
		failing = append(failing, suspects(part)...)
	}
	if len(failing) == 0 || t.other.Subject != t.first.Subject {
		return false
	}
	shorter := change{subject: beginningOf(t.first.Subject, failing), effort: t.effort, purpose: t.purpose}
	if unchanged, _ := t.first.checkAgain(ctx, shorter); unchanged.Report.Verdict.Kind != spec.Violation {
		return false
	}
	changed, _ := t.other.checkAgain(ctx, shorter)
	return changed.Report.Verdict.Kind == spec.Consistent && !changed.Report.Verdict.IgnoresGaps()
}

// beginningOf returns s as it stood at a time when ops, and all that overlap them, had got their answers. A write that
// is cut off counts as pending, and would leave a gap. The operations keep their positions, so later ones may also stay
// as pending if the history is not sorted.
func beginningOf(s *spec.Subject, ops []int32) *spec.Subject {
	v := s.View
	// afterAnswers returns when the completed operations that were called by the given time had all returned.
	afterAnswers := func(time int64) int64 {
		latest := time
		for op := range v.N {
			if !v.Info[op] && v.Call[op] <= time {
				latest = max(latest, v.Ret[op])
			}
		}
		return latest
	}
	afterOps := afterAnswers(v.Call[lastToBeCalled(v, ops)])
	end := afterAnswers(afterOps)
	kept := v.Positions()
	for v.Call[len(kept)-1] > end {
		kept = kept[:len(kept)-1]
	}
	beginning := *s
	beginning.View = s.Cut(kept, algo.Map(kept, func(op int32) bool { return !v.Info[op] && v.Ret[op] > end }))
	return &beginning
}

// withoutGaps returns an oracle like o, under which a pending write needs no free position.
func withoutGaps(o order.Oracle) order.Oracle {
	addOrder := o.Order
	o.Order = func(v *history.View, r *order.Rules) error {
		err := addOrder(v, r)
		for i := range r.Logs {
			r.Logs[i].OwnPositions = false
		}
		return err
	}
	return o
}
