package cmd

// This file defines "pinyon sweep" and "pinyon merge", with their help and flags. Package sweep has the work of
// both. A sweep can be split into shards, each with a share of its runs, which a scheduler (Slurm or
// Kubernetes) runs as separate tasks. merge combines the results of shards.

import (
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/run"
	"pinyon/cmd/internal/sweep"
	"pinyon/consistency/report"
	"pinyon/internal/algo"
)

// sweepHelp is the description in "pinyon sweep --help".
const sweepHelp = `Runs every combination of store, fault profile and seed, several at a time. The
results go to the directory OUT, which --out names: results.jsonl has a line for
each run, and report.html shows them all. A run that did not pass keeps its own
directory there, which you can give to pinyon check or pinyon run.

The verdict of a sweep is violation if any run finds one, and consistent only if
every run passes. A run also fails if a node exits by itself, or the store does
not recover.

With --faults swarm, each seed chooses its own faults, workload and settings,
apart from those that you set with flags. Failed runs are grouped into findings.
Each finding comes with a command that replays its shortest run. See
docs/guides/searching-for-bugs.md.

The same command resumes a sweep that was interrupted, or whose runs could not
all be carried out. Its settings, cluster file, server and adapter must be
unchanged. A finished sweep is moved to OUT/earlier-N, and runs again.

With --on slurm, the sweep is split into shards that run as a job array. The
compute nodes must be able to reach OUT and this program. A shard that is lost
is submitted again. Ctrl-C cancels the job, and the same command resumes it.`

func (a *app) sweepCommand() *cobra.Command {
	f := &sweep.Options{}
	cmd := &cobra.Command{
		Use:   "sweep",
		Short: "Run many combinations of stores, faults and seeds",
		Example: `  pinyon sweep --store kvraft --faults halves,kill,chaos --seeds 1-30
  pinyon sweep --store kvraft --bug no-read-index --faults isolate-leader --expect violation --shrink
  pinyon sweep --store etcd --faults chaos,kill+halves --seeds 1-20
  pinyon sweep --store etcd --faults swarm --time-limit 1h
  pinyon sweep --cluster my-store.yaml --faults halves,kill,loss --seeds 1-20
  pinyon sweep --target ./my-adapter --faults all --online
  pinyon sweep --store all --faults chaos --seeds 1-100 --shard 2/4 --out sweeps/2   # then: pinyon merge sweeps/*
  pinyon sweep --store all --faults chaos --seeds 1-1000 --on slurm --shards 50 --sbatch '--time=60'`,
		Long: sweepHelp,
		// argsBesideCluster is args, but first reports a cluster file that was given without --cluster.
		Args: argsBesideCluster(cobra.NoArgs, "no arguments"),
		RunE: func(cmd *cobra.Command, _ []string) error {
			f.RateGiven = cmd.Flags().Changed("rate")
			f.BudgetGiven = cmd.Flags().Changed("budget")
			f.DurationGiven = cmd.Flags().Changed("duration")
			f.ParallelGiven = cmd.Flags().Changed("parallel")
			if cmd.Flags().Changed("seeds") && f.Seeds == "" { // as from an unset shell variable
				return cli.Usagef(`--seeds "": expected FROM-TO, such as 1-10`)
			}
			if f.On != "" { // a scheduler will run the shards
				f.TaskArgs = taskArguments(cmd)
			}
			// Place validates the flags about shards, and works out which shard this process runs.
			if err := f.Place(cmd.Flags().Changed); err != nil {
				return err
			}
			return sweep.Run(cmd.Context(), a.Console, f)
		},
	}
	fs := cmd.Flags()
	fs.SortFlags = false
	fs.StringSliceVar(&f.Stores, "store", nil,
		"the stores to test (see pinyon stores), separated by commas; "+
			"all means every correct example store")
	fs.StringVar(&f.ClusterSHA256, sweep.ClusterSHA256Flag, "", "refuse a cluster file that does not have this hash")
	fs.Lookup(sweep.ClusterSHA256Flag).Hidden = true // --on slurm passes it to the tasks
	fs.StringSliceVar(&f.Faults, "faults", []string{"none"},
		"the fault profiles to try, each in its own runs, or all (those that do not depend on the store); "+
			"+ combines profiles in one run, as in halves,kill+pause")
	f.Rate = 500
	f.Duration = 4 * time.Second
	f.SharedFlags.Add(fs)
	run.ExtendHelp(fs, "level", "; it turns off the claim's oracles")
	fs.StringVar(&f.Seeds, "seeds", "", "the range of seeds to try (default: 1-10, or 1-300 with swarm)")
	fs.DurationVar(&f.TimeLimit, "time-limit", 0,
		"start no new run after this time; without --seeds, keep trying new seeds until then, "+
			"for up to 20,000 runs")
	fs.BoolVar(&f.Shrink, "shrink", false,
		"find fewer faults that reproduce a violation: once for each store and profile, or with swarm for each finding")
	fs.IntVar(&f.Parallel, "parallel", runtime.GOMAXPROCS(0), "do N runs in parallel")
	addPlacementFlags(fs, &f.Placement)
	fs.StringVar(&f.Out, "out", "sweep", "write the results to this directory")
	fs.BoolVar(&f.KeepData, "keep-data", false, "also keep the directories of runs that pass")
	addExpectFlag(cmd, &f.Expect)
	a.completeFlags(cmd)
	return needsLinux(cmd)
}

