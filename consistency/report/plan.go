package report

// This file writes the section "plan" of the verbose text report, which shows how the verdict was reached.
//
// The checker tries strategies (algorithms; a spec.Attempt calls them deciders) in order until one reaches a
// verdict. A strategy may run further strategies, which then have a greater Depth. Verdict.Plan lists the
// attempts on the whole history. If the strategy "keys" split the history, the Plan of each Part lists the
// attempts on that key. The output looks like this:
//
//	plan         keys: consistent
//	               key a and 2 other keys
//	                 search: consistent (120 states)

import (
	"slices"
	"strings"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// plan writes one line for each attempt, indented below the strategy that made it. Keys that were decided
// in the same way share their lines, with the sums of the states that their searches visited.
func (t *text) plan() {
	v := t.in.Verdict
	label := "plan" // only the first line has it
	write := func(attempts []spec.Attempt, depth int) {
		for _, a := range attempts {
			indent := strings.Repeat("  ", depth+a.Depth)
			t.line("  %-12s %s%s: %s", label, indent, a.Decider, printable(describeAttempt(a)))
			label = ""
		}
	}
	// Split says that the parts are keys.
	if len(v.Plan) == 0 || !v.Split {
		write(v.Plan, 0)
		return
	}
	// The attempts on the keys belong below the last strategy that split the history, which is also
	// the deepest.
	splitDepth := slices.MaxFunc(v.Plan, func(a, b spec.Attempt) int { return a.Depth - b.Depth }).Depth
	if len(v.Parts) <= 1 {
		// With one key, the line of "keys" would say nothing, so the attempts on that key take its place.
		isSplit := func(a spec.Attempt) bool { return a.Depth == splitDepth && a.Decider == "keys" }
		write(slices.DeleteFunc(slices.Clone(v.Plan), isSplit), 0)
		for _, p := range v.Parts {
			write(p.Plan, splitDepth)
		}
		return
	}
	write(v.Plan, 0)
	tried := algo.Filter(v.Parts, func(p spec.Part) bool { return len(p.Plan) > 0 })
	for _, alike := range algo.GroupBy(tried, planWithoutStates) {
		keys := printable(name(v, &alike[0]))
		if others := len(alike) - 1; others > 0 {
			keys += " and " + counted(others, "other key", "other keys")
		}
		t.line("  %-12s %s%s", "", strings.Repeat("  ", splitDepth+1), keys)
		write(sumOfPlans(alike), splitDepth+2)
	}
}

// planWithoutStates returns a text that is the same for parts whose attempts differ only in their numbers of states.
func planWithoutStates(p spec.Part) string {
	return phrase.Join(p.Plan, "", func(a spec.Attempt) string {
		a.States = 0
		return a.Decider + describeAttempt(a)
	})
}

// sumOfPlans returns the attempts that some parts share, each with the sum of its states.
func sumOfPlans(parts []spec.Part) []spec.Attempt {
	attempts := slices.Clone(parts[0].Plan)
	for _, p := range parts[1:] {
		for i, a := range p.Plan {
			attempts[i].States += a.States
		}
	}
	return attempts
}

// describeAttempt returns the result of an attempt in words, such as "ran out of time (900 states)".
func describeAttempt(a spec.Attempt) string {
	text := a.Kind.String()
	switch {
	case a.Budget == "cancelled":
		text = a.Budget
	case a.Budget != "": // it names the limit that was reached
		text = "ran out of " + a.Budget
	case a.Kind == spec.Unknown && a.Filter: // a filter looks only for violations, and can never prove a pass
		text = "found no violation"
	case a.Kind == spec.Unknown:
		text = "cannot tell"
	}
	if a.States > 0 {
		text += " (" + counted(a.States, "state", "states") + ")"
	}
	if a.Reason != "" {
		text += "; " + a.Reason
	}
	return text
}
