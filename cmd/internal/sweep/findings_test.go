package sweep

import (
	"math"
	"math/bits"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"pinyon/consistency/report"
	"pinyon/harness"
	"pinyon/internal/testkit/effort"
)

// simulatedSweep returns the results of 300 runs with random faults. After each fault, bug is asked for the symptom
// with which the run fails there, or "".
func simulatedSweep(seed uint64, bug func(applied []string, r *rand.Rand) string) (results []harness.CaseResult) {
	r := rand.New(rand.NewPCG(seed, 0))
	faults := []string{"kill", "pause", "partition", "compact", "defragment", "power", "clock", "replace", "delay"}
	for i := range 300 {
		result := harness.CaseResult{Case: harness.Case{Store: "s", Faults: "swarm", Seed: uint64(i)}}
		result.Verdict = "consistent"
		drawn := r.Perm(len(faults))[:3]
		for len(result.Applied) < 6 && result.Passed() {
			result.Applied = append(result.Applied, faults[drawn[r.IntN(3)]])
			if result.Symptom = bug(result.Applied, r); result.Symptom != "" {
				result.Verdict = "violation"
			}
		}
		results = append(results, result)
	}
	return results
}

// twoBugs have the same symptom. One needs a compaction, and the other a power failure.
func twoBugs(applied []string, r *rand.Rand) string {
	if last := applied[len(applied)-1]; (last == "compact" || last == "power") && r.IntN(8) == 0 {
		return "lost write"
	}
	return ""
}

func TestFindingsTellBugsWithOneSymptomApart(t *testing.T) {
	effort.Slow(t)
	toldApart := 0
	for seed := range uint64(20) {
		findings := findingsOf(simulatedSweep(seed, twoBugs))
		needs := func(fault string) bool {
			return slices.ContainsFunc(findings, func(f report.SweepFinding) bool {
				return slices.Contains(f.Faults, fault)
			})
		}
		if len(findings) == 2 && needs("compact") && needs("power") {
			toldApart++
		}
	}
	if toldApart < 16 {
		t.Errorf("the two bugs were two findings in only %d of 20 sweeps", toldApart)
	}
}

func TestFindingsKeepOneBugTogether(t *testing.T) {
	effort.Slow(t)
	needsNoFault := func(_ []string, r *rand.Rand) string {
		if r.IntN(30) == 0 {
			return "stale read"
		}
		return ""
	}
	together := 0
	for seed := range uint64(20) {
		if len(findingsOf(simulatedSweep(seed, needsNoFault))) == 1 {
			together++
		}
	}
	if together < 18 {
		t.Errorf("one bug was one finding in only %d of 20 sweeps", together)
	}
}

func TestFindingsHoldEachFailureOnceInAnyOrder(t *testing.T) {
	results := simulatedSweep(1, twoBugs)
	findings := findingsOf(results)
	times := map[string]int{}
	for _, f := range findings {
		for _, name := range f.Runs {
			times[name]++
		}
	}
	for _, r := range results {
		if n := times[r.Name()]; n > 1 || (n == 0) != r.Passed() {
			t.Errorf("%s (%s) is in %d findings", r.Name(), r.Verdict, n)
		}
	}
	slices.Reverse(results)
	if reversed := findingsOf(results); !reflect.DeepEqual(reversed, findings) {
		t.Errorf("the findings depend on the order of the results:\n%+v\n%+v", findings, reversed)
	}
}

// The reference counts the ways to give the fault to as many of the runs as had it.
func TestFisherTestAgainstCounting(t *testing.T) {
	const failed, passed = 4, 6
	for failedWith := range failed + 1 {
		for passedWith := range passed + 1 {
			var all, atLeast float64
			for runs := range uint(1 << (failed + passed)) { // the low bits are the failed runs
				if bits.OnesCount(runs) != failedWith+passedWith {
					continue
				}
				all++
				if bits.OnesCount(runs%(1<<failed)) >= failedWith {
					atLeast++
				}
			}
			if got := chanceOfAtLeast(failedWith, failed, passedWith, passed); math.Abs(got-atLeast/all) > 1e-9 {
				t.Errorf("%d failed and %d passed with the fault: %g, want %g", failedWith, passedWith, got, atLeast/all)
			}
		}
	}
}
