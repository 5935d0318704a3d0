package anomaly

import (
	"slices"

	"pinyon/engine/history"
)

// core is a part of a history.
//
// Leaving operations out at will can make any history a violation: drop a write,
// and its readers return a value that nobody wrote. So a core is the closure of a
// few seeds, and a closure is faithful: if the history is consistent, so is every
// closure. One that is a violation therefore shows a true reason.
type core struct {
	ops      []int32 // a set
	seeds    []int32 // the set whose results matter; the others supply the state
	inFlight []int32 // the set that counts as pending
	whole    bool    // no smaller violation was found
	fixed    bool    // not a closure: the engine's own core, or a trimmed one
}

// closure returns the seeds with every update that they may depend on.
func (e *explainer) closure(seeds []int32) core {
	c := core{seeds: union(seeds)}
	switch {
	case e.projects && e.registers != nil && !e.reliesOnHints:
		c.ops = e.withSources(c.seeds)
	case e.plain && e.elements != nil:
		c.ops = e.withElements(c.seeds)
	case e.txns != nil:
		c.ops = e.withSuppliers(c.seeds)
	default:
		c.ops = e.withUpdates(c.seeds)
	}
	e.work -= len(c.ops)
	return c
}

// withUpdates adds all updates of the keys of ops: reads change nothing.
func (e *explainer) withUpdates(ops []int32) []int32 {
	sets, seen := [][]int32{ops}, map[int32]bool{}
	for _, x := range ops {
		if k := e.v.Key[x]; !seen[k] {
			seen[k], sets = true, append(sets, e.updates[k])
		}
	}
	return union(sets...)
}

// cut drops what follows every seed. A linearization of c, ended before the first
// dropped operation, is one of the result, if whatever may lie beyond that end
// counts as pending. So does whatever returned after the last seed.
func (e *explainer) cut(c core) core {
	seeds := filter(c.seeds, e.completed)
	if !e.plain || len(seeds) == 0 {
		return c
	}
	newest, end := slices.MaxFunc(seeds, e.byCall), slices.MaxFunc(seeds, e.byReturn)
	seeds = filter(seeds, func(x int32) bool { return !e.precedes(x, newest) }) // order is transitive
	later := filter(c.ops, func(x int32) bool {
		return !has(c.seeds, x) && every(seeds, func(s int32) bool { return e.precedes(s, x) })
	})
	short := core{ops: without(c.ops, later), seeds: c.seeds}
	if len(later) > 0 {
		first := slices.MinFunc(later, e.byReturn)
		later = filter(later, func(x int32) bool { return !e.precedes(first, x) })
	}
	short.inFlight = filter(without(short.ops, c.seeds), func(x int32) bool {
		return e.completed(x) && (e.byReturn(x, end) > 0 || !every(later, func(y int32) bool { return e.precedes(x, y) }))
	})
	// Where ties precede, an operation of zero width would gain order by becoming pending.
	instant := func(x int32) bool { return e.v.Ties == history.TiesPrecede && e.v.Call[x] == e.v.Ret[x] }
	if !e.endsSessions(short) || slices.ContainsFunc(short.inFlight, instant) {
		return c
	}
	return short
}

// endsSessions reports whether each operation in flight is the last of its
// process, as a pending operation must be.
func (e *explainer) endsSessions(c core) bool {
	open := map[int32]int32{}
	for _, x := range c.inFlight {
		if _, twice := open[e.v.Process[x]]; twice {
			return false
		}
		open[e.v.Process[x]] = x
	}
	return every(c.ops, func(y int32) bool {
		x, ok := open[e.v.Process[y]]
		return !ok || e.byCall(y, x) <= 0
	})
}
