package cmd

// This file defines "pinyon run" and its help. Package run has the work, and also the flags, because a run
// records them in its directory and reads them back to be repeated.

import (
	"github.com/spf13/cobra"

	"pinyon/cmd/internal/run"
)

func (a *app) runCommand() *cobra.Command {
	f := &run.Flags{}
	cmd := &cobra.Command{
		Use:   "run [RUN]",
		Short: "Run a store under faults, and check what its clients saw",
		Example: `  pinyon run --store kvraft --faults isolate-leader
  pinyon run --store etcd --faults halves
  pinyon run --store etcd --workload watch --faults kill,halves
  pinyon run --store etcd --faults swarm --seed 7              # the seed chooses faults and settings
  pinyon run --store kvsplit --faults halves --seed 7 --expect violation
  pinyon run --store kvfollower --option t=200ms --max-staleness 200ms --staleness
  pinyon run --cluster my-store.yaml --faults chaos            # any server, from a cluster file
  pinyon run --target "my-adapter --port 0" --faults chaos     # any store, through an adapter
  pinyon run --url etcd://db1:2379 --url etcd://db2:2379       # a store that is already running
  pinyon run --store kvraft --faults chaos --duration 0        # until Ctrl-C or a violation
  pinyon run runs/latest                                       # repeat a run
  pinyon run runs/latest --server ./etcd-new --repeat 10       # does it fail with another release?`,
		Long: `Starts a store, applies load and faults, and records what the clients see. It
then checks that history against the store's claim: the consistency level that
the store promises. Each run is saved in its own directory under --out.

A run also fails if a node exits by itself, or if the store does not recover
after the last fault. If faults were requested but none was verified to have
taken effect, the verdict is vacuous rather than a pass.

With --store or --target, a TCP proxy on each link injects the network faults,
unless you pass --network private.

With --cluster, a YAML file says how to start the nodes. They run on a private
network, where each has its own address. See docs/reference/cluster-files.md.

With --url, Pinyon tests a store that is already running. It writes only under a
new prefix or table, which it removes afterwards, and sends 200 operations per
second by default. The only faults are your own commands, which you list in a
YAML file. If --target names a file of HTTP requests, a mistake in it can destroy
other data, so it needs --disposable.

With --duration 0, the run is checked continuously until Ctrl-C, a violation or
a crash. Only the latest parts of the history, the faults and the logs are kept.

To repeat an earlier run with the same flags, pass its directory as RUN.`,
		// argsBesideCluster is args, but first reports a cluster file that was given without --cluster.
		Args: argsBesideCluster(cobra.MaximumNArgs(1), "at most one earlier run"),
		RunE: func(cmd *cobra.Command, earlierRun []string) error {
			return run.Main(a.Console, cmd, f, earlierRun)
		},
	}
	f.Add(cmd)
	a.completeFlags(cmd)
	return needsLinux(cmd)
}
