package engine

// This file adapts a JIT search to a bound on staleness for each key of an object that has several
// (history.View.KeysOf). No clock can express such a bound, so the search asks about each read when it is about to place
// it. A clock that the bound implies keeps it from asking about all reads from the start: if a read must follow a
// write, it also follows whatever returned before that write was called.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/solver/jit"
	"pinyon/internal/algo"
)

// missBoundByKey is a missBound that counts the writes of each key of a read separately.
type missBoundByKey interface {
	// MayMiss returns how many writes of one key a read may miss, or a negative number if it may miss any.
	MayMiss(read int32) int
	// Missable returns the writes of a key that count if the read misses them, by their ends.
	Missable(read, key int32) []int32
}

// isOverdueByKey reports whether s comes from order.Source.OnCommonKeys. Its edges lead from completed writes to reads.
func isOverdueByKey(s order.Source) bool {
	_, isEdges := s.Relation.(*order.Edges)
	return isEdges && !s.Hint && s.Name == order.RealTimeName
}

// withoutOverdueByKey returns r without those edges. They leave the reads unordered among themselves, so an order.Graph
// of them would take quadratic time.
func withoutOverdueByKey(r *order.Rules) *order.Rules {
	rest := *r
	rest.Hard = slices.DeleteFunc(slices.Clone(r.Hard), isOverdueByKey)
	return &rest
}

// addBoundsByKey adds to p the bounds that its clocks lack.
func (j *job) addBoundsByKey(p *jit.Problem) {
	v := j.Rules.View
	realTime := j.writesClock()
	if !v.JoinsKeys() || realTime == nil {
		return
	}
	implied := &order.Clock{In: slices.Repeat([]int64{order.InNever}, v.N), Out: realTime.Out}
	overdue := make([][]int32, v.N) // by read
	for _, s := range algo.Filter(j.Rules.Hard, isOverdueByKey) {
		for write, reads := range s.Relation.(*order.Edges).To {
			for _, read := range reads {
				overdue[read] = append(overdue[read], int32(write))
				implied.In[read] = max(implied.In[read], realTime.In[write])
			}
		}
	}
	bound, isBound := j.can.Watcher.(missBoundByKey)
	isLimited := func(op int32) bool { return isBound && v.Read[op] && bound.MayMiss(op) >= 0 }
	for _, read := range algo.Filter(v.Positions(), isLimited) {
		for _, key := range v.KeysOf(read) {
			implied.In[read] = max(implied.In[read], earliestCallToSee(bound, read, key, realTime))
		}
	}
	if !isBound && !slices.ContainsFunc(j.Rules.Hard, isOverdueByKey) {
		return
	}
	p.Clocks = append(p.Clocks, jit.Clock{Clock: implied})
	p.MissesTooMany = func(op int32, isPlaced func(int32) bool) bool {
		if !algo.All(overdue[op], isPlaced) {
			return true
		}
		return isLimited(op) && slices.ContainsFunc(v.KeysOf(op), func(key int32) bool {
			missed := 0
			for _, write := range slices.Backward(bound.Missable(op, key)) {
				if implied.Precedes(write, op) { // it is placed, and so are the earlier ones
					break
				}
				if !isPlaced(write) {
					missed++
				}
			}
			return missed > bound.MayMiss(op)
		})
	}
}

// earliestCallToSee returns a time such that a read must follow some write of the key that was called no earlier, or
// InNever. A read that may miss n writes must follow one of the last n+1.
func earliestCallToSee(bound missBoundByKey, read, key int32, realTime *order.Clock) int64 {
	writes := bound.Missable(read, key)
	if len(writes) <= bound.MayMiss(read) {
		return order.InNever
	}
	earliest := int64(order.OutNever)
	for _, write := range writes[len(writes)-bound.MayMiss(read)-1:] {
		earliest = min(earliest, realTime.In[write])
	}
	return earliest
}
