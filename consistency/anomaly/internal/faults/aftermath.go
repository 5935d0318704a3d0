package faults

// This file relates all cases of an anomaly to the fault that preceded the first.

import (
	"slices"

	"pinyon/engine/history"
)

// Aftermath has the fields of anomaly.Extent that are about faults. They are documented there.
type Aftermath struct {
	Fault                                                    *Fault
	ActiveFaults, AfterHealing, AfterNextFault, WithoutFault int
	Outlasted                                                int64

	first Call
}

// AftermathOf takes the first case as it was recorded, all cases in the order of their ends, and the result of Read.
func AftermathOf(first Call, cases []Call, all []Fault) *Aftermath {
	x := &Aftermath{first: first}
	x.findFault(all)
	x.countAfterHealing(cases, all)
	return x
}

// findFault sets Fault and ActiveFaults. faults are in the order of their start.
func (x *Aftermath) findFault(faults []Fault) {
	hitsNode := func(f Fault) bool { return slices.Contains(f.Nodes, x.first.Node) }
	for _, f := range faults {
		switch {
		case f.overlaps(x.first):
			if x.ActiveFaults == 0 || hitsNode(f) || !hitsNode(*x.Fault) {
				x.Fault = &f
			}
			x.ActiveFaults++
		case x.ActiveFaults == 0 && f.To < x.first.Invoke && (x.Fault == nil || f.To >= x.Fault.To):
			x.Fault = &f
		}
	}
}

// countAfterHealing sets the counts of cases, and Outlasted. faults are in the order of their start.
func (x *Aftermath) countAfterHealing(cases []Call, faults []Fault) {
	if x.Fault == nil {
		return
	}
	nextFault := int64(history.Never)
	if i := slices.IndexFunc(faults, func(f Fault) bool { return f.From > x.first.End }); i >= 0 {
		nextFault = faults[i].From
	}
	// allHealed is when all the faults that had begun by the end of op had healed.
	allHealed := int64(-history.Never)
	for _, op := range cases {
		for len(faults) > 0 && faults[0].From <= op.End {
			allHealed = max(allHealed, faults[0].To)
			faults = faults[1:]
		}
		if op.End >= nextFault {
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
