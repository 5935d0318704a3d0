package strategy

// This file tests the hints of reads, once a history has passed a custom validity that lets them see old states. That
// first check has only ordered the writes by their hints (question/old_states.go).
//
// Most such validities are a variant of bounded-staleness:k: operations follow real time, and a read must return what
// one of the last k versions gives. That built-in level can use all hints. Its violation counts if the validity accepts
// no more than it does (validity_probe.go). Its pass counts if the validity accepts no less either, and accepts every
// read in the order of that pass. Otherwise the hints are shown to hold only if each read can stand where they put it.

import (
	"cmp"
	"fmt"
	"slices"

	"pinyon/consistency/internal/levels"
	"pinyon/consistency/internal/question"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/remark"
)

// withReadHints takes the verdict of the first check, which is a pass, and returns the final one. c must not have been
// used yet.
func (c *checker) withReadHints(first *spec.Verdict) (*spec.Verdict, error) {
	if v, err := c.byBoundedStaleness(first); v != nil || err != nil {
		return v, err
	}
	level := c.level
	level.KeepsHintedPlaces = true
	v, err := c.checkAgainAt(level, first)
	if err != nil {
		return nil, err
	}
	if v.Kind == spec.Violation {
		return first, nil
	}
	return withEvidenceOf(first, v), nil
}

// byBoundedStaleness returns the verdict of that level, or nil if it says nothing about the level of c.
func (c *checker) byBoundedStaleness(first *spec.Verdict) (*spec.Verdict, error) {
	level, err := levels.LookupLevel(fmt.Sprint("bounded-staleness:k=", c.level.Validity.Versions))
	if err != nil || c.subject.OnDemand || c.view.JoinsKeys() || !c.hasOrderOf(level) {
		return nil, nil
	}
	var probe validityProbe
	if ranOut := c.budget.Run(func() { probe = c.probeValidity(first.Parts) }); ranOut != "" {
		undecided := spec.Part{Kind: spec.Unknown, Ops: c.view.N, Budget: ranOut}
		return c.question.Gate(c.budget, question.Answer{Outcome: plan.Outcome{Part: undecided}})
	}
	if probe.mayAcceptMore {
		return nil, nil
	}
	v, err := c.checkAgainAt(level, first)
	if err != nil || v.Kind == spec.Consistent && probe.acceptsLess {
		return nil, err
	}
	if v.Kind == spec.Consistent {
		// The probe has asked about only some states. This asks about those that the reads of the pass have before them.
		inRealTime := plan.Outcome{Keys: c.withReadsInRealTime(v.Parts)}
		if !v.Split {
			inRealTime = plan.Outcome{Part: inRealTime.Keys[0]}
		}
		confirmed, err := c.question.Gate(c.budget, question.Answer{Outcome: inRealTime})
		if err != nil || confirmed.Kind != spec.Consistent {
			return nil, err
		}
		v = withEvidenceOf(first, v)
	}
	for i, part := range v.Parts {
		switch {
		case part.Kind != spec.Violation:
		case probe.hasRefusedReadsOf(&part, c.view):
			v.Parts[i].Level = level.Name
		default:
			const reason = "its hints show a stale read, which the validity may allow"
			v.Parts[i] = spec.Part{Key: part.Key, Ops: part.Ops, Kind: spec.Unknown, Reason: reason}
		}
	}
	if v.Kind == spec.Violation && question.WorstVerdict(v.Parts) != spec.Violation {
		if c.opts.FailFast { // the check has stopped at a violation that does not count
			allKeys := *c
			allKeys.opts.FailFast = false
			return allKeys.byBoundedStaleness(first)
		}
		return nil, nil
	}
	if v.Kind != spec.Unknown {
		remark.LevelMeaning.Note(v, fmt.Sprintf("the hints of reads were checked as at %s, since the validity of level %s "+
			"was at least as strict wherever it was asked. If it means something else, set its Versions to 0",
			level.Name, c.level.Name))
	}
	return v, nil
}

