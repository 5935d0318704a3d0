package verify

// This file replays an order, to test the rules of exact positions that pairs cannot express.

import (
	"maps"
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

// replay is an order with the states that its operations saw.
type replay struct {
	*positioned
	machine      spec.Machine
	order        []int32
	indexInOrder map[int32]int      // by operation
	ops          map[int32][]int32  // by key, in the order
	index        map[int32]int      // by operation, into ops
	after        map[int32]progress // by operation: that of its key, up to and including the operation
	isChange     map[int32]bool     // by operation
	// sameAs is a union-find forest of the operations that must have seen one state. A root leads to itself.
	sameAs map[int32]int32
	// seenBy has, for an operation of sameAs, reads without a position that stand before it, although they must see it.
	seenBy map[int32][]int32
}

// progress is what an order has done to a key up to some operation.
type progress struct {
	state         int32
	epoch         int32 // counts the writes that occupy a position
	changes       int32 // counts all that changed the state
	pendingWrites int32 // counts those that are pending, whatever they changed
}

func (p *positioned) newReplay(machine spec.Machine) *replay {
	return &replay{
		positioned:   p,
		machine:      machine,
		indexInOrder: map[int32]int{},
		ops:          map[int32][]int32{},
		after:        map[int32]progress{},
		index:        map[int32]int{},
		isChange:     map[int32]bool{},
		sameAs:       map[int32]int32{},
		seenBy:       map[int32][]int32{},
	}
}

// admits reports whether an order of some operations meets the rules that pairs cannot express. If isStrict, no change
// may stand between two operations that must see the same state. Otherwise it is enough that some state fits all such
// operations (positions_groups.go), since the order of a pass need not have them side by side. Unless comparesReads is
// set, only the sessions are tested, and not the reads of one position.
func (p *positioned) admits(machine spec.Machine, order []int32, isStrict, comparesReads bool) bool {
	v := p.view
	r := p.newReplay(machine)
	lastWrite := map[int32]int32{} // by key
	for _, x := range order {
		r.step(x)
		if write, ok := lastWrite[v.Key[x]]; ok && p.isWeak && v.Read[x] && leveldef.Session(v, x, write) {
			return false
		}
		if !v.Read[x] && (v.Idle == nil || !v.Idle[x]) {
			lastWrite[v.Key[x]] = x
		}
	}
	for _, of := range p.positions {
		first := map[[3]int64]int32{} // by key, group and position
		for _, x := range order {
			group, position, _ := of.PositionOf(x)
			at := [3]int64{int64(v.Key[x]), int64(group), position}
			switch other, isKnown := first[at]; {
			case !comparesReads || !of.IsExactRead(x):
			case !isKnown:
				first[at] = x
			case !r.agree(other, x, isStrict):
				return false
			}
		}
	}
	if r.someSessionGoesBack(isStrict) {
		return false
	}
	if isStrict && comparesReads && !p.mayExcuse && r.splitsPosition(func(_, _ []int32) bool { return true }) {
		return false
	}
	fails := func(key int32) bool { return !r.groupsMeet(key) }
	return len(r.sameAs) == 0 || !slices.ContainsFunc(slices.Sorted(maps.Keys(r.ops)), fails)
}

// someSessionGoesBack reports whether a read stands before an operation x that it must see, and the two cannot have
// seen the same state.
func (r *replay) someSessionGoesBack(isStrict bool) bool {
	isHarmless := func(read, x int32) bool {
		if r.isOnlyMixed(x, read) {
			return r.hasNoChange(read, x)
		}
		return r.agree(read, x, isStrict)
	}
	for _, session := range sessions(r.view) {
		for _, class := range []leveldef.Classes{leveldef.WriteRead, leveldef.ReadRead} {
			if r.goesBack(session, class, true, isHarmless) || r.goesBack(session, class, false, isHarmless) {
				return true
			}
		}
	}
	return false
}

// goesBack reports whether a read of a session saw an older state than it must. Of the reads that are promised the
// class, it looks either at those that have a position, or at the others.
//
// Of the reads with a position, it is enough to test the first in the order. Within one log, their positions tie the
// others to it, and across logs the key must not change after it at all. Nothing ties the reads without a position
// together, so each of them is tested.
func (r *replay) goesBack(
	session []int32, class leveldef.Classes, havePosition bool, isHarmless func(read, x int32) bool,
) bool {
	v := r.view
	laterReads := map[int32][]int32{} // by key, from the last in the order to the first
	for _, x := range slices.Backward(session) {
		index, isPlaced := r.index[x]
		if !isPlaced {
			continue
		}
		reads := laterReads[v.Key[x]]
		at := len(reads) // the loop leaves this at the place of x among the reads
		for ; at > 0 && r.index[reads[at-1]] < index; at-- {
			if read := reads[at-1]; r.mustSee(x, read) && !isHarmless(read, x) {
				return true
			}
		}
		switch {
		case !v.Read[x] || !r.isPromised(x, class) || r.hasPosition(x) != havePosition:
		case !havePosition:
			laterReads[v.Key[x]] = slices.Insert(reads, at, x)
		case at == len(reads): // x is the new first read
			laterReads[v.Key[x]] = append(reads[:0], x)
		}
	}
	return false
}

func (r *replay) step(x int32) {
	key := r.view.Key[x]
	n := len(r.ops[key])
	now := progress{state: r.machine.Init(key)}
	if n > 0 {
		now = r.after[r.ops[key][n-1]]
	}
	if r.view.Info[x] && !r.view.Read[x] {
		now.pendingWrites++
	}
	if r.occupies(x) {
		now.epoch++
	}
	if next, isLegal := r.machine.Step(now.state, x); isLegal {
		if !r.view.Read[x] && !spec.MayLeaveUnchanged(r.machine, now.state, x, next) {
			now.changes++
			r.isChange[x] = true
		}
		now.state = next
	} else if !r.view.Read[x] { // in a commit order, it may have read an older snapshot
		r.isChange[x] = true
	}

	r.indexInOrder[x] = len(r.order)
	r.order = append(r.order, x)
	r.index[x] = n
	r.ops[key] = append(r.ops[key], x)
	r.after[x] = now
}

// agree reports whether the read and the later operation x of its key may have seen the same state. Unless isStrict lets
// their places decide, it records the pair, and groupsMeet will test their results.
func (r *replay) agree(read, x int32, isStrict bool) bool {
	first := r.after[read]
	last := r.after[x]
	switch {
	case !isStrict && !r.hasPosition(read): // it may as well stand beside x
		r.join(x, x)
		r.seenBy[x] = append(r.seenBy[x], read)
		return true
	case r.view.Effect(read).OnKey != nil: // the object has other keys, whose writes may stand in between
	case first.epoch != last.epoch:
		return false
	case isStrict:
		// A pending write that changes nothing could be left out, unless it hides which write a read saw.
		return first.changes == last.changes && first.pendingWrites == last.pendingWrites
	}
	wereJoined := r.root(read) == r.root(x)
	r.join(read, x)
	areApart := slices.ContainsFunc(r.positions, func(of Positions) bool {
		distance, ok := r.distance(of, read, x)
		return ok && distance > 0
	})
	if !areApart || wereJoined && first.changes == last.changes { // this avoids quadratic time
		return true
	}
	// A key that changed between the two positions, and changed back, was not in the same state.
	for _, op := range r.ops[r.view.Key[read]][r.index[read]:r.index[x]] {
		if r.liesBetween(op, read, x) {
			r.join(read, op)
		}
	}
	return true
}

// liesBetween reports whether the position of op is above that of low, and below that of high.
func (p *positioned) liesBetween(op, low, high int32) bool {
	return slices.ContainsFunc(p.positions, func(of Positions) bool {
		above, hasAbove := p.distance(of, low, op)
		below, hasBelow := p.distance(of, op, high)
		return hasAbove && hasBelow && above > 0 && below > 0
	})
}
