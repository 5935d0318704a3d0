package run

// This file implements --network, which chooses between the TCP proxies and a private network, on which each node has
// an IP address of its own. "pinyon sweep" has the same flag.

import (
	"github.com/spf13/pflag"

	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/target"
	"pinyon/harness"
)

// AddNetworkFlag defines --network. Its value is "" unless the user gives it.
func AddNetworkFlag(fs *pflag.FlagSet, network *string) {
	cli.AddChoice(fs, network, "network", "",
		"the kind of network between the nodes (by default TCP proxies, or with --cluster a private network)",
		"proxies", "private")
}

// UsesPrivateNetwork reports whether the store runs on a private network, given the value of --network. store
// holds the flags that choose the store; its Cluster is the value of --cluster. The function refuses a value that
// does not go with the store, and a private network on a machine that forbids one.
func UsesPrivateNetwork(network string, store target.Selection) (bool, error) {
	switch {
	case network != "" && store.IsRunningStore():
		return false, cli.Usagef("--network applies to a store that Pinyon starts, not to one at a URL")
	case network == "proxies" && store.Cluster != "":
		return false, cli.Usagef("--network proxies cannot be used with --cluster, whose nodes need a private network")
	case network != "private" && store.Cluster == "":
		return false, nil
	}
	if err := harness.CanUsePrivateNetwork(); err != nil {
		return false, &cli.Status{Code: cli.ExitFailure, Err: err}
	}
	return true, nil
}
