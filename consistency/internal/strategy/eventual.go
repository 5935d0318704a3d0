package strategy

// This file has the strategy settled-reads, for the level eventual. Package converge decides each key.

import (
	"fmt"
	"slices"

	"pinyon/consistency/internal/question"
	"pinyon/engine/budget"
	"pinyon/engine/plan"
	"pinyon/engine/solver/converge"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/remark"
	"pinyon/internal/taxonomy"
)

func (c *checker) checksConvergence() bool { return c.level.IsEventual() }

// bySettledReads is the strategy settled-reads.
func (c *checker) bySettledReads() (plan.Outcome, error) {
	o, err := c.byKeys()
	if slices.ContainsFunc(o.Keys, func(p spec.Part) bool { return p.Approximate }) {
		c.reservations = append(c.reservations, question.Reservation{
			Warning: remark.CountsApproximate,
			Kind:    spec.ClauseSteps,
			What:    "some early counts were not checked exactly",
			Why:     "the adds have too many different sums. Settled reads were checked exactly, but " + approximateCounts,
		})
	}
	if err != nil || !c.opts.NoSplit || len(o.Keys) == 0 {
		return o, err
	}
	// One verdict is wanted for all keys, which is that of the first among the worst.
	worst := o.Keys[slices.IndexFunc(o.Keys, func(p spec.Part) bool { return p.Kind == o.Kind })]
	if worst.Kind == spec.Violation {
		worst.Culprit = worst.Key
	}
	return plan.Outcome{Part: worst}, nil
}

// approximateCounts is the Reason of a key that passes although some of its counts were not checked exactly.
const approximateCounts = "some counts that are not settled were only held between the least and the greatest sum"

// decideConvergence decides one key. The outcome has positions in t.keep.
func (c *checker) decideConvergence(b budget.Budget, t task) (plan.Outcome, error) {
	ops := algo.Map(t.keep, func(x int32) int32 { return c.whole[x] })
	r := converge.Result{Kind: spec.Unknown}
	var err error
	ranOut := b.Run(func() { r, err = converge.Check(b, c.subject, ops, *c.level.Settling) })
	if err != nil {
		return plan.Outcome{}, fmt.Errorf("level %s: %w", c.level.Name, err)
	}
	part := spec.Part{Kind: r.Kind, Reason: r.Reason, Budget: ranOut, Ops: len(ops), Engine: "settled-reads"}
	part.Plan = []spec.Attempt{{Decider: part.Engine, Kind: part.Kind, Budget: ranOut, Reason: part.Reason}}
	if r.Kind == spec.Consistent && r.Approximate {
		part.Approximate = true
		part.Reason = approximateCounts
	}
	if r.Violation != nil {
		part.Proof = convergenceProof(r.Violation)
	}
	return plan.Outcome{Part: part}, nil
}

// convergenceProof names a violation. Package anomaly has the full explanation.
func convergenceProof(v *converge.Violation) *spec.Proof {
	finding := &spec.Finding{Name: taxonomy.NeverWritten, Text: "no write explains a result"}
	switch v.Flaw {
	case converge.Diverged:
		finding = &spec.Finding{Name: taxonomy.Divergence, Text: "the settled reads disagree"}
	case converge.Lost:
		finding = &spec.Finding{Name: taxonomy.LostWrite, Text: "the settled reads lack an acknowledged write"}
	}
	ops := append([]int32{v.Culprit}, v.Writes...)
	for _, h := range v.Holders {
		ops = append(ops, h.Read)
	}
	return &spec.Proof{Kind: spec.ProofPattern, Ops: algo.SortedSet(ops), Words: finding.Text, Finding: finding}
}
