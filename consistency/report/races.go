package report

// This file has the result of a search for races in an HTTP API, and writes it as JSON and JUnit.

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
	"pinyon/internal/remark"
)

// Races is what "pinyon race" has found. Its texts may have any characters, but no secrets.
type Races struct {
	Path  string // of the file that describes the API
	Pairs []RacePair
	// Noise has the fields of the reads that were left out, because they differ between rounds with the same calls.
	Noise []string
	// Remarks have not been applied to the verdicts of the Pairs. The text of a warning may go on with the lines of a
	// request and its reply.
	spec.Remarks
	// Stopped says why the search ended early, or is "".
	Stopped string
	// Crashes are those of the nodes that Pinyon has started.
	Crashes []Crash
}

// RacePair is the verdict on two writes, which are called A and B.
type RacePair struct {
	Operations [2]string `json:"operations"`
	Verdict    spec.Kind `json:"-"`
	Reason     string    `json:"reason,omitempty"` // why it is unknown or vacuous
	// Rounds counts those with both calls at once. In Overlapped of them the calls did overlap, and Races of them fit no
	// serial order.
	Rounds       int `json:"rounds"`
	Overlapped   int `json:"overlapped"`
	Races        int `json:"races"`
	SerialRounds int `json:"serial_rounds"`
	// Pauses counts the places at which a call was paused while the other was made. At PausesAtLock of them, the
	// other call had to wait for a lock in a database. At PausesOutside, it always waited elsewhere, as for a mutex.
	Pauses        int          `json:"pauses,omitempty"`
	PausesAtLock  int          `json:"pauses_at_lock,omitempty"`
	PausesOutside int          `json:"pauses_outside,omitempty"`
	Window        *RaceWindow  `json:"window,omitempty"` // of a race that a pause has confirmed
	Example       *RaceExample `json:"example,omitempty"`
	Repeat        string       `json:"repeat,omitempty"` // the command that tries only this pair
}

// RaceExample is a round that fits no serial order, beside a round of each of those.
type RaceExample struct {
	// Kind says what fits no order: the "state" that the reads show, the "outcomes" of the calls, a "hang", a change
	// that was "repeated", or a server "error".
	Kind string `json:"kind"`
	// Offset is how long after A the call B was to start. It may be negative.
	Offset time.Duration `json:"offset_ns"`
	// Orders names the rounds, such as "A, then B". The first is the concurrent one.
	Orders []string    `json:"orders"`
	Calls  [2]RaceCall `json:"calls"`
	Fields []RaceField `json:"fields,omitempty"`
}

// RaceCall is one of the calls of a RaceExample.
type RaceCall struct {
	Requests []string `json:"requests"`
	Error    string   `json:"error,omitempty"` // in the concurrent round
	Outcomes []string `json:"outcomes"`        // one for each of the Orders
	// Fields are some in which its reply differs from a serial one with the same status. Their Read is "".
	Fields []RaceField `json:"fields,omitempty"`
}

// RaceField is a field of a read that differs between the rounds of a RaceExample.
type RaceField struct {
	Read   string   `json:"read"`
	Status int      `json:"status"`        // of that read in the concurrent round
	Path   string   `json:"path"`          // such as [].count
	Place  string   `json:"place"`         // the path with a name for each item, such as [title="v1"].count
	Values []string `json:"values"`        // one for each of the Orders
	Out    string   `json:"out,omitempty"` // an expression for the read that leaves the field out
	// Table is set if the Values count the commits of a statement, which is then in Path. Read is "".
	Table string `json:"table,omitempty"`
}

// Name returns the name of the pair, such as "close+remove".
func (p *RacePair) Name() string { return p.Operations[0] + "+" + p.Operations[1] }

// Verdict returns the verdict on the whole search.
func (r *Races) Verdict() spec.Kind {
	verdict := spec.Vacuous
	for _, p := range r.Pairs {
		verdict = spec.Worse(verdict, p.Verdict)
	}
	if slices.ContainsFunc(r.Crashes, func(c Crash) bool { return !c.Allowed }) {
		return spec.Violation
	}
	if verdict == spec.Consistent && r.Stopped != "" { // the last tests of the writes are missing
		return spec.Unknown
	}
	if verdict == spec.Consistent && remark.Unmet(r.Remarks) != nil {
		return spec.Vacuous
	}
	return verdict
}

// Summary returns the verdict in one line.
func (r *Races) Summary() string {
	count := func(verdict spec.Kind) int {
		return algo.Count(r.Pairs, func(p RacePair) bool { return p.Verdict == verdict })
	}
	pairs := counted(len(r.Pairs), "pair", "pairs")
	clauses := []string{"no race in " + pairs}
	if n := count(spec.Violation); n > 0 {
		clauses[0] = fmt.Sprintf("a race in %s of %s", number(n), pairs)
	} else if count(spec.Unknown) > 0 {
		clauses[0] = "no confirmed race in " + pairs
	}
	if n := count(spec.Unknown); n > 0 {
		clauses = append(clauses, number(n)+" undecided")
	}
	if r.Stopped != "" && r.Verdict() == spec.Unknown && count(spec.Unknown) == 0 {
		clauses = append(clauses, "but the search did not finish")
	}
	if n := count(spec.Vacuous); n > 0 {
		clauses = append(clauses, number(n)+" untested")
	}
	clauses = append(clauses, phrase.Each(r.Crashes, Crash.String)...)
	text := strings.Join(clauses, ", ")
	switch verdict := r.Verdict(); {
	case verdict == spec.Vacuous && remark.Unmet(r.Remarks) != nil:
		text = strings.Join(remark.Unmet(r.Remarks), "; ")
	case verdict == spec.Consistent && r.Warnings() != nil:
		text += ", but " + phrase.Join(r.Warnings(), ", and ", func(w spec.Remark) string { return w.Brief })
	}
	var sum RacePair
	for _, p := range r.Pairs {
		sum.Rounds += p.Rounds
		sum.Pauses += p.Pauses
		sum.PausesAtLock += p.PausesAtLock
		sum.PausesOutside += p.PausesOutside
	}
	tested := counted(sum.Rounds, "concurrent round", "concurrent rounds")
	if r.Verdict() != spec.Violation {
		tested = phrase.JoinNonEmpty("; ", tested, sum.describePauses())
	}
	return fmt.Sprintf("%v: %s (%s)", r.Verdict(), text, tested)
}

