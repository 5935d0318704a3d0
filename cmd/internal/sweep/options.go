package sweep

// This file holds the options of a sweep, and derives from them the list of its runs.

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/run"
	"pinyon/consistency/report"
	"pinyon/faultnet"
	"pinyon/harness"
	"pinyon/harness/adapter"
	"pinyon/internal/phrase"
	"pinyon/kvstores/catalog"
)

// Options are the flags of "pinyon sweep". Each exported field holds the flag of the same name, unless its
// comment says otherwise. Zero numbers of nodes, clients and keys, and a zero timeout, leave the choice to the store.
type Options struct {
	// The runs are all combinations of these three.
	Stores []string // names, or "all"
	Faults []string // each a profile or an action, or several joined by "+"; or "all"
	Seeds  string   // FROM-TO, or a single seed; "": see seedRange

	run.SharedFlags
	ClusterSHA256 string // the hash of the cluster file; Run sets it, or checks it if it was given
	Shrink        bool   // afterwards, search for fewer faults that still cause a violation

	modelProgram  string   // the command line of the model program, from --model-command or the cluster file
	clusterAllows []string // the warnings that the cluster file adds to Allow

	// The sweep as a whole.
	TimeLimit time.Duration  // after which no run begins; 0: none
	Parallel  int            // how many runs at a time
	Out       string         // the directory of the sweep
	KeepData  bool           // also keep the directories of runs that pass
	Expect    report.Outcome // the verdict that exits with 0; "" means consistent
	Placement                // the flags about shards and schedulers

	// Whether the user set these flags. A default may be replaced by what a store or the machine needs.
	RateGiven, BudgetGiven, DurationGiven, ParallelGiven bool

	// Run derives these from the flags.
	firstSwarm     bool // an earlier release began the sweep, so swarm stands for swarm-1
	parsedMix      harness.Mix
	upgradePaths   []string                 // Upgrades, as absolute paths
	privateNetwork bool                     // the runs use a private network in place of the proxies
	resolvedStores map[string]resolvedStore // by the store's name
	fileHashes     fileHashes               // as the files were when this command began
	unchangedFiles fileHashes               // those that an earlier command with results has recorded
	definitions    pinyon.Definitions       // holds the model, the level and the oracles that the flags name
}

// profiles returns the names of the sweep's fault profiles, with "all" expanded.
//
// With the proxies, "all" leaves out the profiles that hit single packets. To list their runs and then skip them would
// move the other runs to different shards, and so keep a sweep that an earlier release began from being resumed.
func (opts *Options) profiles() []string {
	if !slices.Equal(opts.Faults, []string{"all"}) {
		return opts.Faults
	}
	// The profiles that depend on the store are not among these. Not every correct store survives damage to its files.
	all := phrase.Each(faultnet.Profiles(), func(p faultnet.Profile) string { return p.Name })
	return slices.DeleteFunc(all, func(profile string) bool {
		// Such a profile has the name of its only kind of fault.
		return faultnet.Kind(profile).OnPackets() && !opts.privateNetwork
	})
}

// maxRuns limits the size of a sweep, because every shard lists all runs of the sweep in memory, and a report
// holds all their results.
const maxRuns = 1_000_000

