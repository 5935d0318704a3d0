package rundir

import (
	"os"
	"path/filepath"
	"testing"

	"pinyon/consistency/report"
	"pinyon/engine/spec"
	"pinyon/harness/internal/harnesstest"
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
			harnesstest.Must(t, os.WriteFile(filepath.Join(dir, name), nil, 0o644))
		}
		run, err := ReadSummary(dir)
		harnesstest.Must(t, err)
		if got, _ := run.Verdict(&spec.Verdict{Kind: spec.Consistent}); got != c.want {
			t.Errorf("with the files %v, the verdict is %s, want %s", c.files, got, c.want)
		}
	}
}
