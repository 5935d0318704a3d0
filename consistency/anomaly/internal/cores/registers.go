package cores

// This file finds the writes that a read of a register may have seen, and makes the closure from them.

import (
	"slices"

	"pinyon/consistency/anomaly/internal/opset"
	"pinyon/internal/algo"
)

// Writers lists the updates that may leave what x finds, by call.
func (e *Explorer) Writers(x int32) []int32 {
	const fewScans = 32
	r, key := e.Registers, e.View.Key[x]
	all := e.Updates[key]
	if r.Scans++; r.Scans == fewScans {
		r.ByValue = map[[2]int32][]int32{}
		for k, ops := range e.Updates {
			for _, w := range ops {
				id := [2]int32{k, r.Written[w]}
				r.ByValue[id] = append(r.ByValue[id], w)
			}
		}
	}
	if r.ByValue != nil && r.Found[x] >= 0 && r.ByValue[[2]int32{key, -1}] == nil {
		all = r.ByValue[[2]int32{key, r.Found[x]}]
	}
	e.chargeScan(len(all))
	return algo.Filter(all, func(w int32) bool { return w != x && e.Registers.Supplies(w, x) })
}

// WithSources adds to ops every update that one of them may have read from, and
// so on. In a linearization of the history, restricted to the result, whatever
// looks at the state still follows the same update.
func (e *Explorer) WithSources(seeds []int32) []int32 {
	ops, in, sources := slices.Clone(seeds), make([]bool, e.View.N), e.Sources
	if e.StringUpdates != nil {
		sources = e.stringSources
	}
	for _, x := range ops {
		in[x] = true
	}
	// If any update may supply any other, as in a counter, each link of the chain scans them all. So give up once the
	// links have cost more than a copy of the whole history.
	leastLeft := e.work - leastWork/10 - OpWork*int64(e.View.N)
	for i := 0; i < len(ops); i++ {
		if e.Spent() || e.work < leastLeft {
			return e.withUpdates(seeds)
		}
		for _, w := range sources(ops[i]) {
			if !in[w] {
				in[w], ops = true, append(ops, w)
			}
		}
	}
	return opset.Union(ops)
}

// Sources lists the updates that x may have read from. If all were overwritten
// before x, it lists the last of them and what overwrote it: without these two a
// stale value would look like one that nobody wrote.
func (e *Explorer) Sources(x int32) []int32 {
	if ops, ok := e.Registers.Needs[x]; ok || e.Blind(x) {
		e.chargeScan(len(ops))
		return ops
	}
	ops := e.Writers(x)
	if e.SeesLatest {
		e.Charge(int64(len(ops) / pairsPerUnit))
		earlier := algo.Filter(ops, func(w int32) bool { return !e.Precedes(x, w) })
		ops = e.NotBefore(earlier, e.LatestBefore(x, e.IsUpdate))
		if len(ops) == 0 && e.Completed(x) && (len(earlier) > 0 || e.AcceptsInitial(x)) {
			ops = e.lastVersion(opset.Last(e.Returns(earlier), 1), x)
		}
	}
	e.Registers.Needs[x] = ops
	return ops
}

// Between lists, by return, the completed updates that follow all of from and
// precede x.
func (e *Explorer) Between(from []int32, x int32) []int32 {
	all := e.Updates[e.View.Key[x]]
	e.chargeScan(len(all))
	return e.Returns(algo.Filter(all, func(u int32) bool {
		return e.Precedes(u, x) && algo.All(from, func(w int32) bool { return e.Precedes(w, u) })
	}))
}

// lastVersion returns the write w (none: the initial value) and an update that
// replaced it before x: the first that needs no further operations, if any.
func (e *Explorer) lastVersion(w []int32, x int32) []int32 {
	newer, r := e.Between(w, x), e.Registers
	if len(newer) == 0 {
		return w
	}
	i := slices.IndexFunc(newer, func(u int32) bool { return e.Blind(u) || r.Found[u] >= 0 && r.Found[u] == r.Found[x] })
	return append(w, newer[max(i, 0)])
}
