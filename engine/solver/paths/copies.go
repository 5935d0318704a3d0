package paths

// This file extends the paths for queues, stacks and priority queues to elements that are added more than once.
// Those paths need unique elements, because they must know which add each removal or peek belongs to.
//
// A container does not look into its elements. So a history is possible exactly if, for some matching of the
// removals and peeks of each repeated element to its adds, it is possible with every copy as an element of its
// own. For example, "add 7, add 8, add 7, remove 7, remove 8" becomes "add 7a, add 8, add 7b, remove 7a, remove
// 8", or the same with remove 7b. In a priority queue, the copies of one element may come out in any fixed order.
//
// The search starts with the likeliest matching for each element, and decides the history with unique elements. If
// that gives a counterexample, it holds whatever happens to the elements outside it (shrink.go). So only the
// matchings of the elements inside it are changed. This is conflict-directed backjumping (Prosser, "Hybrid
// Algorithms for the Constraint Satisfaction Problem", 1993). Once all these matchings have failed, their
// counterexamples together prove the violation. The number of tries is limited, and then the path cannot tell.

import (
	"cmp"
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

const (
	maxCopies       = 32  // of one element
	maxMatchings    = 100 // that are listed for one element
	triesPerElement = 8   // tries in all: so many for each repeated element, and for four more
)

// repeatedElement is an element that is added more than once.
type repeatedElement struct {
	adds, observers []int32 // each by return; observers are its removals and peeks
	copyIDs         []int32 // by index in adds: the unique element that stands for this copy
	// matchings lists the possible matchings, the likeliest first. Each gives an index in adds for each observer.
	matchings  [][]int32
	incomplete bool // there may be more matchings than are listed
	current    int  // the index of the matching in use
}

// choicePoint is a repeated element whose matchings are being tried, because it was part of a counterexample.
type choicePoint struct {
	*repeatedElement
	tried            int                // the number of its matchings that have failed
	conflictOps      []int32            // the operations of their counterexamples
	conflictElements []*repeatedElement // the repeated elements in these counterexamples
}

// matchingSearch is the state of the search for matchings.
type matchingSearch struct {
	p        *Problem           // the history as it was recorded
	renamed  spec.Accesses      // what each operation does, with every copy as an element of its own
	repeated []*repeatedElement // by recorded element; nil if it is added at most once
	count    int                // of repeated elements
	stack    []choicePoint      // the last is the first whose matching is changed
}

// decide decides a container, whether its elements are unique or not. decideUnique is the path for unique
// elements, and p.Repeats reports whether some element is added twice.
func (c *container) decide(p *Problem) Answer {
	if !p.Repeats() {
		return c.decideUnique(p)
	}
	k, a := newMatchingSearch(p)
	if k == nil {
		return a
	}
	unique := *p
	unique.accesses = &k.renamed
	// Each try decides the whole history, so a long history gets fewer: 20, plus maxLoosening divided by its length.
	// That constant limits how many operations the package looks at in all when it decides a container repeatedly.
	for range min(triesPerElement*(k.count+4), 20+maxLoosening/len(k.renamed.Kind)) {
		if a = c.decideUnique(&unique); a.Kind != spec.Violation {
			// A witness is checked with the recorded elements, on a plain container and on the model.
			return a
		}
		if a, done := k.rematch(a.Core); done {
			return a
		}
	}
	return cannotTell(reasonCopies)
}

const reasonCopies = "the copies of an element can be matched to its removals in too many ways"

// newMatchingSearch finds the repeated elements, and applies the likeliest matching of each. If it returns nil,
// the Answer is final: an element has no matching at all, or too many copies.
func newMatchingSearch(p *Problem) (*matchingSearch, Answer) {
	a := p.accesses
	k := &matchingSearch{p: p, renamed: *a, repeated: make([]*repeatedElement, a.Count)}
	k.renamed.Value = slices.Clone(a.Value)
	k.renamed.Rank = slices.Clone(a.Rank)
	byOut := algo.Identity(len(a.Kind))
	order.SortBy(byOut, p.out)
	uses := algo.Group(a.Count, byOut, func(x int32) int32 { return a.Value[x] }) // the operations of each element
	isAdd := func(x int32) bool { return a.Kind[x] == spec.AccessAdd }
	for v := range uses.Len() {
		p.Budget.Check()
		r := &repeatedElement{observers: slices.DeleteFunc(slices.Clone(uses.Of(v)), isAdd)}
		if len(uses.Of(v))-len(r.observers) < 2 {
			continue
		}
		r.adds = slices.DeleteFunc(slices.Clone(uses.Of(v)), func(x int32) bool { return !isAdd(x) })
		if len(r.adds) > maxCopies {
			return nil, cannotTell(reasonCopies)
		}
		k.repeated[v] = r
		k.count++
		switch r.listMatchings(p); {
		case len(r.matchings) > 0:
		case r.incomplete:
			return nil, cannotTell(reasonCopies)
		default:
			return nil, k.violation(uses.Of(v))
		}
		k.assignCopyIDs(r, v)
		k.applyMatching(r)
	}
	if a.Rank != nil {
		// A priority queue needs a different rank for each element. So the elements are sorted by rank, and
		// numbered again. ordered lists the elements by rank, and its second argument is a bound on the ranks.
		byRank := ordered(k.renamed.Rank, int32(k.renamed.Count)) // no rank exceeds Count
		k.renamed.Rank = order.Places(byRank, len(byRank))
	}
	return k, Answer{}
}

// assignCopyIDs makes each copy of the element v an element of its own. The first copy keeps the number v.
func (k *matchingSearch) assignCopyIDs(r *repeatedElement, v int32) {
	a := &k.renamed
	r.copyIDs = []int32{v}
	for _, x := range r.adds[1:] {
		r.copyIDs = append(r.copyIDs, int32(a.Count))
		a.Value[x] = int32(a.Count)
		a.Count++
		if a.Rank != nil {
			a.Rank = append(a.Rank, a.Rank[v])
		}
	}
}

// applyMatching makes the removals and peeks of r refer to the copies that its current matching gives them.
func (k *matchingSearch) applyMatching(r *repeatedElement) {
	for i, x := range r.observers {
		k.renamed.Value[x] = r.copyIDs[r.matchings[r.current][i]]
	}
}

// listMatchings lists the matchings in which no copy is removed twice, and none is observed before it is added or
// after it is removed. A queue is likelier to return the oldest copy, and the other containers the newest.
func (r *repeatedElement) listMatchings(p *Problem) {
	taker := filled(len(r.adds), -1) // by index in adds: the operation that removes this copy, or -1
	matching := make([]int32, len(r.observers))
	// effort limits the calls of extend: for each matching, one for each observer and ten to spare.
	effort := maxMatchings * (len(r.observers) + 10)
	// extend chooses a copy for observers[i] and all after it.
	var extend func(i int)
	extend = func(i int) {
		effort--
		if effort < 0 || len(r.matchings) == maxMatchings {
			r.incomplete = true
			return
		}
		if i == len(r.observers) {
			r.matchings = append(r.matchings, slices.Clone(matching))
			return
		}
		x := r.observers[i]
		takes := p.accesses.Kind[x] == spec.AccessTake
		for j := range r.adds {
			if p.accesses.Discipline != spec.FIFO {
				j = len(r.adds) - 1 - j
			}
			before := taker[j]
			if p.out[x] < p.in[r.adds[j]] || before >= 0 && (takes || p.out[before] < p.in[x]) {
				continue
			}
			matching[i] = int32(j)
			if takes {
				taker[j] = x
			}
			extend(i + 1)
			taker[j] = before
		}
	}
	extend(0)
}

// rematch is given the operations of a counterexample under the current matchings. It moves on to the next
// matching of the most recent choice point that is involved in it. If that has no matching left, it goes back to
// the most recent one that is involved in any of its failures. done says that nothing is left to try, and then a
// is the final answer.
func (k *matchingSearch) rematch(conflict []int32) (a Answer, done bool) {
	involved := k.involved(conflict)
	for _, r := range involved {
		if !slices.ContainsFunc(k.stack, func(s choicePoint) bool { return s.repeatedElement == r }) {
			k.stack = append(k.stack, choicePoint{repeatedElement: r})
		}
	}
	for ; len(k.stack) > 0; k.stack = k.stack[:len(k.stack)-1] {
		s := &k.stack[len(k.stack)-1]
		if !slices.Contains(involved, s.repeatedElement) {
			// It is dropped from the stack and keeps its matching. If it is involved later, it tries all matchings
			// again.
			continue
		}
		s.conflictOps = algo.SortedSet(append(s.conflictOps, conflict...))
		s.conflictElements = append(s.conflictElements, involved...)
		s.tried++
		if s.tried < len(s.matchings) {
			s.current = (s.current + 1) % len(s.matchings)
			k.applyMatching(s.repeatedElement)
			return a, false
		}
		if s.incomplete {
			return cannotTell(reasonCopies), true
		}
		conflict = s.conflictOps
		involved = s.conflictElements
	}
	return k.violation(conflict), true
}

// involved lists the repeated elements that ops add, remove or peek at.
func (k *matchingSearch) involved(ops []int32) (list []*repeatedElement) {
	for _, x := range ops {
		if v := k.p.accesses.Value[x]; v >= 0 && k.repeated[v] != nil && !slices.Contains(list, k.repeated[v]) {
			list = append(list, k.repeated[v])
		}
	}
	return list
}

// violation completes ops to a counterexample that holds for the recorded elements. That needs every add and
// removal of its repeated elements, and perhaps pending removals.
func (k *matchingSearch) violation(ops []int32) Answer {
	a := k.p.accesses
	ops = slices.Clone(ops)
	for _, r := range k.involved(ops) {
		takes := slices.DeleteFunc(slices.Clone(r.observers), func(x int32) bool { return a.Kind[x] != spec.AccessTake })
		ops = slices.Concat(ops, r.adds, takes)
	}
	return refutes(k.p.withPendingTakes(algo.SortedSet(ops), k.p.in))
}

// withPendingTakes adds to ops one pending removal for each element that ops leave in the container. A pending removal
// may have taken such an element, and those with the earliest calls are the most permissive.
func (p *Problem) withPendingTakes(ops []int32, call []int64) []int32 {
	a := p.accesses
	left := map[int32]int{} // by element: its adds less its removals
	leftInside := 0
	for _, x := range ops {
		if a.Kind[x] == spec.AccessAdd {
			left[a.Value[x]]++
		} else if a.Kind[x] == spec.AccessTake {
			left[a.Value[x]]--
		}
	}
	for _, n := range left {
		leftInside += max(0, n)
	}
	hasKnownResult := func(x int32) bool { return a.Kind[x] != spec.AccessUnknown }
	pendingTakes := slices.DeleteFunc(algo.Identity(len(a.Kind)), hasKnownResult)
	algo.Sort32StableFunc(pendingTakes, func(x, y int32) int { return cmp.Compare(call[x], call[y]) })
	return append(ops, pendingTakes[:min(leftInside, len(pendingTakes))]...)
}
