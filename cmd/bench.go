package cmd

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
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
	record            string        // where recordings of stores are kept
	long              bool          // record for as long as the Pine paper does
	recordFor         time.Duration // 0: as long as the suite says, and as often
	one               string        // the job of a process that measures one case
}

func (a *app) benchCommand() *cobra.Command {
	f := &benchFlags{}
	cmd := &cobra.Command{
		Use:   "bench SUITE|FILE...",
		Short: "Benchmark Pinyon, optionally against another checker",
		Example: `  pinyon bench matrix --seeds 5 --csv --svg --out results
  pinyon bench matrix bursts --rival ./rivals      # built in bench/rivals
  pinyon bench history.jsonl --rival ./rivals      # one recorded history
  pinyon bench hints --only kvholipaxos --budget 30s   # records the store, then checks with and without hints
  pinyon bench --quick                             # verdicts and states only`,
		Long: `Generates histories from seeds, checks each in a separate process, and prints a
Markdown table. The suites are ` + strings.Join(benchNames(), ", ") + `.
The hints suite records each fixture store that returns hints, on five healthy
nodes, and checks the recording with and without them.

Times are CPU seconds from operations in memory to the verdict (median over seeds).
Memory is the growth in resident memory. A --rival checks the same files; after it
times out on a case, it skips larger cases of that kind. If a verdict differs from
the rival's or from the expected one, bench keeps the file and exits 1.

--quick measures no time. It compares verdicts and state counts with a baseline,
and exits 1 if a verdict differs or a count grew by more than 25%.`,
		RunE: func(cmd *cobra.Command, names []string) error {
			switch {
			case f.one != "":
				return a.benchOne(cmd.Context(), f.one)
			case f.quick && len(names) > 0:
				return usagef("--quick cannot be used with a suite")
			case f.quick:
				return a.benchQuick(cmd.Context(), f)
			case f.update:
				return usagef("--update requires --quick")
			case len(names) == 0:
				return usagef("pinyon bench needs a suite (%s), a history or --quick", strings.Join(benchNames(), ", "))
			case f.seeds < 1 || f.rivalSeeds < 0 || f.budget <= 0 || f.rivalTimeout <= 0:
				return usagef("--seeds, --budget and --rival-timeout must be positive")
			}
			return a.bench(cmd, f, names)
		},
		ValidArgsFunction: cobra.FixedCompletions(benchNames(), cobra.ShellCompDirectiveDefault),
	}
	f.add(cmd)
	return cmd
}

func (f *benchFlags) add(cmd *cobra.Command) {
	fs := cmd.Flags()
	fs.SortFlags = false
	fs.IntVar(&f.seeds, "seeds", 5, "generate `N` histories per case")
	fs.DurationVar(&f.budget, "budget", 20*time.Second, "`TIME` limit per check; the hints suite defaults to 30s")
	fs.StringVar(&f.only, "only", "", "run the cases whose name contains this `TEXT`")
	fs.StringVar(&f.rival, "rival", "", "another checker's `PROGRAM`, called as PROGRAM FILE --model NAME --timeout TIME")
	fs.IntVar(&f.rivalSeeds, "rival-seeds", 0, "run the rival on `N` of the seeds; 0 for all")
	fs.DurationVar(&f.rivalTimeout, "rival-timeout", 20*time.Second, "`TIME` limit for the rival; the hints suite defaults to 30s")
	fs.StringVar(&f.out, "out", ".", "`FOLDER` for tables, plots and kept histories")
	fs.BoolVar(&f.csv, "csv", false, "also write SUITE.csv")
	fs.BoolVar(&f.svg, "svg", false, "also plot time against operations and clients")
	fs.BoolVar(&f.quick, "quick", false, "compare verdicts and state counts with the baseline")
	fs.BoolVar(&f.update, "update", false, "with --quick: update the baseline")
	fs.StringVar(&f.baseline, "baseline", filepath.Join("bench", "testdata", "quick.csv"), "with --quick: the baseline `FILE`")
	fs.StringVar(&f.record, "record", "recordings", "with hints: `FOLDER` in which recordings are cached")
	fs.BoolVar(&f.long, "long", false, "with hints: make three 2-minute recordings per setting")
	fs.DurationVar(&f.recordFor, "record-for", 0, "with hints: make one recording of this `TIME` per setting (default: three of 30s for total orders and logs, else one of 15s)")
	fs.StringVar(&f.one, "one", "", "measure one case in this process")
	fs.MarkHidden("one")
}

// hintsLimit is the time for a check of a recording with hints.
const hintsLimit = 30 * time.Second

// bench runs suites and recorded histories one after the other.
func (a *app) bench(cmd *cobra.Command, f *benchFlags, names []string) error {
	var plan [][]benchCase
	if i := slices.Index(names, hintsSuite); i >= 0 {
		for name, limit := range map[string]*time.Duration{"budget": &f.budget, "rival-timeout": &f.rivalTimeout} {
			if !cmd.Flags().Changed(name) {
				*limit = hintsLimit
			}
		}
		cases, err := a.hintCases(cmd.Context(), f)
		if cmd.Context().Err() != nil {
			a.say("interrupted before measuring; the recordings so far are in %s", f.record)
			return &status{code: exitUnknown}
		}
		if err != nil {
			return err
		}
		plan, names = append(plan, cases), slices.Delete(names, i, i+1)
	}
	if len(names) > 0 {
		more, err := benchPlan(names, f.only)
		if err != nil {
			return err
		}
		plan = append(plan, more...)
	}
	runner, err := newRunner(a, f)
	if err != nil {
		return err
	}
	defer runner.close()
	missing := 0
	for _, cases := range plan {
		rows, err := runner.suite(cmd.Context(), cases)
		if err != nil {
			return err
		}
		missing += len(cases) - len(rows)
		if len(rows) == 0 {
			continue // an interrupt came before
		}
		if err := a.benchReport(f, cases[0].suite, rows); err != nil {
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

// benchReport prints the table of a suite and writes its files.
func (a *app) benchReport(f *benchFlags, name string, rows []benchRow) error {
	if _, err := a.stdout.Write([]byte(benchMarkdown(name, rows))); err != nil {
		return unwritten(err)
	}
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
