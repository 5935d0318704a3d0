package probe

import (
	"testing"

	"pinyon"
	"pinyon/engine/history"
	"pinyon/harness"
	"pinyon/internal/testkit/effort"
)

func TestALimitOnEachKeyLeavesNothingUntested(t *testing.T) {
	effort.Slow(t)
	for _, limit := range []*harness.Result{&tooManyRequests, &slowDown} {
		r := (&toyS3{keyLimit: limit}).probe(t)
		expect(t, r, pinyon.Consistent, allS3(nil))
		expectText(t, r, "so the probe waited 1.1 s between writes of a key.")
		expectText(t, r, "clients that lost a race were throttled rather than refused")
	}
}

func TestALimitOnEachKeyHidesNoFault(t *testing.T) {
	effort.Slow(t)
	r := (&toyS3{keyLimit: &tooManyRequests, ignoresIfMatch: true, staleInCrowds: true}).probe(t)
	broken := map[string]State{ifMatchName: Broken, "multipart-if-match": Broken, "conditional-delete": Broken, readDuringWriteName: Broken}
	expect(t, r, pinyon.Violation, broken)
}

func TestAnOverallLimitLowersTheRate(t *testing.T) {
	effort.Slow(t)
	r := (&toyS3{overallLimit: 20}).probe(t)
	expect(t, r, pinyon.Consistent, allS3(nil))
	expectText(t, r, "lowered its rate")
}

func TestARacerThatWasDroppedAtRandomTestsNothing(t *testing.T) {
	won := timedResult{harness.Result{Outcome: history.OK, Out: history.True}, 1, 3}
	lost := timedResult{tooManyRequests, 2, 4}
	trial := &trial{probe: &probe{limits: limits{hasKeyLimit: true}}, traffic: newTraffic()}
	if !trial.raceGaveChance(won, lost) {
		t.Error("a loser that hit the limit on its key does not count")
	}
	trial.watchForThrottling(get(history.String("unrelated")))(tooManyRequests)
	if trial.raceGaveChance(won, lost) {
		t.Error("a throttled loser counts, although the store throttles reads too")
	}
}
