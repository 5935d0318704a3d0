package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// benchFlags are the flags of bench.
type benchFlags struct {
	seeds, rivalSeeds int
	rival             string
	rivalTimeout      time.Duration
	budget            time.Duration
	out               string
	csv, svg          bool
	quick, update     bool
	baseline          string
	only              string
	one               string // the job of a process that measures one case

	// Of the hints suite.
	html        string
	record      string        // where recordings of stores are kept; "": nowhere
	recordFor   time.Duration // 0: as long as the suite says, and as often
	paper, long bool          // add the variants of the Pine paper; and its settings
	// Of a user's history there.
	read    readFlags
	level   string
	oracles []string
	reading []string // the names of these flags
}

func (a *app) benchCommand() *cobra.Command {
	f := &benchFlags{}
	cmd := &cobra.Command{
		Use:   "bench SUITE|FILE...",
		Short: "Benchmark Pinyon, optionally against another checker",
		Example: `  pinyon bench hints --html hints.html             # what hints are worth, in two minutes
  pinyon bench hints history.jsonl --oracle etcd   # the same for your own history
  pinyon bench matrix --seeds 5 --csv --svg --out results
  pinyon bench matrix bursts --rival ./rivals      # built in bench/rivals
  pinyon bench history.jsonl --rival ./rivals      # one recorded history
  pinyon bench --quick                             # verdicts and states only
  pinyon bench --one '{"shape":{"model":"register","clients":8,"ops":1000}}'`,
		Long: `Generates histories from seeds, checks each in a separate process, and prints a table.
The suites are ` + strings.Join(benchNames(), ", ") + `.

The hints suite also records the fixture stores that return hints. It checks each
history with Porcupine, and with the search of the Pine paper and Pinyon's default
engine, both without and with hints. Files after "hints" take the place of its
histories, and are read as by pinyon check. In a clone, it builds Porcupine itself.

Times are CPU seconds from operations in memory to the verdict (median over seeds).
Memory is the growth in resident memory. A --rival checks the same files; after it
times out on a case of another suite, it skips larger cases of that kind. If a verdict
differs from the rival's or from the expected one, bench keeps the file and exits 1.

--quick measures no time. It compares verdicts and state counts with a baseline,
and exits 1 if a verdict differs or a count grew by more than 25%.

--one measures a single check, and prints its cost as JSON. The job names a "file", or a
"shape" to generate ("model", "clients", "ops", "reads", "values", "keys", "crash",
"seed", ...). It may set "level", "oracles", "engine", and "budget" in nanoseconds.`,
		RunE: func(cmd *cobra.Command, names []string) error {
			switch one := cmd.Flags().Changed("one"); {
			case one && len(names)+cmd.Flags().NFlag() > 1:
				return usagef("--one takes no suite, file or other flag; put them into its job")
			case one:
				return a.benchOne(cmd.Context(), f.one)
			case f.quick && len(names) > 0:
				return usagef("--quick cannot be used with a suite")
			case f.quick:
				return a.benchQuick(cmd.Context(), f)
			case f.update:
				return usagef("--update requires --quick")
			case len(names) == 0:
				return usagef("pinyon bench needs a suite (%s), a history or --quick", strings.Join(benchNames(), ", "))
			case f.seeds < 1 || f.rivalSeeds < 0 || f.budget <= 0 || f.rivalTimeout <= 0 || f.recordFor < 0:
				return usagef("--seeds, --budget, --rival-timeout and --record-for must be positive")
			}
			return a.bench(cmd, f, names)
		},
		ValidArgsFunction: cobra.FixedCompletions(benchNames(), cobra.ShellCompDirectiveDefault),
	}
	f.add(cmd)
	a.completeFlags(cmd)
	return cmd
}

func (f *benchFlags) add(cmd *cobra.Command) {
	fs := cmd.Flags()
	fs.SortFlags = false
	fs.StringVar(&f.level, "level", "", "with hints FILE: a level's `NAME`, or a YAML file (default: as in pinyon check)")
	fs.StringArrayVar(&f.oracles, "oracle", nil, "with hints FILE: an oracle's `NAME`, or a YAML file; repeatable (default: from the header)")
	f.read.add(cmd)
	fs.VisitAll(func(flag *pflag.Flag) { f.reading = append(f.reading, flag.Name) })
	fs.IntVar(&f.seeds, "seeds", 5, "generate `N` histories per case; with hints the default is 1")
	fs.DurationVar(&f.budget, "budget", 20*time.Second, "`TIME` limit per check; with hints the default is 1.5s, for a FILE 10s, and with --long or --record-for 30s")
	fs.StringVar(&f.only, "only", "", "run the cases whose name contains this `TEXT`")
	fs.StringVar(&f.rival, "rival", "", "another checker's `PROGRAM`, called as PROGRAM FILE --model NAME --timeout TIME")
	fs.IntVar(&f.rivalSeeds, "rival-seeds", 0, "run the rival on `N` of the seeds; 0 for all")
	fs.DurationVar(&f.rivalTimeout, "rival-timeout", 20*time.Second, "`TIME` limit for the rival; with hints the default is --budget")
	fs.StringVar(&f.out, "out", ".", "`FOLDER` for tables, plots and kept histories")
	fs.StringVar(&f.html, "html", "", "with hints: also write a page with plots to `FILE`")
	fs.BoolVar(&f.csv, "csv", false, "also write SUITE.csv")
	fs.BoolVar(&f.svg, "svg", false, "also plot time against operations and clients")
	fs.BoolVar(&f.quick, "quick", false, "compare verdicts and state counts with the baseline")
	fs.BoolVar(&f.update, "update", false, "with --quick: update the baseline")
	fs.StringVar(&f.baseline, "baseline", filepath.Join("bench", "testdata", "quick.csv"), "with --quick: the baseline `FILE`")
	fs.BoolVar(&f.paper, "paper", false, "add columns: hints without their soft order, hints written into the times, and --engine search")
	fs.BoolVar(&f.long, "long", false, "--paper, with the paper's eight settings per store and three 2-minute recordings of each")
	fs.DurationVar(&f.recordFor, "record-for", 0, "make one recording of this `TIME` per setting (default: 2,000 operations)")
	fs.StringVar(&f.record, "record", "", "keep the recordings in this `FOLDER`, and use those that it has")
	fs.StringVar(&f.one, "one", "", "measure the single check that this `JSON` describes")
}

