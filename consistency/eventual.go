package consistency

// This file has the level eventual and its strategy, settled-reads. Package converge has the definition, and decides
// each key. The level stands outside the hierarchy: it asks what holds in the end, of which no other level speaks.

import (
	"errors"
	"fmt"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/plan"
	"pinyon/engine/solver/converge"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/taxonomy"
)

// ErrNoConvergence is returned at the level eventual for a model or an operation that it cannot judge.
var ErrNoConvergence = converge.ErrModel

const eventualName = "eventual"

// eventualFamily is the entry of the level in the list of families.
var eventualFamily = family{
	name: eventualName, params: "[:t=DURATION]", local: true,
	doc: "The replicas of each key agree in the end, and reads return only values that were written. Pinyon " +
		"compares the settled reads of each key. A read is settled if its hint final is 1 or true, " +
		"or, when you give t, " +
		"if it started at least t after the key's last write returned. If there are no settled reads, a pass " +
		"is vacuous. Settled reads must agree, except about a write that was pending or had not yet returned when " +
		"the first of them started. A pending write to a register or a set counts as returned once some result has " +
		"shown it. Any write may win, even over a later one. But a register may end at its initial value only if " +
		"no write was acknowledged, or if some write restores that value. Each element of a set is treated as such " +
		"a register. A compare-and-set counts as a write only if the value that it expects was written too. Every " +
		"count is a sum of some of the adds, and a settled one includes every acknowledged add. This level supports " +
		"registers, key-value maps without append and add, and sets and built-in counters whose initial value is " +
		"known. No other level implies it.",
	source:   `Vogels, "Eventually Consistent", CACM 2009; for a finite history, settled reads stand for "eventually"`,
	whyLocal: "defined per key",
	build:    buildEventual,
}

func buildEventual(p params) (Level, error) {
	if p.k > 0 || p.words != "" {
		return Level{}, errors.New("it takes t=DURATION alone, or no parameter")
	}
	return Level{settling: &converge.Settling{Timed: p.hasT, After: p.t}, timed: p.hasT}, nil
}

// IsEventual reports whether l is the built-in level eventual, with or without a time.
func (l Level) IsEventual() bool { return l.settling != nil }

// SettlingOf says which reads are settled at the level eventual. It returns nil at any other level.
func SettlingOf(l Level) *converge.Settling { return l.settling }

func (c *checker) checksConvergence() bool { return c.level.IsEventual() }

// bySettledReads is the strategy settled-reads.
func (c *checker) bySettledReads() (plan.Outcome, error) {
	o, err := c.byKeys()
	if slices.ContainsFunc(o.Keys, func(p spec.Part) bool { return p.Reason == approximateCounts }) {
		c.warnings = append(c.warnings, spec.Warning{
			Brief: "some early counts were not checked exactly",
			Text:  approximateCounts + ", because the adds have too many different sums. Settled reads were checked exactly",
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
	return plan.Outcome{Part: worst, Confirm: plan.Confirmed}, nil
}

// approximateCounts is the Reason of a key that passes although some of its counts were not checked exactly.
const approximateCounts = "some counts that are not settled were only held between the least and the greatest sum"

// decideConvergence decides one key. The outcome has positions in t.keep.
func (c *checker) decideConvergence(b budget.Budget, t task) (plan.Outcome, error) {
	ops := make([]int32, len(t.keep))
	for i, x := range t.keep {
		ops[i] = c.whole[x]
	}
	r := converge.Result{Kind: spec.Unknown}
	var err error
	ranOut := b.Run(func() { r, err = converge.Check(b, c.subject, ops, *c.level.settling) })
	if err != nil {
		return plan.Outcome{}, fmt.Errorf("level %s: %w", c.level.Name, err)
	}
	part := spec.Part{Kind: r.Kind, Reason: r.Reason, Budget: ranOut, Ops: len(ops), Engine: "settled-reads"}
	part.Plan = []spec.Attempt{{Decider: part.Engine, Kind: part.Kind, Budget: ranOut, Reason: part.Reason}}
	if r.Kind == spec.Consistent && r.Approximate {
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
