package sweep

// This file prints what the faults of a sweep did to its stores, as far as a user acts on it. The JSON and HTML reports
// have every kind of fault.

import (
	"time"

	"pinyon/cmd/internal/cli"
	"pinyon/consistency/report"
	"pinyon/harness"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// maxPrintedImpacts is how many kinds of fault are printed, and how many runs with errors in their logs.
const maxPrintedImpacts = 3

// printImpacts prints the kinds of fault that hurt most, and the errors in the logs of runs that passed. It prints
// nothing if there are neither.
func printImpacts(console *cli.Console, results []harness.CaseResult) {
	sweep := &report.Sweep{Runs: algo.Map(results, describeRun)}
	kinds := sweep.Impacts()
	for _, k := range kinds[:min(len(kinds), maxPrintedImpacts)] {
		if k.Harmful() {
			times := phrase.Count(k.Faults, "time")
			console.PrintLine("%-10s %s on %s, %s: %s", "impact", k.Label, k.Store, times, k.Harm())
		}
	}
	passed := algo.Filter(sweep.RunsWithLogErrors(), (*report.SweepRun).Passed) // any other run has a line already
	for _, r := range passed[:min(len(passed), maxPrintedImpacts)] {
		first := r.Statistics.LogErrors[0]
		console.PrintLine("%-10s %s  %s at %.1f s: %s", "node log", r.Name, phrase.And(first.Nodes),
			time.Duration(first.First).Seconds(), first.Message)
	}
	if more := len(passed) - maxPrintedImpacts; more > 0 {
		console.PrintLine(
			"%-10s errors were also logged in %s that passed", "node log", phrase.Count(more, "other run"))
	}
}
