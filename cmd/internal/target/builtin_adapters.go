package target

// This file has the adapters that the pinyon command carries within itself: the HTTP client, and the client for file
// systems. Each is a hidden subcommand, which only Pinyon itself starts.

import (
	"os"

	"github.com/spf13/cobra"

	"pinyon/harness/adapter"
	"pinyon/harness/fsadapter"
	"pinyon/harness/httpadapter"
)

// builtinAdapter is an adapter, with the name of the subcommand that serves it.
type builtinAdapter struct {
	name  string
	store func() adapter.Store
}

var (
	httpAdapter = builtinAdapter{name: "httpclient", store: httpadapter.Store}
	raceAdapter = builtinAdapter{name: "raceclient", store: httpadapter.RaceStore}
	fileAdapter = builtinAdapter{name: "fsclient", store: fsadapter.Store}
)

// AdapterCommands returns the subcommands that serve as adapters.
func AdapterCommands() []*cobra.Command {
	return []*cobra.Command{httpAdapter.subcommand(), raceAdapter.subcommand(), fileAdapter.subcommand()}
}

func (a builtinAdapter) subcommand() *cobra.Command {
	return &cobra.Command{
		Use:    a.name,
		Hidden: true,
		Args:   cobra.NoArgs,
		Run:    func(*cobra.Command, []string) { adapter.Main(a.store()) },
	}
}

// commandLine returns the command line that starts the adapter.
func (a builtinAdapter) commandLine() ([]string, error) {
	program, err := os.Executable()
	return []string{program, a.name}, err
}
