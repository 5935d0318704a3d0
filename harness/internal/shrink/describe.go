package shrink

// This file words the summary of a schedule.

import (
	"cmp"

	"pinyon/faultnet"
	"pinyon/internal/algo"
	"pinyon/internal/faultkind"
	"pinyon/internal/phrase"
)

// Describe summarizes a schedule, such as "2 kills and 1 partition of 640ms".
func Describe(s faultnet.Schedule) string {
	steps := map[string][]faultnet.Step{} // by noun, the first step of each fault
	for _, fault := range faultsOf(s) {
		noun := nounOf(fault[0])
		steps[noun] = append(steps[noun], fault[0])
	}
	var parts []string
	for _, noun := range algo.SortedKeys(steps) {
		text := phrase.Count(len(steps[noun]), noun)
		if first := steps[noun][0]; len(steps[noun]) == 1 && first.Kind != faultnet.Action {
			text += " of " + first.For.String()
		}
		parts = append(parts, text)
	}
	return cmp.Or(phrase.And(parts), "no faults")
}

// nounOf names the fault of a step, for a count such as "2 triggered kills".
func nounOf(s faultnet.Step) string {
	noun := cmp.Or(faultkind.Lookup(string(s.Kind)).Noun, string(s.Kind))
	if s.Kind == faultnet.Action {
		noun = phrase.Printable(s.Name) + " action"
	}
	if s.Triggered() {
		return "triggered " + noun
	}
	return noun
}
