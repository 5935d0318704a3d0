package cmd

// This file implements "pinyon probe --cluster". It starts the store of a cluster file on a private network, probes it
// as probe.go does a running store, and stops it. The nodes' logs stay in the probe's directory.

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/probe"
	"pinyon/cmd/internal/run"
	"pinyon/cmd/internal/target"
	"pinyon/harness"
	"pinyon/harness/adapter"
)

// probeCluster probes the store of a cluster file, and saves the report in a new directory. The error carries the exit
// status.
func (a *app) probeCluster(ctx context.Context, f *probeFlags) error {
	file, err := f.LoadCluster()
	if err != nil {
		return err
	}
	if err := f.validateCluster(file); err != nil {
		return err
	}
	open, err := target.Resolve(ctx, a.Console, f.Selection, 0) // the file decides the number of nodes
	if err != nil {
		return err
	}
	config := f.config
	config.Options = file.Options()
	chosen, _ := cli.ParsePairs("--option", f.StoreOptions) // cannot fail: Resolve has parsed them too
	maps.Copy(config.Options, chosen)
	store, err := open(ctx) // it holds nothing, and so need not be closed
	if err != nil && ctx.Err() != nil {
		return cli.Failure(ctx, err)
	}
	if err != nil {
		return err
	}
	if config.Dir, err = run.NewRunDir(f.out, config.Seed); err != nil {
		return &cli.Status{Code: cli.ExitFailure, Err: err}
	}
	a.Say("starting %s in %s", file.Name(), config.Dir)
	result, err := a.startAndProbe(ctx, file, store, config, f.allow)
	if err != nil {
		return cli.Failure(ctx, err)
	}
	if err := errors.Join(a.printProbe(result, config.Dir, f.json), result.Save(config.Dir)); err != nil {
		return &cli.Status{Code: cli.ExitFailure, Err: err}
	}
	// As after a run, the nodes' data directories are kept only if there is something to investigate.
	if result.Verdict() != pinyon.Violation && result.Crashes == nil {
		if err := harness.DropData(config.Dir); err != nil {
			a.Say("%v", err)
		}
	}
	return probeStatus(result)
}

// validateCluster refuses bad flags before the store is started, as probeFlags.validate does for a URL. It also
// refuses a level in the file that the probe cannot check, and a machine that forbids a private network.
func (f *probeFlags) validateCluster(file *target.Cluster) error {
	if err := f.validate(file.Scheme()); err != nil {
		return err
	}
	// Only key-value stores are probed against their claimed level. Accepts returns an error if the probe does not
	// know the file's level. Falling back on the adapter's level could then report a violation of something that
	// the store never promised.
	if level := file.Level(); level != "" && probe.UsesClaimedLevel(file.Scheme()) &&
		probe.Accepts(file.Scheme(), level) != nil {
		return cli.Usagef("%s claims the level %s, but a probe of a key-value store knows only the built-in levels of "+
			"single operations; use pinyon run --cluster", f.Cluster, level)
	}
	_, err := run.UsesPrivateNetwork("", f.Selection) // only its error matters; "": a probe has no flag --network
	return err
}

// startAndProbe starts the nodes, probes them and stops them. The report lists the nodes that exited by themselves.
// If there is no report, the error does, since a crash is the likely cause.
func (a *app) startAndProbe(
	ctx context.Context, file *target.Cluster, store harness.Target, config probe.Config, allow []string,
) (result *probe.Report, err error) {
	cluster, err := harness.StartCluster(ctx, store, 0, config.Dir) // 0: the file decides the number of nodes
	if err != nil {
		return nil, err
	}
	defer func() { // also while a panic passes
		crashes, closeErr := cluster.Close()
		err = errors.Join(err, closeErr)
		if err == nil && result != nil {
			result.Crashes = crashes
			return
		}
		for _, crash := range crashes {
			err = errors.Join(err, fmt.Errorf("%s; see %s in %s", crash, crash.Log, config.Dir))
		}
	}()
	// Attach starts an adapter and connects it to the nodes. The workload (kind of load) that the file names is
	// meant for runs. A probe needs the operations of the adapter's default workload, as it does with a URL.
	attached, err := cluster.Attach(ctx, adapter.Config{Options: config.Options, Workload: firstWorkload(store)})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, attached.Close()) }()
	if err := attached.Create(ctx); err != nil { // creates the key prefix or table for the test data
		return nil, err
	}
	// The claim keeps the adapter's name, such as "redis", by which package probe looks up what that store promises.
	config.Store = storeToProbe(attached)
	config.MayBeSharded = true // the file's nodes may divide the keys among several primaries
	config.DeclaredLevel = file.Level()
	a.Say("probing %s for about %v", file.Name(), config.Duration)
	defer endAdapterAfterInterrupt(ctx, attached)()
	result, err = probe.Run(ctx, config)
	result.Store = file.Name()
	if ctx.Err() == nil { // after an interrupt, the adapter may have been ended on purpose
		err = errors.Join(err, attached.Err()) // a failure of the adapter
	}
	err = errors.Join(err, attached.Close()) // now, because the adapter then says what it could not check
	noteOmissions(result, attached, append(file.AlsoAllows(allow), allow...))
	if file.Level() != "" && !probe.UsesClaimedLevel(config.Scheme) {
		result.Notes = append(result.Notes, "The level in the cluster file applies to runs, and not to this probe.")
	}
	return result, err
}

// operationsEndWithin is how long the operations that are under way may still take after an interrupt.
const operationsEndWithin = time.Second

// endAdapterAfterInterrupt ends the adapter shortly after ctx, unless the returned function is called first. A probe
// waits for each operation until its timeout, so that no write arrives after the cleanup. For a store that is about to
// be thrown away, that would only keep the user waiting.
func endAdapterAfterInterrupt(ctx context.Context, attached *harness.Attached) (cancel func() bool) {
	return context.AfterFunc(ctx, func() {
		time.Sleep(operationsEndWithin)
		_ = attached.Close() // this does nothing if the probe has ended in time
	})
}

// firstWorkload returns the workload that a store's adapter has by default, or "" if it names none.
func firstWorkload(store harness.Target) string {
	if workloads := store.Claim().Workloads; len(workloads) > 0 {
		return workloads[0]
	}
	return ""
}
