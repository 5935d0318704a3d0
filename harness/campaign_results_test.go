package harness

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinyon/harness/internal/sweep"
	"pinyon/internal/pipeline/runfacts"
)

// refusingCampaign starts no store: each run fails at once, after it has called started.
func refusingCampaign(dir string, started func(Case)) *Campaign {
	return &Campaign{Dir: dir, Open: func(_ context.Context, k Case) (Target, error) {
		started(k)
		return nil, errors.New("refused")
	}}
}

func TestUnknownWarningCodeStartsNoRun(t *testing.T) {
	c := refusingCampaign(t.TempDir(), func(Case) { t.Error("a run started") })
	c.Require = []string{"complete"}
	c.Allow = []string{"oracle-unusd"}
	if _, err := c.Run(t.Context(), quickCases()); err == nil {
		t.Error("the code was accepted")
	}
}

func TestResumeRepeatsFailedRuns(t *testing.T) {
	var started []uint64
	c := refusingCampaign(t.TempDir(), func(k Case) { started = append(started, k.Seed) })
	cases := quickCases()
	must(t, sweep.Append(c.Dir, CaseResult{Case: cases[0], Verdict: "violation"}))
	must(t, sweep.Append(c.Dir, CaseResult{Case: cases[1], Verdict: "error", Why: "no space left on device"}))
	must(t, sweep.Append(c.Dir, CaseResult{Case: cases[2], Verdict: "error", Why: "not asked for again"}))
	_, err := c.Run(t.Context(), cases[:2])
	must(t, err)
	results, err := ReadResults(filepath.Join(c.Dir, sweep.ResultsFile))
	must(t, err)
	if !slices.Equal(started, []uint64{2}) || len(results) != 3 || results[0].Verdict != "violation" ||
		results[1].Why != "not asked for again" || results[2].Why != "refused" {
		t.Errorf("started the seeds %v, and left the results %+v", started, results)
	}
}

func TestCampaignStopsWhenResultsCannotBeSaved(t *testing.T) {
	dir := t.TempDir()
	started := 0
	c := refusingCampaign(dir, func(Case) {
		started++
		_ = os.Mkdir(filepath.Join(dir, sweep.ResultsFile), 0o755)
	})
	if _, err := c.Run(t.Context(), quickCases()); err == nil || started != 1 {
		t.Errorf("error %v after %d runs, want one after the first", err, started)
	}
}

func TestRunWithoutItsSummaryIsNoPass(t *testing.T) {
	dir := t.TempDir()
	obstacle := filepath.Join(dir, runfacts.SummaryFile)
	must(t, os.Mkdir(obstacle, 0o755))
	sum := &Summary{Notices: []string{"no link faults"}}
	if sum.save(dir, nil) == nil {
		t.Fatal("the summary was written")
	}
	if run, err := ReadRun(dir); err != nil || run.Error == "" {
		t.Errorf("without a summary: run %+v, error %v; want a run that failed", run, err)
	}
	must(t, os.Remove(obstacle))
	must(t, sum.save(dir, nil))
	if run, err := ReadRun(dir); err != nil || run.Error != "" || !slices.Equal(run.Notices().Texts(), sum.Notices) {
		t.Errorf("with a summary: run %+v, error %v; want the notice alone", run, err)
	}
}

func TestInterruptedDemoShowsTheRunsThatEnded(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	c := refusingCampaign("", func(Case) {})
	c.Done = func(CaseResult) { interrupt() }
	rows := []Row{{Store: "first", Columns: []string{"kill", "halves"}}, {Store: "second", Columns: []string{"kill"}}}
	matrix, err := Demo(ctx, c, rows, 1)
	var table strings.Builder
	must(t, matrix.Print(&table))
	if got := strings.Join(strings.Fields(table.String()), " "); err == nil || got != "store kill checked against still holds first 0/1!" {
		t.Errorf("error %v, table %q", err, got)
	}
	if _, err := Power(ctx, c, rows, 1); err == nil {
		t.Error("Power took an interrupt for its end")
	}
}