// cases validates the options and returns the runs of the whole sweep, ordered by store, profile and seed. Shards
// pick their runs by position in this list, so the order must be the same on every machine.
func (opts *Options) cases() ([]harness.Case, error) {
	if err := cmp.Or(opts.refuseSecrets(), opts.validateNames()); err != nil {
		return nil, err
	}
	storeOptions, err := cli.ParsePairs("--option", opts.StoreOptions)
	if err != nil {
		return nil, err
	}
	runsPerSeed := uint64(len(opts.Stores) * len(opts.profiles()))
	first, last, isRange := strings.Cut(opts.seedRange(int(runsPerSeed)), "-")
	if !isRange {
		last = first
	}
	// With 63 bits, neither the count nor the loop below can overflow.
	from, errFrom := strconv.ParseUint(first, 10, 63)
	to, errTo := strconv.ParseUint(last, 10, 63)
	if errors.Join(errFrom, errTo) != nil || to < from {
		return nil, cli.Usagef("--seeds %q: expected FROM-TO, such as 1-10", opts.Seeds)
	}
	seeds := to - from + 1
	if seeds > maxRuns || seeds*runsPerSeed > maxRuns {
		return nil, cli.Usagef("--seeds %s: too many seeds for %s and %s, since a sweep has at most %s runs; "+
			"split it into several sweeps, each with its own --out", opts.Seeds,
			phrase.Count(len(opts.Stores), "store"), phrase.Count(len(opts.profiles()), "fault profile"),
			phrase.Number(maxRuns))
	}
	cases := make([]harness.Case, 0, seeds*runsPerSeed)
	for _, store := range opts.Stores {
		for _, profile := range opts.profiles() {
			duration := opts.durationFor(store, profile)
			rate := opts.resolvedStores[store].rate // the store's own default; 0: opts.Rate applies
			if harness.IsSwarm(profile) {           // its runs draw both, unless the flags give them
				duration = 0
				rate = 0
			}
			for seed := from; seed <= to; seed++ {
				cases = append(cases, harness.Case{
					Store:    store,
					Bug:      opts.Bug,
					Options:  storeOptions,
					Faults:   profile,
					Seed:     seed,
					Clients:  opts.Clients,
					Keys:     opts.Keys,
					Level:    opts.Level,
					Rate:     rate,
					Duration: duration,
				})
			}
		}
	}
	// TaskArgs is set only with --on, which would start tasks that have no runs.
	if opts.TaskArgs != nil && opts.Shards > len(cases) {
		return nil, cli.Usagef("--shards %d: the sweep has only %s", opts.Shards, phrase.Count(len(cases), "run"))
	}
	return cases, nil
}

// durationFor returns the duration of a store's runs under a profile, or 0 if opts.Duration applies. The default
// duration is lengthened for a store that fails over slowly, so that several faults still fit into a run.
func (opts *Options) durationFor(store, profile string) time.Duration {
	// closedTarget can still say what the store claims. It is nil if the store was not opened, as with --on kubernetes.
	// FitDuration returns its argument, lengthened if need be.
	config := harness.Config{
		Target: opts.resolvedStores[store].closedTarget,
		Faults: strings.ReplaceAll(profile, "+", ","),
	}
	if opts.DurationGiven || config.Target == nil || config.FitDuration(opts.Duration) == opts.Duration {
		return 0
	}
	return config.FitDuration(opts.Duration)
}

// validateFaults refuses a value of --faults with a name that is neither a profile nor an action of one of the stores.
func (opts *Options) validateFaults(combination string) error {
	if pinyon.IsFile(combination) {
		return cli.Usagef("--faults %s: a sweep cannot use fault commands, because its runs execute in parallel; "+
			"use pinyon run --repeat", combination)
	}
	var claims []harness.Claim
	for _, name := range opts.Stores {
		if opened := opts.resolvedStores[name].closedTarget; opened != nil {
			claims = append(claims, opened.Claim())
		} else if store, ok := catalog.Lookup(name); ok { // --on kubernetes opens no real store
			claims = append(claims, harness.Claim{Claim: adapter.Claim{Actions: store.Actions}})
		} else if opts.Adapter != "" {
			return nil // only the adapter in the image knows its actions
		}
	}
	return run.CheckFaults(strings.Split(combination, "+"), claims...)
}

// validateNames refuses a store or a profile that is listed twice, an unknown profile or level, and an invalid
// --require. It loads the definitions into opts.definitions.
func (opts *Options) validateNames() error {
	for _, names := range [][]string{opts.Stores, opts.Faults} {
		for i, name := range names {
			if slices.Contains(names[:i], name) { // the two runs would share a directory
				return cli.Usagef("%q is listed twice", name)
			}
		}
	}
	for _, profile := range opts.profiles() {
		if err := opts.validateFaults(profile); err != nil {
			return err
		}
	}
	return opts.loadDefinitions()
}
