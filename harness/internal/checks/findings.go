package checks

// This file has the result of the checks, and prints it.

import (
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
	if f.Replicas != nil {
		line("replicas    %s", f.Replicas.Summary())
	}
	for _, u := range f.Unread {
		explains := func(missed report.Unavailability) bool {
			return missed.Missed == string(readService) && (missed.Node == "" || missed.Node == u.Node)
		}
		if !slices.ContainsFunc(f.Unavailable, explains) {
			line("final reads failed for %s at %s: %s", phrase.Some(u.Keys), u.Node, u.Why)
		}
	}
	for _, failure := range f.Failures() {
		if failure.Verdict == report.Violation {
			continue // the line with the run's verdict tells of it
		}
		label := string(failure.Verdict)
		if failure.Allowed {
			label = "notice"
		}
		if failure.Log == "" {
			line("%-12s%s", label, failure.Text)
		} else {
			line("%-12s%s; see %s", label, failure.Text, filepath.Join(dir, failure.Log))
		}
	}
	for _, n := range f.Notices().Texts() {
		line("notice      %s", n)
	}
}
