package report

// This file says how much of a history a violation has left unchecked. All calls of a service are checked in one order,
// so its first bug hides every later one.

import (
	"fmt"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// Stop says how far the check of a model with keys on demand came before its violation.
type Stop struct {
	// The longest legal order that was found has Explained of the Results, which are the completed operations.
	Explained int `json:"explained"`
	Results   int `json:"results"`
	// Time is when the impossible operation returned, as in anomaly.Op. The later calls were not checked.
	Time int64 `json:"time"`
}

// Stop returns nil unless the model has keys on demand, and its violation has left some results unchecked.
func (in *Input) Stop() *Stop {
	p := in.FirstViolation()
	a := in.Anomaly(p)
	if a == nil || len(a.Ops) == 0 || !in.Subject.OnDemand || in.Stream.isPartial() {
		return nil
	}
	v := in.Subject.View
	isCompleted := func(x int32) bool { return !v.Info[x] }
	stop := &Stop{Results: algo.Count(v.Positions(), isCompleted), Time: a.Showing().End()}
	if a.Facts != nil && a.Facts.Results == stop.Results {
		stop.Explained = a.Facts.Explained
	} else if p.Explain != nil && !CoreOnly(p) && p.Proof != nil && p.Proof.Kind == spec.ProofExhausted {
		stop.Explained = algo.Count(p.Explain.Prefix, isCompleted)
	}
	isLater := func(x int32) bool { return isCompleted(x) && v.Invoke[x] > stop.Time }
	if algo.Count(v.Positions(), isLater) == 0 {
		return nil
	}
	return stop
}

// String says that the rest was not checked, and how to find further bugs.
func (s *Stop) String() string {
	howFar := "at this violation"
	if s.Explained > 0 {
		howFar = fmt.Sprintf("after %s of the %s results", phrase.Number(s.Explained), phrase.Number(s.Results))
	}
	return "The check stopped " + howFar + ", so the rest may hide other bugs. " +
		"To try each pair of writes in an HTTP API for races, use pinyon race."
}
