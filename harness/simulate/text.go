package simulate

// This file writes a Result as the text that "pinyon simulate" prints: a headline, the counterexample if there is
// one, a table of levels if all were requested, and the coverage.

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"pinyon"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// String returns the report of pinyon simulate.
func (r *Result) String() string {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "%s: %s\n", r.Protocol, r.headline())
	if r.Counterexample != nil {
		r.Counterexample.write(w)
	}
	if r.Levels != nil {
		r.writeLevels(w)
	}
	if r.Coverage.Runs > 0 {
		r.writeCoverage(w)
	}
	w.Flush()
	// The tabwriter pads the last cell of a row, so trailing spaces are removed.
	var lines []string
	for line := range strings.Lines(b.String()) {
		lines = append(lines, strings.TrimRight(line, " \n"))
	}
	return strings.Join(lines, "\n")
}

// headline states the verdict in one line, such as "violates linearizable in 9 steps".
func (r *Result) headline() string {
	switch {
	case r.Counterexample != nil:
		return fmt.Sprintf("violates %s in %s", r.Level, phrase.Count(len(r.Counterexample.Steps), "step"))
	case r.Kind == pinyon.Consistent:
		return fmt.Sprintf("%s in %s", r.Level, r.coverageText())
	}
	return fmt.Sprintf("%v: %s", r.Kind, r.Reason)
}

// coverageText says which runs were checked, such as "every run of up to 11 steps".
func (r *Result) coverageText() string {
	switch c := &r.Coverage; {
	case r.Random:
		walks := phrase.Count(c.Runs, "random walk")
		return fmt.Sprintf("%s of up to %s (seed %d)", walks, phrase.Count(c.Depth, "step"), r.Seed)
	case c.Exhaustive:
		return "every run, of any length"
	default:
		return "every run of up to " + phrase.Count(c.Depth, "step")
	}
}

// write prints the steps, the final state, and the checker's explanation of the violation.
func (x *Counterexample) write(w io.Writer) {
	for i, s := range x.Steps {
		fmt.Fprintf(w, "  %d\t%s\t%s\t%s", i+1, s.Actor, s.Label, eventsText(s.Events))
		if i == len(x.Steps)-1 {
			fmt.Fprint(w, "  <- impossible")
		}
		fmt.Fprintln(w)
	}
	state := strings.ReplaceAll(strings.TrimRight(x.State, "\n"), "\n", "\n  ")
	// The checker's text names a weaker level that this history still satisfies (StillHolds). That sentence is
	// removed, because a reader would take it for a claim about all runs of the protocol.
	why := strings.Replace(x.Check.String(), x.Check.Report.StillHolds(), "", 1)
	fmt.Fprintf(w, "\nfinal state:\n  %s\n\n%s\n", state, strings.TrimSpace(why))
}

// writeLevels prints the verdict at each level, for the option Level "all".
func (r *Result) writeLevels(w io.Writer) {
	fmt.Fprintln(w, "\nevery level:")
	for _, l := range r.Levels {
		switch l.Kind {
		case pinyon.Violation:
			fmt.Fprintf(w, "  %s\tVIOLATION in %s\n", l.Level, phrase.Count(l.Steps, "step"))
		case pinyon.Consistent:
			fmt.Fprintf(w, "  %s\tno violation\n", l.Level)
		default:
			fmt.Fprintf(w, "  %s\t%v: %s\n", l.Level, l.Kind, l.Reason)
		}
	}
	if r.Strongest != nil {
		fmt.Fprintf(w, "strongest levels that held in these runs: %s\n", strings.Join(r.Strongest, ", "))
	}
}

// writeCoverage prints how much was explored, and how often each kind of step was taken.
func (r *Result) writeCoverage(w io.Writer) {
	c := &r.Coverage
	fmt.Fprintf(w, "\nchecked %s:\n", r.coverageText())
	if r.Stopped != "" {
		fmt.Fprintf(w, "  stopped early\t%s\n", r.Stopped)
	}
	if !r.Random {
		fmt.Fprintf(w, "  distinct runs\t%d\n", c.Runs)
	}
	fmt.Fprintf(w, "  tested a result\t%d\n", c.Tested)
	fmt.Fprintf(w, "  violations\t%d (%.3g%%)\n", r.Violations, 100*float64(r.Violations)/float64(c.Runs))
	fmt.Fprintf(w, "  dead ends\t%d\n", c.DeadEnds)
	fmt.Fprintf(w, "  distinct states\t%s\n  distinct histories\t%s\n",
		r.distinctCountText(c.States), r.distinctCountText(c.Histories))
	if len(c.Fired) > 0 {
		fmt.Fprintln(w, "steps taken:")
	}
	for _, label := range algo.SortedKeys(c.Fired) {
		if n := c.Fired[label]; n > 0 {
			fmt.Fprintf(w, "  %s\t%d\n", label, n)
		} else {
			fmt.Fprintf(w, "  %s\tNEVER\n", label)
		}
	}
}

// distinctCountText writes a number of distinct states or histories. Random walks stop counting at maxDistinct, so
// that number is only a lower bound.
func (r *Result) distinctCountText(n int) string {
	if r.Random && n == maxDistinct {
		return fmt.Sprint("at least ", n)
	}
	return fmt.Sprint(n)
}
