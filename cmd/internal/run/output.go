package run

// This file implements --json and --verbose.

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"pinyon/cmd/internal/cli"
	"pinyon/harness"
	"pinyon/internal/phrase"
)

// runWithJSON carries out the run with all of its text on standard error, and then prints its verdict.json.
func runWithJSON(console *cli.Console, cmd *cobra.Command, f *Flags, args []string) error {
	if f.repeat > 1 {
		return cli.Usagef("--json prints the verdict of one run, so it cannot be used with --repeat; " +
			"each run saves its verdict.json")
	}
	textConsole := *console
	textConsole.Stdout = console.Stderr
	status := runWithText(&textConsole, cmd, f, args)
	if f.outcome.dir == "" {
		return status
	}
	verdict, err := os.ReadFile(filepath.Join(f.outcome.dir, VerdictFile))
	if errors.Is(err, os.ErrNotExist) && status != nil { // the run reached no verdict, and status says why
		return status
	}
	if err == nil {
		_, err = console.Stdout.Write(verdict)
	}
	if err != nil {
		return cli.Unwritten(err)
	}
	return status
}

// saySettings prints each setting of the run with its source. isSet reports whether a flag has a value, whether from
// the user, from an earlier run or from swarm.
func (f *Flags) saySettings(console *cli.Console, config harness.Config, isSet func(flag string) bool) {
	typed := Flags{givenFlags: f.typedFlags}
	// sourceOfFlag is for a value that came from a flag, or from the default of that flag.
	sourceOfFlag := func(flag string) string {
		switch {
		case typed.given(flag):
			return "--" + flag
		case !isSet(flag):
			return harness.FromDefault
		case f.draws:
			return "swarm"
		}
		return "earlier run"
	}
	for _, setting := range config.Settings() {
		flag := setting.Name
		if flag == "level" && f.MaxStaleness != nil {
			flag = "max-staleness"
		}
		// To the harness, the workload is part of the claim even if a flag has chosen it.
		if setting.Source == harness.FromConfig || flag == "workload" && isSet(flag) {
			setting.Source = sourceOfFlag(flag)
		}
		if flag == "duration" && f.continuous {
			setting.Value = "unlimited"
			setting.Source = "--duration"
		}
		saySetting(console, setting)
	}

	faults := harness.Setting{Name: "faults", Value: f.faults.String(), Source: sourceOfFlag("faults")}
	if f.schedule != "" {
		faults.Value = "those of " + f.schedule
		faults.Source = sourceOfFlag("schedule")
	}
	saySetting(console, faults)
	network := harness.Setting{Name: "network", Value: "proxies", Source: sourceOfFlag("network")}
	switch {
	case f.IsRunningStore():
		network.Value = "that of the running store"
	case config.PrivateNetwork:
		network.Value = "private"
	}
	if f.Cluster != "" && !isSet("network") {
		network.Source = harness.FromClusterFile
	}
	saySetting(console, network)
	for _, setting := range []harness.Setting{
		{Name: "seed", Value: fmt.Sprint(config.Seed)},
		{Name: "strict-fsync", Value: fmt.Sprint(config.StrictFsync)},
		{Name: "online", Value: fmt.Sprint(config.Online)},
	} {
		setting.Source = sourceOfFlag(setting.Name)
		saySetting(console, setting)
	}
}

// saySetting prints one line of --verbose. An adapter or an earlier run may have supplied the value.
func saySetting(console *cli.Console, setting harness.Setting) {
	console.Say("%-17s %s (%s)", setting.Name, phrase.Printable(setting.Value), setting.Source)
}
