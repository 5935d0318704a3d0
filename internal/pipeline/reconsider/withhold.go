package reconsider

// This file makes a verdict unknown because another check, which might have overturned it, was undecided.

import (
	"cmp"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/remark"
)

// withhold returns a with the verdict unknown. condition is a clause that says what the other check assumed, advice
// says how to do without that check, and ranOut is the limit that ended it, or "".
func (a answer) withhold(condition, advice, ranOut string) answer {
	first := a.Report.Verdict
	if first.Kind == spec.Unknown {
		return a
	}
	reason := "no violation was found, but there may be one if " + condition
	if first.Kind == spec.Violation {
		a.Report.Suspected = first
		reason = "a violation is suspected, but the history may pass if " + condition
	}
	if ranOut == "" {
		reason += "; a check of that was undecided"
	} else {
		reason += "; in a check of that, " + budget.Reason(ranOut)
	}
	v := new(*first)
	WithholdVerdict(v, reason, advice, ranOut)
	v.DropRemarks(func(r spec.Remark) bool {
		return r.Weight != spec.Notice && !remark.KindOf(r.Code).Verdicts.Include(spec.Unknown)
	})
	a.Report.Verdict = v
	a.IsWithheld = true
	return a
}

// WithholdVerdict makes v unknown, together with the checked parts that have its verdict. The other arguments become
// their Reason, Advice and Budget.
func WithholdVerdict(v *spec.Verdict, reason, advice, ranOut string) {
	v.Parts = algo.Map(v.Parts, func(p spec.Part) spec.Part {
		if p.Kind != v.Kind || p.Skipped {
			return p
		}
		return spec.Part{
			Kind: spec.Unknown, Reason: reason, Advice: advice, Budget: ranOut,
			Key: p.Key, Ops: p.Ops, Engine: p.Engine, States: p.States, Plan: p.Plan, Elapsed: p.Elapsed,
		}
	})
	v.Kind = spec.Unknown
}

// LimitThatRanOut returns the limit that has left a part of v undecided, or "". Time and memory come before states,
// whose limit may have been Pinyon's own.
func LimitThatRanOut(v *spec.Verdict) (ranOut string) {
	for i := range v.Parts {
		if ranOut == "" || ranOut == budget.States {
			ranOut = cmp.Or(v.Parts[i].Budget, ranOut)
		}
	}
	return ranOut
}

// dependsOnMachine reports whether time or memory has left a part of v undecided.
func dependsOnMachine(v *spec.Verdict) bool {
	return cmp.Or(LimitThatRanOut(v), budget.States) != budget.States
}

// openKeys returns the keys that fail in v but are undecided under the change of t, where some other key fails.
func (t trial) openKeys(v *spec.Verdict) map[string]bool {
	other := t.other.Report.Verdict
	if other.Kind != spec.Violation || !other.Split || !v.Split {
		return nil
	}
	fails := algo.SetOf(violatedParts(v), func(p *spec.Part) string { return p.Key })
	open := map[string]bool{}
	for i := range other.Parts {
		if p := &other.Parts[i]; p.Kind == spec.Unknown && !p.Skipped && fails[p.Key] {
			open[p.Key] = true
		}
	}
	return open
}

// withholdAfter makes as much of the verdict unknown as the undecided trial t might have overturned.
func (a answer) withholdAfter(t trial) answer {
	v := a.Report.Verdict
	withheld := a.withhold(t.condition, t.advice, LimitThatRanOut(t.other.Report.Verdict))
	open := t.openKeys(v)
	switch {
	case t.other.Report.Verdict.Kind != spec.Violation:
		return withheld
	case len(open) == 0: // a later trial has settled those keys
		return a
	case len(open) == len(violatedParts(v)): // the first check has stopped before it came to the key that fails in t
		t.other.IsWithheld = true
		return t.other
	}
	a.Report.Verdict = new(*v)
	a.Report.Verdict.Parts = slices.Clone(v.Parts)
	for i := range v.Parts {
		if open[v.Parts[i].Key] {
			a.Report.Verdict.Parts[i] = withheld.Report.Verdict.Parts[i]
		}
	}
	a.IsWithheld = true
	return a
}
