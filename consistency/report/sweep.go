package report

// This file has the results of a sweep, and writes them as JSON and as JUnit XML. A sweep runs each of some
// stores under each of some fault profiles, with several seeds. The runs of one store under one profile make a
// cell, because the HTML report draws them as one cell of a grid. The command fills in a Sweep from the
// directories that the runs have left. Groups sorts the runs by what went wrong, for all formats.

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/taxonomy"
)

// Sweep holds the results of one sweep of the test harness, or of several that are reported together.
type Sweep struct {
	Folders  []string   `json:"folders"`  // the directories of the sweeps
	Verdict  Outcome    `json:"verdict"`  // of all runs together; a value of SweepRun.Verdict other than NotCompleted
	Summary  string     `json:"summary"`  // a sentence that counts the runs by verdict
	Settings []string   `json:"settings"` // that all runs share, as flags: "--duration 4s"
	Notices  []string   `json:"notices"`  // what a reader must know, e.g. that one machine's share of the runs is missing
	Runs     []SweepRun `json:"runs"`

	Findings []SweepFinding `json:"findings,omitempty"` // the failed runs, grouped by their probable bug
	Reached  []Reach        `json:"reached,omitempty"`  // see ReachOf

	Expectation Expectation `json:"-"` // only JUnit uses it
}

// SweepRun is one run of a sweep.
type SweepRun struct {
	Name      string         `json:"name"`
	Store     string         `json:"store"`
	Variant   string         `json:"variant,omitempty"` // the store's options or injected bug, if the runs differ in those
	Claim     string         `json:"claim,omitempty"`   // the level and oracles that it was checked against, in words
	Faults    string         `json:"faults"`            // the name of the fault profile, or "none"
	Seed      uint64         `json:"seed"`
	Verdict   Outcome        `json:"verdict"`       // a result of Run.Verdict, or NotCompleted
	Why       string         `json:"why,omitempty"` // the reason for a verdict other than a pass
	Ops       int64          `json:"operations"`
	Anomalies []SweepAnomaly `json:"anomalies,omitempty"` // the first of each kind; nil if there is none
	Folder    string         `json:"folder,omitempty"`    // the run's directory; "" if it was not kept
	Page      string         `json:"page,omitempty"`      // the file of its HTML report; "" if there is none
	// Events counts the changes of leader, and the actions and moments of the store, in a run with faults.
	Events []EventCount `json:"events,omitempty"`
	// Statistics has the run's faults and the first errors in its logs; see Statistics.ForSweep. It may be nil.
	Statistics *Statistics `json:"statistics,omitempty"`
	// Lost counts the acknowledged writes that the run lost, or is nil. A run can pass despite them.
	Lost *LostWrites `json:"lost,omitempty"`
}

// SweepAnomaly is an anomaly of one run.
type SweepAnomaly struct {
	Name  string   `json:"name"`  // of its kind, such as "stale read"
	Title string   `json:"title"` // the name with details, such as how stale the read was
	Key   string   `json:"key,omitempty"`
	Text  []string `json:"text"` // the lines of its explanation
}

// Passed reports whether the run's verdict is consistent.
func (r *SweepRun) Passed() bool { return r.Verdict == Consistent }

// Subject names the store that was tested, with its variant.
func (r *SweepRun) Subject() string {
	if r.Variant == "" {
		return r.Store
	}
	return r.Store + " (" + r.Variant + ")"
}

// Cell names the store and its fault profile: "etcd under partition".
func (r *SweepRun) Cell() string {
	if r.Faults == "none" {
		return r.Subject() + " without faults"
	}
	return r.Subject() + " under " + r.Faults
}

// SweepGroup holds the runs that have one kind of anomaly. Runs that did not pass but have no anomaly
// are grouped by their verdict.
type SweepGroup struct {
	Name    string // of the anomaly, or the verdict
	Anomaly bool   // Name is that of an anomaly
	Meaning string // a sentence that explains Name; may be ""
	Runs    []*SweepRun
}

// verdictMeanings has the Meaning of the groups that are named after a verdict.
var verdictMeanings = map[Outcome]string{
	Violation:    "The sweep recorded a violation, but the run's directory no longer shows what it was.",
	Unknown:      "The check reached no verdict, which does not count as a pass.",
	Vacuous:      "The run tested nothing, which does not count as a pass.",
	Crashed:      "A node exited by itself.",
	Unavailable:  "The store did not serve clients again in time after the faults had healed.",
	Failed:       "The test harness or the adapter failed.",
	NotCompleted: "The sweep was interrupted, or is still running. The same command resumes it.",
}

