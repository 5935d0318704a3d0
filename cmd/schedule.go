package cmd

// This file defines "pinyon schedule", which prints the schedule that a fault profile generates for a seed:
// which faults start and end at which times. Users can edit the schedule, and replay it with "pinyon run
// --schedule". Without a profile, the command lists the profiles. With a store, it prints the schedule that
// "pinyon run" would use for that store.

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/run"
	"pinyon/faultnet"
	"pinyon/harness"
	"pinyon/internal/algo"
)

func (a *app) scheduleCommand() *cobra.Command {
	var nodes, clients int
	var duration, failover time.Duration
	var seed uint64
	var faults string
	c := &cobra.Command{
		Use:   "schedule [PROFILE]",
		Short: "Print a schedule of faults, to edit and replay with run --schedule",
		Example: `  pinyon schedule
  pinyon schedule --faults halves --seed 7 > cuts.jsonl
  pinyon run --store kvraft --schedule cuts.jsonl
  pinyon schedule --cluster my-store.yaml --faults swarm --seed 7   # as pinyon run would plan it`,
		Args:              args(cobra.MaximumNArgs(1), "at most one profile"),
		ValidArgsFunction: completeOne(run.ProfileNames, noFile),
		RunE: func(cmd *cobra.Command, names []string) error {
			forStore := slices.ContainsFunc(scheduleStoreFlags, cmd.Flags().Changed)
			if faults != "" { // --faults is another way to name the profile
				if len(names) > 0 && names[0] != faults {
					return cli.Usagef("two profiles, %s and --faults %s; specify one", names[0], faults)
				}
				// A store may have actions of its own, so only the planning of its run can validate the name.
				if err := run.CheckFaults([]string{faults}); err != nil && !forStore {
					return err
				}
				names = []string{faults}
			}
			if forStore {
				return a.printScheduleOfRun(cmd, names)
			}
			if len(names) == 0 {
				a.PrintList(algo.Map(allFaults().Profiles, namedFault.row))
				return nil
			}
			clients = cmp.Or(clients, 2*nodes)
			if nodes < 1 || clients < nodes {
				return cli.Usagef("%d clients for %d nodes: every node needs at least one", clients, nodes)
			}
			if failover < 0 || failover > time.Hour {
				return cli.Usagef("--failover %v: expected up to an hour", failover)
			}
			// Each fault is lengthened to outlast the store's failover (its recovery from a fault, such as the election
			// of a new leader). Adding a fixed number of failovers (faultnet.Failovers) to the run keeps about as many
			// faults.
			if !cmd.Flags().Changed("duration") && names[0] != "none" {
				duration += faultnet.Failovers * failover
			}
			// The topology names the nodes and the clients, whose links the faults will hit.
			s, err := faultnet.PlanFailover(names[0], seed, harness.Topology(nodes, clients), duration, failover)
			switch {
			case errors.Is(err, faultnet.ErrUnknownFault):
				return cli.Usagef("%v%s", err,
					run.SuggestProfile(names[0], run.ProfileNames(), "pinyon schedule lists them"))
			case errors.Is(err, faultnet.ErrNeedsStore):
				return cli.Usagef("%s depends on what a store declares; name one with --store, --cluster or --target",
					names[0])
			case err != nil:
				return cli.Usagef("%v", err)
			}
			return cli.Unwritten(faultnet.Encode(a.Stdout, s))
		},
	}
	c.Flags().StringVar(&faults, "faults", "", "fault profile, as for pinyon run (default: list the profiles)")
	c.Flags().IntVar(&nodes, "nodes", 3, "use N nodes")
	c.Flags().IntVar(&clients, "clients", 0, "use N clients (default: two per node)")
	c.Flags().DurationVar(&duration, "duration", 8*time.Second, "plan for a run that lasts this long")
	c.Flags().DurationVar(&failover, "failover", 0,
		"lengthen the faults and the default duration for a store that needs this long to fail over")
	c.Flags().Uint64Var(&seed, "seed", 1, "random seed")
	addScheduleStoreFlags(c.Flags())
	return c
}

// scheduleStoreFlags are the flags of "pinyon schedule" that describe a store.
var scheduleStoreFlags = []string{
	"store", "cluster", "target", "server", "option", "workload", "model", "model-command", "network",
}

// addScheduleStoreFlags defines the scheduleStoreFlags. Their values are only passed on, so no variable holds them.
func addScheduleStoreFlags(fs *pflag.FlagSet) {
	fs.String("store", "", "plan as pinyon run would for this store")
	fs.String("cluster", "", "plan as pinyon run would for this cluster file")
	fs.String("target", "", "plan as pinyon run would for this adapter program")
	fs.StringArray("server", nil, "the store's server program, as for pinyon run; repeatable")
	fs.StringArray("option", nil, "set an option of the store; repeatable")
	fs.String("workload", "", "the store's workload, as for pinyon run")
	fs.String("model", "", "the model, as for pinyon run")
	fs.String("model-command", "", cli.ModelCommandHelp)
	run.AddNetworkFlag(fs, new(string))
}

// printScheduleOfRun prints the schedule that "pinyon run" would use with the flags of cmd. faults is empty, or holds
// the value of --faults.
func (a *app) printScheduleOfRun(cmd *cobra.Command, faults []string) error {
	given := cmd.Flags().Changed
	duration, _ := cmd.Flags().GetDuration("duration")
	switch {
	case !given("store") && !given("cluster") && !given("target"):
		return cli.Usagef("--server, --option, --workload, --model, --model-command and --network need a store; " +
			"name one with --store, --cluster or --target")
	case len(faults) == 0:
		return cli.Usagef("name the faults to plan with --faults; pinyon faults lists them")
	case given("failover"):
		return cli.Usagef("--failover cannot be used with a store, which declares its own time to fail over")
	case duration <= 0:
		return cli.Usagef("--duration %v: must be positive, e.g. 8s", duration)
	}
	flags := []string{"faults=" + faults[0]}
	for _, name := range slices.Concat(scheduleStoreFlags, []string{"nodes", "clients", "duration", "seed"}) {
		if !given(name) { // the store or the seed may choose another default than this command's
			continue
		}
		for _, text := range cli.Values(cmd.Flag(name)) {
			flags = append(flags, name+"="+text)
		}
	}
	schedule, err := run.PlanSchedule(cmd.Context(), a.Console, flags)
	if err != nil {
		return err
	}
	return cli.Unwritten(faultnet.Encode(a.Stdout, *schedule))
}
