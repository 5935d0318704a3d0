package run

// This file has the part of a run's question that the header of its history cannot hold. Every check of that history
// needs it, and so does every command that is printed for checking it again.

import (
	"slices"

	"github.com/spf13/cobra"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/consistency"
	"pinyon/internal/commandline"
)

// checkOptions returns the options for checking a run's history.
func (f *Flags) checkOptions() pinyon.Options {
	o := pinyon.Options{Budget: cli.TimeLimit(f.Budget), Require: f.Require, Allow: f.Allow, Staleness: f.staleness}
	// If the header names no oracle, the check may guess one, or remark on unused hints. A header cannot forbid either,
	// so --oracle none must be passed on.
	if slices.Equal(f.Oracles, []string{"none"}) {
		o.Oracles = f.Oracles
	}
	return o
}

// adoptClusterAllow adds the warnings that the cluster file allows to --allow. They then reach run.yaml, so that the
// run can be checked again without that file.
func (f *Flags) adoptClusterAllow(cmd *cobra.Command) error {
	if f.Cluster == "" {
		return nil
	}
	file, err := f.LoadCluster()
	if err != nil {
		return err
	}
	return setFlags(cmd, prefixed("allow=", file.AlsoAllows(f.Allow)))
}

// CheckCommand returns the command that checks the history of a run, at path, with the run's options o.
func CheckCommand(console *cli.Console, path string, o pinyon.Options) string {
	return console.WithModel(withOptions(cli.Command("check", path), o)).String()
}

// SavedCheckCommand is CheckCommand for the run that is saved in dir.
func SavedCheckCommand(console *cli.Console, dir string) string {
	f, _ := recordedFlags(dir) // the runs of early releases may lack a run.yaml
	return CheckCommand(console, dir, f.checkOptions())
}

// withOptions gives line the flags for the fields of o that checkOptions sets.
func withOptions(line commandline.Line, o pinyon.Options) commandline.Line {
	if o.Budget != 0 && o.Budget != consistency.DefaultTimeout {
		line = line.WithDefault("budget", max(0, o.Budget).String())
	}
	line = line.Without("require").With("require", o.Require...)
	line = line.Without("allow").With("allow", o.Allow...)
	if o.Staleness && !line.Has("staleness") {
		line = line.WithSwitch("staleness", true)
	}
	return line.Without("oracle").With("oracle", o.Oracles...)
}
