package probe

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"pinyon"
	"pinyon/cmd/internal/cli"
	"pinyon/consistency"
	"pinyon/consistency/report"
	"pinyon/internal/algo"
	"pinyon/internal/output"
	"pinyon/internal/phrase"
)

// This file defines the Report that a probe returns, derives the overall verdict from its findings, and saves it as
// JSON and as HTML. text.go formats it for a terminal.

// State is what a probe found out about a guarantee.
type State string

// The states.
const (
	Held        State = "held"
	Broken      State = "broken"
	Unsupported State = "unsupported" // the store refuses the operation that it is about
	Untested    State = "untested"
)

// Word returns the state as reports show it to people. JSON has the state itself.
func (s State) Word() string {
	if s == Broken {
		return "violated"
	}
	return string(s)
}

// Finding is the outcome for one guarantee, and one row of the report's main table. The files that it names are in
// the probe's directory.
type Finding struct {
	Name       string `json:"name"`
	Meaning    string `json:"meaning,omitempty"`   // the guarantee in one plain sentence
	NeededBy   string `json:"needed_by,omitempty"` // what relies on it, for a file system
	State      State  `json:"state"`
	Claimed    bool   `json:"claimed"`    // the store's manual promises the guarantee
	Required   bool   `json:"required"`   // the user named it with --require
	Operations int    `json:"operations"` // how many were completed and checked
	// Detail is what broke, what the store answered, or why nothing is known.
	Detail         string   `json:"detail,omitempty"`
	Anomaly        string   `json:"anomaly,omitempty"` // the checker's name for the violation
	Code           string   `json:"code,omitempty"`    // its short name in the literature, such as G1a
	Histories      []string `json:"histories,omitempty"`
	Counterexample string   `json:"counterexample,omitempty"`
	Page           string   `json:"page,omitempty"`        // the HTML report on the violation
	Explanation    string   `json:"explanation,omitempty"` // what pinyon check says of the counterexample
}

// Fails reports whether the finding makes the probe fail.
func (f Finding) Fails() bool { return f.Claimed && f.State == Broken || f.Required && f.State != Held }

// ofFileSystem reports whether the guarantee belongs to a file system. Pinyon knows no claims for those.
func (f Finding) ofFileSystem() bool { return f.NeededBy != "" }

// Evidence returns the text that follows the state in the table: the detail, or the number of operations, and a
// remark if the guarantee is required or not claimed.
func (f Finding) Evidence() string {
	text := f.Detail
	if f.State == Held && text == "" {
		text = "in " + phrase.Number(f.Operations) + " operations"
	}
	switch {
	case f.Required:
		return text + " (required)"
	case !f.Claimed && !f.ofFileSystem():
		return text + " (not claimed)"
	}
	return text
}

// Table is an extra table that a suite adds to the report, below the table of guarantees.
type Table struct {
	Title   string   `json:"title"`
	Columns []string `json:"columns"`
	Rows    [][]Cell `json:"rows"`
}

// Cell is one cell of a Table.
type Cell struct {
	Text  string `json:"text"`
	State State  `json:"state,omitempty"` // gives it a color
	File  string `json:"file,omitempty"`  // the HTML report to which the cell links
}

// Report is all that a probe found.
type Report struct {
	Store       string     `json:"store"`
	Endpoints   []Endpoint `json:"endpoints"`
	Started     string     `json:"started"`
	Seed        uint64     `json:"seed"`
	Interrupted bool       `json:"interrupted"`
	// IsPartial says that an endpoint was not tested, or that the adapter could not check something. Notes say which.
	IsPartial bool `json:"-"`
	// Left is set if the cleanup failed. It says what is left in the store, and how to remove it.
	Left string `json:"left,omitempty"`
	// Requests counts all requests that the probe sent, recorded or not, by how they ended.
	Requests Requests `json:"requests"`
	// Crashes lists the nodes that exited by themselves, if Pinyon started the store.
	Crashes  []report.Crash `json:"crashes,omitempty"`
	Findings []Finding      `json:"guarantees"`
	// Strongest lists the strongest levels that held, for a key-value store.
	Strongest []string             `json:"strongest,omitempty"`
	Staleness []consistency.LagRow `json:"staleness,omitempty"`
	Delays    []Delay              `json:"delays,omitempty"` // for a file system
	// OneMount says that a file system was tested through a single mount, and so not across its clients.
	OneMount bool     `json:"one_mount,omitempty"`
	Tables   []Table  `json:"tables,omitempty"`
	Notes    []string `json:"notes,omitempty"`
	Claims   []Claim  `json:"claims,omitempty"` // the promises of the store's manual, with their sources
}

// Verdict returns the verdict of the findings; see also Crashed and Unmet. It is a violation if a claimed or required
// guarantee is broken. Otherwise it is unknown after an interrupt. It is vacuous if a required guarantee did not hold,
// a claimed one is untested, none held, or the probe IsPartial. Else it is consistent.
func (r *Report) Verdict() pinyon.Kind {
	switch {
	case slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Fails() && f.State == Broken }):
		return pinyon.Violation
	case r.Interrupted:
		return pinyon.Unknown
	case slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Fails() || f.Claimed && f.State == Untested }),
		!slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.State == Held }), r.IsPartial:
		return pinyon.Vacuous
	}
	return pinyon.Consistent
}

