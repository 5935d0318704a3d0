package run

// This file defines the flags that mean the same to "pinyon run" and "pinyon sweep".

import (
	"errors"
	"strconv"
	"time"

	"github.com/spf13/pflag"

	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/target"
	"pinyon/harness"
)

// SharedFlags holds the flags that both commands have. Each field holds the flag of the same name.
type SharedFlags struct {
	target.Selection // Add leaves out --store and the flags of a running store, in which the commands differ

	// The load and the faults.
	Nodes, Clients, Keys int
	Duration, Timeout    time.Duration
	Rate                 float64 // operations per second; 0: no limit
	Mix                  string  // the relative frequencies of the operations, such as "get=50,put=50"
	MovingClients        *bool   // nil unless the flag is given
	Network              string  // "proxies", "private", or "" for the store's default
	StrictFsync          bool    // a power failure loses file names whose directory was not synced
	AllowCrashes         bool    // a node that exits by itself does not fail its run

	// What the store must do after the last fault.
	RecoverWithin              time.Duration // 0: the store's choice
	AllowUnavailable, Converge bool
	Durable                    *bool         // nil: as the store claims
	PendingExpires             time.Duration // 0: as the cluster file says; negative: no limit

	// The check of a run.
	Model                 string // once a model program has been started, the name of its model
	ModelCommand, Level   string
	Oracles, MaxStaleness []string
	Require               []string      // conditions without which a pass is vacuous
	Allow                 []string      // the warnings that --require complete accepts
	Budget                time.Duration // the time limit
	Online                bool          // check during the run, and end it at the first violation
}

// Add defines the flags on fs. The commands have different defaults for the nodes, the duration, the rate and the
// timeout, so the default of each of those flags is the value that its field has already.
func (f *SharedFlags) Add(fs *pflag.FlagSet) {
	fs.StringVar(&f.Cluster, "cluster", "", target.ClusterHelp)
	fs.StringVar(&f.Bug, "bug", "", "turn on this bug in an example store (pinyon stores NAME lists its bugs)")
	fs.StringArrayVar(&f.StoreOptions, "option", nil, "set an option of the store; repeatable")
	target.AddServerFlag(fs, &f.Server, &f.Upgrades)
	fs.StringVar(&f.Adapter, "target", "",
		"test any other store through this adapter program, which may have arguments "+
			"(see docs/guides/writing-an-adapter.md)")
	fs.StringVar(&f.Workload, "workload", "", target.WorkloadHelp)

	fs.IntVar(&f.Nodes, "nodes", f.Nodes, "use N nodes (default: 3, or the store's choice)")
	fs.IntVar(&f.Clients, "clients", 0,
		"use N clients, at least one per node (default: two per node, and at least 6 with --url)")
	moving := fs.VarPF(optionalBool{&f.MovingClients}, "moving-clients", "",
		"let clients move between the nodes, as behind a load balancer; --moving-clients=false keeps swarm from drawing that")
	moving.NoOptDefVal = "true"
	fs.IntVar(&f.Keys, "keys", 0, "use N keys (default: 4, or the store's choice)")
	fs.DurationVar(&f.Duration, "duration", f.Duration,
		"how long to apply load in a run; the default is longer for a store that fails over slowly")
	fs.Float64Var(&f.Rate, "rate", f.Rate,
		"send N operations per second in a run; 0 for no limit; a store may have its own default")
	fs.DurationVar(&f.Timeout, "timeout", f.Timeout,
		"give up on an operation after this time, and treat its outcome as unknown (default: 1s, "+
			"or the store's choice)")
	// The help of these two states the default, so pflag must not append it.
	fs.Lookup("nodes").DefValue = "0"
	fs.Lookup("timeout").DefValue = "0s"
	fs.StringVar(&f.Mix, "mix", "", "relative frequency of operations, such as get=50,put=50")

	AddNetworkFlag(fs, &f.Network)
	fs.BoolVar(&f.StrictFsync, "strict-fsync", false,
		"in a power failure, keep only what POSIX promises (default: what ext4 keeps)")
	fs.BoolVar(&f.AllowCrashes, "allow-crashes", false, "do not fail a run in which a node exits by itself")
	fs.DurationVar(&f.RecoverWithin, "recover-within", 0,
		"require the store to serve clients again within this time after the last fault (default: 1m, "+
			"or the store's choice)")
	fs.BoolVar(&f.AllowUnavailable, "allow-unavailable", false,
		"do not fail a run in which the store does not recover in time")
	fs.BoolVar(&f.Converge, "converge", false,
		"fail a run whose nodes still disagree after --recover-within, even if the store does not claim to converge")
	durable := fs.VarPF(optionalBool{&f.Durable}, "durable", "",
		"fail a run that loses acknowledged writes, whatever the store claims; with --durable=false, let it pass")
	durable.NoOptDefVal = "true"
	cli.AddPendingExpires(fs, &f.PendingExpires, "the cluster file")

	fs.StringVar(&f.Model, "model", "", "what the operations mean: a model's name or a YAML file (default: the store's claim)")
	fs.StringVar(&f.ModelCommand, "model-command", "", cli.ModelCommandHelp)
	fs.StringVar(&f.Level, "level", "", "consistency level: a name or a YAML file (default: the store's claim)")
	fs.StringArrayVar(&f.Oracles, "oracle", nil,
		"what the hints mean: an oracle's name, a YAML file, or none; repeatable (default: the store's claim)")
	fs.StringArrayVar(&f.MaxStaleness, "max-staleness", nil, cli.MaxStalenessHelp)
	fs.StringArrayVar(&f.Require, "require", nil, cli.RequireHelp)
	fs.StringArrayVar(&f.Allow, "allow", nil, cli.AllowHelp)
	fs.BoolVar(&f.Online, "online", false,
		"check the history during a run, and end the run at its first violation, unless the model needs the final reads")
	fs.DurationVar(&f.Budget, "budget", time.Minute, "time limit for the check of a run")
}

// CommonConfig returns the settings that both commands pass to the harness as they are.
func (f *SharedFlags) CommonConfig() harness.Config {
	return harness.Config{
		Nodes:            f.Nodes,
		Duration:         f.Duration,
		Timeout:          f.Timeout,
		Model:            f.Model,
		Online:           f.Online,
		StrictFsync:      f.StrictFsync,
		AllowCrashes:     f.AllowCrashes,
		RecoverWithin:    f.RecoverWithin,
		PendingExpires:   f.PendingExpires,
		AllowUnavailable: f.AllowUnavailable,
		Converge:         f.Converge,
		Durable:          f.Durable,
		MovingClients:    f.MovingClients,
	}
}

// ExtendHelp appends to the help of a shared flag what applies to only one command.
func ExtendHelp(fs *pflag.FlagSet, name, text string) { fs.Lookup(name).Usage += text }

// optionalBool is a boolean flag whose variable stays nil unless the flag is given.
type optionalBool struct{ value **bool }

func (b optionalBool) Type() string { return "bool" }

func (b optionalBool) IsBoolFlag() bool { return true }

func (b optionalBool) String() string { return strconv.FormatBool(*b.value != nil && **b.value) }

func (b optionalBool) Set(text string) error {
	value, err := strconv.ParseBool(text)
	if err != nil {
		return errors.New("expected true or false")
	}
	*b.value = &value
	return nil
}
