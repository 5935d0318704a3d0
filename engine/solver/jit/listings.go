package jit

// This file keeps listings, which are the reads of very many keys, from joining all factors.
//
// To leave out a read can hide a violation, but cannot cause one. So the first round leaves out every listing. If it
// passes, two kinds of rounds take turns:
//
//   - A guided round looks for a pass. It places each listing at the first configuration in which it finds it to fit
//     (guess.go), and keeps as close as it can to the order that the last round has found. A listing that fits nowhere, or
//     that leads to a dead end, is called hard.
//   - A complete round joins the hard listings like any other operation, and so can prove a violation. It leaves out the
//     others, and those that need too many rows.
//
// A turn that gets no farther than to a new dead end has only the blamed listings to join. Any other allows more guesses
// and more rows. So the turns come to an end: at the latest, every listing is hard and none is left out.

import "slices"

const (
	maxKeysOfPlainRead = 32      // a read of more keys is a listing
	maxGuesses         = 1 << 20 // each guess stays in memory until its listing is placed
)

// firstJoinedRows is the maxJoinedRows of the first plan. Tests lower it.
var firstJoinedRows int64 = 256

// plan says how a round treats the listings.
type plan struct {
	guide         *guide // nil in a complete round
	maxJoinedRows int64  // in a small service; see mayGrowTo
	guesses       int    // how many combinations of rows are tried blindly at each moment

	// omitted has the listings that the round has left out so far, and joinedListings the latest that it has joined.
	omitted, joinedListings []int32
	hasOverflowed           bool // one of those has needed more than maxJoinedRows
}

// listings is what the rounds of a Product have learned about them. Its maps are by operation.
type listings struct {
	hasPassed  bool // the first round is over
	isWide     map[int32]bool
	isHard     map[int32]bool
	isJoinable map[int32]bool // it is hard, and the last complete round could join it
	lastFits   map[int32]fit
	// isSparing is set if the next listing has fit nowhere. Of several cuts, this one then prefers the writes that end
	// soonest. So it can wait longest, and leaves the most to the next.
	isSparing map[int32]bool

	// farthestDeadEnd is the last event at which a guided round has been stuck, and blameCount how many of the latest
	// guesses have been blamed for that.
	farthestDeadEnd, blameCount int
}

// planAfter returns the plan for the round that follows r.
func (p *Product) planAfter(r *round) plan {
	const growth = 4
	p.hasPassed = true
	next := plan{maxJoinedRows: r.maxJoinedRows, guesses: r.guesses}
	if r.guide == nil {
		p.isJoinable = map[int32]bool{}
		for op := range p.isHard {
			p.isJoinable[op] = r.ops[op].role == joined
		}
		next.guide = r.newGuide()
		return next
	}
	r.spareForOmitted()
	hard := r.omitted
	isNewDeadEnd := r.isStuck && r.nextEvent > p.farthestDeadEnd
	if isNewDeadEnd {
		p.farthestDeadEnd = r.nextEvent
		p.blameCount = 1
	} else if r.isStuck {
		if p.blameCount >= len(r.sought) { // to blame all guesses has not helped, so a repair may be at fault
			p.repairs = nil
		}
		p.blameCount = min(growth*p.blameCount, len(r.ops))
	}
	if r.isStuck {
		hard = slices.Concat(hard, r.guessesToBlame(r.events[r.nextEvent].op, p.blameCount))
	}
	for _, op := range hard {
		p.isHard[op] = true
	}
	if !isNewDeadEnd || len(r.omitted) > 0 {
		next.maxJoinedRows = min(growth*r.maxJoinedRows, tooManyRows)
		next.guesses = min(growth*(r.guesses+1), maxGuesses)
	}
	return next
}

// spareForOmitted makes the listing before each one that has fit nowhere sparing, or else the one before that.
func (r *round) spareForOmitted() {
	isWanted := false
	for _, op := range slices.Backward(r.sought) {
		switch {
		case r.ops[op].role == leftOut:
			isWanted = true
		case isWanted && !r.isSparing[op]:
			r.isSparing[op] = true
			delete(r.lastFits, op)
			isWanted = false
		}
	}
}

// isListing reports whether a read, which is about to begin, has very many keys.
func (r *round) isListing(read int32) bool {
	if !r.hasPassed && r.Keys.ReadsMoreThan(maxKeysOfPlainRead, r.lookedUp, read) {
		r.isWide[read] = true
	}
	return r.isWide[read]
}

