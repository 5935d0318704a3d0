package target

// This file selects the client for file systems, which is an adapter that the pinyon command carries within itself.

import (
	"os"

	"github.com/spf13/cobra"

	"pinyon/harness/adapter"
	"pinyon/harness/fsadapter"
)

// fileAdapterName is the name of the hidden subcommand that serves as the adapter.
const fileAdapterName = "fsclient"

// FileAdapterCommand returns the subcommand that serves as the client for file systems. Only Pinyon itself starts it.
func FileAdapterCommand() *cobra.Command {
	return &cobra.Command{
		Use:    fileAdapterName,
		Hidden: true,
		Args:   cobra.NoArgs,
		Run:    func(*cobra.Command, []string) { adapter.Main(fsadapter.Store()) },
	}
}

// fileAdapter returns the command line that starts the client for file systems.
func fileAdapter() ([]string, error) {
	program, err := os.Executable()
	return []string{program, fileAdapterName}, err
}
