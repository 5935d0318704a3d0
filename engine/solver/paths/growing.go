package paths

// This file decides a set from which nothing is removed, and which some operations read whole. Such an operation
// is called a listing.
//
// The path builds a linearization greedily. An element must not be added while an unplaced operation needs it to
// be absent. Once there is none, adding it harms nobody, so in any linearization the add could be moved here. So
// could an operation that changes nothing and is legal now. There is therefore never a choice, and if nothing can
// be placed, there is no linearization. The set is then always a subset of every unplaced listing, so a listing is
// legal exactly when it has the size of the set.
//
// For example, let add(a), add(b) and the listings {b} and {a, b} be concurrent. add(a) must wait for the listing
// {b}, which lacks a. So the order is add(b), {b}, add(a), {a, b}.
//
// The cost is O(n log n), plus a step for each element of each listing.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// GrowingSet decides such a set under one interval order. It knows only the initial elements that some operation
// names, so its linearization may be illegal. The engine then goes on to other strategies.
var GrowingSet = &Path{Name: "growing-set", Applies: growingApplies, Decide: decideGrowing}

func growingApplies(p *Problem) (ok bool, reason string) {
	// m says what each operation does to the set, or is nil for another object. notOneInterval gives a reason
	// unless there is one key under one interval order.
	m := p.memberships()
	if m == nil || len(m.List) == 0 || p.notOneInterval() != "" {
		return false, ""
	}
	for x, kind := range m.Kind {
		// MemberOther is an operation that no other kind describes. Of those, only listings are supported.
		if _, lists := m.List[int32(x)]; kind == spec.MemberOther && !lists {
			return false, ""
		}
		// These are the removals, with and without the report that the element was present.
		if kind == spec.MemberLeave || kind == spec.MemberDrop {
			return false, "elements are removed"
		}
	}
	return true, ""
}

// growingSet is the state of the set while its operations are placed.
type growingSet struct {
	// Kind and Member give the kind and the element of each operation. Start says which elements are present at first,
	// and List has the elements of each listing.
	*spec.Memberships
	// By operation.
	in, out       []int64
	pending       []bool
	placed        []bool
	linearization []int32

	present        []bool // by element
	size           int32  // the number of elements that are present
	listingsPlaced int32  // the number of listings in linearization
	// listingsWithout counts, by element, the listings that lack it. No other listing can be placed before the
	// element is added, so all of them are placed once listingsPlaced has reached this number.
	listingsWithout []int32
	// absenceChecksLeft counts, by element, the other unplaced completed operations that need it to be absent.
	absenceChecksLeft []int32
	// isSeen says, by element, that some result needs it to be present. A pending add of another element is left out,
	// since it could only follow the last listing, and would look like a write that arrived very late.
	isSeen []bool

	ready   []int32               // operations that hard order allows next, and that are to be tried
	waiting map[condition][]int32 // those that were tried, by what they wait for
}

// condition is an event that an operation waits for.
type condition struct {
	of quantity
	n  int32
}

// quantity says what the number n of a condition refers to.
type quantity uint8

const (
	ofSize   quantity = iota // the set has n elements
	ofListed                 // n listings are placed
	ofMember                 // element n is added, or at most one unplaced operation needs it to be absent
)

// newGrowingSet returns the state before any operation is placed. p.members is the result of p.memberships.
func newGrowingSet(p *Problem) *growingSet {
	m := p.members
	v := p.Rules.View
	g := &growingSet{
		Memberships:       m,
		pending:           v.Info,
		placed:            make([]bool, v.N),
		present:           slices.Clone(m.Start),
		listingsWithout:   filled(len(m.Start), int32(len(m.List))),
		absenceChecksLeft: make([]int32, len(m.Start)),
		isSeen:            make([]bool, len(m.Start)),
		waiting:           map[condition][]int32{},
	}
	g.in, g.out, _ = p.Intervals()
	for x := range int32(v.N) {
		for _, k := range m.List[x] {
			g.listingsWithout[k]--
			g.isSeen[k] = true
		}
		if m.Kind[x] == spec.MemberIn {
			g.isSeen[m.Member[x]] = true
		}
		if g.findsAbsent(x) {
			g.absenceChecksLeft[m.Member[x]]++
		}
	}
	g.size = int32(algo.Count(m.Start, func(present bool) bool { return present }))
	return g
}

// findsAbsent reports whether x is a completed operation, other than a listing, that needs its element to be
// absent: a lookup that missed it (MemberOut), or an add that reported it as new (MemberEnter).
func (g *growingSet) findsAbsent(x int32) bool {
	return !g.pending[x] && (g.Kind[x] == spec.MemberOut || g.Kind[x] == spec.MemberEnter)
}

// adds reports whether x adds its element, whether or not it reports that the element was new.
func (g *growingSet) adds(x int32) bool {
	return g.Kind[x] == spec.MemberPut || g.Kind[x] == spec.MemberEnter
}

