package paths

// This file finds, for each operation on a register, the write that it read from: its source. That is the first
// step of the paths for one register (register.go) and for several (many.go). Once the sources are known, the
// values no longer matter.
//
// For example, in "write 1, write 2, read 1, compare-and-set 2 to 3", the read has the first write as its source,
// and the compare-and-set the second. If a value was written several times and hard order does not single out one
// of these writes, the paths cannot tell.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Values of readsFrom.from that are no operation.
const (
	fromNobody int32 = -2 // the operation reads nothing, or has no possible source
	fromStart  int32 = -1 // it reads the initial value
)

// readsFrom holds the source of each operation, and which operations are live. An operation is live if the path
// must give it a place in the linearization. The others are left out, or inserted afterwards.
type readsFrom struct {
	p      *Problem
	v      *history.View
	hard   hardOrder // hard order, as clocks and explicit edges
	demand []int32   // by operation: the token of the value that it must read; -1: none
	write  []int32   // by operation: the token of the value that it writes; -1: it changes nothing
	from   []int32   // by live operation: its source, fromStart or fromNobody
	live   []bool    // by operation
	// readerOf gives, for each live pending write, an operation that read from it and so proves that it took
	// effect. It is -1 for other operations, and may be nil if none is pending.
	readerOf []int32
	// aside collects the reads that only exclude one value, such as a refused compare-and-set. They are not live,
	// and are inserted once the other operations are ordered (aside.go).
	aside              aside
	readsInitial       bool // some operation reads the initial value
	hasReadModifyWrite bool // some operation reads one value and writes another
}

// registerLike reports whether the model says which operations are reads, and which value each operation reads and
// writes.
func (p *Problem) registerLike() bool {
	can := p.can()
	return can.Tokens != nil && can.Watcher == nil && can.Replayer != nil && p.Rules.View.Read != nil
}

// newReadsFrom asks the model which value each operation reads and writes. Call classify next, and then link.
func newReadsFrom(p *Problem) readsFrom {
	r := readsFrom{p: p, v: p.Rules.View}
	// The paths apply only if this succeeds.
	r.hard, _ = p.hard()
	r.demand, r.write = spec.TokenColumns(p.can().Tokens, r.v)
	// A pending read has no result and no effect, so it can be left out.
	for x, idle := range r.v.Idle {
		if idle {
			r.demand[x] = -1
			r.write[x] = -1
		}
	}
	return r
}

// initialOf returns the token of the initial value of a key.
func (r *readsFrom) initialOf(key int32) int32 {
	return r.p.can().Tokens.Held(r.p.Machine.Init(key))
}

const reasonUnknownWrite = "the value that an update writes is unknown"

// classify makes the completed operations live, except those that it puts into aside. It calls unrecorded for each
// completed read whose result was not recorded. appends are the updates that neither need a value nor say what
// they write, as an append to a string does. If reason is not "", an operation is not supported, and the path
// cannot tell.
func (r *readsFrom) classify(unrecorded func(x int32)) (reason string, appends []int32) {
	t := r.p.can().Tokens
	n := r.v.N
	r.live = make([]bool, n)
	r.from = filled(n, fromNobody)
	for x := range int32(n) {
		if r.v.Idle != nil && r.v.Idle[x] {
			continue
		}
		r.live[x] = !r.v.Info[x]
		switch needsValue := r.demand[x] >= 0; {
		case r.v.Read[x] && needsValue:
		case r.v.Read[x]:
			// avoid is the one value that the result of x excludes, or negative if it excludes none. known is
			// false if the result says something else about the value.
			switch avoid, known := avoided(r.p.can(), x); {
			case !known:
				return "a result neither names nor excludes a value", nil
			case avoid >= 0:
				r.aside.add(x, avoid)
				r.live[x] = false
			default:
				unrecorded(x)
			}
		case r.write[x] < 0 && needsValue:
			return reasonUnknownWrite, nil
		case r.write[x] < 0:
			appends = append(appends, x)
		// r.demand also has the value that a compare-and-set expects, whereas Tokens.Demand has it only if the
		// operation is known to have succeeded. So this is a completed compare-and-set whose result is unknown.
		case r.live[x] && needsValue && t.Demand(x) < 0:
			return "the result of an update was not recorded", nil
		case r.write[x] == r.demand[x]:
			// It writes the value that it read, and so counts as a read.
			r.write[x] = -1
		}
	}
	if len(appends) > 0 || slices.Contains(r.v.Info, true) {
		r.readerOf = filled(n, -1)
	}
	return "", appends
}

// writeIndex looks up writes by their value, for one register or for several.
type writeIndex interface {
	// of returns the source of x, fromStart, or fromNobody if no write qualifies. many says that several do.
	of(x int32) (from int32, many bool)
	// refuse returns the violation for an operation x that has no possible source.
	refuse(x int32) Answer
}

// link finds the source of each live operation. A pending write becomes live once a live operation reads from it.
// If done is true, an operation has no source or several, and a is the final answer of the path.
func (r *readsFrom) link(writes writeIndex) (a Answer, done bool) {
	for first := range int32(r.v.N) {
		for x := first; r.live[x] && r.demand[x] >= 0 && r.from[x] == fromNobody; {
			r.p.Budget.Check()
			from, many := writes.of(x)
			switch {
			case many:
				return cannotTell("a read matches several writes of the same value"), true
			case from == fromNobody:
				return writes.refuse(x), true
			}
			r.from[x] = from
			r.readsInitial = r.readsInitial || from == fromStart
			r.hasReadModifyWrite = r.hasReadModifyWrite || r.write[x] >= 0
			if from >= 0 && !r.live[from] {
				r.live[from] = true
				r.readerOf[from] = x
				// The write may be a compare-and-set, which needs a source too.
				x = from
			}
		}
	}
	return a, false
}

// accept turns an order of the live operations into a pass. It first inserts the operations that only exclude a
// value, such as a refused compare-and-set, at places where their key holds another value. initial gives the value
// with which a key starts.
func (r *readsFrom) accept(linearization []int32, initial func(key int32) int32) Answer {
	linearization, why := r.aside.putBack(linearization, &r.hard, r.v.Key, r.write, initial)
	if why != "" {
		return cannotTell(why)
	}
	return accept(linearization)
}

// withSources returns ops with their sources, and the sources of these, sorted. That makes a counterexample
// self-contained. A pending write also brings an operation that read from it, or else it might never have
// happened.
func (r *readsFrom) withSources(ops []int32) []int32 {
	member := map[int32]bool{}
	for todo := slices.Clone(ops); len(todo) > 0; {
		x := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		if x < 0 || member[x] {
			continue
		}
		member[x] = true
		todo = append(todo, r.from[x])
		if r.readerOf != nil {
			todo = append(todo, r.readerOf[x])
		}
	}
	return algo.SortedKeys(member)
}
