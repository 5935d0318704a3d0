package anomaly

// This file explains the violations that a comparison of exact positions shows.

import (
	"fmt"
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// wrongPosition tells of a session that went back, or of two reads that differ at one position. It returns nil if the
// proof is about something else.
func (e *explainer) wrongPosition() *story {
	isProof := func(f order.Finding) bool { return f.Anomaly != "" && slices.Equal(f.Ops, e.proof.Ops) }
	i := slices.IndexFunc(e.findings, isProof)
	if e.proof.Kind != spec.ProofHints || i < 0 {
		return nil
	}
	f := e.findings[i]
	earlier := f.Ops[len(f.Ops)-2]
	read := f.Ops[len(f.Ops)-1]
	s := e.newStory(Name(f.Anomaly), read, algo.SortedFunc(f.Ops, e.byCall)...)
	if e.core = e.closure(union(f.Ops)); len(e.core.ops) > MaxOps {
		e.core.ops = e.core.seeds // the positions show it without the writes of the values
	}
	e.supportOracles()
	if s.name == Disagreement {
		s.context = []string{"Whatever position a write got, the reads of one position all see it, or none does."}
		s.conclusion = fmt.Sprintf("But %s and %s both have %s.", s.ref(earlier), s.ref(read), e.positionText(read))
		return s
	}
	client := e.client(read)
	s.links = []link{{from: earlier, to: read, source: Session, why: ranAfter(client), short: "same client"}}
	s.context = []string{fmt.Sprintf("%s ran %s at %s, and then %s at %s.",
		client, s.ref(earlier), e.positionText(earlier), s.ref(read), e.positionText(read))}
	switch missed := f.Ops[0]; {
	case missed != earlier:
		s.conclusion = fmt.Sprintf("So %s missed %s at %s, which its client had already seen.",
			s.ref(read), s.ref(missed), e.positionText(missed))
	case e.v.Read[earlier]:
		s.conclusion = fmt.Sprintf("So %s saw an older state than its client had already seen.", s.ref(read))
	default:
		s.conclusion = fmt.Sprintf("So %s saw a state from before its client's own write.", s.ref(read))
	}
	back := closing(read, f.Ops[0], fmt.Sprintf("but %s has %s, and %s has %s",
		fromName, e.positionText(read), toName, e.positionText(f.Ops[0])))
	back.source = Hinted
	s.links = append(s.links, back)
	return s
}

// positionText returns the hints that give op its exact position, such as "version 3".
func (e *explainer) positionText(op int32) string {
	for i := range e.hard {
		if e.hard[i].HasPosition(op) {
			return e.hard[i].Positions.Describe(op)
		}
	}
	return "no position"
}
