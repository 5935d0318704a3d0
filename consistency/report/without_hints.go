package report

// This file checks a history again without its oracles. Hints prove a bug in the store only if the oracle interprets
// them correctly, so a reader wants to know whether a violation remains without them. The verdict never changes.

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/engine/spec"
	"pinyon/internal/allowance"
)

// maxOpsWithoutHints is the length of the longest history that is checked again.
const maxOpsWithoutHints = 200_000

// blamesHints reports whether the anomaly shows only that hints contradict each other, real time, the order of a
// client's own operations, or the values.
func blamesHints(a *anomaly.Anomaly) bool {
	return a.Name == anomaly.HintsConflict || a.Name == anomaly.HintsAgainstTime || a.Name == anomaly.HintsAgainstOwn
}

// mayBlameHints is a cheap test, without an explanation, of whether blamesHints can be true of the violation
// p. That needs a proof that hints contradict each other, or a cycle with an edge that comes from hints.
func mayBlameHints(p *spec.Part) bool {
	return p.Proof != nil && (p.Proof.Kind == spec.ProofHints || p.Proof.Kind == spec.ProofCycle && p.Proof.HintEdge)
}

// verdictWithoutHints returns the verdict of a short check without oracles on the key of the violation p, or on the
// whole history if p names no key. The check runs only once; x keeps its results for the other keys.
func (x *explanations) verdictWithoutHints(ctx context.Context, p *spec.Part) spec.Kind {
	if !x.triedUnhinted && !x.of.HardWithoutHints() {
		x.unhintedParts, x.needsHints = x.checkWithoutHints(ctx)
	}
	x.triedUnhinted = true
	// The key of a part is Key if the keys were checked separately, and otherwise Culprit, the one key that shows the
	// violation, if any.
	key := p.Key + p.Culprit
	verdict := spec.Consistent
	if len(x.unhintedParts) == 0 {
		verdict = spec.Unknown
	}
	for i := range x.unhintedParts {
		q := &x.unhintedParts[i]
		sameKey := key == "" || q.Key+q.Culprit == key
		switch {
		case q.Kind == spec.Consistent || q.Kind == spec.Vacuous:
		case q.Kind == spec.Violation && sameKey:
			return spec.Violation
		case sameKey || len(x.unhintedParts) == 1: // one verdict for all keys, which says nothing of this one
			verdict = spec.Unknown
		}
	}
	return verdict
}

// holdsWithoutHints returns the sentences which say that the history passes at level if its hints are ignored. They
// also say if it then still fails at the level that was checked. first is the violation that reports lead with.
func (in *Input) holdsWithoutHints(ctx context.Context, x *explanations, first *spec.Part, level string) string {
	passes := "satisfies " + glossed(level)
	if adjectiveLevels().MatchString(level) {
		passes = "is " + glossed(level)
	}
	ofFirst := x.verdictWithoutHints(ctx, first)
	fails := slices.ContainsFunc(x.unhintedParts, func(p spec.Part) bool { return p.Kind == spec.Violation })
	if !fails {
		return "Without hints, the history " + passes + "."
	}
	remains := "" // if it is the same violation, its explanation has said so
	if ofFirst != spec.Violation {
		remains = "Another violation remains if you ignore the hints. "
	}
	checked := claimOf(in.Verdict)
	checked.oracles = nil
	return fmt.Sprintf("%sWith --oracle none, the history %s, but %s.",
		remains, checked.violatedText(), passes)
}

// checkWithoutHints returns the parts of the verdict that a check without oracles reaches within the allowance, or nil.
// isRefused says that the level cannot be checked without the hints.
func (x *explanations) checkWithoutHints(ctx context.Context) (parts []spec.Part, isRefused bool) {
	subject := cmp.Or(x.unhintedSubject, x.of.Subject)
	if subject.View.N > maxOpsWithoutHints {
		return nil, false
	}
	check := func(ctx context.Context, maxStates int64) (*spec.Verdict, error) {
		return consistency.CheckSubject(ctx, subject, x.of.Level, consistency.Options{
			MaxStates: maxStates,
			Timeout:   -1, // none
			Workers:   1,
			Mute:      true, // only verdicts
		})
	}
	verdict, err := x.of.Allowance.Run(ctx, subject, allowance.Brief, check)
	if err != nil {
		return nil, ctx.Err() == nil
	}
	return verdict.Parts, false
}
