package checks

// This file has the result of the checks, and prints it.

import (
	"fmt"
	"path/filepath"
	"slices"

	"pinyon/consistency/report"
	"pinyon/internal/phrase"
)

// Findings are what the checks have found. They are saved as they are, in the run's summary.json, so that the run has
// the same verdict when its directory is checked again.
type Findings struct {
	report.Run
	Unread []Unread // in the order of the nodes
}

// Print prints the findings of the run in dir. line prints one line.
func (f *Findings) Print(dir string, line func(format string, args ...any)) {
	for _, u := range f.Unread {
		explains := func(missed report.Unavailability) bool {
			return missed.Missed == string(readService) && (missed.Node == "" || missed.Node == u.Node)
		}
		if !slices.ContainsFunc(f.Unavailable, explains) {
			line("final reads failed for %s at %s: %s", phrase.Some(u.Keys), u.Node, u.Why)
		}
	}
	failure := func(verdict string, allowed bool, what fmt.Stringer, log string) {
		if allowed {
			verdict = "notice"
		}
		if log == "" {
			line("%-12s%s", verdict, what)
		} else {
			line("%-12s%s; see %s", verdict, what, filepath.Join(dir, log))
		}
	}
	for _, c := range f.Crashes {
		failure(report.Crashed, c.Allowed, c, c.Log)
	}
	for _, u := range f.Unavailable {
		failure(report.Unavailable, u.Allowed, u, u.Log)
	}
	for _, n := range f.Notices {
		line("notice      %s", n)
	}
}