// addPlacementFlags defines the flags that say where a sweep runs, and binds them to f.
func addPlacementFlags(fs *pflag.FlagSet, f *sweep.Placement) {
	fs.StringVar(&f.Shard, "shard", "",
		"do only every N-th run, starting with the I-th; auto takes the shard from Slurm, "+
			"Kubernetes or GitLab, and writes to OUT/shard-I-of-N")
	cli.AddChoice(fs, &f.On, "on", "",
		"run the shards on a scheduler (slurm submits a job array, kubernetes prints the manifest of a Job)",
		"slurm", "kubernetes")
	fs.IntVar(&f.Shards, "shards", 0, "split the sweep into N shards, for --on and --shard auto")
	fs.IntVar(&f.MaxRunning, "max-running", 0, "with --on, run at most N shards at a time (default: no limit)")
	fs.StringArrayVar(&f.Sbatch, "sbatch", nil,
		"options for sbatch, e.g. '--partition=short --account=lab --time=30'; repeatable")
	fs.StringVar(&f.Image, "image", "", "container image for Kubernetes, with pinyon on its PATH")
	fs.StringVar(&f.Volume, "volume", "pinyon-sweeps",
		"the ReadWriteMany PersistentVolumeClaim that holds OUT on Kubernetes")
}

// taskFlagOrder lists the flags that come first among a task's arguments. The name of a Kubernetes Job is a hash of
// those arguments, so their order must stay the same from one release to the next.
const taskFlagOrder = `store cluster cluster-sha256 bug option server target workload faults network strict-fsync
	allow-crashes recover-within allow-unavailable converge durable seeds time-limit nodes clients keys rate mix
	duration timeout level online shrink require budget`

// taskArguments returns the arguments with which a scheduler starts pinyon for each shard. They repeat the
// user's flags, except those that concern only the sweep as a whole. --shard=auto makes each task take its
// shard from the scheduler's environment. Package sweep adds --out.
func taskArguments(cmd *cobra.Command) []string {
	notForTasks := []string{"on", "max-running", "sbatch", "image", "volume", "expect", "out"}
	arguments := []string{"sweep", "--shard=auto"}
	var flags []*pflag.Flag
	for name := range strings.FieldsSeq(taskFlagOrder) {
		flags = append(flags, cmd.Flags().Lookup(name))
	}
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		flags = algo.AppendNew(flags, f)
	})
	for _, f := range flags {
		if !f.Changed || slices.Contains(notForTasks, f.Name) {
			continue
		}
		for _, v := range cli.Values(f) {
			arguments = append(arguments, "--"+f.Name+"="+v)
		}
	}
	return arguments
}

// addExpectFlag defines --expect for sweep and merge.
func addExpectFlag(cmd *cobra.Command, expect *report.Outcome) {
	cli.AddChoice(cmd.Flags(), (*string)(expect), "expect", "",
		"exit with 0 only if the whole sweep has this verdict", "consistent", "violation",
		"unknown", "vacuous")
}

func (a *app) mergeCommand() *cobra.Command {
	var expect report.Outcome
	cmd := &cobra.Command{
		Use:   "merge SWEEP...",
		Short: "Merge the results of several sweeps or shards",
		Example: `  pinyon merge sweeps/1 sweeps/2
  pinyon merge sweep   # the shards of --shard auto
  pinyon report sweeps/1 sweeps/2 --as html > sweep.html   # the same as an HTML report`,
		Args: args(cobra.MinimumNArgs(1), "at least one sweep directory"),
		RunE: func(_ *cobra.Command, dirs []string) error {
			return sweep.Merge(a.Console, dirs, expect)
		},
	}
	addExpectFlag(cmd, &expect)
	return cmd
}
