package report

import (
	"context"
	"strings"
	"time"

	"pinyon/consistency"
	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/phrase"
)

// Input is one checked history with everything that a report says of it.
type Input struct {
	Path, Format string
	Level        string   // with its parameters, without oracles
	Oracles      []string // in force
	Subject      *spec.Subject
	Verdict      *spec.Verdict
	Rules        Rules
	Budget       Budget
	Import       []string            // what the importer said
	spec.Remarks                     // the notices that were made before the verdict, or apart from it
	Ladder       *consistency.Ladder // every level's verdict, where asked for
	Census       *consistency.Census // all anomalies of transactions, where asked for
	Staleness    Staleness           // how far the reads were behind, where measured
	Repeat       string              // the command that repeats the check, without a key; "": none

	// Suspected is the violation that was found, if Verdict is unknown only because a check that might have explained it
	// away was undecided.
	Suspected *spec.Verdict

	// Tested counts the calls of each operation, when it is first called. It is nil after a violation or an unknown
	// verdict, and if operations were discarded from a growing history. The overlaps can take many steps of a model to
	// find, and are left unknown if ctx ends first.
	Tested func(ctx context.Context) []OperationCounts

	// Reword, if set, rewrites each notice and piece of advice. These name the flags of the command and the
	// fields of spec.Model, so it is for a caller whose users have other settings. It returns "" to drop a text.
	Reword func(text string) string

	// Raw is the history as it was checked, with its notes and failed operations.
	// It is nil for a typed history.
	Raw *history.Raw
	// CheckedLevel and CheckedOracles are what Level and Oracles name. Without
	// them an explanation cannot reduce a violation to its core.
	CheckedLevel   consistency.Level
	CheckedOracles []order.Oracle
	// UnhintedSubject is the Subject as a check without oracles has it, or nil if that is the same. They differ if the
	// oracles count some reads as writes.
	UnhintedSubject *spec.Subject

	Recording anomaly.Recording // lets an explanation name failed writes and faults

	// Run is what the laboratory adds to the history. If it is set, reports give the
	// run's verdict; see Outcome.
	Run *Run

	Expectation Expectation // only JUnit uses it

	// Stream is set if the history was checked as it grew. Raw, Subject and the explanations
	// may then have only its last part, while the counts of Verdict are those of the whole.
	Stream *Stream

	// Context, if set, cuts explanations and pages short when it ends. They are made on demand, often after the
	// context of the check has been released, so they do not use that one.
	Context context.Context

	// Err is why there is no verdict; Subject and Verdict are then nil.
	Err     error
	ErrCode int // the exit status for Err, for the JSON document

	explained *explanations
}

// reworded returns what in.Reword makes of texts.
func (in *Input) reworded(texts []string) []string {
	if in.Reword == nil {
		return texts
	}
	return withoutEmpty(phrase.Each(texts, in.Reword))
}

// Rules are the readings in force, whoever named them: a flag, the header, the
// format or the model.
type Rules struct {
	Initial    string `json:"initial"`     // the initial value in words
	NilRead    string `json:"nil_read"`    // "unknown" or "absent"
	FailCas    string `json:"fail_cas"`    // "drop" or "observe"
	Ties       string `json:"ties"`        // "concurrent" or "precede"
	ClockError string `json:"clock_error"` // "0s" where clocks are exact
	Order      string `json:"order"`       // "time" or "file"
	Numeric    string `json:"numeric"`     // "exact" or "equal"

	// PendingExpires is the time within which a pending operation takes effect, if it ever does; "": no limit.
	PendingExpires string `json:"pending_expires,omitempty"`
	// Sessions is "client" or "process", or "" if nobody has said whether a timeout ends a session.
	Sessions string `json:"sessions,omitempty"`
	// Observed counts the refused compare-and-sets that became observations
	// (FailCas observe).
	Observed int `json:"-"`
	// ClockResolution says that ClockError is the resolution of the one clock that timed all operations, as in a
	// run of the test harness. Otherwise it is a bound on how far clocks differ.
	ClockResolution bool `json:"-"`
}

// Meanings says in words what the rules mean.
func (r Rules) Meanings() []string {
	var list []string
	if r.Initial != "" {
		list = append(list, "the initial value is "+Clipped(r.Initial))
	}
	for _, rule := range [][2]string{
		{"nil-read", r.NilRead}, {"fail-cas", r.FailCas}, {"numeric", r.Numeric}, {"order", r.Order},
		{"ties", r.Ties}, {"clock-error", r.ClockError}, {"pending-expires", r.PendingExpires},
		{"sessions", r.Sessions},
	} {
		if rule[1] != "" && rule[1] != "0s" && (rule[0] != "ties" || r.Order != "file") {
			list = append(list, r.meaning(rule[0], rule[1]))
		}
	}
	return list
}

// meaning says what the value of a rule's flag means.
func (r Rules) meaning(flag, value string) string {
	if words, ok := meanings[flag+" "+value]; ok {
		return words
	}
	if flag != "clock-error" && flag != "pending-expires" {
		return flag + " " + value
	}
	value = strings.Replace(numberAndUnit().ReplaceAllString(value, "$1 $2"), "µ", "u", 1)
	if flag == "pending-expires" {
		return "a pending write takes effect within " + value + " or never"
	}
	if r.ClockResolution {
		return "clock resolution " + value
	}
	return "clock error up to " + value
}

// numberAndUnit matches a duration such as "29ns".
var numberAndUnit = lazyregexp.New(`^([\d.]+)([nµm]?s)$`)

var meanings = map[string]string{
	"nil-read absent":     "a read of nil means absent",
	"nil-read unknown":    "a read of nil matches any value",
	"fail-cas drop":       "a failed cas is ignored",
	"fail-cas observe":    "a failed cas counts as a read",
	"numeric exact":       "1 differs from 1.0",
	"numeric equal":       "1 equals 1.0",
	"order time":          "events are ordered by time",
	"order file":          "events are ordered by line",
	"ties concurrent":     "events at one instant are concurrent",
	"ties precede":        "a return precedes a call at the same instant",
	"sessions client":     "a session goes on after a timeout",
	"sessions process":    "a timeout ends a session",
	"clock-error by node": "clock error given for each node",
}

// Budget is what a check may spend. Zero values have no limit of their own.
type Budget struct {
	Time   time.Duration
	States int64
	Memory int64         // bytes; 0: the default
	Spent  time.Duration // of Time, by the check; explanations get the rest

	ExplanationWork int // see anomaly.Case.MaxWork
}

// Options say how Text writes.
type Options struct {
	Color   bool
	Verbose bool // counts, rules, every key, the search's own view, elapsed time
	Explain bool // the search's own view, with every refused candidate
	Width   int  // of the terminal; 0: draw 80 wide and do not wrap sentences
	Told    bool // the first violation was explained before, so its title is enough
	HasPage bool // an HTML report exists already, so the text does not suggest a command that writes one

	// NoticeColumn is how far to indent the text of notices, to align it with lines that the caller has printed.
	NoticeColumn int
}
