package engine

// This file has the order step (see plan.OrderStep), which finds the violations that need no model: hints contradict
// each other, or hard order has a cycle. For example, a store gives write A a higher revision than write B, although A
// returned before B was called. Most strategies assume that hard order has no such contradiction.

import (
	"errors"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
)

// ErrMalformed marks a history whose session order and real time form a cycle by themselves. That is a fault of the
// recording, not of the store. The error comes with a violation whose proof shows the cycle.
var ErrMalformed = errors.New("session and real-time order contradict each other")

// Contradiction runs the order step on a whole history, for package consistency. If the outcome is not a violation it
// is unknown, and hard order has no contradiction. Call it within b.Run, because the budget may interrupt it.
func Contradiction(r *order.Rules, b budget.Budget) (plan.Outcome, error) {
	// order.Line tries a few obvious orders, such as that of the calls. If one obeys hard order, there is no cycle.
	if len(r.Findings) == 0 && order.Line(r) != nil {
		return plan.CannotTell(""), nil
	}
	return newJob(Task{Rules: r, Budget: b}).byOrder()
}

// mayContradict reports false if a cheap test rules out a contradiction, which saves building the graph.
func (j *job) mayContradict() bool {
	if j.Acyclic {
		return false // the order step has already run on a history that includes these operations
	}
	if len(j.Rules.Findings) > 0 {
		return true
	}
	// An interval order has no cycle. Nor has a hard order that some obvious order of the operations obeys; Line
	// returns that order, or nil.
	return !j.isIntervalOrder() && j.fast.Line() == nil
}

// byOrder returns the violation for the first finding about the hints, or else for a cycle of hard order.
func (j *job) byOrder() (o plan.Outcome, err error) {
	o.Kind = spec.Violation
	o.Engine = "order"
	if found := j.Rules.Findings; len(found) > 0 {
		// An oracle is the function that turns a store's hints into order. A finding has the oracle's Name, the
		// operations whose hints contradict each other, and in Words a description for the user.
		words := "oracle " + found[0].Name + ": " + found[0].Words
		o.Proof = &spec.Proof{Kind: spec.ProofHints, Ops: slices.Clone(found[0].Ops), Words: words}
		o.Proof.AgainstValues = found[0].AgainstValues
		return o, nil
	}
	cycle := j.graph().Cycle()
	if cycle == nil {
		return plan.CannotTell(""), nil
	}
	// HintsOnly says that every edge of the cycle comes from hints, and HintEdge that at least one does.
	p := &spec.Proof{Kind: spec.ProofCycle, HintsOnly: true}
	malformed := true
	for _, edge := range cycle {
		source := edge.Source
		why := source.Why(edge.From, edge.To)
		p.Cycle = append(p.Cycle, spec.Edge{From: edge.From, To: edge.To, Source: source.Name, Why: why})
		p.HintEdge = p.HintEdge || source.Hint
		p.HintsOnly = p.HintsOnly && source.Hint
		malformed = malformed && (source.Name == order.SessionName || source.Name == order.RealTimeName)
	}
	o.Proof = p
	if malformed {
		return o, ErrMalformed
	}
	return o, nil
}
