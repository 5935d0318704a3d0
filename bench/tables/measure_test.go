//go:build linux

package main

import (
	"testing"

	"pinyon/bench/usage"
)

func TestUndecidedCheckRunsTwiceAndWrongVerdictFails(t *testing.T) {
	runs := 0
	cost := usage.Cost{Verdict: "unknown", CPU: 5, Wall: 3.1}
	r := row{verdict: "consistent", checks: []check{func(string) (usage.Cost, error) {
		runs++
		return cost, nil
	}}}
	if _, err := r.measure(""); err == nil {
		t.Error("a row without a rival stayed undecided, and got a figure")
	}
	runs = 0
	r.checks = append(r.checks, func(string) (usage.Cost, error) { return usage.Cost{Verdict: "consistent"}, nil })
	if figures, err := r.measure(""); err != nil || runs != 2 || figures[0].time() != "undecided after 3 s" {
		t.Errorf("got %v, %v after %d runs", figures, err, runs)
	}
	cost.Verdict = "violation"
	if _, err := r.measure(""); err == nil {
		t.Error("a wrong verdict got a figure")
	}
}

func TestStrayTimeoutGetsNoFigure(t *testing.T) {
	passes := func(string) (usage.Cost, error) { return usage.Cost{Verdict: "consistent"}, nil }
	for stray := 1; stray <= minTurns; stray++ {
		runs := 0
		r := row{verdict: "consistent", checks: []check{passes, func(dir string) (usage.Cost, error) {
			runs++
			if runs == stray {
				return usage.Cost{Verdict: "unknown"}, nil
			}
			return passes(dir)
		}}}
		if figures, err := r.measure(""); err == nil {
			t.Errorf("a timeout in run %d gave %v", stray, figures)
		}
	}
}

func TestFiguresMoveOnlyBeyondTheNoise(t *testing.T) {
	for f, want := range map[figure]bool{
		{Seconds: 3.3, MB: 90}:        false,
		{Seconds: 1, MB: 100}:         true,
		{Seconds: 3, MB: 300}:         true,
		{Seconds: 3, Undecided: true}: true,
	} {
		if text, moved := f.compare(figure{Seconds: 3, MB: 100}, true); moved != want {
			t.Errorf("%s: moved is %v", text, moved)
		}
	}
}
