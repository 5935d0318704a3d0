package sweep

// This file prints the results of a sweep as text, and reduces them to one verdict and exit status. It serves a
// sweep that has just ended, and "pinyon merge", which reads the results of earlier sweeps or shards from their
// directories.

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"pinyon/cmd/internal/cli"
	"pinyon/consistency/report"
	"pinyon/harness"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// Merge prints the results in the directories dirs as those of one sweep. expect is the verdict that exits with
// 0 ("" means consistent). The error carries the exit status.
func Merge(console *cli.Console, dirs []string, expect report.Outcome) error {
	recorded, err := readRecordedSweeps(dirs)
	if err != nil {
		return err
	}
	return printMerged(console, recorded, expect)
}

// printMerged is printResults, preceded by the notices that came from reading the directories.
func printMerged(console *cli.Console, recorded *recordedSweeps, expect report.Outcome) error {
	for _, n := range recorded.notices {
		console.Say("%s", n)
	}
	return printResults(console, recorded, expect)
}

// printResults prints a line for each run that did not pass, the findings, how many runs and shards are missing, and
// the count of each verdict. The error carries the exit status.
func printResults(console *cli.Console, recorded *recordedSweeps, expect report.Outcome) error {
	for _, r := range recorded.results {
		if r.Lost != nil && !strings.Contains(r.Why, r.Lost.String()) { // otherwise the run's own line has the count
			console.PrintLine("%-10s %s  %s  %s", "warning", r.Name(), r.Lost, r.Bundle)
		}
		if r.Passed() {
			for _, failure := range r.Findings().NodeFailures() { // a run passes only if these were allowed
				console.PrintLine("%-10s %s  %s  %s", "notice", r.Name(), failure.Text, r.Bundle)
			}
			continue
		}
		console.PrintLine("%-10s %s", r.Verdict, phrase.JoinNonEmpty("  ", r.Name(), reasonInOneLine(r), r.Bundle))
	}
	printImpacts(console, recorded.results)
	for _, reach := range report.ReachOf(algo.Map(recorded.results, describeRun)) {
		console.PrintLine("%-10s %s", reach.Heading(), reach.String())
	}
	printFindings(console, findingsOf(recorded.results))
	// CountWithVerb writes "1 run was" or "2 runs were".
	if n := recorded.expectedRuns() - len(recorded.results); n > 0 {
		console.Print("%d of %s not completed\n", n, cli.CountWithVerb(recorded.expectedRuns(), "run"))
	}
	if recorded.absentShards > 0 {
		console.Print("%s not found\n", cli.CountWithVerb(recorded.absentShards, "shard"))
	}
	console.Print("%s\n", summaryOf(recorded.results))
	return cli.Ending(recorded.exitCode(expect))
}

// summaryOf counts the verdicts, and the passes that tested no failover, for which a harness.Tally has no field.
func summaryOf(results []harness.CaseResult) string {
	summary := harness.TallyOf(results).String()
	noFailover := func(r harness.CaseResult) bool { return r.LeftUntested().Failover }
	if n := algo.Count(results, noFailover); n > 0 {
		summary += fmt.Sprintf("; in %s that passed, no failover was tested", phrase.Count(n, "run"))
	}
	return summary
}

// sayResult prints a progress message for the n-th of total results: the verdict, with its reason, or with the
// caveat of a pass. total is 0 if it is not known, and so is remaining, the time that the sweep still needs.
func sayResult(console *cli.Console, n, total int, r harness.CaseResult, remaining time.Duration) {
	words := string(r.Verdict)
	if r.Why != "" {
		words += " (" + reasonInOneLine(r) + ")"
	}
	if r.Drawn != nil && r.Verdict == report.Violation { // a long sweep of swarm finds many different ones
		words = string(r.Verdict) + " (" + r.Symptom + ")"
	}
	if r.Caveat != "" {
		words = string(r.Verdict) + ", but " + r.Caveat
	}
	if remaining > 0 {
		words += fmt.Sprintf("; about %v left", remaining)
	}
	progress := strings.TrimSuffix(fmt.Sprintf("%d/%d", n, total), "/0")
	console.Say("%s %s: %s", progress, r.Name(), phrase.Printable(words))
}

// reasonInOneLine returns the reason for a run's verdict, with spaces in place of its line breaks. An error can have
// several lines, as when a node did not start.
func reasonInOneLine(r harness.CaseResult) string {
	reason := r.Why
	// The reason for a crash quotes the node's log. A server that logs JSON has escaped the lines of its stack trace.
	if r.Verdict == report.Crashed {
		reason = strings.NewReplacer(`\n`, " ", `\t`, " ").Replace(reason)
	}
	return strings.Join(strings.Fields(reason), " ")
}

// has reports whether some run has this verdict.
func (s *recordedSweeps) has(verdict report.Outcome) bool {
	return slices.ContainsFunc(s.results, func(r harness.CaseResult) bool { return r.Verdict == verdict })
}

// isComplete reports whether every run of every shard has a result.
func (s *recordedSweeps) isComplete() bool {
	return len(s.results) == s.expectedRuns() && s.absentShards == 0
}

// verdict returns that of the recorded sweeps, taken as one.
func (s *recordedSweeps) verdict() report.Outcome {
	for _, worst := range []report.Outcome{report.Violation, report.Failed, report.Crashed, report.Unavailable} {
		if s.has(worst) {
			return worst
		}
	}
	switch {
	case s.has(report.Unknown) || !s.isComplete():
		return report.Unknown
	case s.has(report.Vacuous) || len(s.results) == 0:
		return report.Vacuous
	}
	return report.Consistent
}

// exitCode returns the exit status of the recorded sweeps. An expected violation does not excuse a run that could not be
// carried out.
func (s *recordedSweeps) exitCode(expect report.Outcome) int {
	if expect == report.Violation && s.has(report.Failed) {
		return report.Failed.Status(expect)
	}
	return s.verdict().Status(expect)
}
