package paths

// This file looks for a violation of a container that mere counting shows: an element came out more often than it can
// have gone in. It needs neither unique elements nor an interval order, and it never finds a pass.
//
// Every removal of an element needs a copy of its own, and a peek needs some copy. Take any clock of hard order, and an
// instant T. The operations that returned the element and have an out of at most T precede every add whose in is
// greater. So they have only the initial copies and those of the other adds, pending or not. Without a clock, the same
// holds of the whole history.

import (
	"fmt"
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/taxonomy"
)

// Obvious is the path that counts the elements of a container.
var Obvious = &Path{Name: "obvious", Applies: canCountElements, Decide: countElements}

// elements returns what the operations do to the elements of a container other than a log, or nil.
func (p *Problem) elements() *spec.Accesses {
	if a := p.Accesses(); a != nil && a.Discipline != spec.ByIndex {
		return a
	}
	if p.looseAccesses == nil {
		p.looseAccesses = spec.ElementsOf(p.Machine)
	}
	return p.looseAccesses
}

func canCountElements(p *Problem) (ok bool, reason string) {
	a := p.elements()
	if a == nil || p.several() || slices.Contains(a.Kind, spec.AccessOther) {
		return false, ""
	}
	// The paths for unique elements find all such violations as quickly.
	applies := func(path *Path) bool {
		ok, _ := path.Applies(p)
		return ok
	}
	return a != p.accesses || p.Repeats() || !slices.ContainsFunc([]*Path{Queue, Stack, PriorityQueue}, applies), ""
}

func countElements(p *Problem) Answer {
	for _, c := range p.clocksOfAll() {
		if s, found := p.firstShortage(c); found {
			p.assertIsShortage(s, c)
			return p.proveShortage(s)
		}
	}
	return cannotTell("")
}

// clocksOfAll returns the clocks of hard order that apply to every pair of operations. If there is none, it returns a
// clock that orders nothing.
func (p *Problem) clocksOfAll() (clocks []*order.Clock) {
	for _, s := range p.Rules.Hard {
		c, isClock := s.Relation.(*order.Clock)
		if isClock && algo.All(c.Within, func(group int32) bool { return group >= 0 && group == c.Within[0] }) {
			clocks = append(clocks, c)
		}
	}
	if n := p.Rules.View.N; len(clocks) == 0 {
		clocks = append(clocks, &order.Clock{
			In: slices.Repeat([]int64{order.InNever}, n), Out: slices.Repeat([]int64{order.OutNever}, n),
		})
	}
	return clocks
}

// shortage is an operation that returned an element for which no copy is left.
type shortage struct {
	op, element int32
	copies      int32 // how many copies can have been added by then, or were there at the start
	previous    int32 // the operation that removed the last of these copies, if there are any
}

// firstShortage returns the shortage with the least out on the clock c.
func (p *Problem) firstShortage(c *order.Clock) (s shortage, found bool) {
	a := p.elements()
	var adds, observers []int32
	for x, kind := range a.Kind {
		if kind == spec.AccessAdd {
			adds = append(adds, int32(x))
		} else if (kind == spec.AccessTake || kind == spec.AccessPeek) && !p.Rules.View.Info[x] {
			observers = append(observers, int32(x))
		}
	}
	order.SortBy(adds, c.In)
	order.SortBy(observers, c.Out)
	copies := make([]int32, a.Count)
	removals := make([]int32, a.Count)
	lastRemoval := make([]int32, a.Count)
	for _, element := range a.Initial {
		copies[element]++
	}
	for _, x := range observers {
		p.Budget.Check()
		for ; len(adds) > 0 && c.In[adds[0]] <= c.Out[x]; adds = adds[1:] {
			copies[a.Value[adds[0]]]++
		}
		returned := a.Value[x : x+1]
		if a.Value[x] < 0 { // a batch
			returned = a.List[x]
		}
		for _, element := range returned {
			removes := a.Kind[x] == spec.AccessTake
			if copies[element] == 0 || removes && removals[element] == copies[element] {
				return shortage{op: x, element: element, copies: copies[element], previous: lastRemoval[element]}, true
			}
			if removes {
				removals[element]++
				lastRemoval[element] = x
			}
		}
	}
	return shortage{}, false
}

// proveShortage returns the violation that s shows. An operation that returned an element which nobody adds is a
// counterexample by itself. If the model has a Container, so are all the adds and removals of the element (shrink.go).
func (p *Problem) proveShortage(s shortage) Answer {
	a := p.elements()
	core := []int32{s.op}
	exists := s.copies > 0
	for x, kind := range a.Kind {
		if a.Value[x] == s.element && (kind == spec.AccessAdd || kind == spec.AccessTake) {
			core = append(core, int32(x))
			exists = exists || kind == spec.AccessAdd
		}
	}
	if !exists {
		return refutes(core[:1])
	}
	if a == p.accesses {
		core = p.withPendingTakes(algo.SortedSet(core), p.Rules.View.Call)
		if len(core) <= maxCore {
			return refutes(core)
		}
	}
	if s.copies == 0 {
		return convicts([]int32{s.op}, false, "it returned an element that nothing can have added by then")
	}
	const format = "the element that these operations returned had come out %d times when it can have gone in only %s"
	words := fmt.Sprintf(format, s.copies+1, phrase.Count(int(s.copies), "time"))
	answer := convicts(algo.SortedSet([]int32{s.previous, s.op}), false, words)
	if 2*s.copies >= maxCore { // no counterexample is small enough to show, so the numbers explain it best
		answer.Anomaly = taxonomy.DuplicateElement
	}
	return answer
}
