package runfacts

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
)

func TestReadSummaryOfADirectoryWithoutOne(t *testing.T) {
	for _, c := range []struct {
		files []string       // all are empty
		want  report.Outcome // the verdict, if the history is consistent
	}{
		{[]string{"schedule.jsonl", "faults.jsonl"}, "consistent"},
		{[]string{"schedule.jsonl"}, "unknown"},
		{[]string{SummaryFile}, report.Failed},
		{[]string{"schedule.jsonl", "faults.jsonl", summaryLostFile}, report.Failed},
	} {
		dir := t.TempDir()
		for _, name := range c.files {
			must(t, os.WriteFile(filepath.Join(dir, name), nil, 0o644))
		}
		run, err := ReadSummary(dir)
		must(t, err)
		if got, _ := run.Verdict(&spec.Verdict{Kind: spec.Consistent}); got != c.want {
			t.Errorf("with the files %v, the verdict is %s, want %s", c.files, got, c.want)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestRunThatHasLostSomethingIsNoPass(t *testing.T) {
	const statistics = `{"statistics": {"operations": [{"name": "get", "ok": 1, "failed": 1}]}}`
	for _, c := range []struct {
		file, text string
		lines      int    // of the history
		want       string // in the reason for the verdict unknown; "" for a pass
	}{
		{SummaryFile, `{"history_lines": 5}`, 5, ""},
		{SummaryFile, `{"history_lines": 5}`, 4, "it has 4, but the run recorded at least 5"},
		{SummaryFile, statistics, 5, ""},
		{SummaryFile, statistics, 4, "has lost lines"},
		{VerdictFile, `{"files": [{"verdict": "consistent", "counts": {"ok": 2}}]}`, 5, ""},
		{VerdictFile, `{"files": [{"verdict": "consistent", "counts": {"ok": 2}}]}`, 4, "has lost lines"},
		{VerdictFile, `{"files": [{"verdict": "crash"}]}`, 5, "has no summary.json, and its verdict.json says crash"},
	} {
		dir := t.TempDir()
		must(t, os.WriteFile(filepath.Join(dir, c.file), []byte(c.text), 0o644))
		must(t, os.WriteFile(filepath.Join(dir, "history.jsonl"), []byte(strings.Repeat("{}\n", c.lines)), 0o644))
		run, err := ReadSummary(dir)
		must(t, err)
		verdict, why := run.Verdict(&spec.Verdict{Kind: spec.Consistent})
		if (verdict == report.Consistent) != (c.want == "") || !strings.Contains(why, c.want) {
			t.Errorf("%s with %d lines: %s (%s)", c.text, c.lines, verdict, why)
		}
	}
}
