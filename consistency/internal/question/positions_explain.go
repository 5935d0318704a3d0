package question

// This file words the violations in which operations that must have seen the same state did not (positions.go).

import (
	"context"
	"fmt"
	"slices"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/taxonomy"
)

// DisagreementIn returns a proof that names a leader and a follower to which a legal order of s gives different states,
// or nil if there are none. It prefers those that include one of the suspects.
func (s *Subhistory) DisagreementIn(ctx context.Context, ops, suspects []int32) *spec.Proof {
	m := s.question.newSameStateMonitor(ctx, s.Rules())
	var pair []int32
	for i := 0; m != nil && i < len(ops); i++ {
		follower, ok := m.Admit(ops[i])
		if !ok && (pair == nil || slices.Contains(suspects, ops[i]) || slices.Contains(suspects, follower)) {
			pair = m.withLeader(follower)
		}
	}
	if pair == nil {
		return nil
	}
	return s.proofOfDisagreement(pair)
}

// ProofOfBrokenSpan returns the proof that no order keeps all the spans which the order ops breaks. It names the span
// that is nearest to one of the suspects, with the first few operations of its key that ops has inside it.
func (s *Subhistory) ProofOfBrokenSpan(ops []int32, broken []BrokenSpan, suspects []int32) *spec.Proof {
	v := s.Rules().View
	place := order.Places(ops, v.N)
	distance := func(span BrokenSpan) int {
		least := len(ops)
		for _, suspect := range suspects {
			if at := int(place[suspect]); !v.Info[suspect] && v.Key[suspect] == v.Key[span.Leader] {
				least = min(least, max(0, span.first-at, at-span.last))
			}
		}
		return least
	}
	span := slices.MinFunc(broken, func(a, b BrokenSpan) int { return distance(a) - distance(b) })
	proof := s.proofOfDisagreement([]int32{ops[span.first], ops[span.last]})
	proof.Finding.Text += ". The history as a whole needs a change of the key between the two"
	const mostNamed = 8
	for _, op := range ops[span.first+1 : span.last] {
		if v.Key[op] == v.Key[span.Leader] && len(proof.Ops) < mostNamed && !slices.Contains(proof.Ops, op) {
			proof.Ops = append(proof.Ops, op)
		}
	}
	return proof
}

// DisagreementAt returns a proof that names the first leader among the suspects, with its followers. It returns nil if
// there is none.
func (s *Subhistory) DisagreementAt(suspects []int32) *spec.Proof {
	followers := s.question.placed.followers(s.Rules())
	for _, op := range suspects {
		if followers[op] != nil {
			return s.proofOfDisagreement(append([]int32{op}, followers[op]...))
		}
	}
	return nil
}

func (s *Subhistory) proofOfDisagreement(ops []int32) *spec.Proof {
	q := s.question
	text := func(x int32) string { return `"` + phrase.Printable(q.Subject.ShownText(q.Whole[s.ops[x]])) + `"` }
	return q.placed.disagreement(s.Rules(), ops, text)
}

// PositionText returns the hints that give op its exact position, such as "version 3".
func PositionText(hard []order.Source, op int32) string {
	for i := range hard {
		if hard[i].HasPosition(op) {
			return hard[i].Positions.Describe(op)
		}
	}
	return "no position"
}

// disagreement returns the proof that a leader and some of its followers do not fit one state.
func (p *placement) disagreement(r *order.Rules, ops []int32, text func(int32) string) *spec.Proof {
	positionOf := func(op int32) string { return PositionText(r.Hard, op) }
	withPosition := func(op int32) string { return fmt.Sprintf("%s (%s)", text(op), positionOf(op)) }
	all := phrase.And(phrase.Each(ops, withPosition))
	finding := &spec.Finding{Name: taxonomy.Disagreement, Text: all + " did not see the same state. " +
		"Whatever position a write got, the reads of one position all see it, or none does"}
	if positionOf(ops[0]) != positionOf(ops[1]) {
		finding.Name = taxonomy.SessionBroken
		finding.Text = all + " show that the key changed, but a client went back across these positions"
		if back, ok := p.setbackAcross(r, ops[0], ops[1]); ok {
			finding.Text += fmt.Sprintf(": it ran %s, and then %s", withPosition(back.earlier), withPosition(back.read))
			ops = algo.SortedSet(append(ops, back.earlier, back.read))
		}
	}
	return &spec.Proof{Kind: spec.ProofExhausted, Ops: ops, Finding: finding}
}

// setbackAcross returns a setback whose positions enclose those of two operations.
func (p *placement) setbackAcross(r *order.Rules, a, b int32) (_ setback, ok bool) {
	v := r.View
	exact := slices.DeleteFunc(slices.Clone(r.Hard), func(s order.Source) bool { return s.Positions == nil })
	for earlier := range int32(v.N) {
		index, isAhead := p.Ahead[v.Ops[earlier]]
		read, found := slices.BinarySearch(v.Ops, index)
		encloses := func(op int32) bool {
			_, isBelow := levels.Edge(exact, op, int32(read))
			_, isAbove := levels.Edge(exact, earlier, op)
			return v.Key[op] == v.Key[earlier] && !isBelow && !isAbove
		}
		if isAhead && found && encloses(a) && encloses(b) {
			return setback{earlier, int32(read)}, true
		}
	}
	return setback{}, false
}
