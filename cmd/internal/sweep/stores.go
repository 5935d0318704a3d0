package sweep

// This file turns the stores that a sweep names into stores that it can open. Each is opened once before any
// run starts, so that a missing server or a wrong option is reported at once, and not by every run.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/run"
	"pinyon/cmd/internal/target"
	"pinyon/harness"
	"pinyon/kvstores"
)

// resolvedStore is one store of a sweep.
type resolvedStore struct {
	open         target.Opener    // opens the store for one run
	selection    target.Selection // the flags that choose the store
	closedTarget harness.Target   // was opened once and closed; it can only say what the store claims and supports
	rate         float64          // the store's own default of operations per second; 0 if it has none, or with --rate
}

// ClusterSHA256Flag is the name of the hidden flag that sets Options.ClusterSHA256, the hash of the cluster file's
// text. With it, a task that starts later can tell that the file has changed.
const ClusterSHA256Flag = "cluster-sha256"

// resolveStores fills opts.resolvedStores, and leaves the names of the stores in opts.Stores. "all" stands for
// every example store that is meant to be correct and has the workload. The name of a store behind --target
// comes from its adapter, and with --cluster from the cluster file.
func resolveStores(ctx context.Context, console *cli.Console, opts *Options) error {
	hasUnnamedStore := opts.Adapter != "" || opts.Cluster != ""
	switch {
	case (len(opts.Stores) > 0) == hasUnnamedStore: // both or neither
		return cli.Usagef("specify one of --store NAME,... (pinyon stores lists them), --store all, " +
			"--cluster FILE or --target PROGRAM")
	case opts.Server != "" && len(opts.Stores) > 1:
		return cli.Usagef("--server applies to one store, but --store names %d", len(opts.Stores))
	case hasUnnamedStore:
		opts.Stores = []string{""} // the loop below fills in the name
	case slices.Equal(opts.Stores, []string{"all"}):
		opts.Stores = nil
		// A store's field Wrong says why it is incorrect by design, if it is.
		for _, s := range kvstores.Stores() {
			if s.Wrong == "" && (opts.Workload == "" || slices.Contains(target.ExampleWorkloads(s), opts.Workload)) {
				opts.Stores = append(opts.Stores, s.Name)
			}
		}
		if opts.Stores == nil {
			return cli.Usagef("--workload: no example store has %q%s", opts.Workload,
				cli.DidYouMean(opts.Workload, harness.Workloads(), "pinyon stores NAME lists a store's workloads"))
		}
	}
	selection, err := opts.selectStore(console)
	if err != nil {
		return err
	}
	opts.resolvedStores = map[string]resolvedStore{}
	for i, name := range opts.Stores {
		selection.Store = name
		s, err := resolveStore(ctx, console, opts, selection)
		if err != nil {
			return err
		}
		// Only a single store can have --server.
		if opts.upgradePaths, err = selection.ResolveUpgrades(); err != nil {
			return err
		}
		opts.Stores[i] = cmp.Or(name, s.closedTarget.Claim().Name, "target")
		opts.resolvedStores[opts.Stores[i]] = s
	}
	return nil
}

// selectStore returns the flags that choose a store, except for its name. It reads the cluster file, which all runs
// then share, and sets opts.ClusterSHA256 and opts.privateNetwork. It also starts the model program, if any.
func (opts *Options) selectStore(console *cli.Console) (selection target.Selection, err error) {
	selection = opts.Selection
	var file *target.Cluster
	if opts.Cluster != "" {
		if file, err = selection.LoadCluster(); err != nil {
			return selection, err
		}
		// The hash is already set in a Slurm task, which gets it from the command that submitted the sweep.
		if opts.ClusterSHA256 != "" && opts.ClusterSHA256 != file.SHA256 {
			return selection, cli.Usagef("the cluster file %s has changed since the sweep was submitted; "+
				"restore it to resume the sweep, or choose another --out", opts.Cluster)
		}
		opts.ClusterSHA256 = file.SHA256
		opts.clusterAllows = file.AlsoAllows(opts.Allow)
	}
	// With Kubernetes, the program has to exist in the image and not on this machine.
	if opts.On != "kubernetes" {
		opts.modelProgram = file.ModelCommandUnless(opts.Model, opts.ModelCommand)
		if opts.Model, err = console.StartModel(opts.Model, opts.modelProgram, false); err != nil {
			return selection, err
		}
	}
	opts.privateNetwork, err = run.UsesPrivateNetwork(opts.Network, selection)
	return selection, err
}

// resolveStore opens and closes the selected store. It also makes sure that the model, the level and the oracles of
// the store's claim exist.
func resolveStore(
	ctx context.Context, console *cli.Console, opts *Options, selection target.Selection,
) (s resolvedStore, err error) {
	if s.open, err = target.Resolve(ctx, console, selection, cmp.Or(opts.Nodes, run.DefaultNodes)); err != nil {
		return s, err
	}
	s.selection = selection
	if s.closedTarget, err = s.open(ctx); err != nil {
		return s, err
	}
	claim := s.closedTarget.Claim()
	if !opts.RateGiven {
		s.rate = claim.Rate
	}
	claimed := pinyon.Options{Model: claim.Model, Level: claim.Level, Oracles: claim.Oracles}
	if _, err = run.ResolveDefinitions(claimed); err != nil {
		err = fmt.Errorf("the claim of %s: %w", claim.Name, err)
	}
	return s, errors.Join(err, target.Close(s.closedTarget))
}
