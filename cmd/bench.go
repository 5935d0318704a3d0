package cmd

import (
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pinyon/cmd/internal/bench"
	"pinyon/cmd/internal/cli"
)

// benchCommandFlags are the flags of bench.
type benchCommandFlags struct {
	bench.Options
	quick bool
	one   string // the job of a process that measures one case

	// Of a user's history in the hints suite.
	readFlags    readFlags
	maxStaleness []string
	reading      []string // the names of these flags
}

// benchHelp returns the description in "pinyon bench --help".
func benchHelp() string {
	suites := cli.Wrap("The suites are "+strings.Join(bench.SuiteNames(), ", ")+".", 80)
	return `Generates histories, checks each in a separate process, and prints a table of
the time that each check took.
` + strings.Join(suites, "\n") + `

The suite "hints" shows how much time hints save. A hint is a value that a store
returns with a result, such as a log index. From hints, a checker can derive the
order of operations instead of searching for it. The suite checks generated
histories, and recordings of the built-in example stores, with three checkers:

  Porcupine        a widely used checker, which cannot use hints; it is built for
                   you if you run this inside a clone of Pinyon's repository
  baseline search  the classic algorithm of Wing and Gong, without and with hints
  Pinyon           what pinyon check does by default, without and with hints

To measure your own histories instead, name their files after "hints". They are
read as by pinyon check.

Times are CPU time, without the time to read the file, and are the median over
the seeds. Memory is the growth in resident memory. With --rival, another
checker gets the same histories. Except in the hints suite, once it times out on
a case, it skips larger cases of that kind. If Pinyon's verdict differs from the
other checker's or from the expected one, bench keeps the history and exits with
1.

With --model-command, Pinyon's times for your files are elapsed time, so that
they include the work of the program. That also holds for cpu_s in CSV and JSON.

--quick compares verdicts and the numbers of explored states with a baseline
file. It exits with 1 if a verdict differs or a number grew by more than 25%.

--one measures a single check, and prints its cost as JSON. Its value is a JSON
object with either a "file" to read or the "shape" of a history to generate
("model", "clients", "ops", "reads", "values", "keys", "crash", "seed", ...).
The object may also set "level", "oracles", "engine", "model_command" as a list
of words, and "budget" in nanoseconds.`
}

func (a *app) benchCommand() *cobra.Command {
	f := &benchCommandFlags{}
	cmd := &cobra.Command{
		Use:   "bench SUITE|FILE...",
		Short: "Measure what hints save, or compare Pinyon with another checker",
		Example: `  pinyon bench hints --html hints.html             # how much time hints save (takes two minutes)
  pinyon bench hints history.jsonl --oracle etcd   # the same for your own history
  pinyon bench hints history.jsonl --oracle applied-index --max-staleness 200ms
  pinyon bench matrix --seeds 5 --csv --svg --out results
  pinyon bench matrix bursts --rival ./rivals      # compare with a checker built in bench/rivals
  pinyon bench history.jsonl --rival ./rivals      # the same for one recorded history
  pinyon bench --quick                             # look for regressions without measuring time
  pinyon bench --one '{"shape":{"model":"register","clients":8,"ops":1000}}'`,
		Long: benchHelp(),
		RunE: func(cmd *cobra.Command, names []string) error {
			switch one := cmd.Flags().Changed("one"); {
			case one && len(names)+cmd.Flags().NFlag() > 1:
				return cli.Usagef(
					"--one cannot be used with a suite, a file or another flag; put all settings into its JSON")
			case one:
				return bench.One(cmd.Context(), a.Console, f.one, execute)
			case f.quick && len(names) > 0:
				return cli.Usagef("--quick cannot be used with a suite")
			case f.quick:
				return bench.Quick(cmd.Context(), a.Console, &f.Options)
			case f.Update:
				return cli.Usagef("--update requires --quick")
			case len(names) == 0:
				return cli.Usagef("pinyon bench needs a suite (%s), a history or --quick", strings.Join(bench.SuiteNames(), ", "))
			case f.Seeds < 1 || f.RivalSeeds < 0 || f.Budget <= 0 || f.RivalTimeout <= 0 || f.RecordFor < 0:
				return cli.Usagef("--seeds, --budget, --rival-timeout and --record-for must be positive")
			}
			hints, files, names, err := f.hintFiles(a.Console, cmd, names)
			if err != nil {
				return err
			}
			files = f.readFlags.histories(files)
			f.Read = f.readFlags.options
			if f.Read.MaxStaleness, err = cli.StalenessBound(f.maxStaleness); err != nil {
				return err
			}
			f.Given = cmd.Flags().Changed
			f.Question = cli.Given(cmd).Only(append([]string{"budget"}, f.reading...)...)
			return bench.Run(cmd.Context(), a.Console, &f.Options, hints, files, names)
		},
		ValidArgsFunction: cobra.FixedCompletions(bench.SuiteNames(), cobra.ShellCompDirectiveDefault),
	}
	f.add(cmd)
	a.completeFlags(cmd)
	return cmd
}

