package report

// This file chooses the failing key that reports lead with. The choice does not change how any key is explained.

import (
	"slices"

	"pinyon/consistency/anomaly"
	"pinyon/engine/spec"
)

// maxComparedKeys is the most keys that are explained in order to choose among them.
const maxComparedKeys = 8

// maxUnnamed is how many anomalies without a name show that the other keys will hardly have one.
const maxUnnamed = 3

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

// clearestViolation returns the index of the first violation whose anomaly has a name, such as "stale read". It tries
// only a few. Failing that, it returns the first that does not merely blame the hints, or else the first of all.
func (in *Input) clearestViolation(parts []*spec.Part) int {
	unnamed := -1
	unnamedCount := 0
	for i, p := range parts {
		if i >= maxComparedKeys { // an explanation is expensive, so later parts get only the cheap test
			if unnamed < 0 && !mayBlameHints(p) {
				return i
			}
			continue
		}
		a := in.anomalyWithoutHintRole(p)
		if blamesHints(a) {
			continue
		}
		if a.Name != anomaly.Impossible {
			return i
		}
		if unnamed < 0 {
			unnamed = i
		}
		unnamedCount++
		// Facts come from the most expensive kind of explanation, which the other keys would probably need too.
		if a.Facts != nil || unnamedCount == maxUnnamed {
			break
		}
	}
	return max(unnamed, 0)
}
