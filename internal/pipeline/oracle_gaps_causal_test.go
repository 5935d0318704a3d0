package pipeline_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"pinyon"
)

// A read saw a timed-out put that has no free index. The history is too long for the search that would show it.
func TestCausalPassSaysThatGapsAreUnchecked(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	var rows []string
	for i := 1; i <= 1100; i++ {
		rows = append(rows, fmt.Sprintf(`%d-%d put k%d %d "index":%[4]d`, 2*i, 2*i+1, random.IntN(20), i))
	}
	rows = append(rows, `3000-3001 put b 1 "index":1101`, `3002 put b 3 -`, `3004-3005 put a 2 "index":1102`,
		`3006-3007 get b 3 "applied":1102`)
	o := withOracle("applied-index:idle-writes=same")
	o.Level = "causal"
	result := checkText(t, o, timedHistory(rows...))
	if result.Kind != pinyon.Violation && !result.Report.Verdict.IgnoresGaps {
		t.Errorf("want a violation or a warning about the gaps, got %s", result)
	}
}
