package engine

import (
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/internal/sums"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/engine/txn"
)

// byCells is the solver for models with spec.Cells.
func byCells(t Task, graph func() *order.Graph) (part spec.Part) {
	if t.plainRegister() {
		return part
	}
	cells := spec.CellsOf(t.Machine)
	if cells == nil {
		return part
	}
	g := graph()
	if g == nil {
		return part
	}
	name, decide := "transactions", func(uses *spec.CellUses, r *order.Rules, b budget.Budget) spec.Part {
		return txn.Problem{Uses: uses, Strength: txn.Serializable, Rules: r, Budget: b}.Decide(!t.Mute)
	}
	if cells.Numbers {
		name, decide = "sums", sums.Decide
	}
	if hard, ok := g.Sparse(); ok {
		part = decide(cells, &order.Rules{View: t.Rules.View, Hard: hard}, t.Budget)
	} else {
		part.Kind, part.Reason = spec.Unknown, "a pending operation precedes another"
	}
	if part.Proof != nil && narrow(g) {
		part.Proof.Words, part.Proof.Arithmetic = "", false // a search can tell more
	}
	if part.Kind == spec.Unknown && part.Reason == "" {
		part.Reason = "the budget ran out"
	}
	part.Engine = name
	return part
}

// plainRegister reports whether the object is one register whose updates all write
// known values. The search has better rules for that.
func (t Task) plainRegister() bool {
	v := t.Rules.View
	tokens, ok := t.Machine.(spec.Tokens)
	return ok && v.Read != nil && v.Idle != nil && !slices.ContainsFunc(v.Positions(), func(x int32) bool {
		return !v.Read[x] && !v.Idle[x] && tokens.Write(x) < 0
	})
}
