package order

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// Line returns all operations in an order that obeys the whole hard order of r,
// which then has no circle. It tries a few orders that recorded histories mostly
// obey, and looks at each in O(n) for every source: that of the calls, and those
// of single clocks, such as the numbers that a store gives to what it does. nil:
// none of these will do, though another may, or one without some pending operations.
// The order must not be changed.
func Line(r *Rules) []int32 {
	for _, s := range r.Hard {
		switch s.Relation.(type) {
		case *Clock, *Edges:
		default:
			return nil
		}
	}
	if line := r.View.Positions(); obeyed(r.Hard, line) { // most recordings are by call already
		return line
	}
	calls := byCall(r.View)
	if obeyed(r.Hard, calls) {
		return calls
	}
	for _, s := range r.Hard {
		if c, ok := s.Relation.(*Clock); ok && c.Within == nil {
			if line := c.along(calls, r.View.Info); obeyed(r.Hard, line) {
				return line
			}
		}
	}
	return nil
}

// byCall lists the operations by call, then return, then position, which is how
// the operations of a process follow each other. Most histories have them so
// already, but for a few that are called at one instant.
func byCall(v *history.View) []int32 {
	ops := algo.Identity(v.N)
	moves := len(ops)
	for i := 1; i < len(ops) && moves >= 0; i++ {
		at := i
		for x := ops[i]; at > 0 && calledBefore(v, x, ops[at-1]); at-- {
			ops[at], ops[at-1] = ops[at-1], x
		}
		moves -= i - at
	}
	if moves < 0 {
		SortBy(ops, v.Ret)
		SortBy(ops, v.Call)
	}
	return ops
}

func calledBefore(v *history.View, a, b int32) bool {
	return v.Call[a] < v.Call[b] || v.Call[a] == v.Call[b] && v.Ret[a] < v.Ret[b]
}

// along sorts a line by what the clock says of each operation. Those of which it
// says nothing stay behind what stood before them, or go to the end where they
// were not answered: then nothing has to come after them.
func (c *Clock) along(line []int32, info []bool) []int32 {
	sorted, last := make([]int32, 0, len(line)), []int32(nil)
	at, latest := make([]int64, len(line)), int64(InNever)
	for _, x := range line {
		if c.In[x] == InNever && info[x] {
			last = append(last, x)
			continue
		}
		if at[x] = c.In[x]; at[x] == InNever {
			at[x] = latest
		}
		latest = max(latest, at[x])
		sorted = append(sorted, x)
	}
	SortBy(sorted, at)
	return append(sorted, last...)
}

// obeyed reports whether no operation of a line stands before one that precedes
// it.
func obeyed(hard []Source, line []int32) bool {
	var place []int32
	for _, s := range hard {
		switch r := s.Relation.(type) {
		case *Clock:
			if !r.Obeyed(line) {
				return false
			}
		case *Edges:
			if place == nil {
				place = Places(line, len(r.To))
			}
			if !r.Obeyed(place) {
				return false
			}
		}
	}
	return true
}

// ByReturn lists the completed operations by their return.
func ByReturn(v *history.View) []int32 {
	returns := slices.DeleteFunc(slices.Clone(v.Positions()), func(x int32) bool { return v.Info[x] })
	SortBy(returns, v.Ret)
	return returns
}

// Places are the places of n operations in a line; -1: it does not hold them.
func Places(line []int32, n int) []int32 {
	place := slices.Repeat([]int32{-1}, n)
	for i, x := range line {
		place[x] = int32(i)
	}
	return place
}

// Obeyed reports whether no operation of a line, which holds each once, stands
// before one that precedes it: in each group, no Out may be less than an In that
// came before.
func (c *Clock) Obeyed(line []int32) bool {
	if c.Within == nil {
		latest := int64(InNever)
		for _, x := range line {
			if c.Out[x] < latest {
				return false
			}
			latest = max(latest, c.In[x])
		}
		return true
	}
	within, n := dense(c.Within)
	latest := earliestTimes(n)
	for _, x := range line {
		g := within[x]
		if g < 0 {
			continue
		}
		if c.Out[x] < latest[g] {
			return false
		}
		latest[g] = max(latest[g], c.In[x])
	}
	return true
}

// Obeyed is the same for explicit edges; place says where each operation stands,
// -1: nowhere.
func (e *Edges) Obeyed(place []int32) bool {
	for a, to := range e.To {
		if len(to) == 0 || place[a] < 0 {
			continue
		}
		for _, b := range to {
			if place[b] >= 0 && place[b] < place[a] {
				return false
			}
		}
	}
	return true
}
