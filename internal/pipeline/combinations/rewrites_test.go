package combinations

// This file applies the law to a rare operation: a compare-and-set from a value to itself.

import (
	"testing"

	"pinyon/internal/testkit/effort"
)

func TestRewriteAfterAReadOfItsNumber(t *testing.T) {
	effort.Slow(t)
	t.Chdir(t.TempDir())
	get := action{f: "get", result: givenInitial}
	rewrite := action{f: "cas", expected: givenInitial, argument: givenInitial, result: 1}
	tr := trial{ops: []operation{
		{actions: []action{get}, process: 0, call: 100 * ms, ret: 101 * ms, number: 7},
		{actions: []action{rewrite}, process: 1, call: 110 * ms, ret: 111 * ms, number: 7},
	}}
	var d draw
	for dim := range dimensionCount {
		d = d.without(dim)
	}
	d[initial] = "given"
	for _, d[level] = range []string{"linearizable", "regular", "timeline", maxStaleness} {
		for _, d[oracle] = range schemeNames() {
			for _, d[design] = range dimensions[design].values {
				tr.phrasings = d.inAllForms()
				if _, f := tr.run(t); f != nil {
					t.Errorf("%s\n%s", f.kind, f.details)
				}
			}
		}
	}
}

// inAllForms returns d with each possible form of its oracle, and of a model that can tell a rewrite.
func (d draw) inAllForms() (phrasings []draw) {
	for _, d[oracleForm] = range dimensions[oracleForm].values {
		for _, d[modelForm] = range []string{"built in", "YAML", "Go"} {
			if d.isPossible() {
				phrasings = append(phrasings, d)
			}
		}
	}
	return phrasings
}
