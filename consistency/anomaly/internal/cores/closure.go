package cores

import (
	"slices"

	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// Core is a part of a history, usually the closure of a few seeds. The package comment says why.
type Core struct {
	Ops       []int32 // the set of all its operations
	Seeds     []int32 // the set whose results matter; the others supply the state
	InFlight  []int32 // the set that counts as pending, although these operations returned
	IsWhole   bool    // it has the entire pool, since no smaller violation was found
	IsTrimmed bool    // not a closure: the engine's own core, or a trimmed one
}

// Closure returns the seeds with every update that they may depend on.
func (e *Explorer) Closure(seeds []int32) Core {
	c := Core{Seeds: opset.Union(seeds)}
	switch {
	case e.CanOmitUnseen && e.Registers != nil && !e.ReliesOnHints:
		c.Ops = e.WithSources(c.Seeds)
	case e.SeesLatest && e.Elements != nil:
		c.Ops = e.withElements(c.Seeds)
	case e.Txns != nil:
		c.Ops = e.WithSuppliers(c.Seeds)
	default:
		c.Ops = e.withUpdates(c.Seeds)
	}
	e.Charge(OpWork * int64(len(c.Ops)))
	return c
}

// withUpdates adds all updates of the keys of ops: reads change nothing.
func (e *Explorer) withUpdates(ops []int32) []int32 {
	sets, seen := [][]int32{ops}, map[int32]bool{}
	for _, x := range ops {
		if k := e.View.Key[x]; !seen[k] {
			seen[k], sets = true, append(sets, e.Updates[k])
		}
	}
	return opset.Union(sets...)
}

// Cut drops what follows every seed. A linearization of c, ended before the first
// dropped operation, is one of the result, if whatever may lie beyond that end
// counts as pending. So does whatever returned after the last seed.
func (e *Explorer) Cut(c Core) Core {
	seeds := algo.Filter(c.Seeds, e.Completed)
	if !e.SeesLatest || len(seeds) == 0 {
		return c
	}
	newest, end := slices.MaxFunc(seeds, e.ByCall), slices.MaxFunc(seeds, e.ByReturn)
	seeds = algo.Filter(seeds, func(x int32) bool { return !e.Precedes(x, newest) }) // order is transitive
	later := algo.Filter(c.Ops, func(x int32) bool {
		return !opset.Has(c.Seeds, x) && algo.All(seeds, func(s int32) bool { return e.Precedes(s, x) })
	})
	short := Core{Ops: opset.Without(c.Ops, later), Seeds: c.Seeds}
	if len(later) > 0 {
		first := slices.MinFunc(later, e.ByReturn)
		later = algo.Filter(later, func(x int32) bool { return !e.Precedes(first, x) })
	}
	short.InFlight = algo.Filter(opset.Without(short.Ops, c.Seeds), func(x int32) bool {
		return e.Completed(x) && (e.ByReturn(x, end) > 0 || !algo.All(later, func(y int32) bool { return e.Precedes(x, y) }))
	})
	// Where ties precede, an operation of zero width would gain order by becoming pending.
	instant := func(x int32) bool { return e.View.Ties == history.TiesPrecede && e.View.Call[x] == e.View.Ret[x] }
	if !e.endsSessions(short) || slices.ContainsFunc(short.InFlight, instant) {
		return c
	}
	return short
}

// endsSessions reports whether each operation in flight is the last of its
// process, as a pending operation must be.
func (e *Explorer) endsSessions(c Core) bool {
	open := map[int32]int32{}
	for _, x := range c.InFlight {
		if _, twice := open[e.View.Process[x]]; twice {
			return false
		}
		open[e.View.Process[x]] = x
	}
	return algo.All(c.Ops, func(y int32) bool {
		x, ok := open[e.View.Process[y]]
		return !ok || e.ByCall(y, x) <= 0
	})
}
