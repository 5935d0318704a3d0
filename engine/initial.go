package engine

// A model that learns its state from reads is exact wherever each read is a step of one
// order, but it has no fast paths. A register gets them back from guesses of its initial value.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
)

func (j *job) canGuess() bool {
	if j.can.Tokens != nil || j.Guess == nil {
		return false
	}
	j.guessed = j.Guess(spec.GuessLikeliest)
	return j.guessed != nil
}

// byInitialValues needs one value for a pass. A violation needs every value that the
// register can have started with.
func (j *job) byInitialValues() (plan.Outcome, error) {
	try := j.Task
	try.Machine, try.Mute, try.Guess, try.Acyclic = j.guessed, true, nil, true
	first, err := Run(try)
	switch {
	case err != nil || first.Kind != spec.Violation:
		return first, err
	case !j.oneKey():
		return plan.CannotTell(""), nil
	}
	for _, x := range otherInitials(j.guessed, j.Rules) {
		try.Machine = j.Guess(x)
		if o, err := Run(try); err != nil || o.Kind != spec.Violation {
			return o, err
		}
	}
	first.Proof = &spec.Proof{Kind: spec.ProofExhausted, Ops: first.Proof.Ops} // a core holds for one value only
	return first, nil
}

// otherInitials lists guesses for all initial values of one register but that of m:
// those found by an operation that need not follow a write, and any other.
func otherInitials(m spec.Machine, r *order.Rules) []int32 {
	v, tokens := r.View, spec.CapabilitiesOf(m).Tokens
	finds, leaves := spec.TokenColumns(tokens, v)
	first, firstOf := int32(-1), slices.Repeat([]int32{-1}, len(v.ProcessName)) // writes, by return
	for x := range int32(v.N) {
		for _, w := range [...]*int32{&first, &firstOf[v.Process[x]]} {
			if !v.Info[x] && leaves[x] >= 0 && (finds[x] < 0 || tokens.Demand(x) >= 0) && (*w < 0 || v.Ret[x] < v.Ret[*w]) {
				*w = x
			}
		}
	}
	precedes := func(w, x int32) bool {
		return w >= 0 && w != x && slices.ContainsFunc(r.Hard, func(s order.Source) bool { return s.Precedes(w, x) })
	}
	guesses, tried := []int32{spec.GuessUnseen}, map[int32]bool{tokens.Held(m.Init(v.Key[0])): true}
	for x := range int32(v.N) {
		if finds[x] >= 0 && !precedes(first, x) && !precedes(firstOf[v.Process[x]], x) && !tried[finds[x]] {
			guesses, tried[finds[x]] = append(guesses, x), true
		}
	}
	return guesses
}
