package jit

// This file repairs the order of a pass. A round spoils a read only if that is certain to be right, so its order may
// still have an inversion: a read before an overdue write of one of its keys, or two reads that make a setback. The
// search then goes on as it does for listings. The guided rounds, of which only a pass counts, put an edge between the
// two operations. That may be the wrong repair. If it leads to a dead end, the search ends with an order that the
// caller's test rejects, and leaves the verdict to other strategies.

import (
	"slices"

	"pinyon/internal/ondemand"
)

// pair is two operations in the order that they should have.
type pair struct{ earlier, later int32 }

// inversions is what the rounds of a Product have learned about inverted pairs.
type inversions struct {
	hasUnsureKeys bool          // some read has fit with different keys in different places
	wasInverted   map[pair]bool // in the order of some round
	repairs       []pair        // those of them that get an edge
}

// missedChange says that a key has changed after a read of it.
type missedChange struct{ read, key int32 }

// everyKey stands for the keys of a step with ReadsAll.
const everyKey = -1

// inversionFinder follows the order of a round. It forgets each read once that is safe.
type inversionFinder struct {
	*round
	readersOf map[int32][]int32        // by key
	missedIn  map[int32][]missedChange // by session, of its monotonic reads
	isMissed  map[missedChange]bool
	found     []pair
}

// addInversions replays the order of a round that has passed with all listings, and reports whether it has an inversion
// that no earlier order had.
func (r *round) addInversions() (hasAdded bool) {
	if r.Keys.Sessions == nil && !r.hasUnsureKeys {
		return false
	}
	f := inversionFinder{
		round: r, readersOf: map[int32][]int32{}, missedIn: map[int32][]missedChange{}, isMissed: map[missedChange]bool{},
	}
	current := newKeyValues(r.Keys.Table)
	for _, one := range r.placements() {
		r.stepsTaken++
		step := r.Keys.Step(current.get, one.op)
		if r.isCompletedRead(one.op) {
			f.addRead(one.op, step)
			continue
		}
		current.apply(step.Next[one.choice])
		for _, c := range step.Next[one.choice] {
			f.addChange(one.op, c.Key)
		}
	}
	for _, ops := range f.found {
		if !r.wasInverted[ops] {
			r.wasInverted[ops] = true
			r.repairs = append(r.repairs, ops)
			hasAdded = true
		}
	}
	return hasAdded
}

func (f *inversionFinder) addRead(read int32, step *ondemand.Step) {
	keys := step.Read
	if step.ReadsAll {
		keys = []int32{everyKey}
	}
	for _, key := range keys {
		f.readersOf[key] = append(f.readersOf[key], read)
	}
	if f.Keys.Sessions == nil {
		return
	}
	session := f.Keys.Sessions[read].Session
	isSafe := func(m missedChange) bool { return f.safeAfter[m.read] < f.begins[read] }
	missed := slices.DeleteFunc(f.missedIn[session], isSafe)
	f.missedIn[session] = missed
	f.cellsHandled += int64(len(missed))
	for _, m := range missed {
		if f.Keys.compareRanks(read, m.read) < 0 && (step.ReadsAll || slices.Contains(keys, m.key)) {
			f.found = append(f.found, pair{earlier: read, later: m.read})
		}
	}
}

func (f *inversionFinder) addChange(write, key int32) {
	for _, listedUnder := range []int32{key, everyKey} {
		readers := slices.DeleteFunc(f.readersOf[listedUnder], func(x int32) bool { return f.safeAfter[x] < f.begins[write] })
		f.readersOf[listedUnder] = readers
		f.cellsHandled += cellsPerPair * int64(len(readers))
		for _, read := range readers {
			if anyPrecedes(f.Keys.Overdue, write, read) {
				f.found = append(f.found, pair{earlier: write, later: read})
			}
			if m := (missedChange{read: read, key: key}); f.Keys.isMonotonic(read) && !f.isMissed[m] {
				f.isMissed[m] = true
				session := f.Keys.Sessions[read].Session
				f.missedIn[session] = append(f.missedIn[session], m)
			}
		}
	}
}

// edgesForGuidedRound returns those of the timeline, with one for each of the repairs. No write spoils a guessed
// listing, so edges also keep it in its place in its session.
func (p *Product) edgesForGuidedRound() edges {
	if p.readsByRank == nil && p.ownWrites == nil && p.repairs == nil {
		return p.edges
	}
	all := p.edges.clone()
	for _, ops := range p.repairs {
		all.addEdge(ops.earlier, ops.later)
	}
	isGuessed := func(read int32) bool { return p.isWide[read] && !p.isJoinable[read] }
	for _, own := range p.ownWrites {
		if isGuessed(own.later) {
			all.addEdge(own.earlier, own.later)
		}
	}
	sinceGuess := map[int32][]int32{} // by session: its reads, from the last guessed one on
	for _, read := range p.readsByRank {
		place := p.Keys.Sessions[read]
		earlier := sinceGuess[place.Session]
		for _, other := range earlier {
			if !place.IsMonotonic || !isGuessed(read) && !isGuessed(other) {
				break
			}
			if p.begins[read] < p.safeAfter[other] {
				all.addEdge(other, read)
			}
		}
		if isGuessed(read) {
			earlier = nil
		}
		sinceGuess[place.Session] = append(earlier, read)
	}
	return all
}