func (f *benchCommandFlags) add(cmd *cobra.Command) {
	fs := cmd.Flags()
	fs.SortFlags = false
	fs.StringVar(&f.readFlags.options.Level, "level", "",
		"with hints FILE: check this level, a name or a YAML file (default: as in pinyon check)")
	fs.StringArrayVar(&f.readFlags.options.Oracles, "oracle", nil,
		"with hints FILE: read the hints with this oracle, a name or a YAML file; "+
			"repeatable (default: from the header)")
	fs.StringArrayVar(&f.maxStaleness, "max-staleness", nil, "with hints FILE: "+cli.MaxStalenessHelp)
	f.readFlags.add(cmd)
	fs.VisitAll(func(flag *pflag.Flag) { f.reading = append(f.reading, flag.Name) })
	fs.IntVar(&f.Seeds, "seeds", 5, "generate N histories for each case; the hints suite defaults to 1")
	fs.DurationVar(&f.Budget, "budget", 20*time.Second,
		"time limit for each check; the hints suite defaults to 1.5s, to 10s for your own file, "+
			"and to 30s with --long or --record-for")
	fs.StringVar(&f.Only, "only", "", "run only the cases whose name contains this text")
	fs.StringVar(&f.Rival, "rival", "",
		"compare with another checker, which is run as PROGRAM FILE --model NAME --timeout TIME")
	fs.IntVar(&f.RivalSeeds, "rival-seeds", 0, "run the other checker on only N of the seeds; 0 for all")
	fs.DurationVar(&f.RivalTimeout, "rival-timeout", 20*time.Second,
		"time limit for the other checker; the hints suite defaults to --budget")
	fs.StringVar(&f.Out, "out", ".", "write tables, plots and histories with a wrong verdict to this directory")
	fs.StringVar(&f.HTML, "html", "", "with hints: also write an HTML report with plots to FILE")
	fs.BoolVar(&f.CSV, "csv", false, "also write the results to SUITE.csv")
	fs.BoolVar(&f.SVG, "svg", false, "also write plots of time against the number of operations and of clients")
	fs.BoolVar(&f.quick, "quick", false,
		"compare verdicts and the numbers of explored states with a baseline file, without measuring time")
	fs.BoolVar(&f.Update, "update", false, "with --quick: rewrite the baseline file")
	fs.StringVar(&f.Baseline, "baseline", filepath.Join("bench", "testdata", "quick.csv"),
		"with --quick: the file that holds the baseline")
	fs.BoolVar(&f.Paper, "paper", false, "with hints: add columns for other ways to use hints, and for --engine search")
	fs.BoolVar(&f.Long, "long", false, "like --paper, but record each store under eight loads, "+
		"three times each for two minutes, as the Pine paper does")
	fs.DurationVar(&f.RecordFor, "record-for", 0,
		"with hints: how long to record each store (default: for 2,000 operations)")
	fs.StringVar(&f.Record, "record", "",
		"with hints: keep the recordings in this directory, and reuse any that are there")
	fs.StringVar(&f.one, "one", "", "measure the single check that this JSON describes")
}

// hintFiles takes the hints suite out of names, and with it the files, which are its histories.
func (f *benchCommandFlags) hintFiles(
	console *cli.Console, cmd *cobra.Command, names []string,
) (hints bool, files, rest []string, err error) {
	hints = slices.Contains(names, bench.HintsSuite)
	for _, name := range names {
		if hints && !slices.Contains(bench.SuiteNames(), name) {
			files = append(files, name)
		} else if name != bench.HintsSuite {
			rest = append(rest, name)
		}
	}
	// The header of any file may name a model program, which only the flag can start.
	hasFile := slices.ContainsFunc(rest, func(name string) bool { return !slices.Contains(bench.SuiteNames(), name) })
	needsHints := func(flag string) bool { return cmd.Flags().Changed(flag) && (flag != "model-command" || !hasFile) }
	if i := slices.IndexFunc(f.reading, needsHints); i >= 0 && files == nil {
		return false, nil, nil, cli.Usagef("--%s needs a history: pinyon bench hints FILE", f.reading[i])
	}
	switch {
	case !hints && (f.HTML != "" || f.Paper):
		err = cli.Usagef("--html and --paper need the hints suite")
	case files != nil && rest == nil && slices.ContainsFunc([]string{"only", "long", "record", "record-for"}, cmd.Flags().Changed):
		err = cli.Usagef("--only, --long, --record and --record-for apply to the built-in histories, " +
			"so they cannot be used with a file")
	case f.readFlags.options.Level == cli.AllLevels:
		err = cli.Usagef("--level %s cannot be measured; name one level", cli.AllLevels)
	default:
		err = f.readFlags.parse(console, cmd)
	}
	return hints, files, rest, err
}
