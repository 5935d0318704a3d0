package run

// This file defines the flags of "pinyon run", and turns them into the configuration of the test harness.
// Flags.Add has the help text of each flag.

import (
	"cmp"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pinyon"
	"pinyon/cmd/internal/check"
	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/target"
	"pinyon/faultnet"
	"pinyon/harness"
	"pinyon/internal/phrase"
)

// Flags holds the flags of "pinyon run", and what is learned from them while the run is set up.
type Flags struct {
	// Each of these holds the flag of the same name.
	SharedFlags
	check.FollowFlags         // --keep-going and --metrics, for a continuous run
	faults                    faultsFlag
	repeat, values, ops       int
	think                     time.Duration
	seed                      uint64
	schedule, out, maxHistory string
	staleness, shrink         bool
	json, verbose, keepData   bool
	expect                    string

	givenFlags  []string                // the flags that were set, each NAME=VALUE, for run.yaml
	typedFlags  []string                // those of givenFlags that were on the command line
	urlRedacted bool                    // parts of a URL that may be secrets were left out of givenFlags
	repeatedRun string                  // the earlier run that is repeated, or ""
	sameStore   bool                    // the user has named no store of their own for the repetition
	continuous  bool                    // --duration is 0
	definitions pinyon.Definitions      // the model, level and oracles of the flags; the claim later adds the rest
	printer     *check.ViolationPrinter // prints the violations of a continuous run; else nil
	violated    bool                    // the check found a violation
	draws       bool                    // the user typed --faults swarm, so the seed draws the open settings
	outcome     outcome
}

// DefaultNodes is the number of nodes of a store that chooses no other.
const DefaultNodes = 3

// Add defines the flags on cmd, and binds them to f.
func (f *Flags) Add(cmd *cobra.Command) {
	fs := cmd.Flags()
	fs.SortFlags = false
	fs.StringVar(&f.Store, "store", "", "the store to test: a name from pinyon stores")
	fs.StringArrayVar(&f.URLs, "url", nil,
		"URL of a running store, such as postgres://USER@HOST/DATABASE; repeat it for each endpoint")
	fs.StringArrayVar(&f.Endpoints, "endpoint", nil, "URL of a server for --url s3://BUCKET/PREFIX; repeatable")
	fs.BoolVar(&f.Disposable, "disposable", false, target.DisposableHelp)
	f.Nodes = DefaultNodes
	f.Duration = 8 * time.Second
	f.Timeout = time.Second
	f.SharedFlags.Add(fs)
	ExtendHelp(fs, "duration", "; 0 runs until Ctrl-C, and a long --schedule lengthens the default")
	ExtendHelp(fs, "online", "; the nodes are frozen so that you can inspect them")
	fs.IntVar(&f.values, "values", 0, "write only N distinct values (default: every write has a unique value)")
	fs.IntVar(&f.ops, "ops", 0, "stop after N operations; 0 for no limit")
	fs.DurationVar(&f.think, "think", 0, "let each client wait this long between operations")
	fs.Var(&f.faults, "faults",
		"the faults to inject, separated by commas: profiles and actions (pinyon faults lists them), "+
			"or YAML files with your own commands; repeatable")
	fs.StringVar(&f.schedule, "schedule", "",
		"replay the faults from this schedule file, or from the directory of an earlier run")
	fs.IntVar(&f.repeat, "repeat", 1, "do the same run N times, and count the verdicts")
	fs.Uint64Var(&f.seed, "seed", 1, "random seed for the load and the faults")
	fs.BoolVar(&f.staleness, "staleness", false, cli.StalenessHelp)
	f.FollowFlags.Add(fs, "--duration 0")
	fs.StringVar(&f.maxHistory, "max-history", fmt.Sprint(harness.DefaultMaxHistory>>20, "MiB"),
		"with --duration 0: keep only the latest part of the history, up to this compressed size")
	fs.BoolVar(&f.shrink, "shrink", false,
		"after a violation, find fewer and shorter faults that still reproduce it")
	fs.StringVar(&f.out, "out", "runs", "save the run in a new directory under this one")
	fs.BoolVar(&f.keepData, "keep-data", false, "keep the nodes' data directories even if the run passes")
	fs.BoolVar(&f.json, "json", false, "print the verdict as one JSON document, and everything else to standard error")
	fs.BoolVarP(&f.verbose, "verbose", "v", false, "show each setting of the run, and where its value came from")
	cli.AddChoice(fs, &f.expect, "expect", "",
		"exit with 0 only if the run has this verdict", "consistent", "violation", "unknown",
		"vacuous")
}

