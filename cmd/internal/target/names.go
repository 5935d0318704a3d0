package target

// This file looks up stores by name, and lists their names, workloads and bugs for help texts, shell completion
// and error messages.

import (
	"fmt"
	"strings"

	"pinyon/cmd/internal/cli"
	"pinyon/harness"
	"pinyon/internal/phrase"
	"pinyon/kvstores"
	"pinyon/kvstores/catalog"
)

// FindExample returns the example store with the given name. If there is none, the error suggests what the user
// probably meant.
func FindExample(name string) (kvstores.Store, error) {
	s, err := kvstores.Lookup(name)
	if _, isReal := catalog.Lookup(name); isReal {
		return s, fmt.Errorf("%s is not a built-in example store; use pinyon run --store %[1]s", name)
	}
	// ClusterFile looks among the cluster files that come with Pinyon.
	if _, isCluster := catalog.ClusterFile(name); isCluster && err != nil {
		return s, fmt.Errorf("%s is started from a cluster file; use --cluster %[1]s", name)
	}
	if err != nil {
		return s, fmt.Errorf("unknown store %q%s", name, cli.DidYouMean(name, AllNames(), "pinyon stores lists them"))
	}
	return s, nil
}

// AllNames lists the example stores, and then the real stores.
func AllNames() []string { return append(ExampleNames(), catalog.Names()...) }

// ExampleNames lists the example stores.
func ExampleNames() []string {
	return phrase.Each(kvstores.Stores(), func(s kvstores.Store) string { return s.Name })
}

// ClaimText writes a store's claim for people, as in "linearizable, oracle etcd".
func ClaimText(level string, oracles ...string) string {
	if names := strings.Join(oracles, ", "); names != "" {
		return level + ", oracle " + names
	}
	return level
}

// ExampleWorkloads lists the workloads that an example store supports.
func ExampleWorkloads(s kvstores.Store) []string {
	// Fixture makes a harness.Target of the store. It is only asked for its claim and never started, so its bug, its
	// options and the program of its nodes are left empty.
	return harness.Fixture(s, "", nil, "").Claim().Workloads
}

// WorkloadHelp is the help of the flag --workload.
var WorkloadHelp = "the kind of load: " + strings.Join(harness.Workloads(), ", ") +
	", or one that the adapter defines (default: the first that the store lists)"

// bugNames lists the values of --bug for an example store.
func bugNames(s kvstores.Store) []string {
	return phrase.Each(s.Bugs, func(b kvstores.Bug) string { return b.Name })
}