// withReadsInRealTime takes parts in whose witnesses each read stands at the version that it saw. In the result, it
// stands as close to that version as real time and its session allow.
func (c *checker) withReadsInRealTime(parts []spec.Part) []spec.Part {
	sources := append(order.RealTime(c.view, order.Span{}), order.Session(c.view, nil, false))
	place := make([]int64, c.view.N)
	return algo.Map(parts, func(p spec.Part) spec.Part {
		for i, op := range p.Witness {
			place[op] = 2 * int64(i) // the odd places are for the reads that move
		}
		latestBefore := algo.Map(sources, func(s order.Source) func(op int32) int64 {
			return latestPlaceBefore(s.Relation.(*order.Clock), p.Witness, place)
		})
		p.Witness = slices.Clone(p.Witness)
		order.SortBy(p.Witness, c.view.Call)
		for _, op := range p.Witness {
			for _, latest := range latestBefore {
				if least := latest(op); c.view.Read[op] && least > place[op] {
					place[op] = least | 1
				}
			}
		}
		algo.Sort32StableFunc(p.Witness, func(a, b int32) int { return cmp.Compare(place[a], place[b]) })
		return p
	})
}

// latestPlaceBefore returns a function that gives the greatest place of those of ops that clock puts before an
// operation. It must be asked in the order of the calls.
func latestPlaceBefore(clock *order.Clock, ops []int32, place []int64) func(op int32) int64 {
	byEnd := slices.Clone(ops)
	order.SortBy(byEnd, clock.Out)
	waiting := map[int32][]int32{} // by group of the clock: those that have not preceded any operation so far
	for _, op := range byEnd {
		waiting[clock.GroupOf(op)] = append(waiting[clock.GroupOf(op)], op)
	}
	latest := map[int32]int64{}
	return func(op int32) int64 {
		group := clock.GroupOf(op)
		for len(waiting[group]) > 0 && clock.Precedes(waiting[group][0], op) {
			latest[group] = max(latest[group], place[waiting[group][0]])
			waiting[group] = waiting[group][1:]
		}
		return latest[group]
	}
}

// checkAgainAt returns the verdict at another level, under the name of the first.
func (c *checker) checkAgainAt(level levels.Level, first *spec.Verdict) (*spec.Verdict, error) {
	q, err := c.question.AtLevel(level, false /* byKey */)
	if err != nil {
		return nil, err
	}
	again := *c
	again.ask(q)
	again.opts.Stricter = nil // its orders are for the first check
	_, v, err := again.patientVerdict()
	if err != nil {
		return nil, err
	}
	v.Level = first.Level
	for i, clause := range v.Clauses {
		if clause.Name == level.Name {
			v.Clauses[i].Name = c.level.Name
		}
	}
	return v, nil
}

// withEvidenceOf gives a pass the evidence of the first, which is what a proof of that level needs. It returns v.
func withEvidenceOf(first, v *spec.Verdict) *spec.Verdict {
	if v.Kind == spec.Consistent {
		v.Parts = first.Parts
		v.Split = first.Split
		v.ReadsByHints = first.ReadsByHints
		v.ExactPositions = first.ExactPositions
	}
	return v
}

// hasOrderOf reports whether each clock of a built-in level is also one of the level of c.
func (c *checker) hasOrderOf(level levels.Level) bool {
	v := c.subject.View
	own := order.NewRules(v)
	required := order.NewRules(v)
	if c.level.Order(v, own) != nil || level.Order(v, required) != nil {
		return false
	}
	return algo.All(required.Hard, func(source order.Source) bool {
		want := source.Relation.(*order.Clock)
		return slices.ContainsFunc(own.Hard, func(other order.Source) bool {
			got, isClock := other.Relation.(*order.Clock)
			return isClock && slices.Equal(got.In, want.In) && slices.Equal(got.Out, want.Out) &&
				slices.Equal(got.Within, want.Within)
		})
	})
}
