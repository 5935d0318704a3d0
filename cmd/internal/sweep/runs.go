package sweep

// This file completes the directory of each run that a sweep keeps, so that it looks like one from "pinyon
// run". It adds the flags (run.yaml), the verdict and the HTML report. The user can then repeat, check or
// shrink any run of a sweep by itself.

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/run"
	"pinyon/consistency/report"
	"pinyon/harness"
)

// runFlags returns the flags, each NAME=VALUE, with which "pinyon run" repeats a case.
func (opts *Options) runFlags(c harness.Case) (flags []string) {
	add := func(name string, value any, applies bool) {
		if applies {
			flags = append(flags, fmt.Sprint(name, "=", value))
		}
	}
	addEach := func(name string, values []string) {
		for _, value := range values {
			add(name, value, true)
		}
	}
	add("store", c.Store, opts.Adapter == "" && opts.Cluster == "")
	add("cluster", opts.Cluster, opts.Cluster != "")
	add("network", opts.Network, opts.Network != "")
	add("target", opts.Adapter, opts.Adapter != "")
	add("server", opts.Server, opts.Server != "")
	addEach("server", opts.Upgrades)
	add("workload", opts.Workload, opts.Workload != "")
	add("bug", c.Bug, c.Bug != "")
	add("faults", c.Faults, true)
	add("seed", c.Seed, true)
	add("nodes", opts.Nodes, opts.Nodes != 0)
	add("clients", c.Clients, c.Clients != 0)
	add("keys", c.Keys, c.Keys != 0)
	add("rate", cmp.Or(c.Rate, opts.Rate), true) // a case has a rate or duration only where its store needs its own
	add("duration", cmp.Or(c.Duration, opts.Duration), true)
	add("timeout", opts.Timeout, opts.Timeout != 0)
	add("mix", opts.Mix, opts.Mix != "")
	addEach("option", cli.FormatPairs(c.Options))
	add("level", c.Level, c.Level != "")
	add("oracle", "none", c.Level != "" && opts.Oracles == nil) // in a sweep, --level turns off the claim's oracles
	isOnlyProgram := opts.modelProgram != "" && !strings.Contains(opts.Model, "=")
	add("model", opts.Model, opts.Model != "" && !isOnlyProgram)
	add("model-command", opts.ModelCommand, opts.ModelCommand != "")
	addEach("oracle", opts.Oracles)
	addEach("max-staleness", opts.MaxStaleness)
	addEach("require", opts.Require)
	addEach("allow", slices.Concat(opts.Allow, opts.clusterAllows))
	add("strict-fsync", true, opts.StrictFsync)
	add("allow-crashes", true, opts.AllowCrashes)
	add("recover-within", opts.RecoverWithin, opts.RecoverWithin != 0)
	add("pending-expires", max(0, opts.PendingExpires), opts.PendingExpires != 0)
	add("allow-unavailable", true, opts.AllowUnavailable)
	add("converge", true, opts.Converge)
	if opts.Durable != nil {
		add("durable", *opts.Durable, true)
	}
	if opts.MovingClients != nil {
		add("moving-clients", *opts.MovingClients, true)
	}
	add("online", true, opts.Online)
	add("budget", opts.Budget, opts.BudgetGiven)
	return run.WithDrawn(flags, c.Drawn)
}

// saveRunYAML writes the run.yaml of a run whose directory the sweep keeps.
func saveRunYAML(console *cli.Console, opts *Options, r harness.CaseResult) {
	if pinyon.IsFile(r.Level) {
		r.Level = filepath.Base(r.Level) // the run's directory has its own copy of the file
	}
	opts, err := opts.withCopiesIn(r.Bundle)
	if err == nil {
		err = run.WriteRunYAML(filepath.Join(r.Bundle, "run.yaml"), opts.runFlags(r.Case))
	}
	if err != nil {
		console.Say("%v", err)
	}
}

// saveRunReport writes the verdict.json and the HTML report of a run whose directory the sweep keeps. r is the
// result of checking the run's history.
func saveRunReport(console *cli.Console, opts *Options, c harness.Case, r *pinyon.Result) {
	result := &r.Report
	dir := filepath.Dir(r.Report.Path)
	o := pinyon.Options{Require: opts.Require, Allow: slices.Concat(opts.Allow, opts.clusterAllows)}
	if opts.BudgetGiven {
		o.Budget = cli.TimeLimit(opts.Budget)
	}
	if slices.Contains(opts.runFlags(c), "oracle=none") { // otherwise the check might guess an oracle
		o.Oracles = []string{"none"}
	}
	result.Repeat = run.CheckCommand(console, dir, o)
	run.CompleteAdvice(result, result.Repeat)
	if err := run.SaveVerdict(console, result, dir, opts.runFlags(c)...); err != nil {
		console.Say("%v", err) // only a warning: results.jsonl has the verdict too
	}
}

// shrinkFirstViolations shrinks the first violation of each store and profile: it reruns the case with fewer
// and shorter faults, for as long as the violation still occurs. The other seeds usually show the same bug, and
// shrinking each would take minutes. A stuck replica counts as a violation here.
//
// A result may come from a directory that somebody else made. So the flags of the reruns, which can name commands,
// are taken from the user's own cases and options, and not from the results or from the run's run.yaml.
func shrinkFirstViolations(
	ctx context.Context, console *cli.Console, opts *Options, cases []harness.Case, results []harness.CaseResult,
) {
	violated := map[string]bool{}   // by the name of the run
	required := map[string]string{} // likewise: the symptom that a rerun must have, if not any violation will do
	for _, r := range results {
		violated[r.Name()] = r.Verdict == report.Violation
		if r.Symptom == report.SymptomStuck || r.Symptom == report.SymptomDiverged {
			violated[r.Name()] = true
			required[r.Name()] = r.Symptom
		}
	}
	seen := map[string]bool{}
	for _, c := range cases {
		group := c.Store + " " + c.Faults
		if violated[c.Name()] && !seen[group] && !isSwarm(c) {
			seen[group] = true
			dir := filepath.Join(opts.Out, c.Name())
			run.Shrink(ctx, console, dir, opts.runFlags(c), opts.resolvedStores[c.Store].open, required[c.Name()])
		}
	}
}
