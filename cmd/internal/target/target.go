package target

// This file validates the flags that choose a store, and works out how to open that store. Resolve does the
// slow part once, such as building an adapter, and returns an Opener, which a sweep then calls for each of its
// runs.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"pinyon/cmd/internal/cli"
	"pinyon/harness"
	"pinyon/harness/adapter"
	"pinyon/internal/phrase"
	"pinyon/kvstores"
	"pinyon/kvstores/catalog"
)

// Selection holds the flags that choose the store under test.
type Selection struct {
	Store        string   // --store: the name of an example store or a real store
	Adapter      string   // --target: the command line of a custom adapter
	Cluster      string   // --cluster: a cluster file, or the name of one that comes with Pinyon
	URLs         []string // --url: a running store
	Disposable   bool     // --disposable: any data at URLs may be lost
	Endpoints    []string // --endpoint: the servers of a running S3 store, whose URL names only the bucket
	Server       string   // --server: the server program; "": search for it
	Upgrades     []string // further values of --server: the programs with which upgrades restart a node
	Bug          string   // --bug: the bug to turn on in an example store
	Workload     string   // --workload; "": the store's first
	StoreOptions []string // --option, each NAME=VALUE

	loadedCluster *Cluster // the file that Cluster names, once LoadCluster has read it
}

// Opener opens the store for one run. The caller must pass the result to Close.
type Opener = func(context.Context) (harness.Target, error)

// Resolve validates the selection, finds or builds the programs that the store needs, and returns the function
// that opens the store. nodes is how many nodes a run will have, since an example store may need a minimum.
func Resolve(ctx context.Context, console *cli.Console, sel Selection, nodes int) (Opener, error) {
	if sel.targetIsFile() && !sel.IsRunningStore() {
		return nil, cli.Usagef("--target with a YAML file describes the HTTP client of a running store, and needs " +
			"--url; to start the store, give the file to --cluster instead")
	}
	if sel.Cluster != "" {
		return sel.resolveCluster(ctx, console)
	}
	if sel.IsRunningStore() {
		return func(ctx context.Context) (harness.Target, error) { return Attach(ctx, console, sel) }, nil
	}
	store, isRealStore := catalog.Lookup(sel.Store)
	switch {
	case (sel.Store == "") == (sel.Adapter == ""): // both or neither
		return nil, cli.Usagef("specify one of --store NAME (pinyon stores lists them), --cluster FILE, " +
			"--url URL or --target PROGRAM")
	case sel.Store != "" && !isRealStore:
		return sel.resolveExample(nodes)
	case isRealStore && store.Servers == nil: // a service such as S3, which has no server to start
		if _, hasClusterFile := catalog.ClusterFile(store.Name); hasClusterFile {
			return nil, cli.Usagef("%s is started from a cluster file; use --cluster %[1]s, "+
				"or name a running one with --url %s://...", store.Name, store.Schemes[0])
		}
		return nil, cli.Usagef("--store %s: Pinyon cannot start this server; name a running one with --url %s://... "+
			"(see pinyon stores %[1]s)", store.Name, store.Schemes[0])
	case sel.Bug != "":
		return nil, cli.Usagef("--bug applies only to the built-in example stores; other stores take --option")
	}
	config, err := sel.adapterConfig()
	if err != nil {
		return nil, err
	}
	if !isRealStore {
		command, err := sel.adapterCommand()
		return adapterOpener("--target", command, config), err
	}
	if _, err := store.Resolve(config.Options); err != nil { // validates the options before any slow build
		return nil, cli.Usagef("--option: %v", err)
	}
	program, err := locatePrograms(ctx, console, store, &config)
	if err != nil {
		return nil, cli.Failure(ctx, err)
	}
	return adapterOpener("--store "+store.Name, []string{program}, config), nil
}

// Open resolves the selection and opens the store, for a caller that needs it only once.
func Open(ctx context.Context, console *cli.Console, sel Selection, nodes int) (harness.Target, error) {
	open, err := Resolve(ctx, console, sel, nodes)
	if err != nil {
		return nil, err
	}
	return open(ctx)
}

