package main

// This file is the command: it reads the flags, runs each case once with all strategies and once
// without each strategy that took part, and prints what was lost. See doc.go for the method.

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"regexp"
	"strings"
	"text/tabwriter"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// defaultMaxStates is the limit of states within which all strategies together must decide every case.
const defaultMaxStates = 10_000

func main() {
	log.SetFlags(0)
	only := flag.String("only", "", "disable only the strategies that this regular expression matches")
	maxStates := flag.Int64("max-states", defaultMaxStates, "the states after which a search leaves a case undecided")
	verbose := flag.Bool("v", false, "also print the cases that lose nothing")
	flag.Parse()
	selected, err := regexp.Compile(*only)
	if err != nil {
		log.Fatal("ablation: -only: ", err)
	}
	strategies, reruns, err := ablate(cases, selected, *maxStates)
	if err == nil {
		err = report(os.Stdout, strategies, reruns, *verbose)
	}
	if err != nil {
		log.Fatal("ablation: ", err)
	}
}

// rerun compares the check of a case by all strategies with a check in which one of them is disabled.
type rerun struct {
	caseName      string
	with, without measurement
}

// ablate returns the names of the selected strategies, and for each name the reruns of the cases in which
// that strategy took part. A strategy that did not apply to a case cannot be missed there.
func ablate(cases []benchCase, selected *regexp.Regexp, maxStates int64) ([]string, map[string][]rerun, error) {
	var strategies []string
	reruns := map[string][]rerun{}
	for _, c := range cases {
		with, err := measure(c, "", maxStates) // "" disables no strategy
		if err != nil {
			return nil, nil, err
		}
		if with.verdict == spec.Unknown {
			return nil, nil, fmt.Errorf("%s is undecided with all strategies; raise -max-states", c.name)
		}
		// listed has all strategies of the tables that were run, and attempted those that applied to the case.
		for _, strategy := range with.listed {
			if selected.MatchString(strategy) {
				strategies = algo.AppendNew(strategies, strategy)
			}
		}
		for _, strategy := range with.attempted {
			if !selected.MatchString(strategy) {
				continue
			}
			without, err := measure(c, strategy, maxStates)
			if err != nil {
				return nil, nil, fmt.Errorf("without %s: %w", strategy, err)
			}
			reruns[strategy] = append(reruns[strategy], rerun{caseName: c.name, with: with, without: without})
		}
	}
	if len(strategies) == 0 {
		return nil, nil, errors.New("no strategy matches -only")
	}
	return strategies, reruns, nil
}

// report prints a line for each rerun that lost something, or for every rerun if verbose is set. It
// returns an error if a verdict changed.
func report(out io.Writer, strategies []string, reruns map[string][]rerun, verbose bool) error {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "without\tcase\tloss\tstates\tMB allocated\tCPU ms")
	var unneeded []string
	var changed []error
	for _, strategy := range strategies {
		needed := false
		for _, r := range reruns[strategy] {
			lost := compare(r.with, r.without)
			if lost == verdictChanges {
				changed = append(changed, fmt.Errorf("%s: the verdict is %v, but %v without %s",
					r.caseName, r.with.verdict, r.without.verdict, strategy))
			}
			needed = needed || lost != noLoss
			if lost != noLoss || verbose {
				fmt.Fprintf(table, "%s\t%s\t%s\t%s\n", strategy, r.caseName, lost, r.costs())
			}
		}
		if !needed {
			unneeded = append(unneeded, strategy)
		}
	}
	if err := table.Flush(); err != nil {
		return err
	}
	if len(unneeded) > 0 {
		fmt.Fprintln(out, "\nno case needs", strings.Join(unneeded, ", "))
	}
	return errors.Join(changed...)
}

// costs formats the states, memory and time of both checks as three columns of the report.
func (r rerun) costs() string {
	return fmt.Sprintf("%d -> %d\t%.1f -> %.1f\t%.1f -> %.1f",
		r.with.states, r.without.states,
		float64(r.with.allocated)/1e6, float64(r.without.allocated)/1e6,
		1000*r.with.cpu.Seconds(), 1000*r.without.cpu.Seconds())
}
