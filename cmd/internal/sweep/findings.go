package sweep

// This file groups the failed runs of a sweep into findings, so that many failing seeds read as a few bugs.
//
// Runs with different symptoms are different findings. But two bugs can have one symptom, and one bug strikes after
// many different schedules, so neither the symptom nor the list of faults identifies a bug. What tells bugs apart is
// that each needs its own faults. The runs that passed show how common each fault is by chance. If a fault came before
// clearly more of the failures than that, the failures with it are separated from those without it, and both parts are
// examined again. This follows Liblit et al., "Scalable Statistical Bug Isolation", 2005, with Fisher's exact test.

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/run"
	"pinyon/consistency/report"
	"pinyon/harness"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// splitBelow is the p-value below which a fault splits a group of failures. A dozen faults are tried on each group,
// so a larger value would often split one by chance.
const splitBelow = 0.005

// significantBelow is the p-value below which a finding says that its runs share a fault or a setting for a reason. A
// few runs share several of them by chance.
const significantBelow = 0.01

// failureRanks lists the verdicts of failed runs, the most severe first.
var failureRanks = []report.Outcome{report.Violation, report.Crashed, report.Unavailable}

// sample is a run as the grouping sees it.
type sample struct {
	result   *harness.CaseResult
	faults   []string // sorted, each once
	settings []string // that were drawn, as flags
}

// newSample describes a run by its settings and the given faults. A fault that waited for an event, such as "kill on
// fsync", also counts as the plain fault.
func newSample(result *harness.CaseResult, applied []string) sample {
	s := sample{result: result, settings: run.CommandLineOf(result.Drawn)}
	for _, fault := range applied {
		plain, _, _ := strings.Cut(fault, " on ")
		s.faults = append(s.faults, fault, plain)
	}
	slices.Sort(s.faults)
	s.faults = slices.Compact(s.faults)
	return s
}

func faultsOf(s sample) []string   { return s.faults }
func settingsOf(s sample) []string { return s.settings }

// findingsOf groups the failed runs among the results, whose order does not matter. The most severe verdict comes
// first, and within it the largest finding. Results from earlier releases have no symptom, and are in no finding.
func findingsOf(results []harness.CaseResult) (findings []report.SweepFinding) {
	type subject struct{ store, bug string }
	type failure struct {
		subject
		verdict report.Outcome
		symptom string
	}
	passed := map[subject][]*harness.CaseResult{}
	failed := map[failure][]sample{}
	sorted := algo.SortedFunc(results, func(a, b harness.CaseResult) int {
		if order := compareResults(a, b); order != 0 {
			return order
		}
		return cmp.Compare(a.Name(), b.Name())
	})
	for i := range sorted {
		r := &sorted[i]
		tested := subject{store: r.Store, bug: r.Bug}
		if r.Passed() {
			passed[tested] = append(passed[tested], r)
		} else if r.Symptom != "" {
			key := failure{subject: tested, verdict: r.Verdict, symptom: r.Symptom}
			failed[key] = append(failed[key], newSample(r, r.Applied))
		}
	}
	for key, failures := range failed {
		for _, group := range splitByFaults(failures, controlsFor(failures, passed[key.subject])) {
			finding := describeFinding(group)
			compareWithPasses(&finding, passed[key.subject])
			findings = append(findings, finding)
		}
	}
	slices.SortFunc(findings, func(a, b report.SweepFinding) int {
		return cmp.Or(
			slices.Index(failureRanks, a.Verdict)-slices.Index(failureRanks, b.Verdict),
			len(b.Runs)-len(a.Runs),
			cmp.Compare(a.Title, b.Title),
			cmp.Compare(a.Shortest, b.Shortest))
	})
	return findings
}

// controlsFor makes passing runs comparable to the failures. The faults of a failure end where it failed, so each
// passing run keeps only as many of its faults as one of the failures has.
func controlsFor(failures []sample, passed []*harness.CaseResult) (controls []sample) {
	for i, r := range passed {
		length := len(failures[i%len(failures)].result.Applied)
		controls = append(controls, newSample(r, r.Applied[:min(length, len(r.Applied))]))
	}
	return controls
}

// splitByFaults divides failures with one symptom into groups, as the top of this file describes.
func splitByFaults(failures, controls []sample) [][]sample {
	// A run that lacks something that all the failures have may have passed for that reason alone.
	for _, traits := range []func(sample) []string{faultsOf, settingsOf} {
		for _, trait := range sharedBy(failures, traits) {
			controls, _ = partitionBy(controls, traits, trait)
		}
	}
	inFailures := countFaults(failures)
	inControls := countFaults(controls)
	best := ""
	bestChance := splitBelow
	for _, fault := range algo.SortedKeys(inFailures) {
		if inFailures[fault] == len(failures) {
			continue
		}
		chance := chanceOfAtLeast(inFailures[fault], len(failures), inControls[fault], len(controls))
		if chance < bestChance {
			best = fault
			bestChance = chance
		}
	}
	if best == "" {
		return [][]sample{failures}
	}
	failuresWith, failuresWithout := partitionBy(failures, faultsOf, best)
	controlsWith, controlsWithout := partitionBy(controls, faultsOf, best)
	return append(splitByFaults(failuresWith, controlsWith), splitByFaults(failuresWithout, controlsWithout)...)
}

