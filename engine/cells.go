package engine

import (
	"slices"

	"pinyon/engine/internal/sums"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/engine/txn"
)

// byCells is the solver for models with spec.Cells.
func byCells(t Task, graph func() *order.Graph, stop func() bool) (part spec.Part) {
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
	spent := func(states, bytes int64) bool {
		return t.Limits.States > 0 && states > t.Limits.States || t.Limits.Memory > 0 && bytes > t.Limits.Memory || stop()
	}
	name, decide := "transactions", func(uses *spec.CellUses, r *order.Rules, spent func(states, bytes int64) bool) spec.Part {
		return txn.Problem{Uses: uses, Strength: txn.Serializable, Rules: r, Spent: spent}.Decide(!t.Mute)
	}
	if cells.Numbers {
		name, decide = "sums", sums.Decide
	}
	if hard, ok := g.Sparse(); ok {
		part = decide(cells, &order.Rules{View: t.Rules.View, Hard: hard}, spent)
	} else {
		part.Kind, part.Reason = spec.Unknown, "a pending operation precedes another"
	}
	if part.Proof != nil && narrow(g) {
		part.Proof.Words = "" // a search can tell more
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