// newFlags returns the default flags of a run, with a command that is never executed, and only parses values into them.
func newFlags() (*Flags, *cobra.Command) {
	f := &Flags{}
	cmd := &cobra.Command{}
	f.Add(cmd)
	return f, cmd
}

// flagsToRecord returns the flags that are set on cmd, each NAME=VALUE, for run.yaml. It leaves out the flags
// that say only what to do with the results, so that a repetition does not inherit them.
func flagsToRecord(cmd *cobra.Command) (list []string) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if slices.Contains([]string{"out", "expect", "shrink", "metrics", "repeat", "json", "verbose"}, f.Name) {
			return
		}
		list = append(list, prefixed(f.Name+"=", cli.Values(f))...)
	})
	return list
}

// given reports whether the flag with this name was set, by the user or by the run.yaml of a repeated run.
func (f *Flags) given(name string) bool {
	return slices.ContainsFunc(f.givenFlags, setsName(name))
}

// setsName returns a test for the flags or store options, each NAME=VALUE, that have this name.
func setsName(name string) func(setting string) bool {
	return func(setting string) bool { return strings.HasPrefix(setting, name+"=") }
}

// config validates the flags, loads the files that they name, and returns the configuration for the harness.
// The caller adds the target and the directory.
func (f *Flags) config() (c harness.Config, err error) {
	if f.IsRunningStore() {
		if err := f.validateRunningStore(); err != nil {
			return c, err
		}
	}
	c = f.CommonConfig()
	c.Clients = f.Clients
	c.Keys = f.Keys
	c.Values = f.values
	c.Ops = f.ops
	c.Rate = f.Rate
	c.Think = f.think
	c.Seed = f.seed
	c.Level = f.Level
	c.Oracles = f.Oracles
	if c.Upgrades, err = f.ResolveUpgrades(); err != nil {
		return c, err
	}
	// This also refuses a --network that does not suit the store or this machine.
	c.PrivateNetwork, err = UsesPrivateNetwork(f.Network, f.Selection)
	if err != nil {
		return c, err
	}
	if err := f.configureContinuous(&c); err != nil {
		return c, err
	}
	if f.Mix != "" {
		if c.Mix, err = harness.ParseMix(f.Mix); err != nil {
			return c, cli.Usagef("--mix: %v", err)
		}
	}
	o := pinyon.Options{Model: f.Model, Level: f.Level, Oracles: f.Oracles, Require: f.Require, Allow: f.Allow}
	if o.MaxStaleness, err = cli.StalenessBound(f.MaxStaleness); err != nil {
		return c, err
	}
	if f.definitions, err = ResolveDefinitions(o); err != nil { // loads those that the flags name
		return c, err
	}
	if o.MaxStaleness != "" { // the bound takes the place of a level
		c.Level = f.definitions.Level.Name
	}
	if f.schedule != "" {
		if c.Schedule, err = loadSchedule(f.schedule); err != nil {
			return c, err
		}
	}
	if err := f.numbers(); err != nil {
		return c, err
	}
	f.deferToClaim(&c)
	err = f.configureFaults(&c)
	return c, err
}

// deferToClaim lets the store choose its number of nodes, its timeout and its rate, unless a flag sets them. In
// a harness.Config, zero asks for the store's choice, so --rate 0 (no limit) becomes infinity.
func (f *Flags) deferToClaim(c *harness.Config) {
	if !f.given("nodes") {
		c.Nodes = 0
	}
	if !f.given("timeout") {
		c.Timeout = 0
	}
	if f.given("rate") && f.Rate == 0 {
		c.Rate = math.Inf(1)
	}
}

// loadSchedule reads a schedule from a file, or from the directory of a run.
func loadSchedule(path string) (*faultnet.Schedule, error) {
	if cli.IsDir(path) {
		path = filepath.Join(path, "schedule.jsonl")
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, cli.MissingFile(err)
	}
	defer file.Close()
	s, err := faultnet.Decode(file, path)
	if err != nil {
		return nil, &cli.Status{Code: cli.ExitMalformed, Err: err}
	}
	return &s, nil
}

// ProfileNames lists the fault profiles.
func ProfileNames() []string {
	profiles := slices.Concat(faultnet.Profiles(), faultnet.StoreProfiles())
	return phrase.Each(profiles, func(p faultnet.Profile) string { return p.Name })
}

// ValidateLoad applies the range checks of "pinyon run" to the flags of a sweep, before it starts any run.
func ValidateLoad(shared SharedFlags) error {
	f := Flags{SharedFlags: shared}
	// Where zero leaves the choice to the store, the usual default stands in for that choice.
	f.Nodes = cmp.Or(f.Nodes, DefaultNodes)
	f.Timeout = cmp.Or(f.Timeout, time.Second)
	return f.numbers()
}
