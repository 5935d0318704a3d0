package recorder

import (
	"io"
	"strings"
	"testing"
)

func TestASlowObjectFailsForHiddenResults(t *testing.T) {
	get := &methodResults{errors: scriptCount{n: 5}, firstError: io.EOF, reads: true, nonEmpty: 100}
	d := &stressTester{total: progress{
		scripts: 8, rounds: 80, passed: 80, twoGoroutinesCalled: true, results: resultsByMethod{"Get": get},
	}}
	if why := d.whyNoPass(); !strings.Contains(why, "Only 8 scenarios ran") || !strings.Contains(why, "Get never had an empty result") {
		t.Errorf("the reason is %q", why)
	}
	get.empty = 1
	if why := d.whyNoPass(); why != "" {
		t.Errorf("after an empty result, the reason is %q", why)
	}
}

func TestMostRoundsThatOverlapMustBeDecided(t *testing.T) {
	for undecided, fails := range map[int]bool{10: false, 11: true} {
		d := &stressTester{total: progress{rounds: 80, passed: 60, overlapping: 20, undecided: undecided, twoGoroutinesCalled: true}}
		if why := d.whyNoPass(); strings.HasPrefix(why, "unknown: 11 rounds could not be decided") != fails || !fails && why != "" {
			t.Errorf("with %d undecided rounds, the reason is %q", undecided, why)
		}
	}
}
