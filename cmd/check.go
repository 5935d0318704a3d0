package cmd

import (
	"slices"
	"time"

	"github.com/spf13/cobra"

	"pinyon/cmd/internal/check"
	"pinyon/cmd/internal/cli"
	"pinyon/cmd/internal/run"
	"pinyon/consistency"
	"pinyon/consistency/report/page"
)

// checkFlags are the flags of check beside those of reading. A flag that needs no conversion is bound to its field in
// readFlags.options.
type checkFlags struct {
	readFlags
	check.Options
	maxStale  []string
	split     string
	key       string
	budget    time.Duration
	maxMemory string
	dryRun    bool
}

// verdictFlags are the flags of check that are about the search or its verdict, of which a dry run has neither.
var verdictFlags = slices.Concat([]string{
	"follow", "expect", "require", "allow", "durable",
	"html", "junit", "proof", "counterexample", "explain", "anomalies", "staleness",
	"quiet", "fail-fast", "engine", "split", "max-states", "workers", "debug",
}, check.FollowFlagNames)

func (a *app) checkCommand() *cobra.Command {
	f := &checkFlags{}
	cmd := &cobra.Command{
		Use:   "check FILE...",
		Short: "Check recorded histories against a consistency level",
		Example: `  pinyon check history.jsonl                      # model and level from the file's header
  pinyon check store/latest                       # a Jepsen or Maelstrom run
  pinyon check history.edn --dry-run              # show how it is understood
  pinyon check history.edn --model cas-register --init 0
  pinyon check run.jsonl --model kv --level sequential --oracle etcd
  pinyon check runs/latest --max-staleness 200ms --staleness
  pinyon check *.jsonl --expect consistent --json
  pinyon check --together n1.jsonl n2.jsonl --model 'inode/*=extent' --model 'dir/*=namespace'
  my-test | pinyon check - --follow --keep-going --metrics 9464
  zcat big.jsonl.gz | pinyon check - --model register --budget 10s --max-memory 512MiB`,
		Long: `A history is a log of the operations that clients performed, with their times
and results. This command checks each FILE ("-" for standard input) against a
model, which says how the object behaves, and a consistency level. The exit
status gives the verdict (see pinyon help exit-codes).

Flags override the file's header, which overrides the defaults of the format
(see pinyon help formats) and of the model. If neither a flag nor the header
names a model, Pinyon infers one from the operations, and from the directory of
a Jepsen or Maelstrom run.

Before you trust the verdict on a new kind of log, run the same command with
--dry-run. It shows what Pinyon takes each kind of operation and answer to mean.`,
		Args: args(cobra.MinimumNArgs(1), "at least one file (- is standard input)"),
		RunE: func(cmd *cobra.Command, files []string) error {
			if i := slices.IndexFunc(verdictFlags, cmd.Flags().Changed); i >= 0 && f.dryRun {
				return cli.Usagef("--dry-run only reads the history and gives no verdict, so it cannot be used with --%s",
					verdictFlags[i])
			}
			if err := f.parse(a.Console, cmd); err != nil {
				return err
			}
			if files = f.histories(files); f.Follow && len(files) > 1 {
				return cli.Usagef("--follow takes one history, got %d; use --together for the files of one run", len(files))
			}
			if i := slices.IndexFunc(check.FollowFlagNames, cmd.Flags().Changed); i >= 0 && !f.Follow {
				return cli.Usagef("--%s needs --follow", check.FollowFlagNames[i])
			}
			f.Options.Checker = f.options
			if f.dryRun {
				return check.DryRun(cmd.Context(), a.Console, &f.Options, files)
			}
			f.CheckPath = run.CheckPath
			f.AboutRun = func(path string) page.Options { return run.About(path) }
			return check.Files(cmd.Context(), a.Console, &f.Options, files)
		},
		ValidArgsFunction: cobra.FixedCompletions(nil, cobra.ShellCompDirectiveDefault),
	}
	f.add(cmd)
	cmd.Flags().BoolVar(&f.dryRun, "dry-run", false,
		"show how the history is understood, with an example of each kind of operation and answer, and check nothing")
	cmd.Flags().BoolVar(&f.Follow, "follow", false,
		"check the history while it is being written; stops at a definite violation, on Ctrl-C, "+
			"or when the pipe closes")
	f.FollowFlags.Add(cmd.Flags(), "--follow")
	a.completeFlags(cmd)
	return cmd
}