// failsOn reports whether a finding fails the probe. A guarantee that an interrupt has left untested does not.
func (r *Report) failsOn(f Finding) bool {
	return f.Fails() && !(r.Interrupted && f.State == Untested)
}

// Unmet reports whether the probe fails without a violation, because a required guarantee is untested or unsupported.
func (r *Report) Unmet() bool {
	return slices.ContainsFunc(r.Findings, r.failsOn) && r.Verdict() != pinyon.Violation
}

// Crashed reports whether the probe fails because a node exited by itself. A violation takes precedence, as in a run.
func (r *Report) Crashed() bool {
	forbidden := func(c report.Crash) bool { return !c.Allowed } // a cluster file may allow crashes
	return slices.ContainsFunc(r.Crashes, forbidden) && r.Verdict() != pinyon.Violation
}

// Summary is the report in one sentence. The store's name is escaped for a terminal.
func (r *Report) Summary() string {
	inState := func(s State) int { return algo.Count(r.Findings, func(f Finding) bool { return f.State == s }) }
	violatedClaims := algo.Count(r.Findings, func(f Finding) bool { return f.Claimed && f.State == Broken })
	hasClaims := !slices.ContainsFunc(r.Findings, Finding.ofFileSystem)
	var counts []string
	for _, s := range []State{Held, Broken, Unsupported, Untested} {
		switch n := inState(s); {
		case n == 0, s == Broken && violatedClaims > 0: // in the second case, the lead has the number
		case s == Broken && hasClaims:
			counts = append(counts, fmt.Sprintf("%d violated but not claimed", n))
		default:
			counts = append(counts, fmt.Sprintf("%d %s", n, s.Word()))
		}
	}
	lead := "no claimed guarantee was violated"
	switch verdict := r.Verdict(); {
	case violatedClaims > 0:
		lead = fmt.Sprintf("%d of %s violated", inState(Broken), phrase.Count(len(r.Findings), "guarantee"))
		if violatedClaims < inState(Broken) {
			lead += fmt.Sprintf(", %d of them claimed by the store", violatedClaims)
		}
	case verdict == pinyon.Violation || r.Unmet():
		lead = r.unmetRequirements()
	case verdict == pinyon.Unknown:
		lead = "the probe was interrupted"
	case r.IsPartial:
		lead = "a part of the store could not be tested"
	case verdict == pinyon.Vacuous && hasClaims:
		lead = "not every claimed guarantee could be tested"
	case verdict == pinyon.Vacuous:
		lead = "not every guarantee could be tested"
	case !hasClaims && inState(Broken) > 0:
		lead = "every required guarantee held"
	case !hasClaims:
		lead = "no guarantee was violated"
	}
	if r.OneMount {
		lead += ", within a single mount"
	}
	if r.Crashed() {
		lead = "a node exited by itself"
	}
	if r.Left != "" {
		lead = "the cleanup failed; " + lead
	}
	if counts != nil {
		lead += " (" + phrase.And(counts) + ")"
	}
	return printable(r.Store) + ": " + lead
}

// unmetRequirements names the required guarantees that did not hold, and says what became of each.
func (r *Report) unmetRequirements() string {
	var unmet []string
	for _, f := range r.Findings {
		if f.Required && r.failsOn(f) {
			unmet = append(unmet, f.Name+" is "+f.State.Word())
		}
	}
	return "--require is not met, because " + phrase.And(unmet)
}

// The files that Save writes.
const (
	PageFile = "report.html"
	JSONFile = "probe.json"
)

// Save writes the HTML report and the JSON document into dir.
func (r *Report) Save(dir string) error {
	return errors.Join(writeFile(filepath.Join(dir, PageFile), r.writePage),
		writeFile(filepath.Join(dir, JSONFile), r.WriteJSON))
}

// Outcome returns the verdict of the whole probe.
func (r *Report) Outcome() report.Outcome {
	switch {
	case r.Left != "":
		return report.Failed
	case r.Crashed():
		return report.Crashed
	case r.Unmet():
		return "unmet"
	}
	return report.OutcomeOf(r.Verdict())
}

// WriteJSON writes the report as one document.
func (r *Report) WriteJSON(w io.Writer) error {
	return cli.WriteJSON(w, struct {
		Pinyon  string `json:"pinyon"`
		Version int    `json:"version"`
		Verdict string `json:"verdict"`
		*Report
	}{Pinyon: "probe", Version: 1, Verdict: string(r.Outcome()), Report: r})
}

// writeFile lets write fill a report. Only the owner may read it, since a crash quotes a node's log.
func writeFile(path string, write func(io.Writer) error) error {
	return output.Write(path, output.InRun.Private(), write)
}
