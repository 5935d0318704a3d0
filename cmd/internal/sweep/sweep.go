package sweep

// This file carries out a sweep: it lists the runs, leaves out those that cannot test anything, and hands the
// rest to the test harness on this machine, or to a scheduler.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/run"
	"pinyon/harness"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// Run carries out the sweep, or this process's shard of it. Options.Place, which determines that shard and its
// directory, must have been called. An unfinished sweep in opts.Out is resumed. The error
// carries the exit status.
func Run(ctx context.Context, console *cli.Console, opts *Options) error {
	if err := cmp.Or(opts.validateLoad(), opts.validateTimeLimit()); err != nil {
		return err
	}
	if opts.On == "kubernetes" {
		return printKubernetesJob(ctx, console, opts)
	}
	if err := resolveStores(ctx, console, opts); err != nil {
		return err
	}
	all, err := opts.cases()
	if err != nil {
		return err
	}
	opts.fileHashes = opts.hashFiles()
	campaign := newCampaign(console, opts)
	chooseCases := runnableCases
	if opts.TimeLimit > 0 {
		chooseCases = runnableInTime
	}
	cases, err := chooseCases(console, opts, campaign, opts.ownShard.ownCases(all))
	if err != nil {
		return err
	}
	if opts.On == "slurm" {
		return sweepOnSlurm(ctx, console, opts, all, cases)
	}
	return sweepHere(ctx, console, opts, campaign, opts.sweepID(all), cases)
}

// sweepHere carries out the cases on this machine, and reports their results. id is that of the whole sweep.
func sweepHere(
	ctx context.Context, console *cli.Console, opts *Options, campaign *harness.Campaign, id string,
	cases []harness.Case,
) error {
	total := len(cases) // for messages; 0 if the time limit decides
	if opts.TimeLimit > 0 {
		// In this order, every store and profile has had its turn whenever the time is up.
		slices.SortStableFunc(cases, func(a, b harness.Case) int { return cmp.Compare(a.Seed, b.Seed) })
		total = 0
	}
	unlock, err := lockDir(ctx, console, opts.Out)
	if err != nil {
		return err
	}
	defer unlock()
	if err := startOverIfFinished(console, opts.Out, opts.ownShard, cases); err != nil {
		return err
	}
	// recordPlan prepares the directory, and counts the cases that an earlier command has finished.
	finished, err := recordPlan(console, opts, id, cases)
	if err != nil {
		return err
	}
	sayReused(console, opts.Out, finished, cmp.Or(total, finished))
	if total > 0 && opts.Seeds == "" && slices.ContainsFunc(cases, isSwarm) {
		console.Say("trying %s; press Ctrl-C to stop and see the findings so far, or set --time-limit",
			phrase.Count(total, "run"))
	}
	dataKept := keptData{}
	pace := pace{began: time.Now(), reused: finished, parallel: opts.Parallel, limit: opts.TimeLimit}
	runCtx, stopRuns := context.WithCancel(ctx)
	defer stopRuns()
	markOutputs := sync.OnceFunc(func() { opts.markOutputs(console) })
	campaign.Done = func(r harness.CaseResult) { // called after each new run
		markOutputs()
		if console.ModelErr() != nil { // no further run could be checked
			stopRuns()
		}
		finished++
		if r.Bundle != "" {
			saveRunYAML(console, opts, r)
			if isSwarm(r.Case) && !opts.KeepData {
				dataKept.limit(console, r)
			}
		}
		sayResult(console, finished, total, r, pace.remaining(time.Now(), finished, len(cases)))
	}
	results, err := campaign.Run(runCtx, cases)
	err = cmp.Or(console.ModelErr(), err)
	if opts.TimeLimit > 0 {
		reached, planErr := dropUnreached(opts.Out, results, err != nil || ctx.Err() != nil)
		if planErr == nil {
			cases = reached
		}
		err = errors.Join(err, planErr)
	}
	if opts.StrictFsync && len(results) > 0 && !slices.ContainsFunc(results, hasPowerFailure) {
		console.Say("--strict-fsync had no effect, because no run had a power failure; add power to --faults")
	}
	saveSweepReport(ctx, console, opts.Out)
	// After an interrupt or an error, some cases have no result. unplannedMissing takes only their number.
	recorded := &recordedSweeps{results: results, unplannedMissing: len(cases) - len(results)}
	status := printResults(console, recorded, opts.Expect)
	if err != nil {
		err = fmt.Errorf("%w; once that is fixed, the same command resumes the sweep", err)
		return &cli.Status{Code: cli.ExitFailure, Err: err}
	}
	if opts.Shrink {
		shrinkFirstViolations(ctx, console, opts, cases, results)
		shrinkFindings(ctx, console, opts, cases, results)
	}
	// A scheduler knows only the exit status of a task. Kubernetes takes that of a violation to mean that the shard is
	// finished, and would not replace the pod. The violation stays in the results, where "pinyon merge" finds it.
	if opts.Shard == "auto" && ctx.Err() != nil && !recorded.isComplete() {
		return &cli.Status{Code: cli.ExitUnknown}
	}
	return status
}

