package engine

// Hard order can refute a history without any model: hints contradict each other, or
// form a cycle with the order of the level.

import (
	"errors"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
)

// ErrMalformed marks a history that contradicts itself: its session and real-time edges
// alone form a cycle. It comes with the violation that shows the cycle.
var ErrMalformed = errors.New("session and real-time order contradict each other")

// Contradiction returns the violation that the rules show by themselves. Otherwise it is
// unknown, and hard order has no cycle. The budget may interrupt it.
func Contradiction(r *order.Rules, b budget.Budget) (plan.Outcome, error) {
	if len(r.Findings) == 0 && order.Line(r) != nil {
		return plan.CannotTell(""), nil
	}
	return newJob(Task{Rules: r, Budget: b}).byOrder()
}

// mayContradict is false if some order is known to obey all the rules. An interval order
// has one.
func (j *job) mayContradict() bool {
	if len(j.Rules.Findings) > 0 || j.Acyclic {
		return !j.Acyclic
	}
	_, _, intervals := j.fast.Intervals()
	return !intervals && j.fast.Line() == nil
}

func (j *job) byOrder() (o plan.Outcome, err error) {
	o.Kind, o.Engine = spec.Violation, "order"
	if found := j.Rules.Findings; len(found) > 0 {
		o.Proof = &spec.Proof{Kind: spec.ProofHints, Ops: slices.Clone(found[0].Ops), Words: "oracle " + found[0].Name + ": " + found[0].Words}
		return o, nil
	}
	links := j.graph().Cycle()
	if links == nil {
		return plan.CannotTell(""), nil
	}
	p := &spec.Proof{Kind: spec.ProofCycle, HintsOnly: true}
	plain := true
	for _, l := range links {
		p.Cycle = append(p.Cycle, spec.Edge{From: l.From, To: l.To, Source: l.Source.Name, Why: l.Source.Why(l.From, l.To)})
		p.HintEdge = p.HintEdge || l.Source.Hint
		p.HintsOnly = p.HintsOnly && l.Source.Hint
		plain = plain && (l.Source.Name == order.SessionName || l.Source.Name == order.RealTimeName)
	}
	if o.Proof = p; plain {
		return o, ErrMalformed
	}
	return o, nil
}
