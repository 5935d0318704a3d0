package nemesis

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"pinyon/faultnet"
	"pinyon/harness/internal/async"
)

func TestALateStepPostponesThoseThatDependOnIt(t *testing.T) {
	const s = time.Second
	trigger := faultnet.Trigger{On: faultnet.OnAction, Within: 3 * s}
	steps := []faultnet.Step{
		{At: 1 * s, For: 2 * s, Kind: faultnet.Drop, Links: cut.Links}, // it takes 10 s to begin
		{At: 2 * s, For: s, Kind: faultnet.Kill, Trigger: trigger},     // it takes 20 s to arm
		{At: 2 * s, For: s, Kind: faultnet.Pause},
		{At: 4 * s, Kind: faultnet.Action},
		{At: 6 * s, Kind: faultnet.Action}, // no trigger waits for this one
	}
	synctest.Test(t, func(t *testing.T) {
		times := newTimetable(steps)
		began := make([]time.Duration, len(steps))
		async.Each(steps, func(i int, step faultnet.Step) {
			defer times.markEnded(i)
			times.sleepUntil(t.Context(), step.At)
			times.awaitOthers(t.Context(), i)
			time.Sleep(map[int]time.Duration{0: 10 * s, 1: 20 * s}[i])
			began[i] = time.Since(times.start)
			times.markBegun(i)
		})
		if want := []time.Duration{11 * s, 32 * s, 2 * s, 34 * s, 6 * s}; !slices.Equal(began, want) {
			t.Errorf("the steps began at %v, want %v", began, want)
		}
	})
}

func TestALateFaultOfLinksKeepsNoActionFromItsTrigger(t *testing.T) {
	const s = time.Second
	synctest.Test(t, func(t *testing.T) {
		times := newTimetable([]faultnet.Step{
			{For: s, Kind: faultnet.Kill, Trigger: faultnet.Trigger{On: faultnet.OnAction, Within: 3 * s}},
			{At: 1 * s, For: 2 * s, Kind: faultnet.Drop, Links: cut.Links},
			{At: 2 * s, Kind: faultnet.Action},
		})
		times.markBegun(0)
		defer time.AfterFunc(10*s, func() { times.markBegun(1) }).Stop()
		times.awaitOthers(t.Context(), 2)
		if began := time.Since(times.start); began != 2*s {
			t.Errorf("the action began at %v, want 2s, while its trigger watches", began)
		}
	})
}
