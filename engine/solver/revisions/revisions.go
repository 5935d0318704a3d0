package revisions

// This file has the entry point, which package engine calls, and the helpers that word a violation.

import (
	"fmt"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Problem is the history of one object.
type Problem struct {
	Rules   *order.Rules
	Machine spec.Machine
	Graph   func() *order.Graph // the hard order, without a cycle
	Budget  budget.Budget
}

// Decide decides p, whose model must describe its revisions. It compiles the description, derives
// facts from the results, and searches only if these do not contradict each other. The verdict is
// unknown if the description cannot be used or the search gives up.
//
// The Words of a proof, its text for the user, have the form "name of the anomaly: what is wrong".
func Decide(p Problem) spec.Part {
	// View.Key has the object of each operation. That is the whole store, and so the same for all.
	description := spec.RevisionsOf(p.Machine, p.Rules.View.Key[0])
	s, reason := compile(p, description)
	if s == nil {
		return spec.Part{Kind: spec.Unknown, Reason: reason}
	}
	if proof := s.deriveFacts(); proof != nil {
		return spec.Part{Kind: spec.Violation, Proof: proof}
	}
	return newSearch(s, p.Graph()).run()
}

// newProof returns the proof of a violation. name is the name of the anomaly, and format says what
// is wrong. ops are the operations that show it; the list may have repeats and the constant none,
// which are dropped. The names come from package taxonomy, where Impossible is for a violation with
// no better name.
func newProof(name string, ops []int32, format string, args ...any) *spec.Proof {
	ops = slices.Compact(algo.Sorted(ops))
	ops = slices.DeleteFunc(ops, func(x int32) bool { return x == none })
	text := fmt.Sprintf(format, args...)
	// ProofPattern says that the operations are in a relation that the level forbids. The Finding hands the name
	// to the explanation, which then need not work it out.
	return &spec.Proof{
		Kind:    spec.ProofPattern,
		Ops:     ops,
		Words:   name + ": " + text,
		Finding: &spec.Finding{Name: name, Text: text},
	}
}

// revisionText formats a revision for a message, in the model's own word for it: "revision 7".
func (s *storeHistory) revisionText(n int64) string { return fmt.Sprintf("%s %d", s.revisionName, n) }

// keyText formats the key with the number k for a message. This is a key inside the store, not a View.Key.
func (s *storeHistory) keyText(k int32) string {
	if name, ok := s.keys[k].name.(string); ok {
		return fmt.Sprintf("key %q", name)
	}
	return fmt.Sprint(s.keys[k].name)
}
