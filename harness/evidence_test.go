package harness

import (
	"context"
	"slices"
	"testing"
	"time"

	"pinyon/engine/history"
	"pinyon/faultnet"
	"pinyon/harness/internal/nemesis"
	"pinyon/harness/internal/runclock"
)

var cut = faultnet.Step{For: 60 * time.Millisecond, Kind: faultnet.Drop, Links: []faultnet.Link{{From: "n1", To: "n2"}, {From: "n2", To: "n1"}}}

// quietNemesis returns a nemesis that records nothing, and calls inPlace whenever it has applied a fault.
func quietNemesis(c *deployment, inPlace func()) *nemesis.Nemesis {
	return nemesis.New(c.Cluster, storeForNemesis(c.target), nemesis.Settings{
		Clock: runclock.New(), Say: func(string, ...any) { inPlace() }, Note: func(history.Note) {},
	})
}

// holdFault returns when a fault is in place, or has failed. end takes it back, and returns its evidence.
func holdFault(t *testing.T, c *deployment, step faultnet.Step) (end func() Evidence) {
	step.For = time.Hour
	holding, release := context.WithCancel(t.Context())
	starting, started := context.WithCancel(t.Context())
	result := make(chan Evidence, 1)
	go func() {
		defer started()
		// Only a user's command can cause an error.
		list, _ := quietNemesis(c, started).CarryOut(holding, &faultnet.Schedule{Steps: []faultnet.Step{step}})
		result <- list[0]
	}()
	<-starting.Done()
	return func() Evidence {
		release()
		return <-result
	}
}

func TestFaultsAreCounted(t *testing.T) {
	counts := countFaults([]Evidence{{Kind: faultnet.Kill, Applied: true}, {Kind: faultnet.Drop, Applied: true, Verified: true}, {Kind: faultnet.Drop},
		{Kind: faultnet.Action, Action: "snapshot"}})
	want := []FaultCount{{faultnet.Drop, 2, 1, 1}, {faultnet.Kill, 1, 1, 0}, {"snapshot", 1, 0, 0}}
	if !slices.Equal(counts, want) {
		t.Errorf("counted %+v, want %+v", counts, want)
	}
	if s := (&Summary{Faults: want}); s.Vacuous() != "" {
		t.Errorf("with one fault that worked: %q", s.Vacuous())
	}
	if s := (&Summary{Faults: want[1:]}); s.Vacuous() == "" {
		t.Error("a run of whose faults none worked is not vacuous")
	}
}

func TestCaveatIfNothingSucceededInsideTheFaults(t *testing.T) {
	for inside, want := range map[*nemesis.Inside]string{
		nil:                "",
		{}:                 "no operation succeeded during any fault",
		{OK: 1}:            "no write succeeded during any fault",
		{OK: 2, Writes: 1}: "",
	} {
		if got := faultCaveat(addInside(nil, []Evidence{{}, {Inside: inside}})); got != want {
			t.Errorf("%v: got %q, want %q", inside, got, want)
		}
	}
}
