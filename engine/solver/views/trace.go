package views

import (
	"cmp"
	"maps"
	"slices"
	"unsafe"

	"pinyon/engine/budget"
	"pinyon/engine/solver/internal/turn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// trace is what must come before what, in the order in which it was found: each
// step rests on older ones only. It remembers why, so that a circle can be
// shown with all that it rests on.
type trace struct {
	r     *reader
	steps []spec.Step
	nodes int   // operations and helpers
	base  int32 // the first so many steps are sessions and what was seen
	whole bool  // a conflict may rest on conflicts, not on causality alone

	// index has, by node, the steps that end there. It covers steps[:indexed], and the method into extends it.
	index   [][]int32
	indexed int
}

func newTrace(r *reader) *trace { return &trace{r: r, nodes: r.v.N} }

// into returns the steps that end at the node x, the oldest first. They are indexed only now, because a trace without
// a cycle is usually just sorted.
func (t *trace) into(x int32) []int32 {
	for len(t.index) < t.nodes {
		t.index = append(t.index, nil)
	}
	for ; t.indexed < len(t.steps); t.indexed++ {
		to := t.steps[t.indexed].To
		t.index[to] = append(t.index[to], int32(t.indexed))
	}
	return t.index[x]
}

// before adds that a comes before b.
func (t *trace) before(a, b int32, why spec.StepKind) {
	t.add(spec.Step{From: a, To: b, Why: why, Read: -1, After: -1})
}

func (t *trace) add(s spec.Step) {
	t.r.budget.Check()
	if n := len(t.steps); n == cap(t.steps) {
		// Doubling copies much less than append, which grows a long slice by a quarter. Most traces get at least two
		// steps for each operation. If memory is short, the slice grows slowly after all.
		doubled := n + max(n, 2*t.r.v.N)
		const slack = 4 // leaves room for the rest of the check
		if t.r.budget.Fits(slack * int64(doubled) * int64(unsafe.Sizeof(s))) {
			t.steps = append(make([]spec.Step, 0, doubled), t.steps...)
		}
	}
	t.steps = budget.Append(t.r.budget, t.steps, s)
}

// node adds a node that is no operation.
func (t *trace) node() int32 {
	t.nodes++
	return int32(t.nodes - 1)
}

// has reports whether a step leads from a to b already.
func (t *trace) has(a, b int32) bool {
	return slices.ContainsFunc(t.into(b), func(s int32) bool { return t.steps[s].From == a })
}

// causality adds the sessions and what was seen.
func (t *trace) causality() {
	for _, ops := range t.r.session {
		for _, x := range ops {
			if previous := t.r.previous[x]; previous >= 0 {
				t.before(previous, x, spec.StepSession)
			}
			if w := t.r.saw[x]; w >= 0 {
				t.before(w, x, spec.StepSaw)
			}
		}
	}
	t.base = int32(len(t.steps))
}

// pairs are the steps without their reasons.
func (t *trace) pairs() [][2]int32 {
	t.r.budget.Reserve(12 * int64(len(t.steps))) // with what it takes to sort them
	return algo.Map(t.steps, func(s spec.Step) [2]int32 { return [2]int32{s.From, s.To} })
}

// path returns the steps of a shortest path from a to b among the oldest
// limit; nil: there is none, or a is b.
func (t *trace) path(a, b, limit int32) (steps []int32) {
	if a == b {
		return nil
	}
	scanned := 0
	back := algo.ShortestPath(b, a, func(x int32, visit func(y, label int32)) {
		for _, i := range t.into(x) {
			scanned++
			if i < limit {
				visit(t.steps[i].From, i)
			}
		}
	})
	turn.AfterScan(&t.r.budget, scanned)
	for _, arc := range slices.Backward(back) {
		steps = append(steps, arc.Label)
	}
	return steps
}

// circle returns steps that form a circle, nil where there is none.
func (t *trace) circle() []int32 {
	_, ops := sorted(t.nodes, t.pairs(), nil)
	if ops == nil {
		return nil
	}
	first := int32(-1) // a step of it, if possible one that is no session
	for k, from := range ops {
		to := ops[(k+1)%len(ops)]
		for _, i := range t.into(to) {
			if s := t.steps[i]; s.From == from && (first < 0 || t.steps[first].Why == spec.StepSession) {
				first = i
			}
		}
	}
	s := t.steps[first]
	return append([]int32{first}, t.path(s.To, s.From, int32(len(t.steps)))...)
}

// merged writes a way out, with each run of a session as one step.
func (t *trace) merged(way []int32) (steps []spec.Step) {
	for _, i := range way {
		s, last := t.steps[i], len(steps)-1
		standsAlone := t.r.ordersOnlyWrites && t.r.v.Read[s.To]
		if last >= 0 && s.Why == spec.StepSession && steps[last].Why == spec.StepSession && !standsAlone {
			steps[last].To = s.To
			continue
		}
		steps = append(steps, s)
	}
	return steps
}

// proof is the pattern of these operations, which rests on the ways.
func (t *trace) proof(name spec.Pattern, words string, ops []int32, ways ...[]int32) *spec.Proof {
	age := map[spec.Step]int32{} // the steps needed, by the age of their last part
	needed := map[int32]bool{}
	var need func(way []int32)
	need = func(way []int32) {
		for _, i := range way {
			if !needed[i] {
				needed[i] = true
				need(t.reasons(i))
			}
		}
		at := 0
		for _, s := range t.merged(way) {
			for ; t.steps[way[at]].To != s.To; at++ {
			}
			if old, ok := age[s]; !ok || way[at] < old {
				age[s] = way[at]
			}
			at++
		}
	}
	for _, way := range ways {
		need(way)
	}
	steps := algo.SortedFunc(slices.Collect(maps.Keys(age)), func(a, b spec.Step) int {
		return cmp.Or(cmp.Compare(age[a], age[b]), cmp.Compare(a.From, b.From), cmp.Compare(a.To, b.To))
	})
	t.r.assertStepsHold(steps)
	return &spec.Proof{Kind: spec.ProofPattern, Name: name, Words: words, Ops: ops, Steps: steps}
}

// reasons is the way that step i rests on, among older ones.
func (t *trace) reasons(i int32) []int32 {
	t.r.budget.Check()
	s := t.steps[i]
	limit := t.base
	if t.whole {
		limit = i
	}
	switch {
	case s.Why == spec.StepConflict && s.After < 0 && t.base > 0:
		return t.path(s.From, s.Read, limit)
	case s.Why == spec.StepOverwrites && t.r.saw[s.From] >= 0:
		return t.path(t.r.saw[s.From], s.To, limit)
	}
	return nil
}

// round is the proof by a circle of steps.
func (t *trace) round(name spec.Pattern, words string, circle []int32) *spec.Proof {
	t.assertIsCycle(circle)
	for i := range circle { // so that no session runs over its end
		if t.steps[circle[i]].Why != spec.StepSession {
			circle = slices.Concat(circle[i:], circle[:i])
			break
		}
	}
	ops := algo.Map(t.merged(circle), func(s spec.Step) int32 { return s.From })
	return t.proof(name, words+": each must come before the next, and the last before the first", ops, circle)
}

// certain reports whether the proof stands whatever was seen elsewhere: every
// operation whose sight it rests on can have seen one thing only.
func (r *reader) certain(p *spec.Proof) bool {
	if p.Kind != spec.ProofPattern || p.Name == "" {
		return false
	}
	for _, s := range p.Steps {
		switch {
		case s.Why == spec.StepSaw && !r.forced(s.To),
			(s.Why == spec.StepConflict || s.Why == spec.StepFollows) && !r.forced(s.Read) && r.demand[s.Read] >= 0,
			s.Why == spec.StepOverwrites && !r.forced(s.From),
			p.Name == spec.CyclicWrites && !r.sure[s.To],
			s.After >= 0 && !r.forced(s.After):
			return false
		}
	}
	switch last := p.Ops[len(p.Ops)-1]; p.Name {
	case spec.WriteCOInitRead, spec.WriteCORead, spec.WriteHBInitRead:
		return r.forced(last)
	case spec.ForgottenWrite:
		return r.forced(last) && (len(p.Ops) == 2 || r.forced(p.Ops[1]))
	}
	return true
}

// tried is the proof that every choice of what was seen fails; p says how the
// one that went farthest does.
func tried(p *spec.Proof) *spec.Proof {
	switch {
	case p == nil || p.Kind == spec.ProofCycle:
		return &spec.Proof{Kind: spec.ProofExhausted}
	case p.Kind == spec.ProofExhausted:
		return p
	}
	p.Kind = spec.ProofExhausted
	p.Words = "every way to match reads to writes fails. The one that got furthest fails like this:\n" + p.Words
	return p
}
