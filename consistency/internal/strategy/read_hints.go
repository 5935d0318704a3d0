package strategy

// This file tests the hints of reads, once a history has passed a custom validity that lets them see old states. That
// first check has only ordered the writes by their hints (question/old_states.go).
//
// Most such validities are a variant of bounded-staleness:k: operations follow real time, and a read must return what
// one of the last k versions gives. The history must then also pass that built-in level, which can use all hints. Under
// any other validity, the hints are shown to hold if each read can stand where they put it.

import (
	"fmt"
	"slices"

	"pinyon/consistency/internal/levels"
	"pinyon/consistency/internal/question"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// withReadHints takes the verdict of the first check, which is a pass, and returns that of both. c must not have been
// used yet.
func (c *checker) withReadHints(first *spec.Verdict) (*spec.Verdict, error) {
	name := c.level.Name
	level, err := levels.LookupLevel(fmt.Sprint("bounded-staleness:k=", c.level.Validity.Versions))
	isImplied := err == nil && !c.subject.OnDemand && c.hasOrderOf(level)
	ranOut := c.budget.Run(func() {
		isImplied = isImplied && algo.All(first.Parts, func(p spec.Part) bool { return c.needsFittingVersion(p.Witness) })
	})
	if ranOut != "" {
		undecided := spec.Part{Kind: spec.Unknown, Ops: c.view.N, Budget: ranOut}
		return c.question.Gate(c.budget, question.Answer{Outcome: plan.Outcome{Part: undecided}})
	}
	if !isImplied {
		level = c.level
		level.KeepsHintedPlaces = true
	}
	q, err := c.question.AtLevel(level, false /* byKey */)
	if err != nil {
		return nil, err
	}
	c.ask(q)
	c.opts.Stricter = nil // its orders are for the first check
	_, second, err := c.patientVerdict()
	switch {
	case err != nil:
		return nil, err
	case second.Kind == spec.Violation && !isImplied:
		return first, nil
	case second.Kind == spec.Violation:
		for i := range second.Parts {
			second.Parts[i].Level = level.Name
		}
	case second.Kind == spec.Consistent: // the evidence must be for the level that was asked
		second.Parts = first.Parts
		second.Split = first.Split
		second.ReadsByHints = first.ReadsByHints
		second.ExactPositions = first.ExactPositions
	}
	second.Level = first.Level
	for i, clause := range second.Clauses {
		if clause.Name == level.Name {
			second.Clauses[i].Name = name
		}
	}
	return second, nil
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

// needsFittingVersion reports whether the validity refuses each read of a witness wherever none of the last versions
// gives its result. It tries the read at its own place, and at ever greater distances from there. That finds a validity
// which accepts approximate results, or any result of some reads.
func (c *checker) needsFittingVersion(witness []int32) bool {
	if len(witness) == 0 {
		return true
	}
	ops := algo.Sorted(witness)
	v := c.view.Slice(ops)
	custom, err := c.question.Machine(c.budget.Context(), v)
	plain, _ := spec.KStale(c.level.Validity.Versions).Over(c.question.PlainMachines(c.budget.Context(), v)(), v)
	if err != nil || spec.CapabilitiesOf(custom).Watcher != nil {
		return false
	}
	plain = spec.Deterministic(plain)
	type states struct{ custom, plain int32 }
	timelines := map[int32][]states{} // by key: the states at the start, and after each write
	placeOf := make([]int, v.N)       // by read: an index into the timeline of its key
	for _, op := range witness {
		c.budget.Check()
		at, _ := slices.BinarySearch(ops, op)
		key := v.Key[at]
		if timelines[key] == nil {
			timelines[key] = []states{{custom.Init(key), plain.Init(key)}}
		}
		placeOf[at] = len(timelines[key]) - 1
		if v.Read[at] {
			continue
		}
		before := timelines[key][placeOf[at]]
		afterCustom, isLegal := custom.Step(before.custom, int32(at))
		afterPlain, isPlainlyLegal := plain.Step(before.plain, int32(at))
		if !isLegal || !isPlainlyLegal {
			return false
		}
		timelines[key] = append(timelines[key], states{afterCustom, afterPlain})
	}
	return algo.All(v.Positions(), func(x int32) bool {
		c.budget.Check()
		timeline := timelines[v.Key[x]]
		return !v.Read[x] || algo.All(placesAround(placeOf[x], len(timeline)), func(place int) bool {
			var isAccepted, fits bool
			spec.Speculate(func() { // the user's code need not expect a read at another place
				_, fits = plain.Step(timeline[place].plain, x)
				_, isAccepted = custom.Step(timeline[place].custom, x)
			})
			return fits || !isAccepted
		})
	})
}

// placesAround returns some indexes into a list of this length: the given one, both ends, and a few between these.
func placesAround(place, length int) []int {
	places := []int{place}
	for distance := 1; distance < 4*length; distance *= 4 {
		places = append(places, max(place-distance, 0), min(place+distance, length-1))
	}
	return places
}