func (f *checkFlags) add(cmd *cobra.Command) {
	fs := cmd.Flags()
	o := &f.options
	fs.SortFlags = false
	f.readFlags.add(cmd)
	fs.StringVar(&o.Level, "level", "", "consistency level: a name from pinyon levels, a YAML file, "+
		"or all (default: from the file's header or the Jepsen directory, otherwise linearizable, "+
		"or a weaker level if the history has no times)")
	fs.StringArrayVar(&o.Oracles, "oracle", nil,
		"use the store's hints, such as log indexes, to order operations: a name from pinyon oracles, a YAML file, "+
			"or none; repeatable (default: from the header; if it names none, a check of staleness infers one)")
	fs.StringArrayVar(&f.maxStale, "max-staleness", nil, cli.MaxStalenessHelp)
	fs.BoolVar(&o.Staleness, "staleness", false, cli.StalenessHelp)
	fs.BoolVar(&o.Durable, "durable", false,
		"fail a history whose final reads show that acknowledged writes were lost, even if the level allows that")
	fs.StringArrayVar(&o.Require, "require", nil, cli.RequireHelp)
	fs.StringArrayVar(&o.Allow, "allow", nil, cli.AllowHelp)
	cli.AddChoice(fs, &f.split, "split", "auto",
		"when to check each key separately (auto does so if the level allows it)", "auto", "never")
	fs.Var(&cli.Single{Value: &f.key}, "key", "check only this key")
	cli.AddChoice(fs, &o.Engine, "engine", "auto",
		"checking algorithm (search skips the fast paths; "+
			"wing-gong is the baseline search, which knows nothing about the model; brute tries every order)",
		"auto", "search", "wing-gong", "brute")
	fs.DurationVar(&f.budget, "budget", consistency.DefaultTimeout,
		"time limit for each file, or for each level with --level all; 0 for no limit")
	fs.Int64Var(&o.MaxStates, "max-states", 0, "explore at most N states per key; 0 for no limit")
	fs.StringVar(&f.maxMemory, "max-memory", "", maxMemoryHelp)
	fs.IntVar(&o.Workers, "workers", 0, "check N keys in parallel (default: one per CPU; at least 64 for a model program with batches)")
	fs.BoolVar(&o.FailFast, "fail-fast", false, "stop at the first key that has a violation, in the order of the keys")
	cli.AddChoice(fs, (*string)(&f.Expect), "expect", "",
		"exit with 0 only if every file has this verdict", "consistent", "violation", "unknown", "vacuous")
	fs.StringVar(&f.HTML, "html", "",
		"write an HTML report to FILE; with several histories, FILE is a directory for their reports and an index")
	fs.BoolVar(&f.JSON, "json", false, "print the results as one JSON document")
	fs.StringVar(&f.JUnit, "junit", "", "also write the verdicts to FILE as JUnit XML")
	fs.BoolVar(&o.Anomalies, "anomalies", false,
		"for transactions, also count all anomalies by kind; -v lists each one")
	fs.BoolVar(&f.Explain, "explain", false, "for a violation, show why none of the remaining operations can come next")
	fs.BoolVarP(&f.Verbose, "verbose", "v", false,
		"also show counts, assumptions, the result for every key, and the algorithms that were tried")
	fs.BoolVarP(&f.Quiet, "quiet", "q", false, "print only warnings, and one line for each file that does not pass")
	cli.AddChoice(fs, &f.Color, "color", "auto", "when to color the output", "auto", "always", "never")
	fs.StringVar(&f.Proof, "proof", "", "write a proof of the verdict to FILE, for pinyon verify")
	fs.StringVar(&f.Counterexample, "counterexample", "",
		"write a small counterexample for the first violation to FILE, as a history that can be checked")
	fs.BoolVar(&o.Debug, "debug", false,
		"for a custom model, verify that its steps do not modify the state that they are given; "+
			"for a model program, show its standard error and ask for each step twice")
}

func (f *checkFlags) parse(console *cli.Console, cmd *cobra.Command) error {
	if err := f.readFlags.parse(console, cmd); err != nil {
		return err
	}
	o := &f.options
	if cmd.Flags().Changed("key") {
		o.Key = &f.key
	}
	switch {
	case cmd.Flags().Changed("level") && o.Level == "":
		return cli.Usagef("--level is empty; omit it to use the history's level")
	case f.Proof != "" && o.Key != nil:
		return cli.Usagef("--proof needs the whole history; it cannot be used with --key")
	case f.Proof != "" && o.FailFast:
		return cli.Usagef("--proof needs every key; it cannot be used with --fail-fast")
	case f.Proof != "" && f.Follow:
		return cli.Usagef("--proof needs the finished history; it cannot be used with --follow")
	case f.Quiet && o.Staleness && !f.JSON && f.HTML == "":
		return cli.Usagef(
			"--quiet would hide the measurements of --staleness; leave out one of the two, or add --json or --html")
	case f.Quiet && (f.Verbose || f.Explain):
		return cli.Usagef("--quiet cannot be used with --verbose or --explain")
	case f.budget < 0 || o.MaxStates < 0 || o.Workers < 0:
		return cli.Usagef("--budget, --max-states and --workers cannot be negative")
	}
	var err error
	if o.MaxMemory, err = parseMaxMemory(f.maxMemory); err != nil {
		return err
	}
	o.NoSplit = f.split == "never"
	o.Budget = cli.TimeLimit(f.budget)
	if o.MaxStaleness, err = cli.StalenessBound(f.maxStale); err != nil {
		return err
	}
	o.Definitions, err = o.Resolve(nil) // once for all files
	return err
}
