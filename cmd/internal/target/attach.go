package target

// This file connects to a store that is already running, for "pinyon run --url" and "pinyon probe". The store
// may hold real data, so there are two steps: Attach only connects, and CreateTestData tells the user what
// Pinyon will write before it writes anything.

import (
	"context"
	"slices"
	"strings"

	"pinyon/cmd/internal/cli"
	"pinyon/harness"
	"pinyon/harness/fsadapter"
	"pinyon/internal/phrase"
	"pinyon/kvstores/catalog"
)

// Attach starts the adapter for the store at sel.URLs and connects to the store. It writes nothing there. The
// caller must close the result.
func Attach(ctx context.Context, console *cli.Console, sel Selection) (*harness.Attached, error) {
	// A site is the parsed URLs and endpoints of one store.
	site, err := harness.ParseSite(sel.URLs, sel.Endpoints)
	switch {
	case err != nil:
		return nil, cli.Usagef("%v", err)
	case sel.Server != "" || sel.Bug != "":
		return nil, cli.Usagef("--server and --bug apply to a store that Pinyon starts, not to one at a URL")
	case sel.Store != "" && sel.Adapter != "":
		return nil, cli.Usagef("specify either --store NAME or --target PROGRAM")
	}
	config, err := sel.adapterConfig()
	if err != nil {
		return nil, err
	}
	if sel.targetIsFile() {
		if config.File, err = sel.httpFile(); err != nil {
			return nil, err
		}
		if err := sel.requireDisposable(config.File); err != nil {
			return nil, err
		}
		config.Model, config.ModelCommand = console.ChosenModel()
	}
	command, err := adapterForScheme(ctx, console, sel, site.Scheme())
	if err != nil {
		return nil, err
	}
	attached, err := harness.Attach(ctx, command, config, site)
	if err != nil && ctx.Err() != nil {
		return nil, cli.Failure(ctx, err)
	}
	return attached, adapterError("", err) // adds an exit status, and no prefix to the message
}

// CreateTestData creates the key prefix or the table under which Pinyon works in a running store, after saying
// which it is. For any other target it does nothing.
func CreateTestData(ctx context.Context, console *cli.Console, t harness.Target) error {
	attached, ok := t.(*harness.Attached)
	if !ok {
		return nil
	}
	console.Say("%s", phrase.Join(attached.Endpoints, ", ", harness.Endpoint.String))
	fate := "which will be removed afterwards"
	if attached.Stays {
		fate = "which will stay in the store"
	}
	console.Say("writing only %s, %s", attached.Touches, fate) // Touches is the prefix or table, in words
	if err := attached.Create(ctx); err != nil {
		return cli.Failure(ctx, err)
	}
	return nil
}

// adapterForScheme returns the command line of the adapter for a running store whose URLs have the given
// scheme, such as "postgres". --target names the adapter directly, and --store chooses among the real stores
// that share a scheme.
func adapterForScheme(ctx context.Context, console *cli.Console, sel Selection, scheme string) ([]string, error) {
	if sel.targetIsFile() {
		return httpAdapter.commandLine()
	}
	if sel.Adapter != "" {
		return sel.adapterCommand()
	}
	store, known := catalog.ByScheme(scheme)
	named, _ := catalog.Lookup(sel.Store)
	switch {
	case scheme == fsadapter.Scheme && (sel.Store != "" || len(sel.Endpoints) > 0):
		return nil, cli.Usagef("--store and --endpoint do not apply to a directory")
	case scheme == fsadapter.Scheme:
		return fileAdapter.commandLine()
	case !known && scheme == "mongodb+srv": // such a URL takes its hosts from DNS records
		return nil, cli.Usagef("mongodb+srv would contact hosts that you did not name; list the members: " +
			"mongodb://HOST1,HOST2,HOST3/DATABASE, with the parameter tls=true")
	case !known && strings.HasPrefix(scheme, "http"):
		return nil, cli.Usagef("%s:// does not say which store it is; use etcd://HOST:PORT, "+
			"or s3://BUCKET/PREFIX with --endpoint %[1]s://HOST:PORT; for any other store, describe its requests "+
			"under the key http of a cluster file, and name that file with --target "+
			"(see docs/reference/http-clients.md)", scheme)
	case !known:
		return nil, cli.Usagef("unknown scheme %q%s", scheme, cli.DidYouMean(scheme, knownSchemes(),
			"expected one of "+strings.Join(knownSchemes(), ", ")+", or an adapter of your own with --target"))
	case sel.Store != "" && !slices.Contains(named.Schemes, scheme):
		return nil, cli.Usagef("--store %s cannot be used with a %s:// URL, which needs no --store", sel.Store, scheme)
	case len(sel.Endpoints) > 0 && scheme != "s3":
		return nil, cli.Usagef("--endpoint is for S3; for %s, give a URL for each endpoint", store.Name)
	case sel.Store != "":
		store = named
	}
	program, err := findAdapter(ctx, console, store)
	if err != nil {
		return nil, cli.Failure(ctx, err)
	}
	return []string{program}, nil
}

// knownSchemes lists the URL schemes of all real stores, sorted.
func knownSchemes() (list []string) {
	for _, name := range catalog.Names() {
		store, _ := catalog.Lookup(name)
		list = append(list, store.Schemes...)
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// IsRunningStore reports whether the selection names a store that is already running.
func (sel Selection) IsRunningStore() bool { return len(sel.URLs)+len(sel.Endpoints) > 0 }
