package views

import (
	"cmp"
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Strength picks one of the causal levels.
type Strength int

// Causal (CC): what a read saw is not overwritten in its causal past. Memory
// (CM): besides, each process has a legal order of its causal past and its own
// reads. Convergence (CCv): besides CC, one order of all writes agrees with
// causality and with which of two causally earlier writes each read saw.
const (
	Causal Strength = iota
	Memory
	Convergence
)

// CausalLevel decides causal consistency, causal memory or causal convergence
// by the bad patterns of Bouajjani et al. (POPL 2017, sections 3 and 5).
// Causality is session order together with what each read saw. A consistent
// part says what each read saw, causal memory the order of each process too,
// and convergence the order of all writes. The causal pasts take memory, four
// bytes for each operation and slot (past.go), and the orders of causal memory
// as much for each update and process. Where that exceeds the budget the answer
// is unknown.
func CausalLevel(p Problem, s Strength) (spec.Part, error) {
	r, part, err := begin(p)
	if r == nil || err != nil {
		return part, err
	}
	if err := r.suits(s); err != nil {
		return part, err
	}
	c := &causal{Problem: p, reader: r, strength: s, asked: make([]bool, len(r.session))}
	found, proof, states, budget, err := r.try(c.fits)
	part.States = states + c.inner.States
	switch {
	case err != nil:
		return part, err
	case budget != "" || c.inner.Kind == spec.Unknown:
		part.Kind, part.Budget, part.Placed = spec.Unknown, cmp.Or(budget, c.inner.Budget), c.inner.Placed
	case found:
		part.Kind, part.Views, part.Saw, part.Arbitration = spec.Consistent, c.inner.Views, r.sawEdges(), c.writes
	default:
		part.Kind, part.Proof = spec.Violation, r.bestProof(proof)
		if c.inner.Kind == spec.Violation && c.inner.Proof == proof {
			part.Process, part.Explain = c.inner.Process, c.inner.Explain
		}
	}
	return part, nil
}

// suits returns ErrModel if the history cannot be checked at the strength s.
func (r *reader) suits(s Strength) error {
	// The order of a process is replayed on the model, which cannot leave the condition of a write unchecked.
	if s == Memory && r.conditional != "" {
		return fmt.Errorf("%w; %s does not say which value it saw", ErrModel, r.conditional)
	}
	return nil
}

// causal is one run of CausalLevel.
type causal struct {
	Problem
	reader   *reader
	strength Strength
	inner    spec.Part // what the views of the processes came to, for the last assignment
	writes   []int32   // the order of all writes, for the last assignment
	asked    []bool    // by process: whether memoryProof was asked
}

// fits says what is wrong with the assignment, nil for nothing.
func (c *causal) fits(complete bool) (*spec.Proof, error) {
	c.inner.Kind, c.inner.Process, c.inner.Explain = spec.Consistent, "", nil
	r := c.reader
	if bad := r.ghost(); bad != nil {
		return bad, nil
	}
	line, cycle := r.causalOrder()
	if cycle != nil {
		return cycle, nil
	}
	past := r.pasts(line)
	if bad := r.overwritten(past); bad != nil {
		return bad, nil
	}
	if c.strength == Convergence {
		var bad *spec.Proof
		bad, c.writes = r.diverging(past)
		return bad, nil
	}
	if c.strength != Memory || !complete {
		return nil, nil
	}
	inner, err := c.memory()
	inner.States += c.inner.States
	c.inner = inner
	if inner.Kind == spec.Violation {
		return inner.Proof, err
	}
	return nil, err
}

// overwritten looks for a read that saw what was overwritten in its causal
// past (WriteCORead, WriteCOInitRead). The last write of each process tells.
func (r *reader) overwritten(k *causalPasts) (bad *spec.Proof) {
	for x := int32(0); int(x) < r.v.N && bad == nil; x++ {
		if r.saw[x] < initially {
			continue
		}
		k.rivals(x, func(w int32) {
			if bad == nil && (r.saw[x] == initially || k.precedes(r.saw[x], w)) {
				bad = r.stale(x, w)
			}
		})
	}
	return bad
}

// diverging looks for a cycle of causality and conflict: of two writes in the
// causal past of a read, the one that it saw is the later (CyclicCF). Where
// there is none it returns an order of the writes that agrees with all that.
// Shared slots show only the conflicts that the order so far may get wrong, so it
// sorts again until there is none. After each new sort, it overwrites k with the pasts in that order,
// even if it later returns a cycle.
func (r *reader) diverging(k *causalPasts) (bad *spec.Proof, writes []int32) {
	t, added := newTrace(r), map[[2]int32]bool{}
	t.causality()
	for {
		wrong := false
		for _, x := range k.order {
			if r.saw[x] < 0 {
				continue
			}
			k.rivals(x, func(w int32) {
				if pair := [2]int32{w, r.saw[x]}; !added[pair] {
					t.add(spec.Step{From: w, To: r.saw[x], Why: spec.StepConflict, Read: x, After: -1})
					added[pair], wrong = true, wrong || k.place[w] > k.sourcePlace(x)
				}
			})
		}
		if !wrong {
			return nil, r.writesOf(k.order)
		}
		line, _ := sorted(r.v.N, t.pairs(), r.v.Call)
		switch {
		case line == nil:
			return t.round(spec.CyclicCF, "the reads force opposite orders of the same writes", t.circle()), nil
		case k.width == len(r.chains):
			return nil, r.writesOf(line)
		}
		*k = *r.pasts(line)
	}
}

// causalOrder returns an order that obeys causality and is close to that of the calls,
// or the proof that there is none.
func (r *reader) causalOrder() ([]int32, *spec.Proof) {
	pairs := make([][2]int32, 0, 2*r.v.N)
	for _, ops := range r.session {
		for _, x := range ops {
			if r.previous[x] >= 0 {
				pairs = append(pairs, [2]int32{r.previous[x], x})
			}
			if r.saw[x] >= 0 {
				pairs = append(pairs, [2]int32{r.saw[x], x})
			}
		}
	}
	if line, _ := sorted(r.v.N, pairs, r.v.Call); line != nil {
		return line, nil
	}
	t := newTrace(r)
	t.causality()
	return nil, t.round(spec.CyclicCO, "reads-from and session order form a cycle", t.circle())
}

// writesOf leaves of an order the writes that happened.
func (r *reader) writesOf(line []int32) []int32 {
	return algo.Filter(line, func(x int32) bool { return int(x) < r.v.N && r.write[x] >= 0 && r.saw[x] != absent })
}

// memory decides the per-process part of causal memory.
func (c *causal) memory() (spec.Part, error) {
	w := c.reader.memoryView(c.Problem)
	w.impossible = func(process int32) *spec.Proof {
		if c.asked[process] {
			return tried(nil) // what is sure is the same under every assignment
		}
		c.asked[process] = true
		return c.reader.memoryProof(process)
	}
	return w.eachProcess()
}

// memoryView is the view of causal memory under the assignment: the completed operations
// of a process and the updates in their causal past, under causality.
func (r *reader) memoryView(p Problem) view {
	return view{
		Problem: p,
		members: func(first, end int32) []bool {
			var queue []int32
			for process := first; process < end; process++ {
				if final := r.final(process); final >= 0 {
					queue = append(queue, final)
				}
			}
			if queue == nil {
				return nil
			}
			members := make([]bool, r.v.N)
			isInPast := make([]bool, r.v.N)
			for ; len(queue) > 0; queue = queue[1:] {
				process := r.v.Process[queue[0]]
				for x := queue[0]; x >= 0 && !isInPast[x]; x = r.previous[x] {
					isInPast[x] = true
					members[x] = !r.v.Read[x] || first <= process && process < end
					if r.saw[x] >= 0 {
						queue = append(queue, r.saw[x])
					}
				}
			}
			return members
		},
		edges:  r.seenAmong,
		causes: func(x int32) bool { return r.demand[x] >= 0 && r.v.Info[x] },
		alone:  len(r.open) > 0, // a read might get its value from a write that only another process knows
	}
}

// seenAmong returns the edges from writes to the members of a view that saw them. A read
// that is left out passes its edge on to the next members of its session.
func (r *reader) seenAmong(keep []int32, sub *history.View) order.Source {
	at := order.Places(keep, r.v.N)
	var pairs [][2]int32
	for _, ops := range r.session {
		var next []int32 // the later members, up to the first completed one, which precedes the rest
		for _, x := range slices.Backward(ops) {
			var followers []int32 // of the write that x saw
			switch {
			case at[x] >= 0:
				if !r.v.Info[x] {
					next = next[:0]
				}
				next = append(next, at[x])
				followers = next[len(next)-1:]
			case !r.v.Info[x]:
				followers = next
			}
			if r.saw[x] < 0 {
				continue
			}
			for _, follower := range followers {
				pairs = append(pairs, [2]int32{at[r.saw[x]], follower})
			}
		}
	}
	edges, _ := order.NewEdges(sub.N, pairs, func(_, b int32) string { // causality has no cycle
		return "process " + sub.ProcessName[sub.Process[b]] + " had seen it"
	})
	return order.Source{Relation: edges, Name: "causality"}
}

// memoryProof shows why the process cannot have the order that causal memory
// asks for, as far as that follows from operations that can have seen one thing
// only, whatever the assignment.
func (r *reader) memoryProof(process int32) *spec.Proof {
	surely := *r
	surely.saw = make([]int32, r.v.N)
	for x := range int32(r.v.N) {
		if surely.saw[x] = undecided; r.forced(x) {
			surely.saw[x] = r.saw[x]
		}
	}
	t := newTrace(&surely)
	t.causality()
	final := r.final(process)
	past := t.reach(final, func(s spec.Step) [2]int32 { return [2]int32{s.To, s.From} })
	return t.impossible(func(x int32) bool {
		return x == final || past[x] && (!r.v.Read[x] || r.v.Process[x] == process)
	})
}

// final is the last answered operation of a process, or -1.
func (r *reader) final(process int32) int32 {
	for _, x := range slices.Backward(r.session[process]) {
		if !r.v.Info[x] {
			return x
		}
	}
	return -1
}

// thinAir is the proof that nothing can have answered a demand.
func (r *reader) thinAir(x int32) *spec.Proof {
	return &spec.Proof{Kind: spec.ProofPattern, Name: spec.ThinAirRead, Words: "nobody wrote the value that was read, except possibly later in the same session", Ops: []int32{x}}
}

// stale is the proof that w overwrote what x saw before x, causally.
func (r *reader) stale(x, w int32) *spec.Proof {
	t := newTrace(r)
	t.causality()
	seen := r.saw[x]
	if seen == initially {
		return t.proof(spec.WriteCOInitRead, "the last operation read the initial value, although the first wrote to that key in its causal past", []int32{w, x}, t.path(w, x, t.base))
	}
	r.assertIsInPast(seen, w)
	return t.proof(spec.WriteCORead, "the last operation read the first one's value, although the middle one overwrote it causally between them",
		[]int32{seen, w, x}, t.path(seen, w, t.base), t.path(w, x, t.base))
}
