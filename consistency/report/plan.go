package report

import (
	"slices"
	"strings"

	"pinyon/engine/spec"
)

// plan writes the attempts of the deciders, one a line, each below the one that called on
// it. Keys that were decided the same way share their lines, and their states add up.
func (t *text) plan() {
	v, label := t.in.Verdict, "plan"
	write := func(attempts []spec.Attempt, indent int) {
		for _, a := range attempts {
			t.line("  %-7s %s%s: %s", label, strings.Repeat("  ", indent+a.Depth), a.Decider, printable(result(a)))
			label = ""
		}
	}
	if len(v.Plan) == 0 || !v.Split {
		write(v.Plan, 0)
		return
	}
	// The keys belong to the last decider that split the history, which is also the deepest.
	depth := slices.MaxFunc(v.Plan, func(a, b spec.Attempt) int { return a.Depth - b.Depth }).Depth
	if len(v.Parts) <= 1 { // there was nothing to split, so its attempts stand in for that decider
		write(slices.DeleteFunc(slices.Clone(v.Plan), func(a spec.Attempt) bool { return a.Depth == depth && a.Decider == "keys" }), 0)
		for _, p := range v.Parts {
			write(p.Plan, depth)
		}
		return
	}
	write(v.Plan, 0)
	indent := depth + 1
	for _, way := range ways(v.Parts) {
		keys := printable(name(v, way.first))
		if way.others > 0 {
			keys += " and " + counted(way.others, "other key", "other keys")
		}
		t.line("  %-7s %s%s", "", strings.Repeat("  ", indent), keys)
		write(way.attempts, indent+1)
	}
}

// way is how some keys were decided.
type way struct {
	first    *spec.Part
	others   int
	attempts []spec.Attempt
}

// ways groups the parts whose attempts differ in nothing but states.
func ways(parts []spec.Part) (list []*way) {
	known := map[string]*way{}
	for i := range parts {
		p := &parts[i]
		var shape strings.Builder
		for _, a := range p.Plan {
			a.States = 0
			shape.WriteString(a.Decider + result(a))
		}
		if w := known[shape.String()]; w != nil {
			w.others++
			for k, a := range p.Plan {
				w.attempts[k].States += a.States
			}
		} else if len(p.Plan) > 0 {
			list = append(list, &way{first: p, attempts: slices.Clone(p.Plan)})
			known[shape.String()] = list[len(list)-1]
		}
	}
	return list
}

// result says what became of an attempt.
func result(a spec.Attempt) string {
	text := a.Kind.String()
	switch {
	case a.Budget == "cancelled":
		text = a.Budget
	case a.Budget != "":
		text = "ran out of " + a.Budget
	case a.Kind == spec.Unknown && a.Filter:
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