// Groups groups the runs that did not pass. The groups of anomalies come first, the largest first. A run
// with several anomalies is in the group of each.
func (s *Sweep) Groups() (groups []SweepGroup) {
	indexByName := map[string]int32{}
	add := func(r *SweepRun, name string, isAnomaly bool) {
		index, isNew := algo.Number(indexByName, name)
		if isNew {
			g := SweepGroup{Name: name, Anomaly: isAnomaly, Meaning: verdictMeanings[Outcome(name)]}
			// taxonomy.Table describes every kind of anomaly.
			if i := slices.IndexFunc(taxonomy.Table, func(k taxonomy.Kind) bool { return k.Name == name }); i >= 0 {
				g.Meaning = taxonomy.Table[i].Meaning
			}
			groups = append(groups, g)
		}
		groups[index].Runs = append(groups[index].Runs, r)
	}
	for i := range s.Runs {
		for _, a := range s.Runs[i].Anomalies {
			add(&s.Runs[i], a.Name, true)
		}
	}
	anomalyGroups := len(groups)
	for i := range s.Runs {
		if r := &s.Runs[i]; !r.Passed() && r.Anomalies == nil {
			add(r, string(r.Verdict), false)
		}
	}
	algo.SortStableFunc(groups[:anomalyGroups], func(a, b SweepGroup) int { return len(b.Runs) - len(a.Runs) })
	return groups
}

// Where says under which stores and faults the group's runs occurred: "5 runs: 3 of etcd under partition,
// 2 elsewhere". It names at most maxCells cells, those with the most runs first.
func (g *SweepGroup) Where(maxCells int) string {
	cells := algo.GroupBy(g.Runs, (*SweepRun).Cell)
	total := counted(len(g.Runs), "run", "runs")
	if len(cells) == 1 {
		return total + " of " + g.Runs[0].Cell()
	}
	algo.SortStableFunc(cells, func(a, b []*SweepRun) int { return len(b) - len(a) })
	var clauses []string
	rest := len(g.Runs)
	for _, runs := range cells[:min(maxCells, len(cells))] {
		clauses = append(clauses, phrase.Number(len(runs))+" of "+runs[0].Cell())
		rest -= len(runs)
	}
	if rest > 0 {
		clauses = append(clauses, phrase.Number(rest)+" elsewhere")
	}
	return total + ": " + strings.Join(clauses, ", ")
}

// sweepDocument is a Sweep in JSON.
type sweepDocument struct {
	Version int `json:"version"`
	Sweep
	Counts    map[string]int `json:"counts"` // of runs, by verdict
	Anomalies []groupReport  `json:"anomalies"`
	Impacts   []KindImpact   `json:"fault_impacts,omitempty"`
}

// groupReport is the SweepGroup of an anomaly in JSON.
type groupReport struct {
	Name string   `json:"name"`
	Runs []string `json:"runs"` // their names
}

// JSON writes the sweep as one document.
func (s *Sweep) JSON(w io.Writer) error {
	d := sweepDocument{Version: Version, Sweep: *s, Counts: map[string]int{}, Anomalies: []groupReport{}}
	// These three lists are written as [] if they are empty, and not as null.
	d.Settings = orEmpty(s.Settings)
	d.Notices = orEmpty(s.Notices)
	d.Runs = append([]SweepRun{}, s.Runs...)
	d.Impacts = s.Impacts()
	for i := range s.Runs {
		d.Counts[string(s.Runs[i].Verdict)]++
	}
	for _, g := range s.Groups() {
		if !g.Anomaly {
			break // the groups of anomalies come first
		}
		names := algo.Map(g.Runs, func(r *SweepRun) string { return r.Name })
		d.Anomalies = append(d.Anomalies, groupReport{Name: g.Name, Runs: names})
	}
	return writeJSON(w, d)
}

// JUnit writes a suite for each store and fault profile, with a test case for each run. A violation, a
// crash or unavailability is a failure. Any other verdict except a pass is an error.
func (s *Sweep) JUnit(w io.Writer) error {
	var suites []junitSuite
	for _, runs := range algo.GroupBy(s.Runs, func(r SweepRun) string { return r.Cell() }) {
		suite := junitSuite{Name: runs[0].Cell()}
		for _, r := range runs {
			suite.add(r.junitCase())
		}
		suites = append(suites, suite)
	}
	allPassed := !slices.ContainsFunc(s.Runs, func(r SweepRun) bool { return !r.Passed() })
	if allPassed && s.Verdict != Consistent {
		// The sweep did not pass although all listed runs did, as when some are missing. A case of its own
		// keeps the report from looking like a pass.
		reason := &junitReason{Message: string(s.Verdict) + ": " + s.Summary, Text: strings.Join(s.Notices, "\n")}
		whole := junitSuite{Name: "sweep"}
		whole.add(junitCase{Name: "runs", Error: reason})
		suites = append(suites, whole)
	}
	return writeJUnit(w, s.withExpectation(suites))
}

// junitCase returns the test case of a run, with the explanations of its anomalies.
func (r *SweepRun) junitCase() junitCase {
	c := junitCase{Name: fmt.Sprint("seed ", r.Seed)}
	if r.Passed() {
		return c
	}
	var titles, lines []string
	for _, a := range r.Anomalies {
		titles = append(titles, a.Title)
		if len(r.Anomalies) > 1 { // the title of a single one is in the message, which begins the text
			lines = append(lines, a.Title)
		}
		lines = append(lines, a.Text...)
	}
	if r.Folder != "" {
		lines = append(lines, "saved in  "+r.Folder)
	}
	cause := cmp.Or(strings.Join(titles, "; "), r.Why) // may be ""
	reason := &junitReason{Message: strings.TrimSuffix(string(r.Verdict)+": "+cause, ": "), Text: strings.Join(lines, "\n")}
	c.fail(r.Verdict, reason)
	return c
}
