package cmd

import (
	"fmt"
	"runtime"

	"github.com/spf13/cobra"

	"pinyon/cmd/internal/cli"
)

func (a *app) versionCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version",
		Args:  args(cobra.NoArgs, "no arguments"),
		RunE: func(*cobra.Command, []string) error {
			a.printVersion()
			return nil
		},
	}
}

// printVersion prints Pinyon's version, the version of Go that built the program, and the Git commit if Go
// recorded one. The flag --version calls it too.
func (a *app) printVersion() {
	build := runtime.Version()
	if cli.Commit != "" {
		build += fmt.Sprintf(", commit %.12s", cli.Commit)
	}
	a.Print("pinyon %s (%s)\n", cli.Version, build)
}