// hintFiles takes the hints suite out of names, and with it the files, which are its histories.
func (f *benchFlags) hintFiles(cmd *cobra.Command, names []string) (hints bool, files, rest []string, err error) {
	hints = slices.Contains(names, hintsSuite)
	for _, name := range names {
		if hints && !slices.Contains(benchNames(), name) {
			files = append(files, name)
		} else if name != hintsSuite {
			rest = append(rest, name)
		}
	}
	if i := slices.IndexFunc(f.reading, cmd.Flags().Changed); i >= 0 && files == nil {
		return false, nil, nil, usagef("--%s needs a history: pinyon bench hints FILE", f.reading[i])
	}
	switch {
	case !hints && (f.html != "" || f.paper):
		err = usagef("--html and --paper need the hints suite")
	case files != nil && rest == nil && slices.ContainsFunc([]string{"only", "long", "record", "record-for"}, cmd.Flags().Changed):
		err = usagef("--only, --long, --record and --record-for choose the suite's own histories, so they cannot be used with a file")
	case f.level == allLevels:
		err = usagef("--level %s cannot be measured; name one level", allLevels)
	default:
		err = f.read.parse(cmd)
	}
	return hints, files, rest, err
}

// bench runs suites and recorded histories one after the other.
func (a *app) bench(cmd *cobra.Command, f *benchFlags, names []string) error {
	hints, files, names, err := f.hintFiles(cmd, names)
	var plan [][]benchCase
	if err == nil && len(names) > 0 {
		plan, err = benchPlan(names, f.only)
	}
	if err != nil {
		return err
	}
	runner, err := newRunner(a, f)
	if err != nil {
		return err
	}
	defer runner.close()
	missing := 0
	if hints {
		if missing, err = a.benchHints(cmd, runner, files); err != nil {
			return err
		}
	}
	for _, cases := range plan {
		rows, err := runner.suite(cmd.Context(), cases)
		if err != nil {
			return err
		}
		missing += len(cases) - len(rows)
		if len(rows) == 0 {
			continue // an interrupt came before
		}
		if _, err := a.stdout.Write([]byte(benchMarkdown(cases[0].suite, rows))); err != nil {
			return unwritten(err)
		}
		if err := benchFiles(f, cases[0].suite, rows); err != nil {
			return err
		}
	}
	return a.benchStatus(f, runner.wrong, missing)
}

// benchStatus is how a bench ends.
func (a *app) benchStatus(f *benchFlags, wrong, missing int) error {
	if missing > 0 {
		a.say("interrupted; %s not measured", were(missing, "case"))
	}
	switch {
	case wrong == 1:
		return &status{exitViolation, fmt.Errorf("1 verdict was wrong or differed; the history is kept in %s", f.out)}
	case wrong > 1:
		return &status{exitViolation, fmt.Errorf("%d verdicts were wrong or differed; the histories are kept in %s", wrong, f.out)}
	case missing > 0:
		return &status{code: exitUnknown}
	}
	return nil
}

// benchNames are the suites that are generated and the one that is recorded.
func benchNames() []string { return append(suiteNames(), hintsSuite) }

// benchPlan is the cases of each suite, and of all files together.
func benchPlan(names []string, only string) (plan [][]benchCase, err error) {
	var files []benchCase
	for _, name := range names {
		i := slices.Index(suiteNames(), name)
		if i < 0 {
			if _, err := os.Stat(name); err != nil {
				if filepath.Ext(name) != "" || name != filepath.Base(name) { // no suite is spelt so
					return nil, missingFile(err)
				}
				return nil, usagef("unknown suite %q%s", name, didYouMean(name, benchNames(), "expected one of "+strings.Join(benchNames(), ", ")+", or an existing file"))
			}
			files = append(files, benchCase{suite: "files", name: filepath.Base(name), job: benchJob{File: name}, rival: true})
			continue
		}
		plan = append(plan, suites[i].cases())
	}
	plan = append(plan, files)
	for i := range plan {
		plan[i] = slices.DeleteFunc(plan[i], func(c benchCase) bool { return !strings.Contains(c.name, only) })
	}
	plan = slices.DeleteFunc(plan, func(cases []benchCase) bool { return len(cases) == 0 })
	if len(plan) == 0 {
		return nil, usagef("--only %q matches no case", only)
	}
	return plan, nil
}

// benchFiles writes the files of a suite that the flags ask for.
func benchFiles(f *benchFlags, name string, rows []benchRow) error {
	base := filepath.Join(f.out, name)
	files := map[string]string{}
	if f.csv {
		files[base+".csv"] = benchCSV(rows)
	}
	if f.svg {
		files[base+"-operations.svg"] = plotOf("operations", name, rows)
		files[base+"-clients.svg"] = plotOf("clients", name, rows)
	}
	for path, text := range files {
		if text == "" {
			continue
		}
		if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
			return unwritten(err)
		}
	}
	return nil
}
