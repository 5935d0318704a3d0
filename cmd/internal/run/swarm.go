package run

// This file implements the part of --faults swarm that is not in the schedule. The harness draws a workload, store
// options and a load from the seed. They become ordinary flags, so run.yaml records them, and a replay does not depend
// on drawing the same again.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/target"
	"pinyon/faultnet"
	"pinyon/harness"
	"pinyon/internal/phrase"
)

// Swarm is the name of the profile that draws its faults and settings from the seed.
const Swarm = faultnet.Swarm

// Draw draws the settings of a run that the user left open. claim is that of the selected store. given has the seed
// and what the user chose, and is zero elsewhere.
func Draw(
	ctx context.Context, console *cli.Console, store target.Selection, claim harness.Claim, given harness.Config,
) (*harness.Draw, error) {
	givenOptions, err := cli.ParsePairs("--option", store.StoreOptions)
	if err != nil {
		return nil, err
	}
	// These choices suit only one workload, which is the store's first unless the user has named another.
	workload := store.Workload
	tiedToWorkload := given.Mix != nil || given.Model != "" || given.Level != "" || given.Oracles != nil ||
		given.Endless != nil
	if tiedToWorkload && len(claim.Workloads) > 0 {
		workload = cmp.Or(workload, claim.Workload, claim.Workloads[0])
	}
	workload, options := harness.SwarmSetup(claim, given.Seed, workload, givenOptions)
	drawn := &harness.Draw{Workload: unlessGiven(store.Workload, workload), Options: map[string]string{}}
	for name, value := range options {
		if !slices.ContainsFunc(store.StoreOptions, setsName(name)) {
			drawn.Options[name] = value
		}
	}

	// The load must suit the claim that the store makes with this workload and these options.
	if given.Target, err = OpenDrawn(ctx, console, store, given.Nodes, drawn); err != nil {
		return nil, err
	}
	load := given.SwarmLoad()
	drawn.Nodes = unlessGiven(given.Nodes, load.Nodes)
	drawn.Clients = unlessGiven(given.Clients, load.Clients)
	drawn.MovingClients = given.MovingClients == nil && load.MovingClients != nil
	drawn.Keys = unlessGiven(given.Keys, load.Keys)
	drawn.Rate = unlessGiven(given.Rate, load.Rate)
	drawn.Mix = unlessGiven(given.Mix.String(), load.Mix.String())
	if given.Endless == nil {
		drawn.Duration = unlessGiven(given.Duration, load.Duration)
	}
	return drawn, target.Close(given.Target)
}

// unlessGiven returns the drawn value, or zero if the user gave one.
func unlessGiven[T comparable](given, drawn T) (value T) {
	if given == value {
		return drawn
	}
	return value
}

// OpenDrawn is target.Open with the workload and the options that were drawn. nodes is 0 unless the user gave it.
func OpenDrawn(
	ctx context.Context, console *cli.Console, store target.Selection, nodes int, drawn *harness.Draw,
) (harness.Target, error) {
	store.Workload = cmp.Or(drawn.Workload, store.Workload)
	store.StoreOptions = slices.Concat(store.StoreOptions, cli.FormatPairs(drawn.Options))
	return target.Open(ctx, console, store, cmp.Or(nodes, drawn.Nodes, DefaultNodes))
}

// drawnFlags returns the flags, each NAME=VALUE, that stand for what was drawn. drawn may be nil.
func drawnFlags(drawn *harness.Draw) (flags []string) {
	if drawn == nil {
		return nil
	}
	add := func(name string, value any) {
		if text := fmt.Sprint(value); text != "" && text != "0" && text != "0s" {
			flags = append(flags, name+"="+text)
		}
	}
	add("faults", drawn.Faults)
	add("workload", drawn.Workload)
	flags = append(flags, prefixed("option=", cli.FormatPairs(drawn.Options))...)
	add("nodes", drawn.Nodes)
	add("clients", drawn.Clients)
	add("keys", drawn.Keys)
	add("rate", drawn.Rate)
	add("duration", drawn.Duration)
	add("mix", drawn.Mix)
	if drawn.MovingClients {
		add("moving-clients", true)
	}
	return flags
}

// WithDrawn adds what was drawn to flags, each NAME=VALUE, in place of any defaults there. drawn may be nil.
func WithDrawn(flags []string, drawn *harness.Draw) []string {
	for _, flag := range drawnFlags(drawn) {
		if name, _, _ := strings.Cut(flag, "="); name != "option" {
			flags = slices.DeleteFunc(flags, setsName(name))
		}
		flags = append(flags, flag)
	}
	return flags
}

