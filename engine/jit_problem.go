package engine

// This file says which subhistories suit package jit, and turns them into its Problem.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/solver/jit"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// missBound is a Watcher that only limits how many writes a read may miss. A JIT search jumps between configurations,
// so it cannot keep a Watcher informed, and counts those writes by itself.
type missBound interface {
	// MissBound returns the machine without limits, and for each limit the clocks from writes to the reads that have it.
	MissBound() (base spec.Machine, clocksByLimit map[int][]order.Source)
}

// suitsJIT reports whether the writes follow real time, so that only a few can come next in any configuration.
func (j *job) suitsJIT() bool {
	if _, isBound := j.can.Watcher.(missBound); j.can.Watcher != nil && !isBound {
		return false
	}
	return j.writesClock() != nil
}

// writesClock returns a clock of the level that puts all writes in real time, or nil.
func (j *job) writesClock() *order.Clock {
	v := j.Rules.View
	for _, s := range j.Rules.Hard {
		clock, isClock := s.Relation.(*order.Clock)
		isLeftOut := func(x int32) bool {
			isApart := clock.Within != nil && clock.Within[x] != clock.Within[0]
			return isApart || clock.Out[x] == order.OutNever && !v.Info[x] && !isSet(v.Read, x)
		}
		if isClock && s.Name == order.RealTimeName && !s.Hint && !slices.ContainsFunc(v.Positions(), isLeftOut) {
			return clock
		}
	}
	return nil
}

// fullRealTime returns real time between all operations, whatever the level requires.
func (j *job) fullRealTime() *order.Clock {
	return j.realTime.get(func() *order.Clock {
		return order.RealTime(j.Rules.View, order.Span{})[0].Relation.(*order.Clock)
	})
}

// hasLateReads reports whether hard order frees some reads from real time.
func (j *job) hasLateReads() bool {
	v := j.Rules.View
	if !j.Eager || !slices.Contains(v.Read, true) || v.NoRealTime() {
		return false
	}
	full := j.fullRealTime()
	return !slices.ContainsFunc(j.Rules.Hard, func(s order.Source) bool {
		clock, isClock := s.Relation.(*order.Clock)
		for x := 0; isClock && x < v.N; x++ {
			if v.Read[x] && (clock.In[x] != full.In[x] || clock.Out[x] != full.Out[x]) {
				return false
			}
		}
		return isClock
	})
}

// newJIT returns a JIT search in which the pending writes end as the sources from order.Expiry say. isAssumed says that
// their limit is not the one that the history states.
func (j *job) newJIT(expiry []order.Source, isAssumed bool) jit.Decider {
	p := j.jitProblem(expiry)
	if !j.hasKeysOnDemand() {
		return jit.New(p)
	}
	j.addKeys(&p, expiry, isAssumed)
	return jit.NewProduct(p)
}

func (j *job) jitProblem(expiry []order.Source) jit.Problem {
	v := j.Rules.View
	p := jit.Problem{
		Ops:     slices.DeleteFunc(algo.Identity(v.N), func(x int32) bool { return isSet(v.Idle, x) }),
		Pending: v.Info,
		Key:     v.Key,
		In:      j.fullRealTime().In,
		Out:     j.fullRealTime().Out,
		Machine: j.Machine,
	}
	if j.Eager {
		p.Read = v.Read
	}
	rest := withoutOverdueByKey(j.rulesWithoutExpiry())
	if in, out, ok := order.Intervals(rest); ok {
		p.Clocks = jit.RealTime(in, out)
	} else {
		p.Clocks = jitClocks(rest.Hard, 0)
		if len(p.Clocks) < len(rest.Hard) && !j.hasKeysOnDemand() {
			p.Before = j.predecessors()
		}
	}
	p.Clocks = append(p.Clocks, jitClocks(expiry, 0)...)
	if len(expiry) > 0 { // the first source has every deadline, on the scale of real time
		p.Out = slices.Clone(p.Out)
		for x, deadline := range expiry[0].Relation.(*order.Clock).Out {
			p.Out[x] = min(p.Out[x], deadline)
		}
	}
	if bound, ok := j.can.Watcher.(missBound); ok {
		base, clocksByLimit := bound.MissBound()
		p.Machine = spec.Deterministic(base)
		for _, mayMiss := range algo.SortedKeys(clocksByLimit) {
			p.Clocks = append(p.Clocks, jitClocks(clocksByLimit[mayMiss], mayMiss)...)
		}
	}
	j.addBoundsByKey(&p)
	return p
}

// jitClocks returns those of the sources that are clocks.
func jitClocks(sources []order.Source, mayMiss int) (clocks []jit.Clock) {
	for _, s := range sources {
		if clock, isClock := s.Relation.(*order.Clock); isClock {
			clocks = append(clocks, jit.Clock{Clock: clock, MayMiss: mayMiss})
		}
	}
	return clocks
}

// predecessors returns jit.Problem.Before for the hard order that is no clock. It has no edge from a pending
// operation. So a violation holds all the more, but the order of a pass may fail the plan's test.
func (j *job) predecessors() func(op int32) []int32 {
	plain := j
	if j.hasExpiry() { // deadlines would make the graph quadratic
		plain = newJob(Task{Rules: j.rulesWithoutExpiry(), Budget: j.Budget})
	}
	graph := plain.graph()
	var buffer []int32
	return func(op int32) []int32 {
		buffer = graph.AppendPredecessors(buffer[:0], op)
		return buffer
	}
}
