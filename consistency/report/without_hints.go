package report

// This file looks for a better explanation of a violation that rests only on hints.
//
// Hints that contradict each other, or real time, prove a bug in the store only if the oracle interprets them
// correctly, so a reader may doubt such a violation. Often the same history is also a violation without any
// hints, say by a stale read. Input.Anomaly therefore calls explainWithoutHints, which briefly checks the
// history again without its oracles. If that finds a violation, the report shows it, and mentions the
// contradiction of the hints only in passing. The verdict never changes.

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/engine/spec"
	"pinyon/internal/allowance"
	"pinyon/internal/remark"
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
// whole history if p names no key. If that is a violation too, it also returns the part that has it. The check runs
// only once; x keeps its results for the other keys.
func (x *explanations) verdictWithoutHints(ctx context.Context, p *spec.Part) (spec.Kind, *spec.Part) {
	if x.unhinted == nil {
		// A Case is what explanations are made from. x.of is the original one; this copy has no Oracles. Its
		// Recording has what else is known of the history, such as its failed operations and faults.
		subject := cmp.Or(x.unhintedSubject, x.of.Subject)
		x.unhinted = &anomaly.Case{Subject: subject, Level: x.of.Level, Recording: x.of.Recording}
		// Restart tests whether another initial value would make the history pass. It does so with the
		// hints, and no initial value can remove their contradiction.
		x.unhinted.Restart = nil
		if !x.of.HardWithoutHints() {
			x.unhintedParts, x.needsHints = checkBriefly(ctx, x.unhinted, &x.of.Allowance)
		}
	}
	// The report's headline names p's key, so the new violation must be on the same one. That is Key if the
	// keys were checked separately, and otherwise Culprit, the one key that shows the violation, if any.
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
			return spec.Violation, q
		case sameKey || len(x.unhintedParts) == 1: // one verdict for all keys, which says nothing of this one
			verdict = spec.Unknown
		}
	}
	return verdict, nil
}

// explainWithoutHints returns the explanation of a violation that needs no hints, on the same key as p, with
// a remark about hinted, which is p's own explanation. If a short check finds no such violation, it returns
// hinted.
func (x *explanations) explainWithoutHints(ctx context.Context, p *spec.Part,
	hinted *anomaly.Anomaly) (a *anomaly.Anomaly, secondProblem []string) {
	_, plain := x.verdictWithoutHints(ctx, p)
	if plain == nil {
		return hinted, nil
	}
	a = x.unhinted.Explain(ctx, plain)
	x.ofUnhinted = append(x.ofUnhinted, a)
	places := strings.Join(anomaly.Places(hinted.Ops), ", ")
	sentences := strings.Join(append(hinted.Context, hinted.Conclusion), " ")
	text := fmt.Sprintf("There is also a second problem: the %s (%s). %s", hinted.Title, places, sentences)
	return a, []string{remark.Reword(text)}
}

// secondProblem returns the advice of in.Anomaly(p) that is about a contradiction of the hints, if there is any.
func (in *Input) secondProblem(p *spec.Part) []string {
	x := in.explanations()
	x.Lock()
	defer x.Unlock()
	return x.secondProblems[p]
}

// caseOf returns the Case that has explained a.
func (x *explanations) caseOf(a *anomaly.Anomaly) *anomaly.Case {
	if slices.Contains(x.ofUnhinted, a) {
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
	remains := "" // if it is the same violation, its explanation has said so
	if ofFirst != spec.Violation {
		remains = "Another violation remains if you ignore the hints. "
	}
	checked := claimOf(in.Verdict)
	checked.oracles = nil
	return fmt.Sprintf("%sWith --oracle none, the history %s, but %s.",
		remains, checked.violatedText(), passes)
}

// checkBriefly returns the parts of the verdict that a check of c reaches within the allowance, or nil.
// isRefused says that the level cannot be checked without the hints.
func checkBriefly(ctx context.Context, c *anomaly.Case, left *allowance.Allowance) (parts []spec.Part, isRefused bool) {
	if c.Subject.View.N > maxOpsWithoutHints {
		return nil, false
	}
	check := func(ctx context.Context, maxStates int64) (*spec.Verdict, error) {
		return consistency.CheckSubject(ctx, c.Subject, c.Level, consistency.Options{
			MaxStates: maxStates,
			Timeout:   -1, // none
			Workers:   1,
			Mute:      true, // only verdicts; the caller explains the one that it needs
		})
	}
	verdict, err := left.Run(ctx, c.Subject, allowance.Brief, check)
	if err != nil {
		return nil, ctx.Err() == nil
	}
	return verdict.Parts, false
}

// leadingViolation returns the index of the violation in parts that a report explains first: the first
// that does not merely blame the hints, or else the first of all. parts must not be empty.
func (in *Input) leadingViolation(parts []*spec.Part) int {
	const maxExplanations = 8 // an explanation is expensive, so later parts get only the cheap test
	for i, p := range parts {
		if !mayBlameHints(p) || i < maxExplanations && !blamesHints(in.anomalyWithoutHintRole(p)) {
			return i
		}
	}
	return 0
}
