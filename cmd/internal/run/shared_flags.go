package run

// This file defines the flags that mean the same to "pinyon run" and "pinyon sweep".

import (
	"time"

	"github.com/spf13/pflag"

	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/target"
)

// SharedFlags points at the variables in which a command keeps the shared flags. Every field must be set. The
// commands have different defaults for the nodes, the duration, the rate and the timeout, so the default of each of
// those flags is the value that its variable has already.
type SharedFlags struct {
	Cluster, Bug, Server, Target, Workload, Mix, Model, Level *string
	ModelCommand                                              *string
	Options, Upgrades, Oracles, MaxStaleness, Require, Allow  *[]string
	Nodes, Clients, Keys                                      *int
	Duration, Timeout, Budget                                 *time.Duration
	Rate                                                      *float64
	StrictFsync, AllowCrashes, Online                         *bool
	MovingClients                                             **bool // stays nil unless the flag is given
	Recovery                                                  *RecoveryFlags
}

// Add defines the flags on fs, and returns the flag --network.
func (s SharedFlags) Add(fs *pflag.FlagSet) (network *cli.Choice) {
	fs.StringVar(s.Cluster, "cluster", "", target.ClusterHelp)
	fs.StringVar(s.Bug, "bug", "", "turn on this bug in an example store (pinyon stores NAME lists its bugs)")
	fs.StringArrayVar(s.Options, "option", nil, "set an option of the store; repeatable")
	target.AddServerFlag(fs, s.Server, s.Upgrades)
	fs.StringVar(s.Target, "target", "",
		"test any other store through this adapter program, which may have arguments "+
			"(see docs/guides/writing-an-adapter.md)")
	fs.StringVar(s.Workload, "workload", "", target.WorkloadHelp)

	fs.IntVar(s.Nodes, "nodes", *s.Nodes, "use N nodes (default: 3, or the store's choice)")
	fs.IntVar(s.Clients, "clients", 0,
		"use N clients, at least one per node (default: two per node, and at least 6 with --url)")
	moving := fs.VarPF(optionalBool{s.MovingClients}, "moving-clients", "",
		"let clients move between the nodes, as behind a load balancer; --moving-clients=false keeps swarm from drawing that")
	moving.NoOptDefVal = "true"
	fs.IntVar(s.Keys, "keys", 0, "use N keys (default: 4, or the store's choice)")
	fs.DurationVar(s.Duration, "duration", *s.Duration,
		"how long to apply load in a run; the default is longer for a store that fails over slowly")
	fs.Float64Var(s.Rate, "rate", *s.Rate,
		"send N operations per second in a run; 0 for no limit; a store may have its own default")
	fs.DurationVar(s.Timeout, "timeout", *s.Timeout,
		"give up on an operation after this time, and treat its outcome as unknown (default: 1s, "+
			"or the store's choice)")
	// The help of these two states the default, so pflag must not append it.
	fs.Lookup("nodes").DefValue = "0"
	fs.Lookup("timeout").DefValue = "0s"
	fs.StringVar(s.Mix, "mix", "", "relative frequency of operations, such as get=50,put=50")

	network = AddNetworkFlag(fs)
	fs.BoolVar(s.StrictFsync, "strict-fsync", false,
		"in a power failure, keep only what POSIX promises (default: what ext4 keeps)")
	fs.BoolVar(s.AllowCrashes, "allow-crashes", false, "do not fail a run in which a node exits by itself")
	AddRecoveryFlags(fs, s.Recovery)

	fs.StringVar(s.Model, "model", "", "what the operations mean: a model's name or a YAML file (default: the store's claim)")
	fs.StringVar(s.ModelCommand, "model-command", "", cli.ModelCommandHelp)
	fs.StringVar(s.Level, "level", "", "consistency level: a name or a YAML file (default: the store's claim)")
	fs.StringArrayVar(s.Oracles, "oracle", nil,
		"what the hints mean: an oracle's name, a YAML file, or none; repeatable (default: the store's claim)")
	fs.StringArrayVar(s.MaxStaleness, "max-staleness", nil, cli.MaxStalenessHelp)
	fs.StringArrayVar(s.Require, "require", nil, cli.RequireHelp)
	fs.StringArrayVar(s.Allow, "allow", nil, cli.AllowHelp)
	fs.BoolVar(s.Online, "online", false,
		"check the history during a run, and end the run at its first violation, unless the model needs the final reads")
	fs.DurationVar(s.Budget, "budget", time.Minute, "time limit for the check of a run")
	return network
}

// ExtendHelp appends to the help of a shared flag what applies to only one command.
func ExtendHelp(fs *pflag.FlagSet, name, text string) { fs.Lookup(name).Usage += text }
