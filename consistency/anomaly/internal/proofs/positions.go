package proofs

// This file explains the violations that a comparison of exact positions shows.

import (
	"fmt"
	"slices"

	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/consistency/internal/question"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
)

// WrongPosition tells of a session that went back, of two reads that differ at one position, or of a transaction that
// does not fit its start timestamp. It returns nil if the proof is about something else.
func WrongPosition(e *cores.Explorer) *story.Story {
	if e.Proof.Starters != nil {
		return wrongSnapshots(e)
	}
	isProof := func(f order.Finding) bool { return f.Anomaly != "" && slices.Equal(f.Ops, e.Proof.Ops) }
	i := slices.IndexFunc(e.Findings, isProof)
	if e.Proof.Kind != spec.ProofHints || i < 0 {
		return nil
	}
	f := e.Findings[i]
	earlier := f.Ops[len(f.Ops)-2]
	read := f.Ops[len(f.Ops)-1]
	position := func(op int32) string { return question.PositionText(e.Hard, op) }
	s := story.New(e, f.Anomaly, read, algo.SortedFunc(f.Ops, e.ByCall)...)
	if e.Core = e.Closure(f.Ops); len(e.Core.Ops) > cores.MaxOps {
		e.Core.Ops = e.Core.Seeds // the positions show it without the writes of the values
	}
	e.SupportOracles()
	if s.Name == taxonomy.Disagreement {
		s.Context = []string{"Whatever position a write got, the reads of one position all see it, or none does."}
		s.Conclusion = fmt.Sprintf("But %s and %s both have %s.", s.Ref(earlier), s.Ref(read), position(read))
		return s
	}
	if _, hasPromise := e.Case.Level.PromiseOf(e.View, read); hasPromise { // the title must say which part was broken
		s.NameSetback(earlier)
	}
	client := e.Client(read)
	s.Links = []story.Link{story.SessionLink(earlier, read, client)}
	s.Context = []string{fmt.Sprintf("%s ran %s at %s, and then %s at %s.",
		client, s.Ref(earlier), position(earlier), s.Ref(read), position(read))}
	switch missed := f.Ops[0]; {
	case missed != earlier:
		s.Conclusion = fmt.Sprintf("So by its hint, %s missed %s at %s, which its client had already seen.",
			s.Ref(read), s.Ref(missed), position(missed))
	case e.View.Read[earlier]:
		s.Conclusion = fmt.Sprintf("So by its hint, %s saw an older state than its client had already seen.", s.Ref(read))
	default:
		s.Conclusion = fmt.Sprintf("So by its hint, %s saw a state from before its client's own write.", s.Ref(read))
	}
	back := story.Closing(read, f.Ops[0], fmt.Sprintf("but %s has %s, and %s has %s",
		wording.FromName, position(read), wording.ToName, position(f.Ops[0])))
	back.Source = scope.Hinted
	s.Links = append(s.Links, back)
	return s
}
