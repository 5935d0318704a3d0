package combinations

// This file keeps the law from passing idly, as it would if most checks were refused, or if all had one verdict.

import (
	"maps"
	"regexp"
	"slices"
	"testing"
)

type tally struct {
	checks     int
	unreserved map[string]int           // the answers without a warning, by verdict
	byValue    map[field]map[string]int // the verdicts for each value of each dimension
	decisive   [dimensionCount + 1]int  // the checks whose verdicts each setting decides
	refusals   map[string]int           // by message
}

func newTally() *tally {
	return &tally{unreserved: map[string]int{}, byValue: map[field]map[string]int{}, refusals: map[string]int{}}
}

// particulars matches the names of files and the numbers in a message.
var particulars = regexp.MustCompile(`\w+\.(jsonl|edn|yaml)[:\d ]*|\d+|\n`)

func (c *tally) add(tr trial, decisive dimension, answers []answer) {
	for i, a := range answers {
		c.checks++
		c.decisive[decisive]++
		if a.isUnreserved() {
			c.unreserved[a.verdict]++
		}
		if a.verdict == refused {
			c.refusals[particulars.ReplaceAllString(a.sentence, "")]++
		}
		for dim, value := range tr.phrasings[i] {
			key := field{dimensions[dim].name, value}
			if c.byValue[key] == nil {
				c.byValue[key] = map[string]int{}
			}
			c.byValue[key][a.verdict]++
			c.byValue[key]["all"]++
		}
	}
}

// requireVariety fails unless both verdicts are common, overall and for each value that was drawn often enough to tell.
func (c *tally) requireVariety(t *testing.T) {
	const enough = 200
	t.Logf("%d checks; without a warning: %v", c.checks, c.unreserved)
	if c.checks < enough {
		return
	}
	if min(c.unreserved[consistent], c.unreserved[violation]) < c.checks/5 {
		t.Error("passes and violations without a warning must each be a fifth of the checks")
	}
	if decided := c.checks - c.decisive[dimensionCount]; decided < c.checks/3 {
		t.Errorf("a setting decides the verdict of only %d checks", decided)
	}
	for dim := range dimensionCount {
		name := dimensions[dim].name
		if testing.Verbose() && c.decisive[dim] > 0 {
			t.Logf("%s decides %d checks", name, c.decisive[dim])
		}
		for _, value := range dimensions[dim].values {
			counts := c.byValue[field{name, value}]
			isLopsided := counts["all"] >= enough && min(counts[consistent], counts[violation]) < counts["all"]/25
			if isLopsided && dim != foreign || counts["all"] == 0 && c.checks >= 25*enough {
				t.Errorf("%s: %s needs more passes or more violations: %v", name, value, counts)
			} else if testing.Verbose() {
				t.Logf("%s: %s: %v", name, value, counts)
			}
		}
	}
	for _, message := range slices.Sorted(maps.Keys(c.refusals)) {
		if count := c.refusals[message]; testing.Verbose() && count > c.checks/2000 {
			t.Logf("refused %d times: %s", count, message)
		}
	}
}
