package order

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// The names of the sources that every history has.
const (
	SessionName  = "session"
	RealTimeName = "real time"
)

// Filter selects operations; nil selects all.
type Filter func(op int32) bool

func (f Filter) has(op int32) bool { return f == nil || f(op) }

// Not inverts a Filter.
func (f Filter) Not() Filter { return func(op int32) bool { return !f(op) } }

// SessionRank returns each operation's position in its process: by call, then
// return, then position in the View. Siblings share one.
func SessionRank(v *history.View) []int64 {
	rank, next := make([]int64, v.N), make([]int64, len(v.ProcessName))
	line := v.Positions()
	if !inSessionOrder(v) {
		line = bySession(v)
	}
	for k, i := range line {
		if k > 0 && v.Siblings(line[k-1], i) {
			rank[i] = rank[line[k-1]]
			continue
		}
		rank[i] = next[v.Process[i]]
		next[v.Process[i]]++
	}
	return rank
}

// takesTurnBefore reports whether the times put a before b, if both are of one session.
func takesTurnBefore(v *history.View, a, b int32) bool {
	return v.Call[a] < v.Call[b] || v.Call[a] == v.Call[b] && v.SessionTurnEnd(a) < v.SessionTurnEnd(b)
}

// bySession sorts all operations so that those of each session are in its order.
func bySession(v *history.View) []int32 {
	ops := algo.Identity(v.N)
	SortBy(ops, algo.Map(ops, v.SessionTurnEnd))
	SortBy(ops, v.Call)
	return ops
}

// inSessionOrder reports whether the operations of each process stand in its order
// already.
func inSessionOrder(v *history.View) bool {
	last := make([]int32, len(v.ProcessName)) // plus one
	for i, p := range v.Process {
		if last[p] > 0 && takesTurnBefore(v, int32(i), last[p]-1) {
			return false
		}
		last[p] = int32(i) + 1
	}
	return true
}

// Session orders the operations of one process that pass the filter, as the
// process issued them. An operation without an answer precedes nothing.
func Session(v *history.View, only Filter, perKey bool) Source {
	rank := SessionRank(v)
	c := &Clock{Name: SessionName, Out: rank, In: rank, Within: v.Process}
	if only != nil || slices.Contains(v.Info, true) { // otherwise one column serves as both
		c.Out = slices.Clone(rank)
		for i := range c.Out {
			switch {
			case !only.has(int32(i)):
				c.Out[i], c.In[i] = OutNever, InNever
			case v.Info[i]:
				c.Out[i] = OutNever
			}
		}
	}
	if perKey {
		c.Within = product(v.Process, v.Key)
	}
	c.Reason = func(a, b int32) string { return fmt.Sprintf("both by process %s", v.ProcessName[v.Process[a]]) }
	return Source{Relation: c, Name: SessionName, PerKey: perKey}
}

// Span limits and shifts real-time order: From and To select the operations
// that may stand before and after, Early moves the call of an operation back
// by so many nanoseconds (a time bound on staleness), Within keeps pairs of
// one group only.
type Span struct {
	From, To Filter
	Early    func(op int32) (ns int64, moved bool)
	Within   []int32
	PerKey   bool // Within keeps pairs of one key
}

// RealTime orders a before b when a returned before b was invoked, under the
// View's tie rule and clock error (see history.Clock). It is
// one clock, or two where the clock error is given by node: pairs of one node
// are exact.
func RealTime(v *history.View, s Span) []Source {
	if together(s.Within) {
		s.Within = nil
	}
	times := v.Clock()
	if !times.ByNode() {
		source := Source{Relation: s.clock(v, times, s.Within), Name: RealTimeName, PerKey: s.PerKey}
		if s.Early != nil && v.Order == history.ByLine {
			source.span = &s
		}
		return []Source{source}
	}
	within := product(s.Within, v.Node)
	return []Source{
		{Relation: s.clock(v, times, s.Within), Name: RealTimeName, PerKey: s.PerKey},
		// Two clocks together are no interval order, so no level is local with them.
		{Relation: s.clock(v, times.Exact(), within), Name: RealTimeName, PerKey: s.PerKey, CrossKey: !s.PerKey},
	}
}

// clock encodes real-time order as one clock.
func (s Span) clock(v *history.View, times *history.Clock, within []int32) *Clock {
	c := &Clock{Name: RealTimeName, Out: make([]int64, v.N), In: make([]int64, v.N), Within: within}
	var early []int64
	if s.Early != nil && v.Order == history.ByLine {
		early = s.earlyLines(v, times)
	}
	for i := range int32(v.N) {
		var back int64
		if s.Early != nil && v.Order != history.ByLine {
			back, _ = s.Early(i)
		}
		call, ret := times.Ranks(int(i), back)
		c.Out[i], c.In[i] = OutNever, InNever
		if s.From.has(i) && !v.Info[i] {
			c.Out[i] = ret
		}
		if s.To.has(i) {
			c.In[i] = call
			if early != nil {
				c.In[i] = min(c.In[i], early[i])
			}
		}
	}
	c.Reason = func(a, b int32) string { return returnedBefore(v, a, b) }
	return c
}

// earlyLines is In for operations that are moved back in time where the order
// of lines is the clock: the step after the last return whose time lies before
// the moved call. Times run forwards there, or the level is refused.
func (s Span) earlyLines(v *history.View, times *history.Clock) []int64 {
	byReturn := slices.DeleteFunc(algo.Identity(v.N), func(x int32) bool { return v.Info[x] })
	SortBy(byReturn, v.Return)
	last := make([]int64, len(byReturn)) // greatest rank among the first k returns
	for k, i := range byReturn {
		_, last[k] = times.Ranks(int(i), 0)
		if k > 0 {
			last[k] = max(last[k], last[k-1])
		}
	}
	in := make([]int64, v.N)
	for i := range int32(v.N) {
		in[i] = OutNever
		early, moved := s.Early(i)
		if !moved {
			continue
		}
		at := add(v.Invoke[i], -early)
		k, _ := slices.BinarySearchFunc(byReturn, at, func(a int32, t int64) int { return cmp.Compare(v.Return[a], t) })
		if in[i] = InNever; k > 0 {
			in[i] = last[k-1] + 1
		}
	}
	return in
}

// add adds without overflow.
func add(a, b int64) int64 {
	c := a + b
	if (c > a) != (b > 0) && b != 0 {
		if b > 0 {
			return OutNever
		}
		return InNever
	}
	return c
}

func returnedBefore(v *history.View, a, b int32) string {
	if v.Order == history.ByLine {
		return fmt.Sprintf("returned at event %d, before the other was invoked at event %d", v.Ret[a], v.Call[b])
	}
	return fmt.Sprintf("returned at %s, the other invoked at %s", At(v.Return[a]), At(v.Invoke[b]))
}

// At writes a time since the start of the run.
func At(ns int64) string {
	if ns == history.Never {
		return "never"
	}
	return time.Duration(ns).String()
}
