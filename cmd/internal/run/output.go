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
	for _, setting := range config.Settings() {
		flag := setting.Name
		if flag == "level" && f.maxStaleness != nil {
			flag = "max-staleness"
		}
		source := setting.Source
		switch {
		case typed.given(flag) && (source == harness.FromConfig || flag == "workload"):
			source = "--" + flag
		case source != harness.FromConfig && (flag != "workload" || !isSet(flag)):
			// The harness knows the source.
		case !isSet(flag):
			source = harness.FromDefault
		case f.draws:
			source = "swarm"
		default:
			source = "earlier run"
		}
		if flag == "duration" && f.continuous {
			setting.Value = "unlimited"
			source = "--duration"
		}
		console.Say("%-17s %s (%s)", setting.Name, setting.Value, source)
	}
	// Only a flag can set these.
	for _, setting := range []harness.Setting{
		{Name: "seed", Value: fmt.Sprint(config.Seed)},
		{Name: "strict-fsync", Value: fmt.Sprint(config.StrictFsync)},
		{Name: "online", Value: fmt.Sprint(config.Online)},
	} {
		source := harness.FromDefault
		if typed.given(setting.Name) {
			source = "--" + setting.Name
		} else if isSet(setting.Name) {
			source = "earlier run"
		}
		console.Say("%-17s %s (%s)", setting.Name, setting.Value, source)
	}
}
