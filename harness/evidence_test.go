package harness

import (
	"context"
	"encoding/json"
	"reflect"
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
		list, _ := carryOut(holding, quietNemesis(c, started), &faultnet.Schedule{Steps: []faultnet.Step{step}})
		result <- list[0]
	}()
	<-starting.Done()
	return func() Evidence {
		release()
		return <-result
	}
}

func TestEvidenceKeepsEveryFieldOfTheNemesis(t *testing.T) {
	var gathered nemesis.Evidence
	must(t, json.Unmarshal([]byte(`{"Step":{"At":1},"Kind":"kill","Action":"a","Hits":"h","From":2,"To":3,
		"Applied":true,"Verified":true,"Probes":[{"At":"n1"}],"Error":"e","Leader":"n1",
		"LeaderAssumed":true,"Inside":{"OK":4},
		"Effect":"f","Packets":5,"Fired":{"At":6},"Disk":[{}]}`), &gathered))
	converted := reflect.ValueOf(evidenceOf(gathered))
	for _, field := range reflect.VisibleFields(reflect.TypeOf(gathered)) {
		if value := converted.FieldByName(field.Name); field.IsExported() && (!value.IsValid() || value.IsZero()) {
			t.Errorf("%s is lost, or this test does not set it", field.Name)
		}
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
	for inside, want := range map[*Inside]string{
		nil:                "",
		{}:                 "no operation succeeded during any fault",
		{OK: 1}:            "no write succeeded during any fault",
		{OK: 2, Writes: 1}: "",
	} {
		if got := faultCaveat([]Evidence{{}, {Inside: inside}}); got != want {
			t.Errorf("%v: got %q, want %q", inside, got, want)
		}
	}
}
