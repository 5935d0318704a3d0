package paths

// Stale registers. Under bounded-staleness:k, k above 1, and one interval order, where
// each value that was seen was written once. The search comes first, with 2,000 states.
// A pending write that nobody saw is dropped: taken out of an order, it only keeps
// older versions longer. Results that say which value was not there are left out and
// put back at the end, as that is seldom a question where several versions may be read;
// where one finds no place, the path cannot tell. What is left are writes with their
// readers. For a write let due be the least out of itself and its readers, and hold the
// greatest in of the same. A line of the writes can be filled up exactly when, for a
// before b in it,
//
//  1. in(a) <= due(b);
//  2. hold(a) <= due(b), where b is the k-th after a or comes later;
//
// and each compare-and-set comes right after the write that it found. Both are needed:
// at the slot of b, which is no later than due(b), a has its place behind it, and all
// reads of a come before the k-th write after a. They are enough: give the writes slots
// in turn, each the least that is no less than the slot before, its own in, and the
// hold of the write k places before; that is at most its due. A read of a fits into the
// span from the slot of a to that of the k-th write after it, for that span meets its
// own. Reads do not see each other, and at one slot any order will do. The initial
// value is the first write.

import (
	"cmp"
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Stale decides one register-like object whose reads may see any of the last k versions (k-atomicity: Aiyer, Alvisi,
// Bazzi, "On the Availability of Non-strict Quorum Systems", 2005). staleSearch finds the line of the writes.
var Stale = &Path{"stale-register", staleApplies, decideStale}

func staleApplies(p *Problem) (ok bool, reason string) {
	recent, v := p.can().Recent, p.Rules.View
	if recent == nil || v.Read == nil || v.N == 0 {
		return false, ""
	}
	if _, base := recent.Versions(); spec.CapabilitiesOf(base).Tokens == nil {
		return false, ""
	}
	reason = p.notOneInterval()
	return reason == "", reason
}

// staleWrite is a write with all that read it.
type staleWrite struct {
	op            int32 // -1: the initial value
	depth         int32 // how many writes stand before it in its chain
	in, due, hold int64
	source, next  int32 // writes that must stand right before and after it; -1: any may
	readers       []int32
}

// stale is one history.
type stale struct {
	p       *Problem
	v       *history.View
	k       int
	can     spec.Capabilities // of the machine beneath the staleness
	initial int32             // the value at first
	in, out []int64
	writer  map[int32]int32 // by value that was seen: the operation that wrote it, fromStart for the initial one
	want    []int32         // by update: the value that it must find; -1: any
	writes  []staleWrite    // by due; the last is the initial value
	aside   aside           // answers that say which value was not there, or nothing
}

func decideStale(p *Problem) Answer {
	k, base := p.can().Recent.Versions()
	s := &stale{p: p, v: p.Rules.View, k: k, can: spec.CapabilitiesOf(base)}
	if k < 2 {
		return cannotTell("a bound of one version allows no staleness")
	}
	s.in, s.out, _ = p.Intervals()
	s.initial = s.can.Tokens.Held(base.Init(s.v.Key[0]))
	seen, reason := s.read()
	if reason != "" {
		return cannotTell(reason)
	}
	if a, bad := s.link(seen); bad {
		return a
	}
	search := newStaleSearch(s)
	switch search.run() {
	case spec.Consistent:
		return s.fill(search.line)
	case spec.Violation:
		return Answer{Kind: spec.Violation, Core: search.stuck(), Words: fmt.Sprintf("no order of the writes keeps each read within the last %d versions;"+
			" all were tried, and the longest stops before this write, shown with its first and last read", k)}
	}
	return cannotTell("too many orders of the writes were tried")
}

func staleViolation(op int32, words string) Answer {
	return Answer{Kind: spec.Violation, Core: []int32{op}, Words: words}
}

// read asks the model what the operations do, and returns by value the required
// operations that saw it.
func (s *stale) read() (seen map[int32][]int32, reason string) {
	s.want, s.writer, seen = filled(s.v.N, -1), map[int32]int32{s.initial: fromStart}, map[int32][]int32{}
	twice := map[int32]bool{}
	for x := range int32(s.v.N) {
		switch {
		case s.v.Idle != nil && s.v.Idle[x]:
		case s.v.Read[x] && s.can.Tokens.Demand(x) >= 0:
			seen[s.can.Tokens.Demand(x)] = append(seen[s.can.Tokens.Demand(x)], x)
		case s.v.Read[x]:
			avoid, known := avoided(&s.can, x)
			if !known {
				return nil, "a result is not supported by this fast path"
			}
			s.aside.add(x, avoid)
		default:
			s.want[x] = s.can.Tokens.Want(x)
			value := s.can.Tokens.Write(x)
			if value < 0 {
				return nil, reasonUnknownWrite
			}
			if !s.v.Info[x] && s.want[x] >= 0 && s.can.Tokens.Demand(x) < 0 {
				return nil, "the result of an update was not recorded"
			}
			if _, ok := s.writer[value]; ok {
				twice[value] = true
			}
			s.writer[value] = x
		}
	}
	for x := range int32(s.v.N) {
		if w := s.want[x]; w >= 0 && !s.v.Info[x] {
			seen[w] = append(seen[w], x)
		}
	}
	// A value that an update wants counts even if the update is pending, since it may have found the value.
	isWanted := slices.ContainsFunc(s.want, func(value int32) bool { return twice[value] })
	if isWanted || slices.ContainsFunc(algo.SortedKeys(twice), func(v int32) bool { return seen[v] != nil }) {
		return nil, "a value that was seen was written twice"
	}
	return seen, ""
}

// link makes the writes: the answered ones, and those without an answer that
// somebody saw. An answer that nothing can have led to is a violation.
func (s *stale) link(seen map[int32][]int32) (a Answer, bad bool) {
	initial := staleWrite{op: -1, in: order.InNever, due: order.OutNever, hold: order.InNever, source: -1, next: -1}
	var todo []int32
	needed := make([]bool, s.v.N)
	need := func(w int32) {
		if w >= 0 && !needed[w] {
			needed[w] = true
			todo = append(todo, w)
		}
	}
	for x := range int32(s.v.N) {
		update := !s.v.Read[x] && (s.v.Idle == nil || !s.v.Idle[x])
		if update && !s.v.Info[x] {
			need(x)
		}
		if s.v.Info[x] || s.v.Read[x] && s.can.Tokens.Demand(x) < 0 {
			continue
		}
		value := s.want[x]
		if !update {
			value = s.can.Tokens.Demand(x)
		}
		if w, ok := s.writer[value]; ok {
			need(w)
		} else if value >= 0 {
			return staleViolation(x, "nobody wrote the value that was read"), true
		}
	}
	for i := 0; i < len(todo); i++ {
		x := todo[i]
		if value := s.want[x]; value >= 0 && s.v.Info[x] {
			w, ok := s.writer[value]
			if !ok {
				return staleViolation(x, "its value was read, but nobody wrote the value it expected"), true
			}
			need(w)
		}
		s.writes = append(s.writes, s.write(x, seen))
	}
	for _, r := range seen[s.initial] {
		if s.v.Read[r] {
			initial.readers = append(initial.readers, r)
			initial.hold = max(initial.hold, s.in[r])
		}
	}
	return s.chain(initial)
}

// write is an update with its readers.
func (s *stale) write(x int32, seen map[int32][]int32) staleWrite {
	w := staleWrite{op: x, in: s.in[x], due: s.out[x], hold: s.in[x], source: -1, next: -1}
	value := s.can.Tokens.Write(x)
	if s.writer[value] != x {
		return w // nobody saw it
	}
	for _, r := range seen[value] {
		if s.v.Read[r] {
			w.readers = append(w.readers, r)
			w.due, w.hold = min(w.due, s.out[r]), max(w.hold, s.in[r])
		}
	}
	return w
}

// chain ties each compare-and-set to the write that it found. In a chain, which
// stands together, what comes later bounds what comes before.
func (s *stale) chain(initial staleWrite) (a Answer, bad bool) {
	at := filled(s.v.N, -1)
	s.writes = append(s.writes, initial)
	last := int32(len(s.writes) - 1)
	for i, w := range s.writes[:last] {
		at[w.op] = int32(i)
	}
	for i := range s.writes[:last] {
		w := &s.writes[i]
		if s.want[w.op] < 0 {
			continue
		}
		w.source = last
		if from := s.writer[s.want[w.op]]; from >= 0 {
			w.source = at[from]
		}
		source := &s.writes[w.source]
		if source.next >= 0 {
			return staleViolation(w.op, "another compare-and-set found the same write"), true
		}
		source.next = int32(i)
	}
	if a, bad = s.tighten(); bad {
		return a, bad
	}
	s.sort()
	return a, false
}

// tighten passes bounds along the chains, and refutes a circle of compare-and-sets.
func (s *stale) tighten() (a Answer, bad bool) {
	reached := make([]bool, len(s.writes))
	var line []int32
	for i := range s.writes {
		if s.writes[i].source >= 0 {
			continue
		}
		line = line[:0]
		for j := int32(i); j >= 0; j = s.writes[j].next {
			line, reached[j] = append(line, j), true
		}
		for k := 1; k < len(line); k++ {
			s.writes[line[k]].depth = int32(k)
			s.writes[line[k]].in = max(s.writes[line[k]].in, s.writes[line[k-1]].in)
		}
		for k := len(line) - 2; k >= 0; k-- {
			s.writes[line[k]].due = min(s.writes[line[k]].due, s.writes[line[k+1]].due)
		}
	}
	for i, w := range s.writes {
		if !reached[i] {
			return staleViolation(w.op, "compare-and-sets read each other's values in a cycle"), true
		}
		if w.in > w.due {
			return staleViolation(max(w.op, 0), "its value was read before it could have taken effect"), true
		}
	}
	return a, false
}

// sort orders the writes by due; what stands in a chain keeps its order.
func (s *stale) sort() {
	last := len(s.writes) - 1
	by := algo.Identity(last)
	algo.Sort32Func(by, func(a, b int32) int {
		x, y := &s.writes[a], &s.writes[b]
		return cmp.Or(cmp.Compare(x.due, y.due), cmp.Compare(x.depth, y.depth), cmp.Compare(x.in, y.in),
			cmp.Compare(x.op, y.op))
	})
	by = append(by, int32(last))
	to := order.Places(by, len(by))
	sorted := make([]staleWrite, len(by))
	for i, j := range by {
		w := s.writes[j]
		if w.source >= 0 {
			w.source = to[w.source]
		}
		if w.next >= 0 {
			w.next = to[w.next]
		}
		sorted[i] = w
	}
	s.writes = sorted
}
