package sweep

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/run"
	"pinyon/harness"
)

func TestSweepPageSaysHowToRecordAgain(t *testing.T) {
	r, err := pinyon.CheckFile(t.Context(), "../../../testdata/examples/hidden-by-time.jsonl", pinyon.Options{})
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	r.Report.Path = filepath.Join(dir, "history.jsonl")
	a := &cli.Console{Stderr: t.Output()}
	opts := &Options{SharedFlags: run.SharedFlags{Rate: 500, Duration: time.Second}}
	saveRunReport(a, opts, harness.Case{Store: "kvsplit", Faults: "halves", Seed: 3, Level: "sequential"}, r)
	page, err := os.ReadFile(filepath.Join(dir, run.PageFile))
	want := ">pinyon run --store kvsplit --faults halves --seed 3 --rate 500 --duration 1s --level sequential --oracle none<"
	if !strings.Contains(string(page), want) {
		t.Errorf("the page lacks %q: %v", want, err)
	}
}
