package engine

// A solver decides one object from what its model says about the operations, such as
// which write a result names. Unlike a fast path, it may search.

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/solver/revisions"
	"pinyon/engine/solver/sums"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// hasRevisions reports whether the model describes its revisions, and the general search would have a lot to try.
// Without a pending update, the revisions leave that search no choice. But it learns which write comes next only by
// stepping the model with every open one, and a violation gets no name. So it keeps only the short histories of few
// clients, which it explains in more detail.
func (j *job) hasRevisions() bool {
	v := j.Rules.View
	if spec.RevisionsOf(j.Machine, v.Key[0]) == nil || !j.oneKey() {
		return false
	}
	return v.N > retold || slices.ContainsFunc(v.Positions(), j.isPendingWrite) || !narrow(j.graph())
}

func (j *job) byRevisions() (plan.Outcome, error) {
	part := revisions.Decide(revisions.Problem{Rules: j.Rules, Machine: j.Machine, Graph: j.graph, Budget: j.Budget})
	o := j.solved(part, part.Kind == spec.Violation && part.Proof.Finding == nil)
	o.Later.Costly = true
	return o, nil
}

func (j *job) hasTransactions() bool { return j.uses() != nil && !j.uses().Numbers }
func (j *job) hasSums() bool         { return j.uses() != nil && j.uses().Numbers }

// uses returns the steps on cells, or nil if no solver is to see them.
func (j *job) uses() *spec.CellUses {
	return j.cells.get(func() *spec.CellUses {
		if !j.oneKey() || j.plainRegister() {
			return nil
		}
		return spec.CellsOf(j.Machine)
	})
}

// plainRegister reports whether the object is one register whose updates all write
// known values. The search has better rules for that.
func (j *job) plainRegister() bool {
	v, tokens := j.Rules.View, j.can.Tokens
	return tokens != nil && v.Read != nil && v.Idle != nil && !slices.ContainsFunc(v.Positions(), func(x int32) bool {
		return !v.Read[x] && !v.Idle[x] && tokens.Write(x) < 0
	})
}

func (j *job) byTransactions() (plan.Outcome, error) {
	return j.byCells(func(r *order.Rules) spec.Part {
		return txn.Problem{Uses: j.uses(), Strength: txn.Serializable, Rules: r, Budget: j.Budget}.Decide(!j.Mute)
	}), nil
}

func (j *job) bySums() (plan.Outcome, error) {
	o := j.byCells(func(r *order.Rules) spec.Part { return sums.Decide(j.uses(), r, j.graph(), j.Budget) })
	if o.Kind == spec.Consistent && j.can.Tokens != nil && j.failsAtZero(o.Witness) {
		o.Part = spec.Part{Kind: spec.Unknown, States: o.States, Reason: "0 and an absent key are the same number"}
	}
	return o, nil
}

// failsAtZero reports whether the first illegal operation of line only reads the number 0.
// To its cells, a register that is used as a number holds that while it is absent.
func (j *job) failsAtZero(line []int32) bool {
	at := spec.Trying(j.Machine).Perform(j.Machine.Init(j.Rules.View.Key[0]), line, j.Budget.Stopped)
	if at == len(line) {
		return false
	}
	steps := j.uses().Steps[line[at]]
	return len(steps) == 1 && steps[0].Kind == spec.CellRead && steps[0].Value == history.Int(0)
}

// byCells runs a solver that takes hard order as clocks and explicit edges.
func (j *job) byCells(solve func(r *order.Rules) spec.Part) plan.Outcome {
	overdue := algo.Filter(j.Rules.Hard, isOverdueByKey) // these are explicit edges already
	rest := j
	if len(overdue) > 0 {
		rest = newJob(Task{Rules: withoutOverdueByKey(j.Rules), Budget: j.Budget})
	}
	hard, ok := rest.graph().Sparse()
	if !ok {
		return plan.CannotTell("a pending operation precedes another")
	}
	hard = append(hard, overdue...)
	part := solve(&order.Rules{View: j.Rules.View, Hard: hard})
	if part.Kind == spec.Unknown && part.Reason == "" {
		part.Budget = j.Budget.Why(part.States)
	}
	return j.solved(part, part.Kind == spec.Violation)
}

// solved turns what a solver found into an outcome. With retell, a search explains the
// violation in its place, if it has a chance to.
func (j *job) solved(part spec.Part, retell bool) plan.Outcome {
	if part.Kind == spec.Unknown && part.Budget == "" && j.Budget.States > 0 && part.States > j.Budget.States {
		part.Budget = budget.States
	}
	o := plan.Outcome{Part: part}
	if o.Placed = 0; retell && narrow(j.graph()) {
		o.Proof.Words, o.Proof.Arithmetic, o.Later.Explain = "", false, j.Task.retell
	}
	return o
}

// narrow reports whether so few operations can be open at once that a short search
// has a chance to retell a violation.
func narrow(g *order.Graph) bool {
	const most = 12
	return len(g.Chains)+countTrue(g.Optional) <= most
}
