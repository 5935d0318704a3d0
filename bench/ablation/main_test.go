package main

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/testkit/effort"
)

// TestEveryStrategyIsNeeded: each case needs the strategies that it names, and each strategy of both
// tables is named by a case. Time does not count here, since it depends on the machine.
func TestEveryStrategyIsNeeded(t *testing.T) {
	effort.Slow(t)
	var listed, named []string
	for _, c := range cases {
		with, err := measure(c, "", defaultMaxStates)
		if err != nil {
			t.Fatal(err)
		}
		if with.verdict == spec.Unknown || len(c.needs) == 0 {
			t.Errorf("%s: a case must be decided, and must need a strategy", c.name)
			continue
		}
		for _, strategy := range with.listed {
			listed = algo.AppendNew(listed, strategy)
		}
		for _, strategy := range c.needs {
			named = append(named, strategy)
			if !slices.Contains(with.attempted, strategy) {
				t.Errorf("%s does not reach %s, only %v", c.name, strategy, with.attempted)
				continue
			}
			without, err := measure(c, strategy, defaultMaxStates)
			if err != nil {
				t.Fatal(err)
			}
			switch compare(with, without) {
			case verdictChanges:
				t.Errorf("%s: the verdict is %v, but %v without %s", c.name, with.verdict, without.verdict, strategy)
			case noLoss, moreTime:
				t.Errorf("%s does not need %s; states, MB and ms: %s", c.name, strategy, rerun{with: with, without: without}.costs())
			}
		}
	}
	for _, prefix := range tablePrefix {
		if !slices.ContainsFunc(listed, func(s string) bool { return strings.HasPrefix(s, prefix) }) {
			t.Errorf("no strategy is listed under %s", prefix)
		}
	}
	for _, strategy := range listed {
		if !slices.Contains(named, strategy) {
			t.Errorf("no case needs %s; add one to cases.go, or delete the strategy", strategy)
		}
	}
}

func TestOnlyCasesThatReachAStrategyAreRerun(t *testing.T) {
	some := slices.DeleteFunc(slices.Clone(cases), func(c benchCase) bool { return c.engine == "" })
	strategies, reruns, err := ablate(some, regexp.MustCompile("brute|stack"), defaultMaxStates)
	if err != nil || len(reruns) != 1 || len(reruns["history/brute"]) != 1 {
		t.Fatalf("reruns %v, error %v", reruns, err)
	}
	var out bytes.Buffer
	if err := report(&out, strategies, reruns, false); err != nil {
		t.Fatal(err)
	}
	if !regexp.MustCompile(`(?s)history/brute +--engine brute +undecided.*no case needs subhistory/stack`).Match(out.Bytes()) {
		t.Errorf("the report is\n%s", &out)
	}
}

func TestAChangedVerdictIsAnError(t *testing.T) {
	changed := rerun{caseName: "c", with: measurement{verdict: spec.Violation}, without: measurement{verdict: spec.Consistent}}
	err := report(new(bytes.Buffer), []string{"s"}, map[string][]rerun{"s": {changed}}, false)
	if err == nil || !strings.Contains(err.Error(), "violation, but consistent without s") {
		t.Errorf("the error is %v", err)
	}
}
