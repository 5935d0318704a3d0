package verify

// This file finds what the history requires of a pass, but the evidence does not show. Another order might show it, so
// such a proof is not refused. It is not checkable, with Result.Unshown set.

import (
	"context"
	"slices"

	"pinyon/engine/spec"
	"pinyon/internal/leveldef"
)

// The values of Result.Unshown.
const (
	unshownRows      = "the rows that its statements found"
	unshownPositions = "exact positions"
)

func unshown(what string) Result {
	r := cannot("the evidence does not account for %s", what)
	r.Unshown = what
	return r
}

// unlessUnshown returns r, which accepts the orders of a pass, unless the history requires more of them.
func (c *checker) unlessUnshown(r Result) Result {
	var orders [][]int32
	for _, part := range c.file.Parts {
		order, _ := c.at.positions(part.Order) // it has been checked
		orders = append(orders, order)
	}
	if starts := c.checkStarts(orders); starts.Answer != Accepted {
		return starts
	}
	for _, guesses := range []bool{false, true} {
		if rows := c.checkRows(orders, guesses); rows.Answer != Accepted {
			return rows
		}
	}
	if p := c.file.byPositions; p != nil && p.hasUnplacedWrite() && slices.ContainsFunc(orders, p.mayNeedLaterWrite) {
		return unshown(unshownPositions)
	}
	return r
}

// hasUnplacedWrite reports whether some write that the store numbers has no known position.
func (p *positioned) hasUnplacedWrite() bool {
	return slices.ContainsFunc(p.positions, func(of Positions) bool {
		return slices.ContainsFunc(p.view.Positions(), func(x int32) bool {
			_, isUnplaced := of.LogOfUnplacedWrite(x)
			return isUnplaced && !p.view.Read[x]
		})
	})
}

// readsKeysAtOnePosition reports whether exact reads of different keys have the same position.
func (p *positioned) readsKeysAtOnePosition() bool {
	return slices.ContainsFunc(p.positions, func(of Positions) bool {
		keyAt := map[[2]int64]int32{} // by log and position
		return slices.ContainsFunc(p.view.Positions(), func(x int32) bool {
			if !of.IsExactRead(x) {
				return false
			}
			log, position, _ := of.PositionOf(x)
			at := [2]int64{int64(log), position}
			other, isKnown := keyAt[at]
			keyAt[at] = p.view.Key[x]
			return isKnown && other != p.view.Key[x]
		})
	})
}

// maxRejoinPairs limits the pairs of operations that cannotRejoin compares for one order. Without it, the work would be
// cubic in the number of reads at one position.
const maxRejoinPairs = 1 << 24

// mayNeedLaterWrite reports whether an order, which need not have each read in its true place, may let an operation
// depend on a write that it cannot have seen.
func (p *positioned) mayNeedLaterWrite(order []int32) bool {
	r := p.newReplay(spec.Deterministic(p.subject.Machine(context.Background(), p.view, false)))
	spec.Speculate(func() { // a commit order need not be legal
		for _, x := range order {
			r.step(x)
		}
	})
	pairs := 0
	mayStaySplit := func(span, writes []int32) bool {
		pairs += len(span) * len(span)
		return pairs > maxRejoinPairs || r.cannotRejoin(span, writes)
	}
	return len(r.order) < len(order) || r.splitsPosition(mayStaySplit) || p.isWeak && r.followsOwnFuture()
}

// splitsPosition reports whether an unplaced write changes its key between an exact read and a later operation at the
// position of that read. The read lacks the write, so the write has a higher position. counts selects such operations,
// and gets the part of the order from the position's first exact read to the operation, and the writes in it.
func (r *replay) splitsPosition(counts func(span, writes []int32) bool) bool {
	type openPosition struct {
		position int64
		first    int // the index of its first exact read
		writes   []int32
	}
	for _, of := range r.positions {
		open := map[int32]*openPosition{} // by log
		for i, x := range r.order {
			log, position, isPlaced := of.PositionOf(x)
			if isPlaced && !r.view.Info[x] {
				switch at := open[log]; {
				case of.OccupiesPosition(x):
					delete(open, log)
				case at != nil && at.position == position:
					if at.writes != nil && counts(r.order[at.first:i+1], at.writes) {
						return true
					}
				case of.IsExactRead(x):
					open[log] = &openPosition{position: position, first: i}
				}
				continue
			}
			switch log, isNumbered := of.LogOfUnplacedWrite(x); {
			case !r.isChange[x]:
			case !isNumbered: // the numbers may start again after it
				delete(open, log)
			case open[log] != nil:
				open[log].writes = append(open[log].writes, x)
			}
		}
	}
	return false
}

// cannotRejoin reports whether one of the writes must stay after a read at the position of the span's last operation,
// and before that operation. Two plain reads of one key are left to groupsMeet.
func (r *replay) cannotRejoin(span, writes []int32) bool {
	v := r.view
	last := span[len(span)-1]
	mustFollow := func(earlier []int32, b int32) bool {
		return slices.ContainsFunc(earlier, func(a int32) bool {
			return r.hardOrder(a, b) || v.Key[a] == v.Key[b] && (r.isChange[a] || r.isChange[b])
		})
	}
	var afterRead, afterWrite []int32
	for _, x := range span {
		switch {
		case mustFollow(afterWrite, x), slices.Contains(writes, x) && mustFollow(afterRead, x):
			afterWrite = append(afterWrite, x)
		case mustFollow(afterRead, x), r.sharePosition(x, last) && r.isExactRead(x) && (v.Key[x] != v.Key[last] || r.isAttempt(last)):
			afterRead = append(afterRead, x)
		}
	}
	return slices.Contains(afterWrite, last)
}

func (p *positioned) sharePosition(a, b int32) bool {
	return slices.ContainsFunc(p.positions, func(of Positions) bool {
		logA, positionA, hasA := of.PositionOf(a)
		logB, positionB, hasB := of.PositionOf(b)
		return hasA && hasB && logA == logB && positionA == positionB
	})
}

// followsOwnFuture reports whether a read stands after a change of its key that its own process makes later. The last
// write need not hide such a change, as in a set.
func (r *replay) followsOwnFuture() bool {
	v := r.view
	latest := map[[2]int32]int32{} // by key and process: the change so far that was called last
	for _, x := range r.order {
		own := [2]int32{v.Key[x], v.Process[x]}
		change, hasChanged := latest[own]
		switch {
		case v.Read[x] && hasChanged && leveldef.Session(v, x, change):
			return true
		case r.isChange[x] && (!hasChanged || leveldef.Session(v, change, x)):
			latest[own] = x
		}
	}
	return false
}
