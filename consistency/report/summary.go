package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/formatrules"
	"pinyon/internal/remark"
)

// Summary is the verdict in one line.
func Summary(v *spec.Verdict) string {
	return summary(v) + caveats(v, "")
}

// caveats returns the clauses that qualify a pass, from ", but" on, or "". ofRun is what the run
// that recorded the history has to add, or "".
func caveats(v *spec.Verdict, ofRun string) string {
	ofLosses := algo.Filter(v.Remarks, remark.NotInFinalReads.Is)
	clauses := algo.Map(slices.Concat(v.Warnings(), ofLosses), func(w spec.Remark) string { return w.Brief })
	clauses = withoutEmpty(append(clauses, ofRun))
	if v.Kind != spec.Consistent || len(clauses) == 0 {
		return ""
	}
	return ", but " + strings.Join(clauses, ", and ")
}

func summary(v *spec.Verdict) string {
	var of [spec.Vacuous + 1]int
	var reason string
	skipped, partly := 0, false
	for i := range v.Parts {
		p := &v.Parts[i]
		if p.Skipped {
			skipped++
			continue
		}
		of[p.Kind]++
		if p.Kind == v.Kind && reason == "" {
			reason, partly = p.Reason, p.Partly
			if len(v.Parts) > 1 {
				reason = fmt.Sprintf("%s: %s", name(v, p), reason)
			}
		}
	}
	n := len(v.Parts)
	s, c := v.Kind.String(), claimOf(v)
	switch {
	case v.Kind == spec.Violation && n == 1:
		return fmt.Sprintf("%s: %s %s", s, name(v, &v.Parts[0]), claimOfPart(v, &v.Parts[0]).violatedText())
	case v.Kind == spec.Violation:
		s = fmt.Sprintf("%s: %s of %s", s, number(of[spec.Violation]), counted(n, "key", "keys"))
		if skipped > 0 {
			s += fmt.Sprintf(", %s not checked", number(skipped))
		}
		return s
	case v.Kind == spec.Unknown && n == 1:
		return s + ": " + reason
	case v.Kind == spec.Unknown:
		return fmt.Sprintf("%s: %s of %s undecided; %s", s, number(of[spec.Unknown]), counted(n, "key", "keys"), reason)
	case v.Kind == spec.Vacuous && remark.Unmet(v.Remarks) != nil:
		return s + ": " + strings.Join(remark.Unmet(v.Remarks), "; ")
	case v.Kind == spec.Vacuous && partly:
		return s + ": " + reason
	case v.Kind == spec.Vacuous:
		return s + ": nothing was tested: " + cmp.Or(reason, "no operation completed")
	case of[spec.Vacuous] > 0:
		return fmt.Sprintf("%s: %s, %s vacuous", s, c.holdsText(of[spec.Consistent]), number(of[spec.Vacuous]))
	case n > 1:
		return s + ": " + c.holdsText(n)
	}
	return s + ": " + c.holdsText(0) + scopeOf(v)
}

// scopeOf returns the words that limit a claim to the one key that was checked, or "" if all keys were.
func scopeOf(v *spec.Verdict) string {
	if v.OnlyKey == nil {
		return ""
	}
	return ", for key " + Clipped(history.Readable(*v.OnlyKey)) + " alone"
}

// CheckedCounts returns the operations that the verdict is about, by outcome. Those are all, unless only one key was
// checked.
func (in *Input) CheckedCounts() spec.Counts {
	v := in.Verdict
	if v.OnlyKey == nil || len(v.Parts) != 1 {
		return v.Counts
	}
	c := spec.Counts{OK: v.Parts[0].Ops, Keys: 1}
	if in.Raw == nil || in.Stream != nil { // the other outcomes are not known by key
		return c
	}
	for i := range in.Raw.Len() {
		switch outcome := in.Raw.Outcome(i); {
		case outcome == history.OK || in.Raw.Op(i).Key != *v.OnlyKey:
		case outcome == history.Fail:
			c.Fail++
		case c.OK > 0:
			c.Info++
			c.OK--
		}
	}
	return c
}

// Line is the verdict on one history in one line, its path first.
func Line(in *Input, o Options) string {
	path := ""
	if in.Path != "" {
		path = printable(in.Path) + ": "
	}
	if p := in.FirstViolation(); p != nil {
		return path + paint(printable(in.title(p)), spec.Violation, o.Color)
	}
	if in.Verdict == nil {
		return path + "no verdict"
	}
	c := in.CheckedCounts()
	facts := []string{counted(c.OK+c.Fail+c.Info, "operation", "operations")}
	if s := in.levelSynonym(); s != "" && in.Verdict.Kind == spec.Consistent {
		// With start timestamps, snapshot isolation forbids overlapping writers, which serializability allows.
		if hasStarts := len(in.Verdict.Oracles) > 0 && in.Subject != nil && in.Subject.View.Hints["start_ts"] != nil; !hasStarts {
			s += ", so every isolation level holds"
		}
		facts = slices.Insert(facts, 0, s)
	}
	if c.Fail > 0 {
		facts = append(facts, number(c.Fail)+" failed")
	}
	if c.Info > 0 {
		facts = append(facts, number(c.Info)+" pending")
	}
	facts = append(facts, in.unusualRules()...)
	return path + in.coloredOutcome(o.Color) + " (" + printable(strings.Join(facts, ", ")) + ")"
}

// title is the headline of a violation with the name of its anomaly.
func (in *Input) title(p *spec.Part) string {
	a, headline := in.anomalyWithoutHintRole(p), in.Headline(p)
	if a.Bound != nil && a.Bound.Whole { // the title names the bound, and so the level
		if key := cmp.Or(a.Key, a.Ops[len(a.Ops)-1].Key); key != "" {
			return a.Title + " (key " + Clipped(key) + ")"
		}
		return a.Title
	}
	if p.Key == "" && p.Culprit == "" && a.Key != "" {
		return headline + ": " + a.Title + " (key " + Clipped(a.Key) + ")"
	}
	return headline + ": " + a.Title
}

// unusualRules says in words which rules in force are not the defaults of the format.
func (in *Input) unusualRules() (list []string) {
	d, r := formatrules.Of(in.Format), in.Rules
	if in.Raw != nil && (in.Raw.Header.InitialUnknown || in.Raw.Header.Initial != history.Absent && in.Raw.Header.Initial != d.Initial) {
		list = append(list, "initial value "+Clipped(r.Initial))
	}
	if in.Verdict != nil && in.Verdict.LeavesUnchecked(spec.ClauseExpiry) { // a warning says what became of the limit
		r.PendingExpires = ""
	}
	for _, rule := range [][3]string{
		{"nil-read", r.NilRead, d.NilRead}, {"fail-cas", r.FailCas, d.FailCas}, {"order", r.Order, d.Order.String()},
		{"ties", r.Ties, d.Ties.String()}, {"clock-error", r.ClockError, "0s"}, {"numeric", r.Numeric, "exact"},
		{"pending-expires", r.PendingExpires, ""}, {"sessions", r.Sessions, history.SessionsByProcess},
	} {
		if rule[1] != "" && rule[1] != rule[2] {
			list = append(list, r.meaning(rule[0], rule[1]))
		}
	}
	return list
}