// hasPowerFailure reports whether a run had a power failure among its faults.
func hasPowerFailure(r harness.CaseResult) bool {
	return slices.ContainsFunc(r.Effects, func(f harness.FaultCount) bool { return f.Kind.CutsPower() })
}

// validateLoad refuses numbers that "pinyon run" would refuse, and parses the mix of operations.
func (opts *Options) validateLoad() (err error) {
	if err := run.ValidateLoad(opts.SharedFlags); err != nil {
		return err
	}
	if opts.Mix != "" {
		if opts.parsedMix, err = harness.ParseMix(opts.Mix); err != nil {
			return cli.Usagef("--mix: %v", err)
		}
	}
	return nil
}

// newCampaign configures the test harness for the runs of the sweep.
func newCampaign(console *cli.Console, opts *Options) *harness.Campaign {
	each := opts.CommonConfig()
	each.Rate = cmp.Or(opts.Rate, math.Inf(1)) // to the harness, 0 would mean the store's default
	each.Mix = opts.parsedMix
	each.PrivateNetwork = opts.privateNetwork
	each.Upgrades = opts.upgradePaths
	each.Level = opts.stalenessLevel()
	each.Oracles = opts.harnessOracles()
	return &harness.Campaign{
		Dir:          opts.Out,
		Parallel:     opts.Parallel,
		Budget:       cli.TimeLimit(opts.Budget),
		KeepData:     opts.KeepData,
		Require:      opts.Require,
		Allow:        opts.Allow,
		TimeLimit:    opts.TimeLimit,
		ModelCommand: opts.modelProgram,
		Each:         each,

		Draw: func(ctx context.Context, c harness.Case) (*harness.Draw, error) { return opts.draw(ctx, console, c) },
		Open: func(ctx context.Context, c harness.Case) (harness.Target, error) { return opts.opener(console, c)(ctx) },
		// Kept is called for each run whose directory stays.
		Kept: func(c harness.Case, r *pinyon.Result) { saveRunReport(console, opts, c, r) },
	}
}

// runnableCases leaves out the cases that could test nothing, and says so. A sweep combines every store with
// every profile, so some faults cannot affect their store, and some need a feature that the store or this
// machine lacks. The latter is an error if the user named the profile, rather than "all".
func runnableCases(
	console *cli.Console, opts *Options, campaign *harness.Campaign, cases []harness.Case,
) (runnable []harness.Case, err error) {
	var reasons []string        // each once, in the order of the cases
	skipped := map[string]int{} // the number of cases, by reason
	for i, c := range cases {
		if isOnlySwarm(c) { // it draws only what suits the store
			if opts.MovingClients != nil && (i == 0 || cases[i-1].Store != c.Store) {
				if err := campaign.VainOn(opts.resolvedStores[c.Store].closedTarget, c); errors.Is(err, harness.ErrCannotMove) {
					return nil, cli.Usagef("%v", err)
				}
			}
			runnable = append(runnable, c)
			continue
		}
		// VainOn returns harness.ErrVain if the run would be vacuous, whatever the store does. It needs only the store's
		// claim, which closedTarget still has from the time when resolveStores opened and closed the store.
		obstacle := campaign.VainOn(opts.resolvedStores[c.Store].closedTarget, c)
		switch unsupported := errors.Is(obstacle, errors.ErrUnsupported); {
		case unsupported && slices.Contains(opts.Faults, c.Faults):
			return nil, cli.Usagef("--faults %s: %v", c.Faults, obstacle)
		case errors.Is(obstacle, harness.ErrCannotMove):
			return nil, cli.Usagef("%v", obstacle)
		case !unsupported && !errors.Is(obstacle, harness.ErrVain): // the run itself will report any other error
			runnable = append(runnable, c)
			continue
		}
		reason := fmt.Sprintf("%s under %s: %v", c.Store, c.Faults, obstacle)
		skipped[reason]++
		reasons = algo.AppendNew(reasons, reason)
	}
	// One of several shards must go on to write its empty plan, or a merge would report the shard as missing.
	if len(runnable) == 0 && len(reasons) > 0 && opts.ownShard.count <= 1 {
		return nil, cli.Usagef("%s", strings.Join(reasons, "\n"))
	}
	for _, reason := range reasons {
		console.Say("skipping %s of %s", phrase.Count(skipped[reason], "run"), reason)
	}
	return runnable, nil
}
