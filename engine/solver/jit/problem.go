package jit

// This file has the input of a search, and numbers its operations.

import (
	"slices"

	"github.com/bits-and-blooms/bitset"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/ondemand"
)

// Problem is a history to search. Its slices are indexed by operation.
type Problem struct {
	Ops     []int32 // the operations that take part, of which there must be some
	Pending []bool
	Read    []bool  // may be nil
	Key     []int32 // may be nil if there are Starts
	// In and Out are the call and the end of each operation. They say how far a search has come, but are no hard order
	// unless one of the Clocks has them too.
	In, Out []int64

	// Clocks and Before are hard order. Before may be nil, and returns completed operations that precede op.
	Clocks []Clock
	Before func(op int32) []int32
	// MissesTooMany may be nil. It reports whether op, for which the Clocks are ready, must wait for more completed writes
	// than are placed.
	MissesTooMany func(op int32, isPlaced func(write int32) bool) bool

	// Machine may be nondeterministic, but must have no Watcher.
	Machine spec.Machine
	// Starts is for one object. If it is nil, the search starts from the initial state of each Key.
	Starts []Configuration

	Keys Keys // only for a Product, which uses neither Key, Before, Machine nor Starts
}

// Keys is the rest of a Problem whose model has keys on demand.
type Keys struct {
	*ondemand.Service
	// Precedes is all of hard order, and Linear has the completed operations in an order that obeys it. Both are nil if
	// hard order is only the interval order in Problem.Clocks[0], and the Deadlines.
	Precedes func(a, b int32) bool
	Linear   []int32
	// Deadlines is hard order from the pending writes that expire, without groups. It may be nil.
	Deadlines *order.Clock

	// Overdue puts a write before a read only if it changes a key that the read has read.
	Overdue []*order.Clock
	// MayLieFarBack reports whether hard order may put a read before a write that is overdue for it. It is needed only with
	// Overdue.
	MayLieFarBack func(read int32) bool
	// Sessions is as in ondemand.Conflicts.
	Sessions []ondemand.SessionPlace
}

// overdueInRealTime returns those clocks of Overdue that have no groups.
func (k *Keys) overdueInRealTime() []*order.Clock {
	return slices.DeleteFunc(slices.Clone(k.Overdue), func(c *order.Clock) bool { return c.Within != nil })
}

func (p *Problem) isCompletedRead(op int32) bool {
	return p.Read != nil && p.Read[op] && !p.Pending[op]
}

// Clock is hard order that may allow exceptions, as a bound on staleness in versions does.
type Clock struct {
	*order.Clock
	MayMiss int // an operation may come before this many of its completed predecessors
}

// RealTime returns the hard order in which a precedes b if out[a] < in[b].
func RealTime(in, out []int64) []Clock { return []Clock{{Clock: &order.Clock{In: in, Out: out}}} }

// Configuration is a state, with the operations that have been placed although they have not ended.
type Configuration struct {
	State  int32
	Placed []int32
}

// A rank names an operation within a search. The completed operations come first, in the order of their ends, and then
// the pending ones, likewise. So the operations about which two configurations disagree have ranks close to each other.
type rank = int32

// ranking translates between operations and ranks.
type ranking struct {
	opAt        []int32 // by rank
	rankOf      []rank  // by operation
	callsBefore []int32 // by operation: how many were called before it
	completed   rank    // how many operations have completed
	reads       *bitset.BitSet
}

func newRanking(p *Problem) ranking {
	byEnd := slices.Clone(p.Ops)
	order.SortBy(byEnd, p.In)
	callsBefore := order.Places(byEnd, len(p.In))
	order.SortBy(byEnd, p.Out)
	r := ranking{
		callsBefore: callsBefore, opAt: byEnd[:0], rankOf: make([]rank, len(p.In)), reads: bitset.New(uint(len(byEnd))),
	}
	var pending []int32
	for _, op := range byEnd {
		if p.Pending[op] {
			pending = append(pending, op)
		} else {
			r.opAt = append(r.opAt, op)
		}
	}
	r.completed = rank(len(r.opAt))
	r.opAt = append(r.opAt, pending...)
	for x, op := range r.opAt {
		r.rankOf[op] = rank(x)
		r.reads.SetTo(uint(x), p.isCompletedRead(op))
	}
	return r
}

func (r *ranking) isPending(x rank) bool { return x >= r.completed }
func (r *ranking) isRead(x rank) bool    { return r.reads.Test(uint(x)) }
