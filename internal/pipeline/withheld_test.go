package pipeline_test

import (
	"errors"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency/report"
)

// restartedVersions passes only if versions restart after a delete, and it takes a search to see that.
var restartedVersions = []string{`1-9 put a 1 "version":2`, `1-9 put a 2 "version":3`, `10-30 delete a - -`,
	`10-30 put a 1 "version":1`, `10-30 put a 1 "version":4`, `10-30 put a 1 "version":2`, "40-41 get a 1 -"}

func TestVerdictIsUnknownIfAnotherDesignIsUndecided(t *testing.T) {
	o := withOracle("key-version")
	o.Level = "all"
	o.Staleness = true
	text := timedHistory(restartedVersions...)
	decided := checkText(t, o, text).Report.Ladder.Rungs
	o.MaxStates = 1
	result := checkText(t, o, text)
	rep := result.Report
	if len(rep.Ladder.Rungs) != len(decided) {
		t.Fatalf("got %d levels, want %d", len(rep.Ladder.Rungs), len(decided))
	}
	for i, rung := range rep.Ladder.Rungs {
		if rung.Kind != pinyon.Unknown || rung.Level != decided[i].Level {
			t.Errorf("level %s is %s under the doubtful design", rung.Level, rung.Kind)
		}
	}
	if !strings.Contains(rep.Staleness.Why, "in doubt") {
		t.Errorf("got the staleness %+v under the doubtful design", rep.Staleness)
	}
	for _, want := range []string{"deletes=continue", "deletes=restart", "suspected: key a", "line 7"} {
		if result.Kind != pinyon.Unknown || !strings.Contains(result.String(), want) {
			t.Errorf("want an unknown verdict with %q, got %s", want, result)
		}
	}
}

func TestKeyIsUnknownIfAnotherDesignIsUndecidedForIt(t *testing.T) {
	text := timedHistory(plus(restartedVersions,
		`50-51 put b 1 "version":1`, `52-53 put b 2 "version":2`, `60-61 get b 1 "version":1`)...)
	o := withOracle("key-version")
	o.Level = "all"
	full := checkText(t, o, text).Report.Ladder.Rungs
	o.MaxStates = 1
	result := checkText(t, o, text)
	if parts := result.Report.Verdict.Parts; parts[0].Kind != pinyon.Unknown || result.Kind != pinyon.Violation {
		t.Errorf("want key a to be unknown and key b to fail, got %s", result)
	}
	for i, rung := range result.Report.Ladder.Rungs {
		if rung.Kind != pinyon.Unknown && rung.Kind != full[i].Kind {
			t.Errorf("the limit makes level %s %s", rung.Level, rung.Kind)
		}
	}
	o.FailFast = true
	if result := checkText(t, o, text); result.Kind != pinyon.Violation || result.Report.FirstViolation().Key != "b" {
		t.Errorf("want key b to fail first, got %s", result)
	}
}

func TestAnomaliesOfASuspectedViolation(t *testing.T) {
	o := withOracle("key-version")
	o.Anomalies = true
	o.MaxStates = 1
	result := checkText(t, o, `{"pinyon":"history","version":1,"model":"rw-register"}
{"process":0,"f":"txn","in":[["w","x",null]],"invoke":4,"return":6,"outcome":"ok","hints":{"version":2}}
{"process":1,"f":"txn","in":[["w","x",2]],"invoke":5,"return":7,"outcome":"ok","hints":{"version":2}}
`)
	if census := result.Report.Census; result.Kind != pinyon.Unknown || census.Complete || census.Classes != nil {
		t.Errorf("got the anomalies %+v for %s", census, result)
	}
	var junit strings.Builder
	if err := report.JUnit(&junit, []report.Input{result.Report}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"suspected: ", "pass --oracle key-version:"} {
		if !strings.Contains(junit.String(), want) {
			t.Errorf("want %q in %s", want, &junit)
		}
	}
	o.Stdin = strings.NewReader(timedHistory(restartedVersions...))
	if _, err := checkFileAllowing(t.Context(), "-", o); !errors.Is(err, pinyon.ErrOptions) {
		t.Errorf("a model without transactions gives the error %v", err)
	}
}
