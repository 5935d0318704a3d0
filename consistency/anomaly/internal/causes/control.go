package causes

// This file words what the cases of a cause have in common, and the title that follows from that.

import (
	"cmp"
	"fmt"
	"strings"

	"pinyon/consistency/anomaly/internal/repair"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/taxonomy"
)

// sayControl returns a sentence about the Control of f, or "" if it has none.
func (d *diagnosis) sayControl(f repair.Fit) string {
	c := f.Control
	if c == nil {
		return ""
	}
	anyOf := func(names []string) string { return strings.Join(algo.Map(names, wording.Quote), " or ") }
	calls := "calls of " + anyOf(c.Names)
	if c.Node != "" {
		calls += " at " + wording.Clip(c.Node, wording.MaxQuoted)
	}
	if len(c.Overlaps) > 0 {
		calls += " that overlap a call of " + anyOf(c.Overlaps)
	}
	if c.Stretch != nil {
		calls += fmt.Sprintf(" in the time from %s to %s", d.place(c.Stretch[0]), d.place(c.Stretch[1]))
	}
	others := sayShare(c.Outside) + " others"
	if c.Outside.All == 1 { // if it were affected, there would be no Control
		others = "not the only other"
	}
	text := fmt.Sprintf("This affects %s %s, and %s", sayShare(c.Inside), calls, others)
	if f.Next >= 0 {
		text += ", as far as the results are explained"
	}
	return text + "."
}

func sayShare(s repair.Share) string {
	switch s.Affected {
	case 0:
		return "none of the " + phrase.Number(s.All)
	case s.All:
		return "all " + phrase.Number(s.All)
	}
	return phrase.Number(s.Affected) + " of the " + phrase.Number(s.All)
}

// anomalyOf returns the name of the anomaly that f amounts to.
func anomalyOf(f repair.Fit) string {
	name := causeKinds[f.Kind].name
	switch {
	case name == taxonomy.Race || !f.IsTiedToOverlaps():
		return name
	case f.Control.Outside.Affected > 0: // a race is likely, but does not explain these calls
		return taxonomy.Impossible
	}
	return taxonomy.Race
}

// titleOf returns what the title says of f after the name of the anomaly, as an operation and the words around it.
func titleOf(f repair.Fit) (before, operation, after string) {
	operation = wording.Clip(f.Name, wording.MaxQuoted)
	c := f.Control
	switch {
	case f.WritesBack:
		return "", operation, " undoes writes that it overlaps"
	case f.Kind == repair.Torn:
		return "", operation, " sees a write half done"
	case f.Kind == repair.Race, f.IsTiedToOverlaps() && c.Overlaps[0] == f.Name:
		return "", operation, " is not atomic"
	case f.IsTiedToOverlaps():
		return "", cmp.Or(operation, "a call"), " goes wrong when it overlaps " + wording.Clip(c.Overlaps[0], wording.MaxQuoted)
	case c != nil && c.Node != "":
		return "in ", operation, " at " + wording.Clip(c.Node, wording.MaxQuoted)
	}
	return "in ", operation, ""
}

// sharedTitle returns what the title says of all fits together, or "" if they do not agree.
func sharedTitle(fits []repair.Fit) string {
	before, _, after := titleOf(fits[0])
	var operations []string
	for _, f := range fits {
		ownBefore, operation, ownAfter := titleOf(f)
		if operation == repair.AnyName || ownBefore != before || ownAfter != after {
			return ""
		}
		operations = algo.AppendNew(operations, operation)
	}
	return before + strings.Join(operations, " or ") + after
}
