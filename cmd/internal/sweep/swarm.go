package sweep

// This file has what is particular to the runs of --faults swarm, each of which has settings of its own. They are
// drawn just before the run, so a long range of seeds costs nothing in advance.

import (
	"cmp"
	"context"
	"math"
	"path/filepath"
	"slices"
	"strings"

	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/run"
	"pinyon/cmd/internal/target"
	"pinyon/harness"
)

// isSwarm reports whether a case draws its settings.
func isSwarm(c harness.Case) bool { return harness.IsSwarm(c.Faults) }

// isOnlySwarm reports whether a case has no faults besides those that it draws.
func isOnlySwarm(c harness.Case) bool { return isSwarm(c) && !strings.Contains(c.Faults, "+") }

// draw returns the settings that a case draws, or nil if it draws none.
func (opts *Options) draw(ctx context.Context, console *cli.Console, c harness.Case) (*harness.Draw, error) {
	if !isSwarm(c) {
		return nil, nil
	}
	given := harness.Config{
		Seed:           c.Seed,
		Faults:         strings.ReplaceAll(c.Faults, "+", ","),
		Nodes:          opts.Nodes,
		Clients:        opts.Clients,
		MovingClients:  opts.MovingClients,
		Keys:           opts.Keys,
		Mix:            opts.parsedMix,
		Timeout:        opts.Timeout,
		Model:          opts.Model,
		Level:          cmp.Or(opts.Level, opts.stalenessLevel()),
		Oracles:        opts.harnessOracles(),
		Upgrades:       opts.upgradePaths,
		PrivateNetwork: opts.privateNetwork,
	}
	if opts.RateGiven {
		given.Rate = cmp.Or(opts.Rate, math.Inf(1))
	}
	if opts.DurationGiven {
		given.Duration = opts.Duration
	}
	store := opts.resolvedStores[c.Store]
	if opts.firstSwarm {
		given.Faults = run.WithFirstSwarm(given.Faults)
	}
	drawn, err := run.Draw(ctx, console, store.selection, store.closedTarget.Claim(), given)
	if err == nil && opts.firstSwarm {
		drawn.Faults = given.Faults
	}
	return drawn, err
}

// swarmVersion is recorded in the settings of a sweep. Those from the time when swarm meant swarm-1 have no version.
const swarmVersion = 2

// beganWithFirstSwarm reports whether the sweep, or another of its shards, has results from that time.
func (opts *Options) beganWithFirstSwarm() bool {
	dirs := []string{opts.Out}
	if opts.Shard == "auto" {
		dirs = expandShardDirs([]string{filepath.Dir(opts.Out)})
	}
	return slices.ContainsFunc(dirs, func(dir string) bool {
		var recorded sweepSettings
		if cli.ReadJSON(filepath.Join(dir, settingsFile), &recorded) != nil || recorded.SwarmVersion != 0 {
			return false
		}
		results, _ := harness.ReadResults(filepath.Join(dir, ResultsFile)) // prepareDir reports what is wrong with them
		return len(results) > 0
	})
}

// opener returns the function that opens the store of a case, with the settings that it drew, if any.
func (opts *Options) opener(console *cli.Console, c harness.Case) target.Opener {
	store := opts.resolvedStores[c.Store]
	if c.Drawn == nil {
		return store.open
	}
	return func(ctx context.Context) (harness.Target, error) {
		return run.OpenDrawn(ctx, console, store.selection, opts.Nodes, c.Drawn)
	}
}

// runsWithData is how many runs with the same outcome keep the data of their nodes. A real store can have hundreds of
// megabytes of it, and a sweep hundreds of failures of one bug.
const runsWithData = 3

// keptData counts the runs whose directories were kept, by store, verdict and symptom.
type keptData map[[3]string]int

// limit counts a run, and removes its nodes' data if enough others have kept theirs. Its logs and its history stay.
func (k keptData) limit(console *cli.Console, r harness.CaseResult) {
	outcome := [3]string{r.Store, string(r.Verdict), r.Symptom}
	k[outcome]++
	if k[outcome] <= runsWithData {
		return
	}
	if err := harness.DropData(r.Bundle); err != nil {
		console.Say("%v", err)
	}
}

// restoreLoad gives drawn the workload and the load of a recorded run, which an earlier release may have drawn otherwise.
// Unlike options and faults, those cannot name a command. The user's own flags still take precedence.
func (opts *Options) restoreLoad(drawn, recorded *harness.Draw) {
	hasOwnLevel := opts.Level != "" || opts.stalenessLevel() != ""
	if opts.Workload == "" && opts.Mix == "" && opts.Model == "" && opts.Oracles == nil && !hasOwnLevel {
		drawn.Workload = recorded.Workload // each of those flags suits only one workload
	}
	drawn.Nodes = zeroIf(opts.Nodes != 0, recorded.Nodes)
	drawn.Clients = zeroIf(opts.Clients != 0, recorded.Clients)
	drawn.Keys = zeroIf(opts.Keys != 0, recorded.Keys)
	drawn.Rate = zeroIf(opts.RateGiven, recorded.Rate)
	drawn.Duration = zeroIf(opts.DurationGiven, recorded.Duration)
	if drawn.Workload == recorded.Workload {
		drawn.Mix = zeroIf(opts.Mix != "", recorded.Mix)
	}
	drawn.MovingClients = zeroIf(opts.MovingClients != nil || hasOwnLevel, recorded.MovingClients)
}

func zeroIf[T any](condition bool, value T) (zero T) {
	if condition {
		return zero
	}
	return value
}

// shrinkFindings shrinks the shortest run of each finding of swarm. As in shrinkFirstViolations, the flags of the
// reruns come from the user's own cases and options, so their settings are drawn again.
func shrinkFindings(
	ctx context.Context, console *cli.Console, opts *Options, cases []harness.Case, results []harness.CaseResult,
) {
	for _, finding := range findingsOf(results) {
		i := slices.IndexFunc(cases, func(c harness.Case) bool { return c.Name() == finding.Shortest })
		if i < 0 || !isSwarm(cases[i]) || ctx.Err() != nil {
			continue
		}
		c := cases[i]
		var err error
		if c.Drawn, err = opts.draw(ctx, console, c); err != nil {
			console.Say("--shrink: %v", err)
			continue
		}
		for _, r := range results {
			if r.Name() == c.Name() && r.Drawn != nil {
				opts.restoreLoad(c.Drawn, r.Drawn)
			}
		}
		dir := filepath.Join(opts.Out, c.Name())
		run.Shrink(ctx, console, dir, opts.runFlags(c), opts.opener(console, c), finding.Title)
	}
}
