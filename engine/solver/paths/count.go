package paths

// Counter. For numbers to which all add the same, under one interval order. Count in
// addends. Let T(v) be the slot at which v is reached. A read of v says that T(v) is no
// later than its out, and T(v+1) no earlier than its in. So T(v) lies between the
// greatest in of reads of less and the least out of reads of as much or more, and both
// grow with v. Whether an add can be the v-th is a question of overlap, true for a run
// of values; to give each value an add is then a matching in a convex graph, which
// taking the add that must be over first solves (Glover, "Maximum matching in a convex
// bipartite graph", 1967). Let u be less than v, and let the adds chosen for them be
// such that the v-th must come before the u-th: then both fit the other's place,
// and the v-th, being over first, would have been taken for u. So the slots can be
// chosen ascending. An add that saw the sum has its place, and is a read of the sum
// and of one less. Pending adds fill only what must be filled. O(n log n).
//
// A core of a number holds all adds, as leaving one out would move the others. Where
// they are many, the violation is described in words.

import (
	"math"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Counter decides numbers to which everybody adds the same, such as 1, and whose reads are exact, under one interval
// order.
var Counter = &Path{"counter", counterApplies, decideCounter}

func counterApplies(p *Problem) (ok bool, reason string) {
	if e := p.can().Effects; e != nil && p.tallies == nil {
		p.tallies = e.Tallies()
	}
	if p.tallies == nil {
		return false, ""
	}
	if reason = p.notOneInterval(); reason != "" {
		return false, reason
	}
	by := int64(0)
	for _, use := range p.tallies.Uses {
		adds := (use.Kind == spec.CountAdd || use.Kind == spec.CountAddGet) && use.By != 0
		switch {
		case use.Kind == spec.CountOther:
			return false, reasonOther
		case adds && by != 0 && use.By != by:
			return false, "the adds have different amounts"
		case adds:
			by = use.By
		}
	}
	const large = math.MaxInt32 // so that no product overflows
	if by > large || by < -large || p.tallies.Initial > math.MaxInt64>>1 || p.tallies.Initial < math.MinInt64>>1 {
		return false, "the numbers are too large"
	}
	return true, ""
}

// count is a history of a number. Values are counted in addends from the
// initial one.
type count struct {
	budget   budget.Budget
	in, out  []int64
	info     []bool
	uses     []spec.CountUse
	initial  int64
	by       int64
	all      []int32   // the operations by in
	adds     []int32   // that saw nothing, by in; those without an answer too
	pinned   []int32   // by value: the add that saw it; -1
	reads    [][]int32 // by value
	idle     []int32   // required, and saw nothing
	from, to []int64   // by value v: what T(v) lies between
	lastRead []int32   // by value: the read, or add, that gives from; -1
	nextRead []int32   // the same for to
	highest  int       // the greatest value that was seen
}

func decideCounter(p *Problem) Answer {
	c := newCount(p)
	line, bad := c.solve(c.all)
	if bad != nil {
		return c.refute(bad)
	}
	return accept(p.withIdle(line, c.idle))
}

// clash is a violation in words, of the operations at which it was seen.
type clash struct {
	words string
	ops   []int32
}

func newCount(p *Problem) *count {
	c := &count{budget: p.Budget, info: p.Rules.View.Info, uses: p.tallies.Uses, initial: p.tallies.Initial}
	c.in, c.out, _ = p.Intervals()
	for _, use := range c.uses {
		if use.By != 0 && use.Kind != spec.CountRead {
			c.by = use.By
		}
	}
	c.all = algo.Identity(len(c.uses))
	order.SortBy(c.all, c.in)
	return c
}

// solve finds a line of some operations, by in, without those that are idle.
func (c *count) solve(ops []int32) (line []int32, bad *clash) {
	if bad = c.gather(ops); bad != nil {
		return nil, bad
	}
	c.bounds()
	return c.line()
}

// changes reports whether an operation changes the number.
func (c *count) changes(x int32) bool {
	kind := c.uses[x].Kind
	return (kind == spec.CountAdd || kind == spec.CountAddGet) && c.uses[x].By != 0
}

// value is which value an operation saw; ok is false for one that no number of
// adds gives.
func (c *count) value(x int32, adds int) (v int, ok bool) {
	seen := c.uses[x].Sum
	if c.by == 0 {
		return 0, seen == c.initial
	}
	end := c.initial + int64(adds)*c.by
	if seen < min(c.initial, end) || seen > max(c.initial, end) || (seen-c.initial)%c.by != 0 {
		return 0, false
	}
	return int((seen - c.initial) / c.by), true
}

// gather reads the operations.
func (c *count) gather(ops []int32) *clash {
	total := algo.Count(ops, c.changes)
	c.pinned, c.reads = filled(total+1, -1), make([][]int32, total+1)
	c.adds, c.idle, c.highest = nil, nil, 0
	for _, x := range ops {
		kind, changes := c.uses[x].Kind, c.changes(x)
		saw := (kind == spec.CountRead || kind == spec.CountAddGet) && !c.info[x]
		if !saw {
			switch {
			case changes:
				c.adds = append(c.adds, x)
			case !c.info[x]:
				c.idle = append(c.idle, x)
			}
			continue
		}
		v, ok := c.value(x, total)
		switch {
		case !ok || changes && v == 0:
			return &clash{"no number of adds gives the value that was read", []int32{x}}
		case changes && c.pinned[v] >= 0:
			return &clash{"two adds returned the same sum", []int32{c.pinned[v], x}}
		case changes:
			c.pinned[v] = x
		default:
			c.reads[v] = append(c.reads[v], x)
		}
		c.highest = max(c.highest, v)
	}
	return nil
}

// bounds finds what each T(v) lies between.
func (c *count) bounds() {
	n := len(c.pinned)
	c.from, c.to = slices.Repeat([]int64{order.InNever}, n+1), slices.Repeat([]int64{order.OutNever}, n+1)
	c.lastRead, c.nextRead = filled(n+1, -1), filled(n+1, -1)
	saw := func(v int, x int32) {
		if c.in[x] > c.from[v+1] {
			c.from[v+1], c.lastRead[v+1] = c.in[x], x
		}
		if c.out[x] < c.to[v] {
			c.to[v], c.nextRead[v] = c.out[x], x
		}
	}
	for v := range n {
		for _, x := range c.reads[v] {
			saw(v, x)
		}
		if x := c.pinned[v]; x >= 0 {
			saw(v, x)
			saw(v-1, x)
		}
	}
	for v := 1; v <= n; v++ {
		if c.from[v-1] > c.from[v] {
			c.from[v], c.lastRead[v] = c.from[v-1], c.lastRead[v-1]
		}
	}
	for v := n - 1; v >= 0; v-- {
		if c.to[v+1] < c.to[v] {
			c.to[v], c.nextRead[v] = c.to[v+1], c.nextRead[v+1]
		}
	}
}

// line gives each value an add and puts the reads between.
func (c *count) line() (line []int32, bad *clash) {
	var open algo.Heap
	var spare []int32
	line = append(line, c.reads[0]...)
	next := 0
	for v := 1; v < len(c.pinned); v++ {
		c.budget.Check()
		if v <= c.highest && c.from[v] > c.to[v] {
			c.assertWentBack(v)
			return nil, &clash{"a later operation saw fewer adds than an earlier one", []int32{c.lastRead[v], c.nextRead[v]}}
		}
		for ; next < len(c.adds) && c.in[c.adds[next]] <= c.to[v]; next++ {
			if x := c.adds[next]; c.info[x] {
				spare = append(spare, x)
			} else {
				open.Push(c.out[x], x)
			}
		}
		x := c.pinned[v]
		switch {
		case x >= 0: // from and to lie within its bounds, for it is a read, too
		case len(open) > 0:
			if x = open.Pop(); c.out[x] < c.from[v] {
				return nil, &clash{"the add had completed, and too few other adds remained to follow it", []int32{x, c.lastRead[v]}}
			}
		case v > c.highest:
			return line, nil
		case len(spare) > 0:
			x, spare = spare[0], spare[1:]
		default:
			return nil, &clash{"the value read is more than had been added", []int32{c.nextRead[v]}}
		}
		line = append(line, x)
		line = append(line, c.reads[v]...)
	}
	return line, nil
}

// refute is the violation. Its core is all adds, for leaving one out would move
// the others, and as few reads as it needs; where there are too many adds, words
// say what is wrong.
func (c *count) refute(bad *clash) Answer {
	adds := algo.Filter(c.all, c.changes)
	reads := algo.Filter(c.all, func(x int32) bool {
		return !c.changes(x) && (c.uses[x].Kind == spec.CountRead || c.uses[x].Kind == spec.CountAddGet)
	})
	a := convicts(algo.SortedSet(slices.DeleteFunc(bad.ops, func(x int32) bool { return x < 0 })), false, bad.words)
	if len(adds) > maxCore || len(reads) > maxCoreReads {
		return a
	}
	reads = fewest(reads, func(reads []int32) bool {
		some := slices.Concat(adds, reads)
		order.SortBy(some, c.in)
		_, bad := c.solve(some)
		return bad != nil
	})
	if core := slices.Concat(adds, reads); len(core) <= maxCore {
		return Answer{Kind: spec.Violation, Core: algo.SortedSet(core)}
	}
	return a
}
