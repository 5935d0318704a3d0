package cmd

// This file defines "pinyon probe", which finds out which guarantees a running store keeps, such as "a read
// sees the latest write". It connects to the store, lets package probe test each guarantee, removes the test
// data, and prints the report. probe_cluster.go starts the store first, if a cluster file describes it.

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/probe"
	"pinyon/cmd/internal/run"
	"pinyon/cmd/internal/target"
	"pinyon/harness"
	"pinyon/harness/fsadapter"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// probeFlags are the flags of "pinyon probe".
type probeFlags struct {
	target.Selection              // the store; its URLs are the arguments
	config           probe.Config // the flags that go to package probe, once validate has completed them
	out              string       // the directory in which the probe's own directory is created
	allow            []string     // the codes of --allow
	json             bool
}

// probeCommand returns the subcommand. --require takes the names of guarantees, as the report's table lists them. For a
// SQL server, a name may also be SETTING=WANTED: repeatable-read=snapshot-isolation demands that the server's level
// REPEATABLE READ gives snapshot isolation. --duration is shared among the guarantees, but one that needs longer to
// be tested runs longer, even with a duration of 0.
func (a *app) probeCommand() *cobra.Command {
	f := &probeFlags{}
	cmd := &cobra.Command{
		Use:   "probe URL... | DIR...",
		Short: "Find out which guarantees a running store provides",
		Example: `  pinyon probe s3://bucket/tmp --endpoint http://localhost:9000
  pinyon probe s3://bucket/tmp --require create-if-absent,if-match
  pinyon probe postgres://ann@localhost/shop --require repeatable-read=snapshot-isolation
  pinyon probe redis://primary:6379 redis://replica:6379
  pinyon probe /mnt/a /mnt/b --require exclusive-create,fcntl
  pinyon probe --cluster my-store.yaml`,
		Long: `Tests the guarantees that such a store may offer, such as read-after-write, and
reports each as held, violated, unsupported or untested. Each violation comes
with a counterexample that pinyon check explains. The probe injects no faults,
and writes only under a new prefix or table, which it removes afterwards.

Give a URL for each endpoint. For S3, give one URL, and an --endpoint for each
server. With --cluster instead of a URL, the probe starts the store and stops it
afterwards.

To test a shared file system, give one or more mounts of the same directory. By
default, any violation fails it. With --require, only those named count. See
docs/guides/probing-a-file-system.md.

The exit status is 1 if the store violates a guarantee that it claims, or if one
named by --require does not hold. It is 3 if a claimed guarantee could not be
tested. See docs/guides/probing-a-running-store.md.`,
		Args: func(cmd *cobra.Command, urls []string) error {
			if f.Cluster != "" {
				return args(cobra.NoArgs, "no URL with --cluster, whose file has one")(cmd, urls)
			}
			return args(cobra.MinimumNArgs(1), "the URL of a store, a directory, or --cluster FILE")(cmd, urls)
		},
		ValidArgsFunction: cobra.FixedCompletions(nil, cobra.ShellCompDirectiveFilterDirs),
		RunE: func(cmd *cobra.Command, arguments []string) error {
			f.config.Say = a.Say
			if f.Cluster != "" {
				return a.probeCluster(cmd.Context(), f)
			}
			urls, err := directoriesAsURLs(arguments)
			if err != nil {
				return err
			}
			f.URLs = urls
			return a.probe(cmd.Context(), f)
		},
	}
	fs := cmd.Flags()
	c := &f.config
	fs.SortFlags = false
	fs.StringVar(&f.Cluster, "cluster", "", target.ClusterHelp)
	fs.StringVar(&f.Server, "server", "", "path of the server, for a cluster file that uses $PINYON_SERVER")
	fs.StringArrayVar(&f.Endpoints, "endpoint", nil,
		"URL of a server for s3://BUCKET/PREFIX; repeatable "+
			"(default: AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL, or Amazon's)")
	fs.StringArrayVar(&c.Require, "require", nil,
		"fail unless these guarantees hold, even if the store does not claim them; "+
			"separate the names with commas, but give a level with parameters its own --require")
	fs.StringArrayVar(&f.allow, "allow", nil, "accept a probe whose notes have this code: node-untested or caveat; repeatable")
	fs.StringArrayVar(&f.StoreOptions, "option", nil, "set an option of the store; repeatable")
	fs.StringVar(&f.Adapter, "target", "",
		"test any other key-value store through this adapter program, which may have arguments")
	fs.BoolVar(&f.Disposable, "disposable", false, target.DisposableHelp)
	fs.DurationVar(&c.Duration, "duration", 25*time.Second,
		"how long to apply load in total; the probe takes longer if its tests need more")
	fs.Float64Var(&c.Rate, "rate", 200,
		"send at most N operations per second, on average, apart from the fixed interleavings of SQL")
	fs.DurationVar(&c.Timeout, "timeout", 10*time.Second,
		"give up on an operation after this time, and treat its outcome as unknown")
	fs.Uint64Var(&c.Seed, "seed", 1, "random seed for the load")
	fs.StringVar(&f.out, "out", "runs", "save the results in a new directory under this one")
	fs.BoolVar(&f.json, "json", false, "print the report as JSON")
	a.completeFlags(cmd)
	return cmd
}

