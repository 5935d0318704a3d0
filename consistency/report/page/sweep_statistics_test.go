package page_test

import (
	"fmt"
	"strings"
	"testing"

	"pinyon/consistency/report"
	"pinyon/consistency/report/page"
)

// sweepWithFaults returns a sweep with one run for each fault.
func sweepWithFaults(faults ...report.FaultImpact) *report.Sweep {
	s := &report.Sweep{Verdict: "consistent"}
	for i, f := range faults {
		s.Runs = append(s.Runs, report.SweepRun{
			Name:       fmt.Sprint("run", i),
			Store:      "kv",
			Verdict:    "consistent",
			Statistics: &report.Statistics{Faults: []report.FaultImpact{f}},
		})
	}
	return s
}

func TestImpactsByKindOfFault(t *testing.T) {
	kinds := sweepWithFaults(
		report.FaultImpact{Label: "compact", Recovered: true},
		report.FaultImpact{Label: "compact", WritesUnavailable: 90, Overlapped: true},
		report.FaultImpact{Label: "kill", WritesUnavailable: 10, Recovery: 7, Recovered: true},
		report.FaultImpact{Label: "kill", WritesUnavailable: 50, Text: "kill all"},
		report.FaultImpact{Label: "kill", WritesUnavailable: 20, Recovery: 9},
		report.FaultImpact{Label: "pause", ReadsUnavailable: 5, Overlapped: true},
	).Impacts()
	want := []report.KindImpact{{
		Store: "kv", Label: "kill", Faults: 3, WorstFault: "kill all",
		WritesUnavailable: report.Spread{Count: 3, Median: 20, Worst: 50, WorstRun: "run3"},
		ReadsUnavailable:  report.Spread{Count: 3},
		Recovery:          report.Spread{Count: 2, Median: 9, Worst: 9, WorstRun: "run4", AtLeast: true},
	}, {
		Store: "kv", Label: "pause", Faults: 1, Overlapped: 1, Mixed: true,
		WritesUnavailable: report.Spread{Count: 1},
		ReadsUnavailable:  report.Spread{Count: 1, Median: 5, Worst: 5, WorstRun: "run5"},
	}, {
		Store: "kv", Label: "compact", Faults: 1, Overlapped: 1,
		WritesUnavailable: report.Spread{Count: 1},
		ReadsUnavailable:  report.Spread{Count: 1},
		Recovery:          report.Spread{Count: 1},
	}}
	if got, want := fmt.Sprintf("%+v", kinds), fmt.Sprintf("%+v", want); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestSweepPageShowsFindingsAndFaults(t *testing.T) {
	s := sweepWithFaults(
		report.FaultImpact{Label: "pause", ReadsUnavailable: 1e8},
		report.FaultImpact{Label: "<kill>", WritesUnavailable: 2e9},
	)
	s.Verdict = report.Unavailable
	s.Runs[1].Verdict = report.Unavailable
	s.Runs[0].Statistics.LogErrors = []report.MessageCount{{Message: "panic: <b>", Count: 1, Nodes: []string{"n2"}}}
	for range 500 { // long texts must not make the page too large
		s.Findings = append(s.Findings, report.SweepFinding{
			Title:    "no node served a write",
			Verdict:  report.Unavailable,
			Runs:     []string{"run1"},
			Shortest: "run1",
			Schedule: strings.Repeat("'", 9000),
			Replay:   strings.Repeat("'", 9000),
		})
	}
	var html strings.Builder
	if err := page.WriteSweep(&html, s, ""); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"The fault that hurt availability most was &lt;kill&gt;.",
		"No writes for up to 2\u00a0s", "No node served a write",
		"1 unavailable", "panic: &lt;b&gt;", "n2 in run0",
	} {
		if !strings.Contains(html.String(), want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}
