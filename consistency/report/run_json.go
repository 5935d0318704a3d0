package report

// This file adds to the JSON and JUnit reports what the test harness knows about the run that recorded a history.

import (
	"pinyon/engine/history"
)

// runReport holds the fields that a run adds to its history's fileReport.
type runReport struct {
	HistoryVerdict string  `json:"history_verdict,omitempty"` // the history's own verdict, if the run's differs
	Crashes        []Crash `json:"crashes,omitempty"`
	Caveat         string  `json:"caveat,omitempty"` // what the run did not test; the summary of a pass says so too

	Unavailable []Unavailability `json:"unavailable,omitempty"`
	Diverged    string           `json:"diverged,omitempty"`
	Lost        *LostWrites      `json:"lost,omitempty"`
	Replicas    *Replicas        `json:"replicas,omitempty"`
	Disk        []DiskChange     `json:"disk,omitempty"`
	Statistics  *Statistics      `json:"statistics,omitempty"`
}

// addRun adds the run, if there is one, to the JSON report f, whose verdict becomes the run's.
func addRun(in *Input, f *fileReport) {
	if in.Run == nil {
		return
	}
	f.Crashes = in.Run.Crashes
	f.Caveat = in.Run.Caveat()
	f.Unavailable = in.Run.Unavailable
	f.Diverged = in.Run.Diverged
	f.Lost = in.Run.Lost
	f.Replicas = in.Run.Replicas.WithoutTracks()
	f.Disk = in.Run.Disk
	f.Statistics = in.Run.Statistics
	if in.runOverridesVerdict() {
		f.HistoryVerdict = f.Verdict
	}
	verdict, summary := in.Outcome()
	f.Verdict = string(verdict)
	f.Summary = history.Readable(summary) // writes the values of a Jepsen history in its own notation
	if verdict == Failed {                // JSON reports an error in a field of its own, and then has no verdict
		f.Verdict = ""
		f.Error = &errorReport{Code: in.Status(""), Message: in.Run.Error}
	}
}

// addRunCase adds a test case for the run itself to a JUnit suite, if the run's verdict differs from its
// history's. The other cases are about the history alone.
func addRunCase(in *Input, s *junitSuite) {
	if !in.runOverridesVerdict() {
		return
	}
	// Class is JUnit's name for the group of a case, here the history's file.
	c := junitCase{Name: "run"}
	if in.Run.IsDerived {
		c.Name = "durability"
	}
	verdict, summary := in.Outcome()
	c.fail(verdict, &junitReason{Message: summary})
	s.add(c)
}
