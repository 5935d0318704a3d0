package anomaly

// This file relates all cases of an anomaly to the fault that preceded the first.

import (
	"slices"

	"pinyon/engine/history"
)

// findFault sets Fault and ActiveFaults. faults are in the order of their start.
func (x *Extent) findFault(faults []Fault) {
	hitsNode := func(f Fault) bool { return slices.Contains(f.Nodes, x.First.Node) }
	for _, f := range faults {
		switch {
		case x.First.call().Overlaps(f):
			if x.ActiveFaults == 0 || hitsNode(f) || !hitsNode(*x.Fault) {
				x.Fault = &f
			}
			x.ActiveFaults++
		case x.ActiveFaults == 0 && f.To < x.First.Invoke && (x.Fault == nil || f.To >= x.Fault.To):
			x.Fault = &f
		}
	}
}

// countAfterHealing sets the counts of cases, and Outlasted. cases are in the order of their ends, and faults in
// that of their start.
func (x *Extent) countAfterHealing(cases []Op, faults []Fault) {
	if x.Fault == nil {
		return
	}
	nextFault := int64(history.Never)
	if i := slices.IndexFunc(faults, func(f Fault) bool { return f.From > x.First.End() }); i >= 0 {
		nextFault = faults[i].From
	}
	// allHealed is when all the faults that had begun by the end of op had healed.
	allHealed := int64(-history.Never)
	for _, op := range cases {
		for len(faults) > 0 && faults[0].From <= op.End() {
			allHealed = max(allHealed, faults[0].To)
			faults = faults[1:]
		}
		if op.End() >= nextFault {
			x.AfterNextFault++
		} else if op.Invoke > x.Fault.To {
			x.AfterHealing++
			x.Outlasted = max(x.Outlasted, op.Invoke-x.Fault.To)
		}
		if op.Invoke > allHealed {
			x.WithoutFault++
		}
	}
}
