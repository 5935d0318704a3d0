package report

// This file chooses the failing key that reports lead with. The choice does not change how any key is explained.

import (
	"slices"

	"pinyon/consistency/anomaly"
	"pinyon/engine/spec"
)

// maxComparedKeys is the most keys that are explained in order to choose among them.
const maxComparedKeys = 8

// maxUnclear is how many unclear anomalies show that the other keys will hardly have a clear one.
const maxUnclear = 3

// leadingViolation returns the index of the violation in parts that a report explains first. parts must not be empty.
func (in *Input) leadingViolation(parts []*spec.Part) int {
	x := in.explanations()
	// The choice is kept, because a caller may rename the anomaly of the chosen key.
	if i := slices.Index(parts, x.lead.Load()); i >= 0 {
		return i
	}
	i := in.clearestViolation(parts)
	x.lead.Store(parts[i])
	return i
}

// clearestViolation returns the index of the first violation whose anomaly has a name, such as "stale read", and
// needs no argument about a call in flight. It tries only a few. Failing that, it returns the first with a name, the first
// that does not merely blame the hints, or else the first of all.
func (in *Input) clearestViolation(parts []*spec.Part) int {
	fallback := -1
	unclear := 0
	fallbackHasName := false
	for i, p := range parts {
		if i >= maxComparedKeys { // an explanation is expensive, so later parts get only the cheap test
			if fallback < 0 && !mayBlameHints(p) {
				return i
			}
			continue
		}
		a := in.anomalyWithoutHintRole(p)
		if blamesHints(a) {
			continue
		}
		hasName := a.Name != anomaly.Impossible
		if hasName && !slices.ContainsFunc(a.Ops, func(op anomaly.Op) bool { return op.InFlight }) {
			return i
		}
		if fallback < 0 || hasName && !fallbackHasName {
			fallback, fallbackHasName = i, hasName
		}
		unclear++
		// Facts come from the most expensive kind of explanation, which the other keys would probably need too.
		if a.Facts != nil || unclear == maxUnclear {
			break
		}
	}
	return max(fallback, 0)
}