// admitListing gives a listing its role in the round.
func (r *round) admitListing(op int32) {
	switch {
	case r.isJoinable[op] || r.isHard[op] && r.guide == nil:
		r.joinedListings = slices.DeleteFunc(r.joinedListings, func(x int32) bool { return r.ops[x].phase == ended })
		r.joinedListings = append(r.joinedListings, op)
	case r.guide != nil:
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
	r.workBytes = 0 // or the rows that were never made would stop the search for lack of memory
	for _, op := range r.joinedListings {
		if r.ops[op].phase != ended {
			r.leaveOut(op)
			r.beginAgain(op)
		}
	}
	r.joinedListings = nil
	return true
}

// omitWrongGuesses replays the order of a guided round that has passed, and counts the guessed listings that do not fit
// there as left out. A guess tests only one cut of those that it keeps, and knows nothing of overdue writes.
func (r *round) omitWrongGuesses() {
	current := newKeyValues(r.Keys.Table)
	var spoilable []int32 // the listings so far for which a write may yet be overdue
	keysOf := map[int32]*sureKeys{}
	for _, one := range r.placements() {
		spoilable = slices.DeleteFunc(spoilable, func(listing int32) bool { return r.safeAfter[listing] < r.begins[one.op] })
		isGuess := r.ops[one.op].role == fitted
		if r.isCompletedRead(one.op) && !isGuess {
			continue
		}
		step := r.Keys.Step(current.get, one.op)
		switch {
		case isGuess && len(step.Next) == 0:
			r.omitted = append(r.omitted, one.op)
		case isGuess:
			spoilable = append(spoilable, one.op)
			keysOf[one.op] = &sureKeys{}
			keysOf[one.op].add(step)
		default:
			changes := step.Next[one.choice]
			current.apply(changes)
			for _, listing := range spoilable {
				if anyPrecedes(r.Keys.Overdue, one.op, listing) && keysOf[listing].hasAnyOf(changes) {
					r.omitted = append(r.omitted, listing)
				}
			}
		}
	}
}

// guide is a linearization of all but some listings. A configuration that agrees with it can lead to no dead end.
type guide struct {
	// needs has, by operation, those that share a key with it and come first, unless they end before it begins.
	needs    [][]int32
	isPlaced []bool // by operation
	// versions has the changes of each key in order, from the last one whose write has ended in the guided round.
	versions map[int32][]version
}

type version struct{ write, value int32 }

// newGuide returns the guide for the order of r, which has passed.
func (r *round) newGuide() *guide {
	g := &guide{needs: make([][]int32, len(r.ops)), isPlaced: make([]bool, len(r.ops)), versions: map[int32][]version{}}
	latest := func(key int32) version {
		if versions := g.versions[key]; versions != nil {
			return versions[len(versions)-1]
		}
		return version{write: -1, value: r.Keys.Initial(key)}
	}
	readers := map[int32][]int32{} // of the latest version of each key
	for _, one := range r.placements() {
		op := one.op
		g.isPlaced[op] = true
		if r.isWide[op] {
			continue
		}
		var earlier []int32
		step := r.Keys.Step(func(key int32) int32 { return latest(key).value }, op)
		for _, key := range step.Read {
			earlier = append(earlier, latest(key).write)
			readers[key] = append(readers[key], op)
		}
		for _, c := range step.Next[one.choice] {
			earlier = append(earlier, latest(c.Key).write)
			earlier = append(earlier, readers[c.Key]...)
			delete(readers, c.Key)
			if g.versions[c.Key] == nil {
				g.versions[c.Key] = []version{latest(c.Key)}
			}
			g.versions[c.Key] = append(g.versions[c.Key], version{write: op, value: c.Value})
		}
		g.needs[op] = slices.DeleteFunc(earlier, func(x int32) bool { return x < 0 || r.ends[x] < r.begins[op] })
	}
	return g
}

// departures counts the columns in which a row of f disagrees with the guide.
func (r *round) departures(f *factor, row []int32) (count int) {
	isMissing := func(op int32) bool {
		state := &r.variables[op]
		if state.owner == f {
			return row[state.column] == 0
		}
		return state.owner == nil && state.value == 0 && r.ops[op].phase != ended
	}
	for column, v := range f.columns {
		agrees := true
		if r.isKey(v) {
			agrees = row[column] == r.guidedValue(v-r.firstKey, isMissing)
		} else if row[column] == 1 && !r.isEager(v) {
			agrees = r.guide.isPlaced[v] && !slices.ContainsFunc(r.guide.needs[v], isMissing)
		}
		if !agrees {
			count++
		}
	}
	return count
}

// guidedValue returns the value that a key has in the guide, just before the first of its writes that is missing.
func (r *round) guidedValue(key int32, isMissing func(write int32) bool) int32 {
	versions := r.guide.versions[key]
	if versions == nil {
		return r.Keys.Initial(key)
	}
	for len(versions) > 1 && r.ops[versions[1].write].phase == ended {
		versions = versions[1:]
	}
	r.guide.versions[key] = versions
	for len(versions) > 1 && !isMissing(versions[1].write) {
		versions = versions[1:]
	}
	return versions[0].value
}