// validate refuses bad flags before the store is contacted. It sets f.config.Scheme to the scheme of the store's
// URL, and splits f.config.Require into the names of single guarantees.
func (f *probeFlags) validate(scheme string) error {
	c := &f.config
	if c.Duration < 0 || c.Timeout <= 0 || !(c.Rate >= 1) { // the negation also catches NaN
		return cli.Usagef("--duration must not be negative, --timeout must be positive, and --rate at least 1")
	}
	if err := remark.ValidateAllowed(f.allow); err != nil {
		return cli.Usagef("%v", err)
	}
	var names []string
	for _, list := range c.Require {
		if strings.Contains(list, ":") { // a level with parameters, whose commas separate those and not names
			names = append(names, list)
		} else {
			names = append(names, phrase.Each(strings.Split(list, ","), strings.TrimSpace)...)
		}
	}
	c.Scheme = scheme
	c.Require = names
	for _, name := range names {
		// Accepts refuses a name that is no guarantee of this kind of store.
		if err := probe.Accepts(c.Scheme, name); err != nil {
			return cli.Usagef("--require: %v", err)
		}
	}
	return nil
}

// probe probes the store, and saves the report in a new directory. The error carries the exit status.
func (a *app) probe(ctx context.Context, f *probeFlags) (err error) {
	// A site is the parsed URLs and endpoints of one store.
	site, err := harness.ParseSite(f.URLs, f.Endpoints)
	if err != nil {
		return cli.Usagef("%v", err)
	}
	if err := f.validate(site.Scheme()); err != nil {
		return err
	}
	selection := f.Selection
	if site.Scheme() == fsadapter.Scheme {
		if selection, err = f.selectionForFiles(); err != nil {
			return err
		}
	}
	store, err := target.Attach(ctx, a.Console, selection) // starts the adapter, which connects to the store
	if err != nil {
		return err
	}
	// Close removes the test data from the store. It must run on every path, even after a panic, and may run twice.
	defer func() { err = errors.Join(err, store.Close()) }()
	if err := target.CreateTestData(ctx, a.Console, store); err != nil {
		return err
	}
	config := f.config
	config.Options, _ = cli.ParsePairs("--option", f.StoreOptions) // cannot fail: Attach has parsed them too
	if config.Dir, err = run.NewRunDir(f.out, config.Seed); err != nil {
		return &cli.Status{Code: cli.ExitFailure, Err: err}
	}
	config.Store = storeToProbe(store)
	a.Say("probing %s for about %v", config.Claim.Name, config.Duration)
	result, err := probe.Run(ctx, config)
	err = errors.Join(err, store.Err()) // a failure of the adapter
	cleanupErr := store.Close()         // now, because the report says what could not be removed
	if err == nil {
		noteOmissions(result, store, f.allow)
		if cleanupErr != nil {
			result.Left = cleanupErr.Error() // what is left in the store, and how to remove it
		}
		err = errors.Join(a.printProbe(result, config.Dir, f.json), result.Save(config.Dir))
	}
	if err != nil || cleanupErr != nil {
		return &cli.Status{Code: cli.ExitFailure, Err: errors.Join(err, cleanupErr)}
	}
	return probeStatus(result)
}

// storeToProbe returns an attached store in the form that package probe takes.
func storeToProbe(store *harness.Attached) probe.Store {
	return probe.Store{Claim: store.Claim(), Open: store.Open, Endpoints: slices.Clone(store.Endpoints)}
}

// noteOmissions adds to a report what the adapter of a closed store did not test or check. As in a run, that keeps the
// probe from passing, unless it is excused or allow has its code.
func noteOmissions(r *probe.Report, store *harness.Attached, allow []string) {
	warnings := store.Warnings()
	kind, _ := remark.PolicyOf(nil, allow).Settle(pinyon.Consistent, new(warnings)) // none of them is a question
	r.IsPartial = kind != pinyon.Consistent
	for _, w := range warnings {
		r.Notes = append(r.Notes, "Not everything was checked: "+remark.WithCode(w)+".")
	}
}

// probeStatus returns an error that carries the exit status of a finished probe, or nil if the probe passed.
func probeStatus(r *probe.Report) error { return cli.Ending(r.Outcome().Status("")) }

// printProbe prints the report of a probe whose files are in dir. The text form ends with a command that
// explains the first failed guarantee that has a counterexample, and with the path of the HTML report.
func (a *app) printProbe(r *probe.Report, dir string, asJSON bool) error {
	if asJSON {
		a.Say("the files are in %s", dir)
		return cli.Unwritten(r.WriteJSON(a.Stdout))
	}
	// The text is escaped already, and Print would escape its colors. "auto" colors it only on a terminal.
	fmt.Fprint(a.Stdout, r.Text(cli.Colorful("auto", a.Stdout)))
	a.Print("%s\n", r.Summary())
	explainable := func(f probe.Finding) bool { return f.Fails() && f.Counterexample != "" }
	if i := slices.IndexFunc(r.Findings, explainable); i >= 0 {
		a.Print("explain  %s check %s\n", cli.ProgramName,
			phrase.ShellWord(filepath.Join(dir, r.Findings[i].Counterexample)))
	}
	a.Print("report   %s\n", filepath.Join(dir, probe.PageFile))
	return nil
}
