package cmd

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"pinyon"
	"pinyon/consistency/report"
	"pinyon/consistency/report/page"
	"pinyon/harness"
)

// runPage is the name of the page in a run's folder.
const runPage = "report.html"

// aboutRun returns what a run's folder adds to its history; nothing for other paths.
// flags, each NAME=VALUE, stand in for a missing run.yaml.
func aboutRun(dir string, flags ...string) (o page.Options) {
	if filepath.Base(dir) == "history.jsonl" {
		dir = filepath.Dir(dir)
	}
	if !isFolder(dir) {
		return o
	}
	f, cmd := &runFlags{}, &cobra.Command{}
	f.add(cmd)
	for _, flag := range flags {
		if name, value, _ := strings.Cut(flag, "="); value != cmd.Flag(name).DefValue {
			_ = cmd.Flags().Set(name, value) // a sweep has accepted it
		}
	}
	if flags != nil || again(cmd, dir) == nil {
		o.Store, o.Record = cmp.Or(f.store, f.target), strings.Join(append([]string{programName, "run"}, given(cmd)...), " ")
		o.Facts = []page.Fact{{Name: "bug", Value: f.bug}, {Name: "load", Value: f.load()}}
	}
	if c := countFaults(dir); c.Planned > 0 {
		o.Facts = append(o.Facts, page.Fact{Name: "faults", Value: fmt.Sprintf("%d planned, %d verified", c.Planned, c.Verified)})
		o.Vacuous = (&harness.Summary{Faults: []harness.FaultCount{c}}).Vacuous()
	}
	return o
}

// load describes the load that the flags ask for.
func (f *runFlags) load() string {
	text := fmt.Sprintf("up to %v", f.duration)
	if f.clients > 0 {
		text = many(f.clients, "client") + " for " + text
	}
	if f.rate > 0 {
		text += fmt.Sprintf(", %g operations per second", f.rate)
	}
	if f.mix != "" {
		text += ", " + f.mix
	}
	return text
}

// countFaults counts the faults of a run; none if their record is missing or damaged.
func countFaults(dir string) (c harness.FaultCount) {
	text, _ := os.ReadFile(filepath.Join(dir, "faults.jsonl"))
	for line := range bytes.Lines(text) {
		var e harness.Evidence
		if json.Unmarshal(line, &e) != nil {
			return harness.FaultCount{}
		}
		if c.Planned++; e.Verified {
			c.Verified++
		}
	}
	return c
}

// sweepPage writes the page of a run that a sweep keeps.
func (a *app) sweepPage(f *sweepFlags, k harness.Case, r *pinyon.Result) {
	in, dir := &r.Report, filepath.Dir(r.Report.Path)
	in.Repeat = programName + " check " + report.ShellWord(dir)
	for _, q := range f.require {
		in.Repeat += " --require " + report.ShellWord(q)
	}
	if err := a.savePage(filepath.Join(dir, runPage), in, aboutRun(dir, f.runFlags(k)...)); err != nil {
		a.say("%v", err) // the verdict stands without it
	}
}