// CommandLineOf returns what was drawn as it would stand on a command line, with one element for each flag. It leaves
// out drawn.Faults, which no seed chooses: that field only keeps an earlier release's sweep on swarm-1.
func CommandLineOf(drawn *harness.Draw) []string {
	return phrase.Each(slices.DeleteFunc(drawnFlags(drawn), setsName("faults")), asTyped)
}

// asTyped turns NAME=VALUE into --NAME VALUE, quoted for a shell.
func asTyped(flag string) string {
	name, value, _ := strings.Cut(flag, "=")
	if name == "moving-clients" { // a boolean flag takes no separate word
		return "--" + strings.TrimSuffix(flag, "=true")
	}
	return "--" + name + " " + phrase.ShellWord(value)
}

// drawSettings draws the settings that no flag gives, sets their flags on cmd, and tells the user.
func drawSettings(ctx context.Context, console *cli.Console, cmd *cobra.Command, f *Flags) error {
	f.givenFlags = flagsToRecord(cmd)
	given, err := f.config() // where a flag is not given, this has zero, except for the duration
	if err != nil {
		return err
	}
	if !f.given("duration") {
		given.Duration = 0
	}
	if f.staleness { // it needs a model with levels, as --level does
		given.Oracles = []string{}
	}
	store, err := target.Open(ctx, console, f.Selection, f.Nodes)
	if err != nil {
		return err
	}
	drawn, err := Draw(ctx, console, f.Selection, store.Claim(), given)
	if err := errors.Join(err, target.Close(store)); err != nil {
		return err
	}
	if f.Model == standInModel { // the mix depends on which operations the program calls reads, but no plan does
		drawn.Mix = ""
	}
	console.Say("seed %d chooses %s", f.seed, cmp.Or(strings.Join(CommandLineOf(drawn), " "), "only the faults"))
	return setFlags(cmd, drawnFlags(drawn))
}

// setFlags sets flags, each NAME=VALUE, on cmd.
func setFlags(cmd *cobra.Command, flags []string) error {
	for _, flag := range flags {
		name, value, _ := strings.Cut(flag, "=")
		if err := cmd.Flags().Set(name, value); err != nil {
			return err
		}
	}
	return nil
}

// optionsToInherit returns the store options of an earlier run that f does not set, each as option=NAME=VALUE.
func (f *Flags) optionsToInherit(earlier *Flags) (flags []string) {
	for _, option := range earlier.StoreOptions {
		if name, _, _ := strings.Cut(option, "="); !slices.ContainsFunc(f.StoreOptions, setsName(name)) {
			flags = append(flags, "option="+option)
		}
	}
	return flags
}

// restoreDrawnOptions lets --option change one option of an earlier run of swarm, and keep the others. For any other
// run it replaces them all, which the user then has typed before.
func restoreDrawnOptions(cmd *cobra.Command, f *Flags, earlier string) error {
	recorded, err := recordedFlags(earlier)
	// A run's directory must not choose the options of a running store, since one of them allows writes.
	if err != nil || !recorded.faults.hasSwarm() || f.IsRunningStore() {
		return err
	}
	return setFlags(cmd, f.optionsToInherit(recorded))
}

// loadSettingsOfSchedule gives a run with --schedule the settings that swarm drew together with that schedule, except
// those that the user typed. They come from the run.yaml beside the schedule, if that is of the same store.
func loadSettingsOfSchedule(console *cli.Console, cmd *cobra.Command, f *Flags) error {
	if f.schedule == "" || f.IsRunningStore() {
		return nil
	}
	dir := f.schedule
	if !cli.IsDir(dir) {
		dir = filepath.Dir(dir)
	}
	recorded, err := recordedFlags(dir)
	if err != nil || !recorded.faults.hasSwarm() { // most schedules are not those of a run
		return nil
	}
	if recorded.Store != f.Store || recorded.Adapter != f.Adapter || recorded.Cluster != f.Cluster {
		return nil
	}
	schedule, err := loadSchedule(f.schedule)
	if err != nil {
		return err
	}
	// The schedule may be somebody else's, so it must not choose the server's arguments. Swarm never draws those.
	inherited := slices.DeleteFunc(f.optionsToInherit(recorded), setsName("option=flags"))
	settings := []string{"workload", "nodes", "clients", "moving-clients", "keys", "rate", "mix", "seed"}
	for _, flag := range recorded.givenFlags {
		name, _, _ := strings.Cut(flag, "=")
		if slices.Contains(settings, name) && !cmd.Flags().Changed(name) {
			inherited = append(inherited, flag)
		}
	}
	if !cmd.Flags().Changed("duration") { // a shrunk schedule is shorter than its run
		inherited = append(inherited, "duration="+schedule.Duration.String())
	}
	if inherited != nil {
		console.Say("using the settings of %s: %s", dir, phrase.Join(inherited, " ", asTyped))
	}
	return setFlags(cmd, inherited)
}
