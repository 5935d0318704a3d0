package strategy

// This file has what the isolation checker adds for start timestamps (question/starts.go).

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
)

// withStarts decides p again if the commit order of its pass o does not fit the start timestamps.
func (c *checker) withStarts(p txn.Problem, o plan.Outcome) plan.Outcome {
	if o.Kind != spec.Consistent || !c.question.CanDecideStarts(p) || p.ConfirmStarts(o.Witness, c.rules.Starts()) {
		return o
	}
	search := &startsSearch{checker: c, whole: p, starts: c.rules.Starts(), states: o.States}
	// The order of a pass must also give the reads of one position one snapshot.
	joined, hasFollowers := c.question.SharedSnapshots(c.budget)
	if !hasFollowers {
		joined = p
	}
	if o = search.decide(joined, false /* explain */); o.Kind == spec.Violation {
		search.seeksSmallProof = true
		o = search.decide(p, !c.opts.Mute)
	}
	o.States = search.states
	return o
}

// startsSearch looks for a commit order that fits the start timestamps.
type startsSearch struct {
	*checker
	whole  txn.Problem
	starts *order.Starts
	states int64 // of all attempts so far
	// seeksSmallProof adds an attempt without shared twins, in which a violation names fewer transactions.
	seeksSmallProof bool
}

// decide decides p, which is a case of s.whole. With explain, the proof of a violation lists its transactions.
func (s *startsSearch) decide(p txn.Problem, explain bool) (o plan.Outcome) {
	isTwin := func(x int32) bool { return int(x) >= s.view.N }
	for _, shareTwins := range []bool{false, true} {
		if !shareTwins && !s.seeksSmallProof {
			continue
		}
		withTwins, twinOf := p.WithStarts(s.starts, shareTwins)
		o = s.outcomeOfIsolationChecker(withTwins.Decide(explain))
		s.states += o.States
		o.Witness = slices.DeleteFunc(o.Witness, isTwin)
		if o.Kind == spec.Violation {
			o.Proof = proofOfWrongSnapshots(o.Proof, twinOf, s.view.N)
		}
		if o.Kind != spec.Consistent || s.whole.ConfirmStarts(o.Witness, s.starts) {
			return o
		}
	}
	// The start of a pending transaction binds only if it committed, so it has had no twin yet.
	lacksTwin := func(x int32) bool { return s.starts.Snapshot[x] != order.InNever && p.CanAssumeCommit(x) }
	if pending := algo.Filter(o.Witness, lacksTwin); len(pending) > 0 {
		return s.decideByCases(p, pending)
	}
	return o
}

// decideByCases decides p by whether these pending transactions committed. The first case is that all did, as in the last
// order that was found. Each further case is that one of them is the first that did not.
func (s *startsSearch) decideByCases(p txn.Problem, pending []int32) plan.Outcome {
	all := s.decide(p.Assuming(pending), true /* explain */)
	if all.Kind != spec.Violation {
		return all
	}
	proof := all.Proof
	if proof.Transactions { // the violation stands whatever the others did
		pending = algo.Filter(pending, func(x int32) bool { return slices.Contains(proof.Ops, x) })
	}
	for i, x := range pending {
		without := s.decide(p.Assuming(pending[:i], x), true /* explain */)
		if without.Kind != spec.Violation {
			return without
		}
		proof.Ops = algo.SortedSet(slices.Concat(proof.Ops, without.Proof.Ops))
		proof.Transactions = proof.Transactions && without.Proof.Transactions
	}
	return all
}

// proofOfWrongSnapshots translates the proof of a violation in which the transactions from n on are twins.
func proofOfWrongSnapshots(withTwins *spec.Proof, twinOf [][]int32, n int) *spec.Proof {
	finding := &spec.Finding{Name: taxonomy.HintsAgainstValue, Text: "what was read or written does not fit the start timestamps"}
	proof := &spec.Proof{Kind: spec.ProofExhausted, Finding: finding, Transactions: withTwins.Transactions}
	for _, x := range withTwins.Ops {
		if int(x) < n {
			proof.Ops = append(proof.Ops, x)
			continue
		}
		for _, starter := range twinOf[int(x)-n] {
			if !slices.Contains(proof.Starters, starter) {
				proof.Starters = append(proof.Starters, starter)
			}
		}
	}
	proof.Ops = algo.SortedSet(slices.Concat(proof.Ops, proof.Starters))
	return proof
}
