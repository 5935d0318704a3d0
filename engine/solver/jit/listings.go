package jit

// This file keeps listings, which are the reads of very many keys, from joining all factors.
//
// To leave out a read can hide a violation, but cannot cause one. So the first round leaves out every listing. If it
// passes, further rounds look for a pass with the listings, in this cycle:
//
//  1. A guided round keeps the order that the last round has found between operations that share a key. It places each
//     listing at the first configuration in which it finds it to fit (guess.go). That cannot lead to a dead end, but the
//     order may leave no room for some listings, which are then called hard.
//  2. A free round allows any order, and guesses only the hard listings, which evidently say something about it.
//  3. Another guided round follows that order.
//  4. A complete round joins the hard listings like any other operation, and so can prove a violation. It leaves out
//     those that need too many rows.
//
// Each cycle allows more guesses and more rows, so that in the end no listing is left out.

import "slices"

// maxKeysOfPlainRead is the most keys that a read can have without being a listing.
const maxKeysOfPlainRead = 32

// stage is the place of a round in that cycle.
type stage uint8

const (
	complete stage = iota
	firstGuided
	free
	secondGuided
)

// plan says how a round treats the listings.
type plan struct {
	stage         stage
	guide         *guide // nil unless the round is guided
	maxJoinedRows int64
	guesses       int // how many combinations of rows are tried blindly at each moment
	// omitted has the listings that the round has left out so far.
	omitted []int32
	// joinedListings has those that it has joined, and may still have open.
	joinedListings []int32
	hasOverflowed  bool // a joined listing has needed more than maxJoinedRows
}

// listings is what the rounds of a Product have learned about them.
type listings struct {
	hasPassed bool             // the first round is over
	isWide    map[int32]bool   // by operation
	hard      map[int32]bool   // true if the last complete round could join it
	cuts      map[int32]*trial // where each has fit last
}

func (p *Product) firstPlan() plan {
	p.listings = listings{isWide: map[int32]bool{}, hard: map[int32]bool{}, cuts: map[int32]*trial{}}
	return plan{maxJoinedRows: 256, guesses: 1}
}

// planAfter returns the plan for the round that follows r.
func (p *Product) planAfter(r *round) plan {
	const growth = 4
	p.hasPassed = true
	for op := range p.hard {
		p.hard[op] = p.hard[op] || r.stage == complete
	}
	for _, op := range r.omitted {
		if _, isHard := p.hard[op]; isHard || r.guide != nil {
			p.hard[op] = false
		}
	}
	next := plan{stage: r.stage + 1, maxJoinedRows: r.maxJoinedRows, guesses: r.guesses}
	switch {
	case r.isStuck || r.stage == secondGuided:
		next.stage = complete
		next.maxJoinedRows = min(growth*next.maxJoinedRows, tooManyRows)
		next.guesses = min(growth*next.guesses, tooManyRows)
		if r.isStuck && r.lastGuessed != nil {
			p.hard[r.lastGuessed.op] = false
		}
	case next.stage != free:
		next.guide = r.newGuide()
	}
	return next
}

// isListing reports whether a read, which is about to begin, has very many keys.
func (r *round) isListing(read int32) bool {
	if !r.hasPassed {
		step := r.Keys.Step(r.lookedUp, read)
		if step.ReadsAll || len(step.Read) > maxKeysOfPlainRead {
			r.isWide[read] = true
		}
	}
	return r.isWide[read]
}

// admitListing gives a listing its role in the round.
func (r *round) admitListing(op int32) {
	wasJoined, isHard := r.hard[op]
	switch {
	case wasJoined || isHard && r.stage == complete:
		r.joinedListings = slices.DeleteFunc(r.joinedListings, func(x int32) bool { return r.ops[x].phase == ended })
		r.joinedListings = append(r.joinedListings, op)
	case r.guide != nil || isHard:
		r.ops[op].role = guessed
		r.startGuessing(op)
	default:
		r.leaveOut(op)
	}
}

func (r *round) leaveOut(op int32) {
	r.ops[op].role = leftOut
	r.omitted = append(r.omitted, op)
}

// leaveOutJoinedListings is called when a step of the round has stopped. If that was because of maxJoinedRows, it gives
// up the open listings, and reports that the round can go on.
func (r *round) leaveOutJoinedListings() bool {
	if !r.hasOverflowed {
		return false
	}
	r.hasOverflowed = false
	for _, op := range r.joinedListings {
		if r.ops[op].phase == ended {
			continue
		}
		r.leaveOut(op)
		r.suspend(op)
		if !slices.Contains(r.toBegin, op) {
			r.toBegin = append(r.toBegin, op)
		}
	}
	r.joinedListings = nil
	return true
}

// guide makes a round follow the order of an earlier one, wherever two operations share a key that one of them changes.
type guide struct {
	timeline *timeline
	choices  []int32 // by operation; withdrawn for one that the order does not have
}

// newGuide returns the guide for the order of r, which has passed.
func (r *round) newGuide() *guide {
	t := *r.hardOrder
	t.needs = slices.Clone(t.needs)
	g := &guide{timeline: &t, choices: slices.Repeat([]int32{withdrawn}, len(r.ops))}
	// By key: its value, its last write, and the operations that have read that value.
	values := map[int32]int32{}
	lastWrite := map[int32]int32{}
	readers := map[int32][]int32{}
	valueOf := func(key int32) int32 {
		if value, isChanged := values[key]; isChanged {
			return value
		}
		return r.Keys.Initial(key)
	}
	for _, one := range r.placements() {
		op := one.op
		g.choices[op] = one.choice
		if r.isWide[op] {
			continue
		}
		step := r.Keys.Step(valueOf, op)
		changes := step.Next[one.choice]
		for _, key := range step.Read {
			if write, isWritten := lastWrite[key]; isWritten {
				t.addNeeds(op, write)
			}
			readers[key] = append(readers[key], op)
		}
		for _, c := range changes {
			if write, isWritten := lastWrite[c.Key]; isWritten {
				t.addNeeds(op, write)
			}
			t.addNeeds(op, readers[c.Key]...)
			delete(readers, c.Key)
			lastWrite[c.Key] = op
			values[c.Key] = c.Value
		}
	}
	return g
}

// addNeeds puts some operations before op, unless they end before it begins anyway.
func (t *timeline) addNeeds(op int32, earlier ...int32) {
	for _, x := range earlier {
		if x != op && t.ends[x] > t.begins[op] && !slices.Contains(t.needs[op], x) {
			t.needs[op] = append(slices.Clip(t.needs[op]), x)
		}
	}
}
