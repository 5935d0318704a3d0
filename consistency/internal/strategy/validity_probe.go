package strategy

// This file compares a custom validity with spec.KStale, which accepts a read if one of the last k versions gives its
// result. It asks both about each read of a pass: at its own place, and at ever greater distances from there.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// validityProbe is what that comparison has found.
type validityProbe struct {
	// mayAcceptMore says that the validity has accepted a result that no version gives, as it does if results may be
	// approximate, or that it cannot be compared. acceptsLess says that it has refused one that some version gives.
	mayAcceptMore, acceptsLess bool
	// wasRefused marks the reads that it has refused somewhere. Any other read may be free to return anything.
	wasRefused []bool
}

// statePair has the states of both validities after the same writes.
type statePair struct{ custom, plain int32 }

// machinePair has the model under both validities.
type machinePair struct{ custom, plain spec.Machine }

// after returns the states after a write. ok is false unless both machines accept it.
func (m machinePair) after(s statePair, write int32) (next statePair, ok bool) {
	spec.Speculate(func() {
		custom, isLegal := m.custom.Step(s.custom, write)
		plain, isPlainlyLegal := m.plain.Step(s.plain, write)
		next = statePair{custom, plain}
		ok = isLegal && isPlainlyLegal
	})
	return next, ok
}

// appendRepeats appends the new states that follow s if a write is repeated up to so many times. If there are few values,
// each window of versions in the history may have them all. Repeats push the other values out one by one.
func (m machinePair) appendRepeats(states []statePair, s statePair, write int32, times int) []statePair {
	const maxStates = 32
	for ; times > 0 && len(states) < maxStates; times-- {
		next, ok := m.after(s, write)
		if !ok || slices.Contains(states, next) {
			break
		}
		states = append(states, next)
		s = next
	}
	return states
}

// probeValidity takes the parts of a pass.
func (c *checker) probeValidity(parts []spec.Part) validityProbe {
	p := validityProbe{wasRefused: make([]bool, c.view.N)}
	for _, part := range parts {
		if len(part.Witness) > 0 && !p.mayAcceptMore {
			c.probeAlong(part.Witness, &p)
		}
	}
	return p
}

// probeAlong adds the reads of one witness to p.
func (c *checker) probeAlong(witness []int32, p *validityProbe) {
	ctx := c.budget.Context()
	k := c.level.Validity.Versions
	ops := algo.Sorted(witness)
	v := c.view.Slice(ops)
	custom, err := c.question.Machine(ctx, v)
	if err != nil || spec.CapabilitiesOf(custom).Watcher != nil {
		p.mayAcceptMore = true
		return
	}
	plain, _ := spec.KStale(k).Over(c.question.PlainMachines(ctx, v)(), v) // it fails only if reads are unknown
	m := machinePair{custom, spec.Deterministic(plain)}
	timelines := map[int32][]statePair{} // by key: the states at the start, and after each write
	repeats := map[int32][]statePair{}   // by key
	placeOf := make([]int, v.N)          // by read: an index into the timeline of its key
	for _, op := range witness {
		c.budget.Check()
		at, _ := slices.BinarySearch(ops, op)
		key := v.Key[at]
		if timelines[key] == nil {
			timelines[key] = []statePair{{m.custom.Init(key), m.plain.Init(key)}}
		}
		placeOf[at] = len(timelines[key]) - 1
		if v.Read[at] {
			continue
		}
		next, ok := m.after(timelines[key][placeOf[at]], int32(at))
		if !ok {
			p.mayAcceptMore = true
			return
		}
		timelines[key] = append(timelines[key], next)
		repeats[key] = m.appendRepeats(repeats[key], next, int32(at), k-1)
	}
	for x, key := range v.Key {
		c.budget.Check()
		if v.Read[x] {
			p.wasRefused[ops[x]] = p.try(m, int32(x), append(statesAround(timelines[key], placeOf[x]), repeats[key]...))
		}
	}
}

// try asks both machines about a read in each of the states, and reports whether the custom one has refused it.
func (p *validityProbe) try(m machinePair, read int32, states []statePair) (wasRefused bool) {
	for _, s := range states {
		spec.Speculate(func() { // the user's code need not expect a read at another place
			_, fits := m.plain.Step(s.plain, read)
			_, isAccepted := m.custom.Step(s.custom, read)
			p.mayAcceptMore = p.mayAcceptMore || isAccepted && !fits
			p.acceptsLess = p.acceptsLess || fits && !isAccepted
			wasRefused = wasRefused || !isAccepted
		})
	}
	return wasRefused
}

// statesAround returns the state at a place of a timeline, those at both ends, and a few between these.
func statesAround(timeline []statePair, place int) []statePair {
	states := []statePair{timeline[place]}
	for distance := 1; distance < 4*len(timeline); distance *= 4 {
		states = append(states, timeline[max(place-distance, 0)], timeline[min(place+distance, len(timeline)-1)])
	}
	return states
}

// hasRefusedReadsOf reports whether wasRefused is true of each read that a violation names.
func (p *validityProbe) hasRefusedReadsOf(violation *spec.Part, v *history.View) bool {
	var named []int32
	if proof := violation.Proof; proof != nil {
		named = append(algo.Map(proof.Cycle, func(e spec.Edge) int32 { return e.From }), proof.Ops...)
	}
	if len(named) == 0 { // any read of its key may be at fault
		isElsewhere := func(x int32) bool { return violation.Key != "" && v.KeyName[v.Key[x]] != violation.Key }
		named = slices.DeleteFunc(slices.Clone(v.Positions()), isElsewhere)
	}
	return algo.All(named, func(x int32) bool { return !v.Read[x] || p.wasRefused[x] })
}