// sharedBy returns the traits that all the samples have. There must be a sample.
func sharedBy(samples []sample, traits func(sample) []string) []string {
	return algo.Filter(traits(samples[0]), func(trait string) bool {
		return algo.All(samples, func(s sample) bool { return slices.Contains(traits(s), trait) })
	})
}

// partitionBy separates the samples that have a trait from the others.
func partitionBy(samples []sample, traits func(sample) []string, trait string) (with, without []sample) {
	for _, s := range samples {
		if slices.Contains(traits(s), trait) {
			with = append(with, s)
		} else {
			without = append(without, s)
		}
	}
	return with, without
}

// countFaults returns for each fault how many of the samples have it.
func countFaults(samples []sample) map[string]int {
	counts := map[string]int{}
	for _, s := range samples {
		for _, fault := range s.faults {
			counts[fault]++
		}
	}
	return counts
}

// chanceOfAtLeast is the one-sided p-value of Fisher's exact test. A fault was in failedWith of the failed runs and in
// passedWith of the passed ones. The result is the chance that it would be in at least as many failed runs if it had
// nothing to do with failing.
func chanceOfAtLeast(failedWith, failed, passedWith, passed int) (chance float64) {
	with := failedWith + passedWith
	for k := failedWith; k <= min(failed, with); k++ {
		chance += math.Exp(logChoose(failed, k) + logChoose(passed, with-k) - logChoose(failed+passed, with))
	}
	return chance
}

// logChoose returns the logarithm of the number of ways to choose k of n things.
func logChoose(n, k int) float64 {
	logFactorial := func(n int) float64 {
		value, _ := math.Lgamma(float64(n + 1))
		return value
	}
	return logFactorial(n) - logFactorial(k) - logFactorial(n-k)
}

// describeFinding says what a group of failures has in common, and how to replay the one with the fewest faults.
func describeFinding(group []sample) report.SweepFinding {
	shortest := slices.MinFunc(group, func(a, b sample) int {
		return len(a.result.Applied) - len(b.result.Applied)
	}).result
	finding := report.SweepFinding{
		Title:    shortest.Symptom,
		Verdict:  shortest.Verdict,
		Store:    shortest.Store,
		Runs:     algo.Map(group, func(s sample) string { return s.result.Name() }),
		Settings: sharedBy(group, settingsOf),
		Shortest: shortest.Name(),
		Schedule: describeApplied(shortest.Applied),
	}
	shared := sharedBy(group, faultsOf)
	finding.Faults = algo.Filter(shared, func(fault string) bool { // "kill on fsync" makes "kill" redundant
		return !slices.ContainsFunc(shared, func(other string) bool { return strings.HasPrefix(other, fault+" on ") })
	})
	if shortest.Bundle != "" {
		replay, shrunk := run.ReplayCommand(shortest.Bundle)
		finding.Replay = replay
		finding.Schedule = cmp.Or(shrunk, finding.Schedule)
	}
	return finding
}

// compareWithPasses records how common the faults and the settings of a finding are among the runs that passed.
func compareWithPasses(finding *report.SweepFinding, passed []*harness.CaseResult) {
	passes := algo.Map(passed, func(r *harness.CaseResult) sample { return newSample(r, r.Applied) })
	finding.Passes = len(passes)
	failed := len(finding.Runs)
	add := func(names []string, traits func(sample) []string, areSettings bool) {
		for _, name := range names {
			with, _ := partitionBy(passes, traits, name)
			finding.Traits = append(finding.Traits, report.SharedTrait{
				Name:        name,
				IsSetting:   areSettings,
				Passes:      len(with),
				Significant: chanceOfAtLeast(failed, failed, len(with), len(passes)) < significantBelow,
			})
		}
	}
	add(finding.Faults, faultsOf, false)
	add(finding.Settings, settingsOf, true)
}

// describeApplied lists faults in the order of their first appearance, as in "compact (3 times), kill".
func describeApplied(applied []string) string {
	var parts []string
	for _, fault := range algo.AppendNew(nil, applied...) {
		if n := algo.Count(applied, func(other string) bool { return other == fault }); n > 1 {
			fault += fmt.Sprintf(" (%d times)", n)
		}
		parts = append(parts, fault)
	}
	return cmp.Or(strings.Join(parts, ", "), "no faults")
}

// printFindings prints a paragraph for each finding.
func printFindings(console *cli.Console, findings []report.SweepFinding) {
	for i, f := range findings {
		title := f.Title
		if f.Verdict != report.Violation {
			title = string(f.Verdict) + ": " + title
		}
		console.Print("\n")
		console.PrintLine("%-10s %s, in %s of %s", fmt.Sprint("finding ", i+1), title,
			phrase.Count(len(f.Runs), "run"), f.Store)
		faults, settings, others := f.InCommon()
		for _, row := range [][2]string{{"all after", faults}, {"all with", settings}, {"in common", others}} {
			if row[1] != "" {
				console.PrintLine("  %-10s %s", row[0], row[1])
			}
		}
		console.PrintLine("  shortest   %s: %s", f.Shortest, f.Schedule)
		if f.Replay != "" {
			console.PrintLine("  replay     %s", f.Replay)
		}
	}
	if len(findings) > 0 {
		console.Print("\n")
	}
}
