package jit

// This file applies Keys.Overdue: a read must not stand before an overdue write of a key that it has read.
//
// A read is placed before it is known which writes will follow. So such a write spoils the read, which is then withdrawn
// and may be placed again. A row does not say where a read stands, and so not which keys it has read there. Only those
// count that it has read wherever it has fit. That may keep a configuration too many, so a violation holds all the more,
// and inversions.go looks after the order of a pass.

import (
	"slices"

	"pinyon/internal/ondemand"
)

// sureKeys is the keys that a read has read in every step in which it has fit.
type sureKeys struct {
	hasFit bool
	isAll  bool
	named  []int32 // unless isAll is set
}

func (s *sureKeys) has(key int32) bool { return s.isAll || slices.Contains(s.named, key) }

func (s *sureKeys) hasAnyOf(changes []ondemand.Change) bool {
	return slices.ContainsFunc(changes, func(c ondemand.Change) bool { return s.has(c.Key) })
}

// add takes account of one more step, and reports whether that has removed keys.
func (s *sureKeys) add(step *ondemand.Step) (hasShrunk bool) {
	before := *s
	switch {
	case !s.hasFit || s.isAll:
		*s = sureKeys{hasFit: true, isAll: step.ReadsAll, named: slices.Clone(step.Read)}
	case !step.ReadsAll && !slices.Equal(s.named, step.Read):
		s.named = slices.DeleteFunc(s.named, func(key int32) bool { return !slices.Contains(step.Read, key) })
	}
	return before.isAll && !s.isAll || !s.isAll && len(s.named) < len(before.named)
}

// mayBeSpoiled reports whether a write can still come that the read must not miss.
func (r *round) mayBeSpoiled(read int32) bool { return r.now <= r.safeAfter[read] }

// noteFit notes the keys of a step in which a read fits.
func (r *round) noteFit(read int32, step *ondemand.Step) {
	sure := &r.ops[read].sureKeys
	hasShrunk := sure.add(step)
	hasOthers := step.ReadsAll != sure.isAll || len(step.Read) != len(sure.named)
	r.hasUnsureKeys = r.hasUnsureKeys || hasShrunk || hasOthers
	if hasShrunk {
		// The workspace is filled again, since this step may also lead to a row in which the read was withdrawn.
		r.work.lacking = append(r.work.lacking, read)
	}
}

// spoilReads handles the placed reads whose keys a write has changed in the candidate, and adds to its trail. changed has
// the bits of those keys. It reports false if the write cannot come here.
func (r *round) spoilReads(trail *trailEnd, write int32, changes []ondemand.Change, changed uint64) bool {
	for _, read := range r.spoilable {
		state := &r.ops[read]
		if !r.isInCandidate(read) || state.touched.mask&changed == 0 {
			continue
		}
		// An eager read also stands for itself at this later place, so the keys that it would read here must be noted.
		fitsHere := r.isEager(read) && r.now <= r.ends[read] && r.hasRightResult(r.candidate, read)
		isOverdue := anyPrecedes(r.Keys.Overdue, write, read)
		// A read that moves without need might overtake a later one of its session.
		mayMove := fitsHere && (isOverdue || r.Keys.Sessions == nil)
		if isOverdue && state.sureKeys.hasAnyOf(changes) || r.makesSetback(write, read, changes) {
			if !r.withdraw(trail, read) {
				return false
			}
		} else if mayMove && !slices.ContainsFunc(r.neededBy[read], r.isInCandidate) {
			*trail = r.link(*trail, read, 0) // it moves behind the write, where it misses the least
		}
	}
	return true
}

func (r *round) isInCandidate(op int32) bool { return r.valueIn(r.candidate, op) == 1 }

// withdraw takes an operation out of the candidate, with all that need it. It reports false if one of them was a choice:
// other rows stand for the orders in which that one comes later.
func (r *round) withdraw(trail *trailEnd, op int32) bool {
	column := r.variables[op].inWork - 1
	switch {
	case !r.isEager(op):
		return false
	case column < 0 || r.ops[op].phase != open: // a listing that is about to begin again
		return true
	}
	r.candidate[column] = 0
	*trail = r.link(*trail, op, withdrawn)
	for _, later := range r.neededBy[op] {
		if r.isInCandidate(later) && !r.withdraw(trail, later) {
			return false
		}
	}
	return true
}
