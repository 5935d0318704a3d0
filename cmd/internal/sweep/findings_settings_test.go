package sweep

import (
	"slices"
	"testing"

	"pinyon/harness"
)

func TestTheVersionOfSwarmIsNoSettingOfAFinding(t *testing.T) {
	result := &harness.CaseResult{}
	result.Drawn = &harness.Draw{Faults: "swarm-1", Keys: 4}
	if got := newSample(result, nil).settings; !slices.Equal(got, []string{"--keys 4"}) {
		t.Errorf("the settings are %q, want only --keys 4", got)
	}
}

// All failures have one node and four keys, and came after a kill and a power failure. So do most passes, except for
// the single node and the power failure.
func TestFindingSaysWhatMayBeChance(t *testing.T) {
	var results []harness.CaseResult
	for i := range 24 {
		result := harness.CaseResult{Case: harness.Case{Store: "s", Faults: "swarm", Seed: uint64(i)}}
		result.Verdict = "consistent"
		result.Drawn = &harness.Draw{Keys: 4, Nodes: 3}
		result.Applied = []string{"kill"}
		if i < 5 {
			result.Drawn.Nodes = 1
			result.Applied = []string{"kill", "power"}
		}
		if i < 4 {
			result.Verdict = "violation"
			result.Symptom = "lost write"
		}
		results = append(results, result)
	}
	faults, settings, others := findingsOf(results)[0].InCommon()
	got := []string{faults, settings, others}
	want := []string{
		"power (in 1 of 20 passes)", "--nodes 1 (in 1 of 20 passes)", "kill and --keys 4, which may be chance",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
