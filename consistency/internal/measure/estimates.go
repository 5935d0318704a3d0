package measure

// This file estimates the lag of a read whose result identifies no write, such as a read of a counter. It replays the
// writes in the order of a pass, and credits the read with the freshest state that fits its result.
//
// The pass may have swapped concurrent writes, skipped the state that a read saw, and explained that read by a much
// older state. So the replay also takes short detours, through other orders of the next few writes.

import (
	"slices"
	"sort"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/lag"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// A detour has up to detourLength writes, from among the next detourChoices.
const (
	detourLength  = 3
	detourChoices = 5
)

// needsEstimate reports whether x is a read with a result that values and hints have left unmeasured.
func (m *lagMeasurement) needsEstimate(x int32) bool {
	s := m.question.Subject
	sight := m.Key.Reads[x].Sight
	// The machine of an analysis accepts a read in any state.
	judges := func(a spec.Analysis) bool { return a.PartOf(x) != nil }
	return (sight == Unnamed || sight == Unsettled) && !m.onlyExcludes[x] && s.Tests(x) &&
		!slices.ContainsFunc(s.Analyses, judges)
}

// estimateFrom lowers the estimates with the orders of a pass. ops are the operations that were checked. It returns the
// greatest lags of any read in those orders, and the order of each key as estimateKey leaves it.
func (m *lagMeasurement) estimateFrom(pass *spec.Verdict, ops []int32) (greatest Age, byKey [][]int32) {
	v := m.question.View
	byKey = make([][]int32, len(v.KeyName))
	for i := range pass.Parts {
		for _, position := range pass.Parts[i].Witness {
			x := ops[position]
			byKey[v.Key[x]] = append(byKey[v.Key[x]], x)
		}
	}
	for _, witness := range byKey {
		ofKey := m.estimateKey(witness)
		greatest.Time = max(greatest.Time, ofKey.Time)
		greatest.Versions = max(greatest.Versions, ofKey.Versions)
	}
	return greatest, byKey
}

// estimateKey is estimateFrom for a legal order of one key. It moves each read of witness to the freshest state that
// fits, without regard to hints.
func (m *lagMeasurement) estimateKey(witness []int32) (greatest Age) {
	if len(witness) == 0 {
		return greatest
	}
	if m.question.Subject.OnDemand {
		return m.estimateService(witness)
	}
	ops := algo.SortedSet(slices.Clone(witness))
	local := algo.Map(witness, func(x int32) int32 {
		position, _ := slices.BinarySearch(ops, x)
		return int32(position)
	})
	v := m.question.View.Slice(ops)
	// Detours are costly, and those from a later order would find nearly the same states.
	isFirst := slices.ContainsFunc(ops, func(x int32) bool {
		return m.needsEstimate(x) && m.estimates[x].Sight != Measured
	})
	m.budget.Run(func() {
		machine := spec.Deterministic(spec.Interruptible(m.question.Subject.Machine(m.budget.Context(), v, false)))
		r := newReplay(v, machine, m.NoTimes == "")
		// If the object has several keys, no other measurement has used the hints.
		followsHints := v.JoinsKeys() && m.Oracles != nil
		if followsHints {
			r.mustPrecede = func(read, write int32) bool {
				_, precedes := levels.Edge(m.question.Rules.Hard, ops[read], ops[write])
				return precedes
			}
		}
		r.follow(local, 0)
		freshest := slices.Clone(local)
		order.SortBy(freshest, r.places)
		for i, position := range freshest {
			witness[i] = ops[position]
		}
		for _, a := range r.lags {
			greatest.Time = max(greatest.Time, a.Time)
			greatest.Versions = max(greatest.Versions, a.Versions)
		}
		for i, x := range ops {
			if m.needsEstimate(x) {
				m.lagsInOrder[x] = r.lags[i]
			}
		}
		if isFirst && !followsHints {
			// In a long history, a few estimates are too high without this, and each costs a check to correct. A short
			// history can afford those checks, which bring the greatest estimates closer to the certain lags.
			if m.usesShortcuts {
				r.lookahead = detourLength
			}
			r.follow(local, detourLength)
		}
		for i, x := range ops {
			if m.needsEstimate(x) && r.lags[i].Sight == Measured {
				m.estimates[x] = lesser(m.estimates[x], r.lags[i])
			}
		}
	})
	return greatest
}

// lesser returns the smaller figures of two lags, of which the first may not be measured yet.
func lesser(a, b Age) Age {
	if a.Sight != Measured {
		return b
	}
	return Age{Sight: Measured, Time: min(a.Time, b.Time), Versions: min(a.Versions, b.Versions)}
}

// replay goes through an order of the operations of one key.
type replay struct {
	view     *history.View
	machine  spec.Tryer
	prefetch func([]spec.Move) // may be nil
	hasTimes bool
	// lookahead lets a read take the detours that leave the order up to so many writes before the place of that read.
	lookahead int
	// a precedes b in real time if end[a] < begin[b].
	begin, end []int64
	// acknowledged has the completed writes that make a version, sorted by end. rank has the index of such a write
	// in it, and for a read how many of them precede it.
	acknowledged []int32
	rank         []int

	// byKey is nil unless the object has several keys, and then counts the missed writes of each.
	byKey *levels.MissesByKey
	// mustPrecede may be nil, and reports whether hard order keeps a read from moving past a write.
	mustPrecede func(read, write int32) bool

	isPlaced      []bool    // by write
	placedRanks   algo.Sums // counts the placed writes of acknowledged
	firstUnplaced int       // an index in acknowledged
	// open has the reads that the order has placed or soon will, and that a later state could make fresher.
	open  []int32
	moves []spec.Move // a buffer
	lags  []Age       // by read: the least found so far
	// places sorts the operations into the order that was followed, but with each read after the last write at which it
	// fitted. Detours spoil it. now is the place of a read that fits the current state.
	places []int64
	now    int64
}

func newReplay(v *history.View, machine spec.Machine, hasTimes bool) *replay {
	clock := order.RealTime(v, order.Span{})[0].Relation.(*order.Clock)
	r := &replay{
		view:     v,
		machine:  spec.Trying(machine),
		prefetch: spec.Prefetcher(machine),
		hasTimes: hasTimes,
		begin:    clock.In,
		end:      clock.Out,
		rank:     make([]int, v.N),
		lags:     make([]Age, v.N),
		places:   make([]int64, v.N),
	}
	r.acknowledged = algo.Filter(v.Positions(), func(x int32) bool { return v.MakesVersion(x) && !v.Info[x] })
	order.SortBy(r.acknowledged, r.end)
	for x := range r.rank {
		r.rank[x] = sort.Search(len(r.acknowledged), func(i int) bool { return r.end[r.acknowledged[i]] >= r.begin[x] })
	}
	for i, w := range r.acknowledged {
		r.rank[w] = i
	}
	if v.JoinsKeys() {
		r.byKey = levels.NewMissesByKey(v, clock)
	}
	return r
}

// follow lowers r.lags with each state of a legal order, and with detours of up to so many writes.
func (r *replay) follow(witness []int32, detour int) {
	r.isPlaced = make([]bool, r.view.N)
	r.placedRanks = make(algo.Sums, len(r.acknowledged))
	r.firstUnplaced = 0
	r.open = nil
	if r.byKey != nil {
		r.byKey.Restart()
	}
	writes := slices.DeleteFunc(slices.Clone(witness), func(x int32) bool { return r.view.Read[x] })
	state := r.machine.Init(r.view.Key[0])
	for i, x := range witness {
		r.places[x] = 2 * int64(i)
	}
	opened := 0      // an index in witness
	writesAhead := 0 // from the current operation up to that index
	for _, x := range witness {
		for ; opened < len(witness) && writesAhead <= r.lookahead; opened++ {
			if ahead := witness[opened]; r.view.Read[ahead] {
				r.open = append(r.open, ahead)
			} else {
				writesAhead++
			}
		}
		r.now = r.places[x] + 1
		if r.view.Read[x] {
			r.lags[x] = lesser(r.lags[x], r.lagNow(x))
		} else {
			choices := writes[:min(detourChoices, len(writes))]
			for _, w := range choices[1:] {
				r.takeDetour(state, w, choices, detour, order.InNever)
			}
			writes = writes[1:]
			writesAhead--
		}
		// A read takes its step too, since it may narrow down the states of a nondeterministic model.
		next, legal := r.machine.Try(state, x)
		if !legal {
			return // the level has chosen another machine, as for an unknown initial state
		}
		state = next
		if !r.view.Read[x] {
			r.setPlaced(x, true)
			r.open = slices.DeleteFunc(r.open, func(read int32) bool {
				return r.end[read] < r.begin[x] || r.lags[read].Versions == 0 || r.mustPrecede != nil && r.mustPrecede(read, x)
			})
			r.tryReads(state, r.begin[x])
		}
	}
}

// takeDetour tries the open reads after the write w, and after up to length-1 more of choices. lastBegin is the latest
// begin of the writes that the detour already has.
func (r *replay) takeDetour(state, w int32, choices []int32, length int, lastBegin int64) {
	mustWait := r.firstUnplaced < len(r.acknowledged) && r.end[r.acknowledged[r.firstUnplaced]] < r.begin[w]
	if length == 0 || r.isPlaced[w] || mustWait || len(r.open) == 0 {
		return
	}
	legal := false
	spec.Speculate(func() { state, legal = r.machine.Try(state, w) })
	if !legal {
		return
	}
	lastBegin = max(lastBegin, r.begin[w])
	r.setPlaced(w, true)
	r.tryReads(state, lastBegin)
	for _, next := range choices {
		r.takeDetour(state, next, choices, length-1, lastBegin)
	}
	r.setPlaced(w, false)
}

// setPlaced places a write, or takes it back.
func (r *replay) setPlaced(w int32, isPlaced bool) {
	r.isPlaced[w] = isPlaced
	switch {
	case r.view.Info[w], r.view.IsRewrite(w):
	case isPlaced:
		if r.byKey != nil {
			r.byKey.Placed(w)
		}
		r.placedRanks.Add(r.rank[w], 1)
		for r.firstUnplaced < len(r.acknowledged) && r.isPlaced[r.acknowledged[r.firstUnplaced]] {
			r.firstUnplaced++
		}
	default:
		if r.byKey != nil {
			r.byKey.Unplaced(w)
		}
		r.placedRanks.Add(r.rank[w], -1)
		r.firstUnplaced = min(r.firstUnplaced, r.rank[w])
	}
}

// tryReads lowers the lag of each open read that fits the state after the placed writes, unless it ended before
// lastBegin.
func (r *replay) tryReads(state int32, lastBegin int64) {
	r.moves = r.moves[:0]
	for _, read := range r.open {
		if r.end[read] >= lastBegin {
			r.moves = append(r.moves, spec.Move{State: state, Op: read})
		}
	}
	if r.prefetch != nil {
		r.prefetch(r.moves)
	}
	spec.Speculate(func() {
		for _, move := range r.moves {
			if _, fits := r.machine.Try(state, move.Op); fits {
				r.lags[move.Op] = lesser(r.lags[move.Op], r.lagNow(move.Op))
				r.places[move.Op] = r.now
			}
		}
	})
}

// lagNow returns the lag of a read that sees exactly the placed writes.
func (r *replay) lagNow(read int32) Age {
	a := Age{Sight: Measured, Versions: int32(r.rank[read]) - r.placedRanks.Below(r.rank[read])}
	if a.Versions == 0 {
		return a
	}
	oldest := r.acknowledged[r.firstUnplaced]
	if r.byKey != nil {
		var versions int
		versions, oldest = r.byKey.Lag(read)
		a.Versions = int32(versions)
	}
	if a.Versions > 0 && r.hasTimes {
		a.Time = lag.TimeBetween(r.view, r.begin, r.end, oldest, read)
	}
	return a
}
