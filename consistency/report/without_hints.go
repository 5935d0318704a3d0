package report

// This file checks a history again without its oracles. Hints prove a bug in the store only if the oracle interprets
// them correctly, so a reader wants to know whether a violation remains without them. That check may also
// explain the violation better. The verdict never changes.

import (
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
// whole history if p names no key. If the verdict is a violation, failed is the part that has it. The check runs only
// once; x keeps its results for the other keys.
func (x *explanations) verdictWithoutHints(ctx context.Context, p *spec.Part) (verdict spec.Kind, failed *spec.Part) {
	if !x.triedUnhinted && !x.of.HardWithoutHints() {
		x.unhintedParts, x.needsHints = x.checkWithoutHints(ctx)
	}
	x.triedUnhinted = true
	// The key of a part is Key if the keys were checked separately, and otherwise Culprit, the one key that shows the
	// violation, if any.
	key := p.Key + p.Culprit
	verdict = spec.Consistent
	if len(x.unhintedParts) == 0 {
		verdict = spec.Unknown
	}
	for i := range x.unhintedParts {
		q := &x.unhintedParts[i]
		sameKey := key == "" || q.Key+q.Culprit == key
		switch {
		case q.Kind == spec.Consistent || q.Kind == spec.Vacuous:
		case q.Kind == spec.Violation && sameKey:
			return spec.Violation, q
		case sameKey || len(x.unhintedParts) == 1: // one verdict for all keys, which says nothing of this one
			verdict = spec.Unknown
		}
	}
	return verdict, nil
}

// clearerWithoutHints takes hinted, the explanation of the violation p. If that names no cause, but the same key fails
// without hints for a cause that has a name, it returns the explanation without hints. Otherwise it returns hinted.
func (x *explanations) clearerWithoutHints(ctx context.Context, p *spec.Part, hinted *anomaly.Anomaly) *anomaly.Anomaly {
	// A title that goes on to say how the hints are off does name a cause.
	hasNoCause := blamesHints(hinted) || hinted.Title == string(anomaly.HintsAgainstValue) ||
		hinted.Name == anomaly.Impossible && len(hinted.Causes) == 0 && !hinted.DoubtsModel
	// Such a read is behind in the log, but the value that it returned may have been current.
	isStaleByHintsAlone := hinted.Name == anomaly.StaleRead && hinted.Facts == nil &&
		hasLink(hinted, anomaly.Hinted) && !hasLink(hinted, anomaly.Value)
	if !hasNoCause && !isStaleByHintsAlone {
		return hinted
	}
	_, failed := x.verdictWithoutHints(ctx, p)
	if failed == nil {
		return hinted
	}
	plain := x.unhinted.Explain(ctx, failed)
	// Values alone cannot always tell a late write from a lost one, so they do not overrule the name "stale read".
	if plain.Name == anomaly.Impossible || isStaleByHintsAlone && plain.Name != hinted.Name {
		return hinted
	}
	x.replaced[plain] = hinted
	return plain
}

func hasLink(a *anomaly.Anomaly, source anomaly.Source) bool {
	return slices.ContainsFunc(a.Links, func(l anomaly.Link) bool { return l.Source == source })
}

// caseOf returns the Case by which the other cases of the anomaly a are found. It lacks the hints if those have only
// led to a contradiction, so that a had to be explained without them. x must be locked.
func (x *explanations) caseOf(a *anomaly.Anomaly) *anomaly.Case {
	if hinted := x.replaced[a]; hinted != nil && blamesHints(hinted) {
		return x.unhinted
	}
	return x.of
}

// holdsWithoutHints returns the sentences which say that the history passes at level if its hints are ignored. They
// also say if it then still fails at the level that was checked. first is the violation that reports lead with.
func (in *Input) holdsWithoutHints(ctx context.Context, x *explanations, first *spec.Part, level string) string {
	passes := "satisfies " + glossed(level)
	if adjectiveLevels().MatchString(level) {
		passes = "is " + glossed(level)
	}
	ofFirst, _ := x.verdictWithoutHints(ctx, first)
	fails := slices.ContainsFunc(x.unhintedParts, func(p spec.Part) bool { return p.Kind == spec.Violation })
	if !fails {
		return "Without hints, the history " + passes + "."
	}
	remains := "" // if the same key fails, the explanation has said so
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
	subject := x.unhinted.Subject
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
