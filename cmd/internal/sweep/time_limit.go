package sweep

// This file implements --time-limit, with which a sweep takes one seed after another until the time is up. The runs
// that it did not reach are not missing, so it removes them from its plan when it ends.

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"pinyon/cmd/internal/cli"
	"pinyon/harness"
	"pinyon/internal/algo"
	"pinyon/internal/output"
)

const (
	// runsWithinTimeLimit is how many runs a sweep with a time limit plans if the user gives no seeds. A small machine
	// needs a day for them.
	runsWithinTimeLimit = 20_000
	// seedsExaminedFirst is how many seeds of each store and profile such a sweep examines before it begins.
	seedsExaminedFirst = 10
	// swarmSeeds are the default seeds of a sweep with the profile swarm. Each seed tries only a few faults and
	// settings, so it takes hundreds to try most pairs of them.
	swarmSeeds = "1-300"
)

// validateTimeLimit refuses a time limit that is negative, or that a scheduler's tasks could not share.
func (opts *Options) validateTimeLimit() error {
	switch {
	case opts.TimeLimit < 0:
		return cli.Usagef("--time-limit %s: must be positive, e.g. 1h", opts.TimeLimit)
	case opts.TimeLimit > 0 && opts.On != "":
		return cli.Usagef("--time-limit cannot be used with --on, whose shards begin at different times; use --seeds")
	}
	return nil
}

// seedRange returns the value of --seeds, or the default that suits the other flags.
func (opts *Options) seedRange(runsPerSeed int) string {
	switch {
	case opts.Seeds != "":
		return opts.Seeds
	case opts.TimeLimit > 0:
		return fmt.Sprint("1-", max(1, runsWithinTimeLimit/max(1, runsPerSeed)))
	case slices.ContainsFunc(opts.Faults, harness.IsSwarm):
		return swarmSeeds
	}
	return "1-10"
}

// runnableInTime is runnableCases for a sweep that will reach only some of its cases. To examine a case takes
// milliseconds, so it examines only the first seeds of each store and profile now. If none of those can test anything,
// it leaves out the others too. Otherwise it sets campaign.Skip, which examines each when its turn has come.
func runnableInTime(
	console *cli.Console, opts *Options, campaign *harness.Campaign, cases []harness.Case,
) ([]harness.Case, error) {
	cellOf := func(c harness.Case) [2]string { return [2]string{c.Store, c.Faults} }
	var first, later []harness.Case
	seen := map[[2]string]int{}
	for _, c := range cases {
		seen[cellOf(c)]++
		if seen[cellOf(c)] <= seedsExaminedFirst {
			first = append(first, c)
		} else {
			later = append(later, c)
		}
	}
	runnable, err := runnableCases(console, opts, campaign, first)
	if err != nil {
		return nil, err
	}
	testsSomething := algo.SetOf(runnable, cellOf)
	campaign.Skip = func(c harness.Case) bool {
		if isOnlySwarm(c) { // it draws only what suits the store
			return false
		}
		obstacle := campaign.VainOn(opts.resolvedStores[c.Store].closedTarget, c)
		return errors.Is(obstacle, harness.ErrVain) || errors.Is(obstacle, errors.ErrUnsupported)
	}
	later = slices.DeleteFunc(later, func(c harness.Case) bool { return !testsSomething[cellOf(c)] })
	return append(runnable, later...), nil
}

// dropUnreached removes from the plan in dir the cases without a result, and returns the rest. If the sweep was cut
// short before its time was up, one such case stays, so that the sweep does not count as complete.
func dropUnreached(
	dir string, results []harness.CaseResult, cutShort bool,
) ([]harness.Case, error) {
	path := filepath.Join(dir, plannedFile)
	var plan sweepPlan
	if err := cli.ReadJSON(path, &plan); err != nil {
		return nil, err
	}
	hasResult := algo.SetOf(results, harness.CaseResult.Name)
	var kept []harness.Case
	for _, c := range plan.Cases {
		if hasResult[c.Name()] {
			kept = append(kept, c)
		} else if cutShort {
			kept = append(kept, c)
			cutShort = false
		}
	}
	plan.Cases = kept
	return kept, saveJSON(path, output.SweepPlan, plan)
}
