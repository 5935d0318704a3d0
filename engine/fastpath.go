package engine

import (
	"pinyon/engine/order"
	"pinyon/engine/paths"
	"pinyon/engine/spec"
)

// coreStates is the number of states up to which a core is searched: that of
// any core of a dozen operations is far below.
const coreStates = 200_000

// retold is the number of operations up to which a violation that a path found
// is told from the whole history, if retoldStates states are enough for that;
// otherwise it is told from the core.
const (
	retold       = 200
	retoldStates = 20_000
)

// staleStates is the number of states after which the path for stale registers is
// asked: it knows more of them than the search.
const staleStates = 2000

// byPath tries the fast paths. It reports whether one of them decided the part;
// otherwise part.Tried says what was tried.
func (t Task) byPath(part *spec.Part, p *paths.Problem, list []paths.Path) bool {
	if t.NoPaths {
		return false
	}
	a, name := paths.Try(p, list)
	if a.Kind != spec.Unknown {
		part.Tried = a.Reason
	}
	switch a.Kind {
	case spec.Consistent:
		part.Engine, part.Kind, part.Witness = name, spec.Consistent, a.Witness
		return true
	case spec.Violation:
		if why := t.convict(part, a); why != "" {
			part.Tried = name + ": " + why
			return false
		}
		part.Engine, part.Kind = name, spec.Violation
		return true
	}
	if part.Tried != "" && a.Reason != "" {
		part.Tried += "; "
	}
	part.Tried += a.Reason
	return false
}

// short runs a short search of a stale register, and then the path for those.
// It reports whether the part is decided; if not, begun is the search so far, if
// it can go on.
func (t Task) short(part *spec.Part, p Problem, fast *paths.Problem) (res Result, begun *search, done bool) {
	if stale, _ := paths.Stale.Applies(fast); t.NoPaths || !stale || t.Budget.States > 0 && t.Budget.States <= staleStates {
		return Result{}, nil, false
	}
	begun = newSearch(p, t.Budget.Share(staleStates))
	if res = begun.run(); res.Kind != spec.Unknown || res.Budget != "states" {
		return res, nil, true
	}
	part.States = res.States
	if t.byPath(part, fast, []paths.Path{paths.Stale}) {
		return res, nil, true
	}
	if begun.watcher != nil { // the paths may have shown it something else
		begun = nil
	}
	return res, begun, false
}

// convict makes the proof of a violation that a path found, and its
// explanation. A small core is searched first: it must be impossible by itself.
func (t Task) convict(part *spec.Part, a paths.Answer) (why string) {
	if a.Words != "" {
		part.Proof = &spec.Proof{Kind: spec.ProofPattern, Ops: a.Core, Words: a.Words}
		return ""
	}
	p, res := t.searchCore(a.Core)
	if res.Kind != spec.Violation {
		return "the operations it reported are consistent on their own"
	}
	part.Proof = &spec.Proof{Kind: spec.ProofCore, Ops: a.Core}
	t.explain(part, -1, func() *spec.Explanation {
		if e := t.retell(); e != nil {
			return e
		}
		e := Explain(p, res, -1)
		e.Translate(func(x int32) int32 {
			if x < 0 {
				return x
			}
			return a.Core[x]
		})
		return e
	})
	return ""
}

// retell explains a violation of a small history as the search would; nil
// where that takes too long.
func (t Task) retell() *spec.Explanation {
	if t.Rules.View.N > retold {
		return nil
	}
	t.NoPaths = true
	t.Budget.States, t.Later = retoldStates, nil
	if part, err := Decide(t); err == nil && part.Kind == spec.Violation {
		return part.Explain
	}
	return nil
}

// searchCore searches some operations of the task alone.
func (t Task) searchCore(core []int32) (Problem, Result) {
	view := t.Rules.View.Slice(core)
	rules := t.Rules.Slice(core, view)
	g := order.NewGraph(view.N, rules.Hard, view.Info, view.Call, nil)
	p := Problem{View: view, Graph: g, Machine: &renamed{t.Machine, core}, Eager: t.Eager}
	t.Budget.States, t.Budget.Memory = coreStates, 0
	return p, Search(p, t.Budget)
}

// renamed is a machine for some of its operations.
type renamed struct {
	spec.Machine
	ops []int32
}

// Step implements spec.Machine.
func (r *renamed) Step(state, op int32) (int32, bool) { return r.Machine.Step(state, r.ops[op]) }

// Class implements spec.Classer.
func (r *renamed) Class(op int32) int32 {
	if c, ok := r.Machine.(spec.Classer); ok {
		return c.Class(r.ops[op])
	}
	return op
}

// Describe implements spec.Describer.
func (r *renamed) Describe(state int32) string { return spec.DescribeState(r.Machine, state) }
