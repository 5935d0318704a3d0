package bench

// This file is the entry of "pinyon bench" for suites and history files. It turns the arguments into lists of
// cases, has the runner measure them, and prints a table for each list. --quick (quick.go) and --one (one.go)
// have entries of their own.

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/internal/algo"
	"pinyon/internal/commandline"
	"pinyon/internal/output"
)

// Options are the flags of "pinyon bench".
type Options struct {
	Seeds        int           // how many histories to generate for each case
	Budget       time.Duration // the time limit of one check
	Only         string        // run only the cases whose name contains this text
	Rival        string        // the program of the comparison checker; "": none
	RivalSeeds   int           // on how many of the seeds to run it; 0: all
	RivalTimeout time.Duration // its time limit
	Out          string        // the directory for tables, plots, and histories with a wrong verdict
	CSV, SVG     bool          // also write the table as CSV, and plots as SVG

	// For --quick, a short run that compares verdicts and the numbers of explored states with a saved file.
	Baseline string // the file with the expected verdicts and state counts
	Update   bool   // rewrite that file

	// For the hints suite.
	HTML      string        // the path of the HTML report; "": none
	Record    string        // the directory that keeps recorded histories for later commands; "": none
	RecordFor time.Duration // how long to record each store; 0: the suite decides
	Paper     bool          // add the further ways of checking that the Pine paper compares
	Long      bool          // the same, with the paper's loads and its long recordings

	// For the hints suite on the user's own history, as in "pinyon check".
	Read pinyon.Options // how to read the history, and its level, oracles and bound on staleness
	// Question has the flags that the user gave for reading and checking a history, without those for measuring.
	Question commandline.Line

	// Given reports whether the user set a flag. The hints suite has other defaults for those that are not set.
	Given func(flag string) bool
}

// Run measures the suites and history files in names, and prints a table for each suite. If withHints is set,
// it first runs the hints suite: on the histories in hintFiles, or on its own if there are none. The error
// carries the exit status.
func Run(
	ctx context.Context, console *cli.Console, opts *Options, withHints bool, hintFiles, names []string,
) (err error) {
	var plan [][]benchCase
	if len(names) > 0 {
		plan, err = planSuites(names, opts.Only)
	}
	if err != nil {
		return err
	}
	runner, err := newRunner(console, opts)
	if err != nil {
		return err
	}
	defer os.RemoveAll(runner.folder)
	suites := algo.Map(plan, func(cases []benchCase) string { return cases[0].suite })
	if withHints {
		suites = append(suites, HintsSuite)
	}
	if err := checkOutputs(opts, suites, slices.Concat(names, hintFiles, opts.Read.Together)); err != nil {
		return err
	}
	unmeasured := 0
	if withHints {
		if unmeasured, err = benchHints(ctx, runner, hintFiles); err != nil {
			return err
		}
	}
	for _, cases := range plan {
		rows, err := runner.suite(ctx, cases)
		if err != nil {
			return err
		}
		unmeasured += len(cases) - len(rows)
		if len(rows) == 0 {
			continue // interrupted before the first case of this suite was measured
		}
		if _, err := console.Stdout.Write([]byte(benchMarkdown(cases[0].suite, rows))); err != nil {
			return cli.Unwritten(err)
		}
		if err := writeTables(opts, cases[0].suite, rows); err != nil {
			return err
		}
	}
	return finalStatus(console, opts, runner.wrong, unmeasured)
}

// finalStatus returns the error that ends the command, given how many verdicts were wrong and how many cases an
// interrupt left unmeasured. A verdict is wrong if it is not the one that its job wants, or differs from another
// checker's.
func finalStatus(console *cli.Console, opts *Options, wrong, unmeasured int) error {
	if unmeasured > 0 {
		console.Say("interrupted; %s not measured", cli.CountWithVerb(unmeasured, "case"))
	}
	switch {
	case wrong > 0:
		kept := "the histories are kept"
		if wrong == 1 {
			kept = "the history is kept"
		}
		err := fmt.Errorf("%s wrong or differed from the other checker's; %s in %s",
			cli.CountWithVerb(wrong, "verdict"), kept, opts.Out)
		return &cli.Status{Code: cli.ExitViolation, Err: err}
	case unmeasured > 0:
		return &cli.Status{Code: cli.ExitUnknown}
	}
	return nil
}

// SuiteNames lists all suites, including the hints suite.
func SuiteNames() []string { return append(suiteNames(), HintsSuite) }

// planSuites returns one list of cases for each suite in names, and a last one for all history files in names.
// The parameter only is the text of --only: cases whose name lacks it are dropped, and so are empty lists.
func planSuites(names []string, only string) (plan [][]benchCase, err error) {
	var files []benchCase
	for _, name := range names {
		i := slices.Index(suiteNames(), name)
		if i < 0 {
			if _, err := os.Stat(name); err != nil {
				if filepath.Ext(name) != "" || name != filepath.Base(name) { // it looks like a path
					return nil, cli.MissingFile(err)
				}
				return nil, cli.Usagef("unknown suite %q%s", name, cli.DidYouMean(name, SuiteNames(),
					"expected one of "+strings.Join(SuiteNames(), ", ")+", or an existing file"))
			}
			files = append(files, benchCase{
				suite: "files",
				name:  filepath.Base(name),
				job:   benchJob{File: name},
				rival: true,
			})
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
		return nil, cli.Usagef("--only %q matches no case", only)
	}
	return plan, nil
}

// tableFile is a CSV table or an SVG plot of a suite.
type tableFile struct {
	output.File
	text func([]benchRow) string
}

// tableFiles lists the files that the options ask for, for the suite called name.
func tableFiles(opts *Options, name string) (files []tableFile) {
	base := filepath.Join(opts.Out, name)
	if opts.CSV {
		files = append(files, tableFile{output.File{Flag: "--csv", Path: base + ".csv", Kind: output.BenchTable}, benchCSV})
	}
	if opts.SVG {
		for _, axis := range []string{"operations", "clients"} { // each plot shows the time of a check against its axis
			file := output.File{Flag: "--svg", Path: base + "-" + axis + ".svg", Kind: output.BenchPlot}
			files = append(files, tableFile{file, func(rows []benchRow) string { return plotOf(axis, name, rows) }})
		}
	}
	return files
}

// checkOutputs refuses bad paths for the outputs of the named suites, before any time is spent on measuring.
func checkOutputs(opts *Options, suites, histories []string) error {
	files := []output.File{{Flag: "--html", Path: opts.HTML, Kind: output.HTML}}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(suites))) {
		for _, table := range tableFiles(opts, name) {
			files = append(files, table.File)
		}
	}
	return cli.CheckOutputs(histories, files...)
}

// writeTables writes the tableFiles of the suite called name.
func writeTables(opts *Options, name string, rows []benchRow) error {
	for _, file := range tableFiles(opts, name) {
		text := file.text(rows)
		if text == "" { // a plot without lines
			continue
		}
		if err := output.WriteBytes(file.Path, file.Kind, []byte(text)); err != nil {
			return cli.Unwritten(err)
		}
	}
	return nil
}
