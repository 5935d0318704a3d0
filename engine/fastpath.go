package engine

// The fast paths as strategies of the plan, and how their violations are checked and explained.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/solver/paths"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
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

// fastPath makes the strategy of a path.
func fastPath(name string, p *paths.Path, doc string) strategy {
	return strategy{Name: name, Doc: doc, Proves: plan.Both, Engines: plan.Auto | plan.Fast,
		Applies: func(j *job) (bool, string) { return p.Applies(&j.fast) },
		Run:     func(j *job) (plan.Outcome, error) { return j.byPath(p), nil }}
}

// growingSet adapts the strategy of the path for sets that only grow. Its order may be illegal,
// and the search that would retell its violations is slow on large sets.
func growingSet(path strategy) strategy {
	path.Guesses = true
	return costlyAbove(retold, path)
}

// mostStale is the number of operations up to which the prefixes of a stale register
// are searched for an explanation. Its path explains only in words.
const mostStale = 1000

// staleRegister adapts the strategy of the path for stale registers, which does not count as a fast path for
// plan.Fast, and gives no reason if it declines.
func staleRegister(path strategy) strategy {
	r := path
	r.Engines = plan.Auto
	r.Applies = func(j *job) (bool, string) {
		ok, _ := path.Applies(j)
		return ok, ""
	}
	return costlyAbove(mostStale, r)
}

// costlyAbove adapts a strategy whose violations take long to explain if there are more than so many operations.
func costlyAbove(ops int, path strategy) strategy {
	r := path
	r.Run = func(j *job) (plan.Outcome, error) {
		o, err := path.Run(j)
		o.Later.Costly = j.Rules.View.N > ops
		return o, err
	}
	return r
}

func (j *job) byPath(p *paths.Path) (o plan.Outcome) {
	switch a := p.Decide(&j.fast); a.Kind {
	case spec.Consistent:
		o.Witness = a.Witness
	case spec.Violation:
		o = j.convict(a)
		o.Later.Costly = (a.Words != "" || j.can.Appends != nil) && j.pendingSteps() > mostPendingSteps
	default:
		o = plan.CannotTell(a.Reason)
	}
	o.Engine = p.Name
	return o
}

// mostPendingSteps is the pendingSteps up to which a search retells a pattern, or any
// violation of strings. Only in a plain register can it pass over most pending writes.
const mostPendingSteps = 1_000_000

// pendingSteps estimates how often a search tries a pending operation: each in every state.
func (j *job) pendingSteps() int64 {
	return int64(countTrue(j.Rules.View.Info)) * int64(j.Rules.View.N)
}

func countTrue(column []bool) int {
	return algo.Count(column, func(isTrue bool) bool { return isTrue })
}

// convict makes the proof of a violation that a path found, and its
// explanation. A small core is searched first: it must be impossible by itself.
func (t Task) convict(a paths.Answer) (o plan.Outcome) {
	if o.Kind = spec.Violation; a.Words != "" {
		o.Proof = &spec.Proof{Kind: spec.ProofPattern, Ops: a.Core, Words: a.Words}
		return o
	}
	var p Problem
	var res Result
	// Without the other operations, the core may lead to states that the history cannot.
	if !spec.Speculate(func() { p, res = t.searchCore(a.Core) }) {
		return plan.CannotTell("the model panicked on the operations that it reported, taken on their own")
	}
	if res.Kind != spec.Violation {
		return plan.CannotTell("the operations it reported are consistent on their own")
	}
	o.Proof = &spec.Proof{Kind: spec.ProofCore, Ops: a.Core}
	o.Later.Explain = func() *spec.Explanation {
		if e := t.retell(); e != nil {
			return e
		}
		e := Explain(p, res, -1)
		e.Translate(func(x int32) int32 { return a.Core[x] })
		return e
	}
	return o
}

// retell explains a violation of a small history as the search would; nil
// where that takes too long.
func (t Task) retell() *spec.Explanation {
	if t.Rules.View.N > retold {
		return nil
	}
	t.Engine, t.Budget.States, t.Guess, t.Window = plan.Search, retoldStates, nil, nil
	if part, err := Decide(t); err == nil && part.Kind == spec.Violation {
		return part.Explain
	}
	return nil
}

func isHint(s order.Source) bool { return s.Hint }

func (j *job) hintsBreakIntervals() bool {
	return slices.ContainsFunc(j.Rules.Hard, isHint) && !j.isIntervalOrder()
}

// withoutHints asks the fast paths about the order without hints, if that is an interval
// order. What fewer edges forbid, all forbid. An order that they allow counts if it
// happens to obey the hints too.
func (j *job) withoutHints() (plan.Outcome, error) {
	plain := j.rulesWithoutHints()
	if _, _, ok := order.Intervals(plain); !ok {
		return plan.CannotTell(""), nil
	}
	return j.runWithoutHints(plain, plan.Fast)
}

// searchCore searches some operations of the task alone.
func (t Task) searchCore(core []int32) (Problem, Result) {
	view := t.Rules.View.Slice(core)
	rules := t.Rules.Slice(core, view)
	g := order.NewGraph(view.N, rules.Hard, view.Info, view.Call, nil)
	machine := &renamed{Machine: t.Machine, ops: core}
	p := Problem{View: view, Graph: g, Machine: machine, Eager: t.Eager}
	// Every order of concurrent appends gives another string, so a search of a dozen is slow without its rule for them
	// (appends.go). That rule stops the search early, and is left out if the longest order is to explain the violation.
	if can := spec.CapabilitiesOf(t.Machine); t.Mute && can.Appends != nil && can.Tokens != nil {
		p.Machine = &renamedString{renamed: machine, Tokens: can.Tokens, Appends: can.Appends}
	}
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
func (r *renamed) Class(op int32) int32 { return spec.ClassOf(r.Machine, r.ops[op]) }

// Describe implements spec.Describer.
func (r *renamed) Describe(state int32) string { return spec.DescribeState(r.Machine, state) }

// renamedString is renamed for a string that is appended to. It passes on what the machine knows of the values.
type renamedString struct {
	*renamed
	spec.Tokens
	spec.Appends
}

// These are the methods of spec.Tokens and spec.Appends that take an operation.

func (r *renamedString) Demand(op int32) int32         { return r.Tokens.Demand(r.ops[op]) }
func (r *renamedString) Want(op int32) int32           { return r.Tokens.Want(r.ops[op]) }
func (r *renamedString) Write(op int32) int32          { return r.Tokens.Write(r.ops[op]) }
func (r *renamedString) Observes(op int32) bool        { return r.Tokens.Observes(r.ops[op]) }
func (r *renamedString) Piece(op int32) (string, bool) { return r.Appends.Piece(r.ops[op]) }
