package pipeline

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

// onlySkipsGaps reports whether t has passed with its gaps unchecked, although the first violation also vanishes
// without the gaps.
func (t trial) onlySkipsGaps(ctx context.Context) bool {
	mayRestOnGaps := func(p *spec.Part) bool { return p.MayRestOnGaps }
	if !t.other.Report.Verdict.IgnoresGaps || !slices.ContainsFunc(violatedParts(t.first.Report.Verdict), mayRestOnGaps) {
		return false
	}
	lenient := change{oracles: algo.Map(t.first.Report.CheckedOracles, withoutGaps), effort: t.effort, purpose: t.purpose}
	control, _ := t.first.checkAgain(ctx, lenient)
	return control.Report.Verdict.Kind == spec.Consistent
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