// WriteJSON writes r as one document.
func (r *Races) WriteJSON(w io.Writer) error {
	type pair struct {
		RacePair
		Verdict string `json:"verdict"`
	}
	return writeJSON(w, struct {
		Version      int      `json:"version"`
		Path         string   `json:"path"`
		Verdict      string   `json:"verdict"`
		Summary      string   `json:"summary"`
		Stopped      string   `json:"stopped,omitempty"`
		Unmet        []string `json:"unmet,omitempty"`
		Crashes      []Crash  `json:"crashes,omitempty"`
		Pairs        []pair   `json:"pairs"`
		Noise        []string `json:"noise"`
		Notices      []string `json:"notices"`
		NoticeCodes  []string `json:"notice_codes,omitempty"`
		Warnings     []string `json:"warnings,omitempty"`
		WarningCodes []string `json:"warning_codes,omitempty"`
	}{
		Version: Version, Path: r.Path, Verdict: r.Verdict().String(), Summary: r.Summary(),
		Stopped: r.Stopped, Unmet: remark.Unmet(r.Remarks), Crashes: r.Crashes, Noise: orEmpty(r.Noise),
		Pairs:        algo.Map(r.Pairs, func(p RacePair) pair { return pair{RacePair: p, Verdict: p.Verdict.String()} }),
		Notices:      orEmpty(r.Notices().Texts()),
		NoticeCodes:  phrase.Each(r.Notices(), func(n spec.Remark) string { return n.Code }),
		Warnings:     r.Warnings().Texts(),
		WarningCodes: phrase.Each(r.Warnings(), func(w spec.Remark) string { return w.Code }),
	})
}

// WriteJUnit writes a test case for each pair, and one for the whole search.
func (r *Races) WriteJUnit(w io.Writer) error {
	suite := junitSuite{Name: r.Path}
	for _, p := range r.Pairs {
		c := junitCase{Name: p.Name()}
		reason := &junitReason{Message: p.Headline(), Text: strings.Join(p.lines(true), "\n")}
		switch p.Verdict {
		case spec.Violation:
			c.Failure = reason
		case spec.Unknown:
			c.Error = reason
		case spec.Vacuous:
			c.Skipped = reason
		}
		suite.add(c)
	}
	whole := junitCase{Name: "no races", Warnings: strings.Join(r.WarningLines(), "\n")}
	if verdict := r.Verdict(); verdict != spec.Consistent {
		whole.fail(OutcomeOf(verdict), &junitReason{Message: r.Summary(), Text: r.Stopped})
	}
	suite.add(whole)
	return writeJUnit(w, []junitSuite{suite})
}

// RaceGroup has the pairs that damage the same field, or that go wrong in the same other way.
type RaceGroup struct {
	Title string
	Pairs []*RacePair
}

// Groups returns the pairs that have an example. One that damages several fields goes with the field that most share.
func (r *Races) Groups() []RaceGroup {
	var found []*RacePair
	pairsWith := map[string]int{}
	for i, p := range r.Pairs {
		if p.Example == nil {
			continue
		}
		found = append(found, &r.Pairs[i])
		for title := range algo.Set(p.Example.titles()) {
			pairsWith[title]++
		}
	}
	titleOf := func(p *RacePair) string {
		return slices.MaxFunc(p.Example.titles(), func(a, b string) int { return cmp.Compare(pairsWith[a], pairsWith[b]) })
	}
	return algo.Map(algo.GroupBy(found, titleOf), func(pairs []*RacePair) RaceGroup {
		return RaceGroup{Title: titleOf(pairs[0]), Pairs: pairs}
	})
}

// raceKinds has, for each RaceExample.Kind, the title of its group and what the headline of its pair says.
var raceKinds = map[string]struct{ title, what string }{
	"state":    {"Wrong data", "the data fit no serial order"},
	"outcomes": {"Calls that wrongly succeed or fail", "the successes and failures fit no serial order"},
	"hang":     {"Calls that hang", "a call got no reply"},
	"repeated": {"Changes that are made twice", "a change was committed more often than in any serial order"},
	"error":    {"Calls that get server errors", "a call got a server error that it gets in no serial order"},
}

// titles returns the titles of the groups to which the pair of e could belong.
func (e *RaceExample) titles() []string {
	title := raceKinds[e.Kind].title
	if e.Kind != "state" || len(e.Fields) == 0 || e.Fields[0].Table != "" {
		return []string{title}
	}
	ofReads := algo.Filter(e.Fields, func(f RaceField) bool { return f.Table == "" })
	return phrase.Each(ofReads, func(f RaceField) string { return title + " in " + f.Read + f.Path })
}
