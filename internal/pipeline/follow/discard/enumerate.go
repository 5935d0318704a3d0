package discard

// This file cuts an object of any kind, under linearizability, by finding every configuration that the object can be
// in at the cut (package jit). The operations that have ended are discarded, and the next check starts from all of
// these configurations. Their number can be exponential in the number of open operations, so the work is limited.

import (
	"cmp"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/jit"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// The work that an enumeration may take, in steps of the model: a fixed allowance, and more for each return.
const (
	initialSteps   = 100_000
	stepsPerReturn = 400
)

// enumerate cuts the object after the last return that overlaps only final operations.
func (o object) enumerate() Cut {
	limit, anchors := o.enumerationLimit()
	if !slices.ContainsFunc(o.Ops, func(x int32) bool { return o.end(x) < limit }) {
		return Cut{}
	}
	p := o.jitProblem()
	if o.hintsBindPending(p, limit) {
		return Cut{TooManyStates: true}
	}
	s := jit.All(p, limit-1, func(s *jit.Search) bool {
		return s.Steps() > initialSteps+stepsPerReturn*int64(s.Progress())
	})
	if s == nil {
		return Cut{TooManyStates: true}
	}
	configurations := s.Configurations()
	if len(configurations) > o.MaxStarts {
		return Cut{TooManyStates: true}
	}
	if !o.IsJoined || len(configurations) == 1 {
		return o.cutAt(configurations, s.Ended(), anchors)
	}
	for _, start := range p.Starts {
		if known, ok := o.replay(start, s.Ended()); ok {
			cut := o.cutAt([]jit.Configuration{known}, s.Ended(), anchors)
			cut.Guessed = true
			return cut
		}
	}
	return Cut{TooManyStates: true}
}

// replay returns the configuration in which the known linearization leaves the object after the last of the ended
// operations. ok is false if that linearization does not work from start.
func (o object) replay(start jit.Configuration, ended []int32) (c jit.Configuration, ok bool) {
	if o.capabilities.Nondeterministic != nil {
		return c, false
	}
	hasEnded := algo.Set(ended)
	left := algo.Count(o.Linearization, func(x int32) bool { return hasEnded[x] }) // an expired operation may be left out
	state := start.State
	c.State = state
	c.Placed = algo.Filter(start.Placed, func(x int32) bool { return !hasEnded[x] })
	for _, x := range o.Linearization {
		isNew := !slices.Contains(start.Placed, x) && (o.view.Idle == nil || !o.view.Idle[x])
		if isNew {
			if state, ok = o.machine.Step(state, x); !ok {
				return c, false
			}
		}
		if left == 0 {
			continue
		}
		c.State = state
		if hasEnded[x] {
			left--
		} else if isNew {
			c.Placed = append(c.Placed, x)
		}
	}
	return c, true
}

// enumerationLimit returns the time before which an operation must have ended for its return to be processed. That
// is at most the first call of an operation that is not final. It also returns the anchors, which must stay in the
// window: for each hint clock, the settled operation with the greatest hint.
func (o object) enumerationLimit() (limit int64, anchors []int32) {
	limit = o.Horizon
	for _, x := range o.Ops {
		if !o.final(x) {
			limit = min(limit, o.view.Invoke[x])
		}
	}
	// One operation of a register must stay, or a later operation that lists all keys would not know of this one.
	if o.IsRegister() {
		last := slices.MaxFunc(o.Ops, func(a, b int32) int { return cmp.Compare(o.view.Invoke[a], o.view.Invoke[b]) })
		limit = min(limit, o.view.Invoke[last])
	}
	for _, c := range o.clocksOfKey() {
		hinted := slices.DeleteFunc(slices.Clone(o.Ops), func(x int32) bool { return !o.settled(x) || !hasHint(c, x) })
		if len(hinted) == 0 {
			continue
		}
		anchor := slices.MaxFunc(hinted, func(a, b int32) int {
			return cmp.Or(cmp.Compare(c.In[a], c.In[b]), cmp.Compare(o.end(a), o.end(b)))
		})
		limit = min(limit, o.end(anchor))
		anchors = append(anchors, anchor)
	}
	return limit, anchors
}

// precedes reports whether any of the sources puts a before b.
func precedes(sources []order.Source, a, b int32) bool {
	return slices.ContainsFunc(sources, func(s order.Source) bool { return s.Precedes(a, b) })
}

// jitProblem returns the object as package jit takes it.
func (o object) jitProblem() jit.Problem {
	if o.ends == nil {
		o.ends = make([]int64, o.view.N)
	}
	for _, x := range o.Ops {
		o.ends[x] = o.end(x)
		if o.view.Info[x] {
			o.ends[x] = o.Expires(x)
		}
	}
	p := jit.Problem{
		Ops: o.Ops, In: o.view.Invoke, Out: o.ends, Pending: o.view.Info, Read: o.view.Read, Machine: o.machine,
		Clocks: jit.RealTime(o.view.Invoke, o.ends), Before: o.overlappingPredecessors(),
	}
	if o.Starts == nil {
		p.Starts = []jit.Configuration{{State: o.initialState()}}
	}
	for _, start := range o.Starts {
		c := jit.Configuration{State: spec.StateNumber(o.machine, start.State)}
		for _, indexInHistory := range start.Placed {
			x, _ := slices.BinarySearch(o.view.Ops, indexInHistory)
			c.Placed = append(c.Placed, int32(x))
		}
		p.Starts = append(p.Starts, c)
	}
	return p
}

// overlappingPredecessors returns a function that lists the completed operations which overlap an operation, but which
// hard order puts before it. It returns nil if there are none. o.ends must be set.
func (o object) overlappingPredecessors() func(op int32) []int32 {
	byCall := slices.Clone(o.Ops)
	order.SortBy(byCall, o.view.Invoke)
	before := map[int32][]int32{}
	addIfOrdered := func(a, b int32) {
		if !o.view.Info[a] && precedes(o.hardOrder(), a, b) {
			before[b] = append(before[b], a)
		}
	}
	for i, a := range byCall {
		for _, b := range byCall[i+1:] {
			if o.view.Invoke[b] > o.ends[a] {
				break
			}
			addIfOrdered(a, b)
			addIfOrdered(b, a)
		}
	}
	if len(before) == 0 {
		return nil
	}
	return func(op int32) []int32 { return before[op] }
}

// hintsBindPending reports whether the hints order a pending operation that was called before limit in a way that a
// JIT search would ignore: before another such operation, or after one that is called only when it has expired.
func (o object) hintsBindPending(p jit.Problem, limit int64) bool {
	return len(o.hintOrder) > 0 && slices.ContainsFunc(o.Ops, func(x int32) bool {
		return o.view.Info[x] && p.In[x] < limit && slices.ContainsFunc(o.Ops, func(y int32) bool {
			if y != x && p.In[y] < limit && precedes(o.hintOrder, x, y) {
				return true
			}
			return p.In[y] > p.Out[x] && precedes(o.hintOrder, y, x)
		})
	})
}

// cutAt returns the Cut that drops the ended operations. An open operation that all configurations have placed is
// dropped too, unless it is an anchor.
func (o object) cutAt(configurations []jit.Configuration, ended, anchors []int32) Cut {
	placedInAll := slices.DeleteFunc(slices.Clone(configurations[0].Placed), func(x int32) bool {
		lacks := func(c jit.Configuration) bool { return !slices.Contains(c.Placed, x) }
		return slices.Contains(anchors, x) || slices.ContainsFunc(configurations, lacks)
	})
	cut := Cut{NewStart: true, Drop: append(ended, placedInAll...), LastReturn: -history.Never, FirstCall: -history.Never}
	for _, x := range cut.Drop {
		if !o.view.Info[x] {
			cut.LastReturn = max(cut.LastReturn, o.view.Return[x])
		}
	}
	if c := configurations[0]; len(configurations) == 1 && len(c.Placed) == len(placedInAll) {
		cut.Starts = o.singleStart(c.State)
		return cut
	}
	cut.Starts = algo.Map(configurations, func(c jit.Configuration) Start {
		start := Start{State: spec.StateValue(o.machine, c.State)}
		for _, x := range c.Placed {
			if !slices.Contains(placedInAll, x) {
				start.Placed = append(start.Placed, o.view.Ops[x])
			}
		}
		return start
	})
	return cut
}
