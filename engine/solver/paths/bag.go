package paths

import (
	"cmp"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// bag is the history of a container, sorted by element. Operations are numbers
// of its own; ops leads back to the View. A choice of its elements, with all
// that is done to them but some peeks, is a bag again (choose).
type bag struct {
	ops        []int32
	in, out    []int64
	add, take  []int32 // by item; -1: none
	peekFrom   []int32 // the peeks of item i are peeks[peekFrom[i]:peekFrom[i+1]]
	peeks      []int32
	rank       []int32 // by item, ByPriority
	empties    []int32
	idle       []int32 // required, without effect and information
	spares     []int32 // takes without an answer, by in
	loose      []bool  // by item: one of the spares may have taken it
	by         []int32 // by item: which of them, as a guess; nil: any
	slots      *slots  // made when first needed
	budget     budget.Budget
	discipline spec.Discipline
}

// conflict are items and observations of emptiness that exclude each other.
type conflict struct {
	items   []int32
	empties []int32
}

func (b *bag) items() int { return len(b.add) }

func (b *bag) peeksOf(item int32) []int32 { return b.peeks[b.peekFrom[item]:b.peekFrom[item+1]] }

// gone reports whether item is taken, or may have been.
func (b *bag) gone(item int32) bool { return b.take[item] >= 0 || b.loose[item] }

// exit is what stands in a line where item leaves: its take, or else -1-item.
func (b *bag) exit(item int32) int32 {
	if b.take[item] >= 0 {
		return b.take[item]
	}
	return -1 - item
}

// newBag sorts the operations by element. twice lists, where an element was
// taken twice, an add and two takes that exclude each other.
func newBag(p *Problem) (b *bag, twice []int32) {
	a, v := p.Accesses(), p.Rules.View
	in, out, _ := p.Intervals()
	b = &bag{in: in, out: out, ops: algo.Identity(v.N), budget: p.Budget, discipline: a.Discipline}
	add, take, peeks := filled(a.Count, -1), filled(a.Count, -1), []int32(nil)
	for i := range int32(v.N) {
		switch x := a.Value[i]; a.Kind[i] {
		case spec.AccessAdd:
			add[x] = i
		case spec.AccessTake:
			if take[x] >= 0 && twice == nil {
				twice = []int32{take[x], i}
			}
			take[x] = i
		case spec.AccessPeek:
			peeks = append(peeks, i)
		case spec.AccessEmpty:
			b.empties = append(b.empties, i)
		case spec.AccessUnknown:
			b.spares = append(b.spares, i)
		case spec.AccessNothing:
			if !v.Info[i] {
				b.idle = append(b.idle, i)
			}
		}
	}
	if twice != nil {
		if x := add[a.Value[twice[0]]]; x >= 0 {
			twice = append(twice, x)
		}
		algo.Sort32(twice)
		return b, twice
	}
	algo.Sort32StableFunc(b.spares, func(x, y int32) int { return cmp.Compare(in[x], in[y]) })
	b.number(p, add, take, algo.Group(a.Count, peeks, func(i int32) int32 { return a.Value[i] }))
	return b, nil
}

// number makes items of the elements: those that somebody saw, and those whose
// add was answered. An unanswered add that nobody saw need not have happened,
// and without it the rest is as legal.
func (b *bag) number(p *Problem, add, take []int32, peeks algo.Lists) {
	a, v := p.Accesses(), p.Rules.View
	b.peeks = peeks.All
	b.peekFrom = make([]int32, 1, 1+peeks.Len())
	b.add = make([]int32, 0, peeks.Len())
	b.take = make([]int32, 0, peeks.Len())
	for x := range peeks.Len() {
		if take[x] < 0 && len(peeks.Of(x)) == 0 && (add[x] < 0 || v.Info[add[x]]) {
			continue
		}
		b.add, b.take, b.peekFrom = append(b.add, add[x]), append(b.take, take[x]), append(b.peekFrom, peeks.From[x+1])
		if a.Rank != nil {
			b.rank = append(b.rank, a.Rank[x])
		}
	}
	b.loose = make([]bool, b.items())
}

// choose is the bag of some items, observations of emptiness and peeks
// (keep nil: all of the items'). Of the spares come as many as there are loose
// items, the earliest: more could do no more.
func (b *bag) choose(items, empties []int32, keep func(peek int32) bool) *bag {
	c := &bag{discipline: b.discipline, budget: b.budget, peekFrom: []int32{0}}
	take := func(op int32) int32 {
		if op < 0 {
			return -1
		}
		c.ops = append(c.ops, b.ops[op])
		c.in, c.out = append(c.in, b.in[op]), append(c.out, b.out[op])
		return int32(len(c.ops) - 1)
	}
	for _, i := range items {
		for _, op := range b.peeksOf(i) {
			if keep == nil || keep(op) {
				c.peeks = append(c.peeks, take(op))
			}
		}
		if b.add[i] < 0 && b.take[i] < 0 && len(c.peeks) == int(c.peekFrom[c.items()]) {
			continue // nobody adds it, and now nobody sees it
		}
		c.add, c.take = append(c.add, take(b.add[i])), append(c.take, take(b.take[i]))
		c.peekFrom = append(c.peekFrom, int32(len(c.peeks)))
		if b.rank != nil {
			c.rank = append(c.rank, b.rank[i])
		}
		c.loose = append(c.loose, b.loose[i])
	}
	c.empties = algo.Map(empties, take)
	spares := algo.Count(c.loose, func(loose bool) bool { return loose })
	c.spares = algo.Map(b.spares[:min(spares, len(b.spares))], take)
	return c
}

// filled is a slice of n times x.
func filled(n int, x int32) []int32 { return slices.Repeat([]int32{x}, n) }