func decideGrowing(p *Problem) Answer {
	g := newGrowingSet(p)
	for k, present := range g.Start {
		if present && g.listingsWithout[k]+g.absenceChecksLeft[k] > 0 {
			const words = "it misses an element that was there from the start and never removed"
			return convicts([]int32{g.needAbsent(int32(k))[0]}, false, words) // not self-contained
		}
	}
	byIn := algo.Identity(len(g.in))
	byOut := algo.Identity(len(g.in))
	order.SortBy(byIn, g.in)
	order.SortBy(byOut, g.out)
	// Each completed operation must be placed by its return. Until then, the operations called so far are placed
	// as far as they can be.
	for _, due := range byOut {
		if g.pending[due] {
			continue
		}
		for ; len(byIn) > 0 && g.in[byIn[0]] <= g.out[due]; byIn = byIn[1:] {
			if x := byIn[0]; !g.pending[x] || g.adds(x) && g.isSeen[g.Member[x]] {
				g.ready = append(g.ready, x)
			}
		}
		for ; len(g.ready) > 0; g.ready = g.ready[1:] {
			p.Budget.Check()
			g.try(g.ready[0])
		}
		if !g.placed[due] {
			const words = "elements are never removed, and no order of the adds gives these results"
			return convicts(g.deadlock(due), false, words) // not self-contained
		}
	}
	return accept(g.linearization)
}

// try places x, which hard order allows to come next, or makes it wait for a condition. A pending add of an
// element that is already present is dropped.
func (g *growingSet) try(x int32) {
	list, lists := g.List[x]
	k := g.Member[x]
	ownCheck := int32(algo.OneIf(g.findsAbsent(x))) // x itself is then counted in absenceChecksLeft
	enters := g.adds(x) && !g.present[k]
	switch {
	case lists && int32(len(list)) != g.size:
		g.wait(x, condition{of: ofSize, n: int32(len(list))})
	case enters && g.listingsPlaced < g.listingsWithout[k]:
		g.wait(x, condition{of: ofListed, n: g.listingsWithout[k]})
	// MemberIn is a lookup that found the element.
	case enters && g.absenceChecksLeft[k] > ownCheck, g.Kind[x] == spec.MemberIn && !g.present[k]:
		g.wait(x, condition{of: ofMember, n: k})
	case enters || !g.pending[x]:
		g.placed[x] = true
		g.linearization = append(g.linearization, x)
		if lists {
			g.listingsPlaced++
			g.wake(condition{of: ofListed, n: g.listingsPlaced})
		}
		if enters {
			g.present[k] = true
			g.size++
			g.wake(condition{of: ofSize, n: g.size})
		}
		if ownCheck > 0 {
			g.absenceChecksLeft[k]--
		}
		if enters || ownCheck > 0 && g.absenceChecksLeft[k] <= 1 {
			g.wake(condition{of: ofMember, n: k})
		}
	}
}

func (g *growingSet) wait(x int32, c condition) { g.waiting[c] = append(g.waiting[c], x) }

// wake makes the operations that wait for c ready to be tried again.
func (g *growingSet) wake(c condition) {
	g.ready = append(g.ready, g.waiting[c]...)
	delete(g.waiting, c)
}

// unplaced lists the unplaced operations for which fits is true, by return.
func (g *growingSet) unplaced(fits func(x int32) bool) []int32 {
	ops := slices.DeleteFunc(algo.Identity(len(g.placed)), func(x int32) bool { return g.placed[x] || !fits(x) })
	order.SortBy(ops, g.out)
	return ops
}

// needAbsent lists the unplaced operations, listings included, that need element k to be absent, by return.
func (g *growingSet) needAbsent(k int32) []int32 {
	return g.unplaced(func(x int32) bool {
		list, lists := g.List[x]
		return lists && !slices.Contains(list, k) || g.Member[x] == k && g.findsAbsent(x)
	})
}

// deadlock returns the operations that show why due could not be placed by its return: due, what it waits for,
// what that waits for, and so on, up to maxCore operations.
func (g *growingSet) deadlock(due int32) []int32 {
	// A late operation was called after due returned, and so waits for due.
	late := func(x int32) bool { return g.in[x] > g.out[due] }
	ops := []int32{due}
	for i := 0; i < len(ops) && len(ops) < maxCore; i++ {
		x := ops[i]
		k := g.Member[ops[i]]
		// A listing waits for the first of its elements that is still absent.
		if j := slices.IndexFunc(g.List[x], func(k int32) bool { return !g.present[k] }); j >= 0 {
			k = g.List[x][j]
		}
		var awaited []int32
		switch {
		case late(x):
		case g.adds(x):
			// An add waits for the operations that need its element absent. One is enough, and a late one closes
			// the cycle.
			awaited = slices.DeleteFunc(g.needAbsent(k), func(y int32) bool { return y == x })
			awaited = awaited[max(0, slices.IndexFunc(awaited, late)):][:1]
		default:
			awaited = g.unplaced(func(y int32) bool { return g.Member[y] == k && g.adds(y) })
		}
		for _, y := range awaited {
			if !slices.Contains(ops, y) && len(ops) < maxCore {
				ops = append(ops, y)
			}
		}
	}
	return algo.SortedSet(ops)
}
