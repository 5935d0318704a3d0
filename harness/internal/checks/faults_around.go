package checks

// This file says which faults there were when a node stopped serving, or stopped making progress. It does not guess
// at the cause: that may be any of several faults at that time, or a later one which kept the node from recovering.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"pinyon/faultnet"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

const (
	// nearWithin is how close to a moment a fault must be, to count as a fault at that time. It cannot be 0, since a
	// node's last success comes a little before the fault that stops it.
	nearWithin = time.Second
	// maxNamedFaults is the most faults that a description names.
	maxNamedFaults = 3
)

// faultsAround describes the faults at the time at. nearest is the first fault that the description names, or "".
func faultsAround(faults []Fault, at int64) (nearest, description string) {
	var near, earlier []Fault
	later := 0
	for _, e := range faults {
		switch {
		case !e.Applied:
		case e.From > at+int64(nearWithin):
			later++
		case e.To < at-int64(nearWithin):
			earlier = append(earlier, e)
		default:
			near = append(near, e)
		}
	}
	if len(near)+len(earlier)+later == 0 {
		return "", ""
	}
	description = "no fault within 1 s of that"
	if near != nil {
		algo.SortStableFunc(near, func(a, b Fault) int { return compareRelevance(a, b, at) })
		nearest = near[0].describe()
		named := near[:min(len(near), maxNamedFaults)]
		description = "within 1 s of that: " + strings.Join(algo.Map(named, Fault.describe), "; ")
		if len(near) > len(named) {
			description += fmt.Sprintf("; and %d more", len(near)-len(named))
		}
	} else if earlier != nil {
		nearest = slices.MaxFunc(earlier, func(a, b Fault) int { return cmp.Compare(a.To, b.To) }).describe()
		description += "; the last before it: " + nearest
	}
	if later > 0 {
		description += "; " + phrase.Count(later, "fault") + " came later"
	}
	return nearest, description
}

// compareRelevance puts first the fault that began or ended nearer to the time at. A long fault that was merely in
// place then is a less likely cause. Actions come last, since they are many and short.
func compareRelevance(a, b Fault, at int64) int {
	rank := func(e Fault) int { return algo.OneIf(e.Kind == faultnet.Action) }
	distance := func(e Fault) int64 { return min(max(e.From-at, at-e.From), max(e.To-at, at-e.To)) }
	return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(distance(a), distance(b)), cmp.Compare(b.From, a.From))
}

func (e Fault) describe() string {
	return fmt.Sprintf("%s, from %.1f s to %.1f s", e.Text,
		time.Duration(e.From).Seconds(), time.Duration(e.To).Seconds())
}