// adapterConfig returns the workload, the store options and the server in the form in which an adapter receives them.
func (sel Selection) adapterConfig() (config adapter.Config, err error) {
	config.Workload = sel.Workload
	if config.Options, err = cli.ParsePairs("--option", sel.StoreOptions); err != nil {
		return config, err
	}
	if sel.Server != "" && !sel.IsRunningStore() {
		store, _ := catalog.Lookup(sel.Store) // for any other store, the flag must name the program itself
		config.Server, err = resolveServerFlag(sel.Server, store)
	}
	return config, err
}

// adapterCommand splits the value of --target into a program and its arguments.
func (sel Selection) adapterCommand() ([]string, error) {
	command, err := cli.SplitCommand(sel.Adapter)
	if err != nil {
		return nil, cli.Usagef("--target: %v", err)
	}
	return command, nil
}

// adapterOpener returns an Opener that starts an adapter with the given command line. flag is the flag that
// chose the adapter, for error messages.
func adapterOpener(flag string, command []string, config adapter.Config) Opener {
	return func(ctx context.Context) (harness.Target, error) {
		t, err := harness.ProgramWith(ctx, command, config) // starts the adapter, and asks for its claim
		return t, adapterError(flag+": ", err)
	}
}

// adapterError attaches an exit status to the error of starting an adapter. An option or a workload that the
// adapter refuses is a usage error. Any other error is a failure, whose message gets the prefix. nil stays nil.
func adapterError(prefix string, err error) error {
	switch {
	case errors.Is(err, harness.ErrOption):
		return cli.Usagef("--option%s", strings.TrimPrefix(err.Error(), harness.ErrOption.Error()))
	case errors.Is(err, harness.ErrWorkload):
		return cli.Usagef("--workload: %v", err)
	case err != nil:
		return &cli.Status{Code: cli.ExitFailure, Err: fmt.Errorf("%s%w", prefix, err)}
	}
	return nil
}

// resolveExample is Resolve for an example store.
func (sel Selection) resolveExample(nodes int) (Opener, error) {
	store, err := FindExample(sel.Store)
	switch {
	case err != nil:
		return nil, cli.Usagef("--store: %v", err)
	case sel.Server != "":
		return nil, cli.Usagef("--server: %s is a built-in example store, so it has no server program", store.Name)
	case sel.Bug != "" && !slices.Contains(bugNames(store), sel.Bug):
		return nil, cli.Usagef("--bug: %s has no bug %q%s", store.Name, sel.Bug,
			cli.DidYouMean(sel.Bug, bugNames(store), "pinyon stores "+store.Name+" lists them"))
	case nodes < store.Nodes:
		return nil, cli.Usagef("--nodes %d: %s needs at least %d", nodes, store.Name, store.Nodes)
	}
	options, err := parseExampleOptions(sel.StoreOptions, store)
	if err != nil {
		return nil, err
	}
	// The nodes of an example store are further processes of this program ("pinyon store NAME").
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	// FixtureWith makes a harness.Target of the example store. It fails if the store lacks the workload.
	t, err := harness.FixtureWith(sel.Workload, store, sel.Bug, options, program)
	if err != nil {
		return nil, cli.Usagef("--workload: %v", err)
	}
	return func(context.Context) (harness.Target, error) { return t, nil }, nil
}

// parseExampleOptions parses the values of --option, and refuses a name or a value that the example store does
// not accept.
func parseExampleOptions(list []string, store kvstores.Store) (map[string]string, error) {
	options, err := cli.ParsePairs("--option", list)
	if err != nil {
		return nil, err
	}
	names := phrase.Each(store.Options, func(o kvstores.Option) string { return o.Name })
	for _, text := range list {
		if name, _, _ := strings.Cut(text, "="); !slices.Contains(names, name) {
			has := "it has " + cmp.Or(strings.Join(names, ", "), "none")
			return nil, cli.Usagef("--option: %s has no option %q%s", store.Name, name,
				cli.DidYouMean(name, names, has))
		}
	}
	if store.Valid != nil { // the store's own test of the values
		if err := store.Valid(options); err != nil {
			return nil, cli.Usagef("--option: %s", strings.TrimPrefix(err.Error(), "option "))
		}
	}
	return options, nil
}

// Close stops the adapter of a target, if it has one. For a running store, it also removes what Pinyon wrote
// there.
func Close(t harness.Target) error {
	if c, ok := t.(harness.Closer); ok {
		return c.Close()
	}
	return nil
}
