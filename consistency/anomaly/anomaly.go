package anomaly

// This file has the Anomaly and its main parts.

import (
	"pinyon/consistency/anomaly/internal/cores"
	"pinyon/consistency/anomaly/internal/scope"
	"pinyon/consistency/anomaly/internal/story"
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/internal/taxonomy"
)

// MaxOps is the most operations that an Anomaly shows.
const MaxOps = cores.MaxOps

// Anomaly explains one violation.
type Anomaly struct {
	Name Name `json:"name"`
	// Code is what Adya or Elle call an anomaly of transactions: "G2-item".
	Code string `json:"code,omitempty"`
	// Title is Name with its measure, if any: "stale read, 1 version behind".
	Title string `json:"title"`
	// Key is the key of the core; "" if it spans keys or has none.
	Key string `json:"key"`
	// Ops are the operations of the core, in the order of the reasons.
	Ops []Op `json:"operations"`
	// Links are the reasons why one of Ops comes before another.
	Links []Link `json:"links"`
	// Facts and Causes are set if the violation is explained from the model's steps alone. A cause that rules out the
	// others is also the Conclusion. Otherwise the causes follow it.
	Facts  *Facts  `json:"facts,omitempty"`
	Causes []Cause `json:"causes,omitempty"`
	// Tried is a sentence that lists the causes which were tested, or "".
	Tried string `json:"tried,omitempty"`
	// Overlap has the indexes in Ops of two calls that seem to have raced, or is nil.
	Overlap []int `json:"overlap,omitempty"`
	// Context prepares the Conclusion, which is the one sentence to read.
	Context    []string `json:"context"`
	Conclusion string   `json:"conclusion"`
	// Advice points at a likely fault of the recording: "--numeric equal ...". It also
	// says if the search for a more severe anomaly or a smaller core stopped early.
	Advice []string `json:"advice,omitempty"`
	// Size is the number of operations that the violation needs. If that is more
	// than len(Ops), Omitted says what the others are and why they are needed,
	// unless they only supply values to transactions.
	Size    int    `json:"size"`
	Omitted string `json:"omitted,omitempty"`
	// Faults were in force while the core ran.
	Faults []Fault `json:"faults"`
	// Stale measures a stale read; nil for other anomalies.
	Stale *Stale `json:"stale,omitempty"`
	// Bound is what the read was allowed, if it is beyond a bound on staleness.
	Bound *Bound `json:"bound,omitempty"`
	// Needs are the Size operations, as ascending indexes into the history. They
	// are a violation by themselves.
	Needs []int32 `json:"-"`
	// InFlight are those of Needs that returned only after the violation was
	// certain, or that only supply a value to a transaction. They count as pending.
	InFlight []int32 `json:"-"`
	// DoubtsModel says that the Title and the Conclusion suspect a mistake in the model.
	DoubtsModel bool `json:"-"`

	adviceKinds
	cases *story.Cases // see ReplayedExtent

	_ struct{}
}

// adviceKinds lets Pinyon's stress tester pass an Anomaly to taxonomy.ReplaceAdvice, without a public name for that.
type adviceKinds = taxonomy.AdviceKinds

// OverlapSpan returns when both calls of Overlap were running, on the axis of Op.From. ok is false if there is no
// Overlap.
func (a *Anomaly) OverlapSpan() (from, to int64, ok bool) {
	if len(a.Overlap) != 2 {
		return 0, 0, false
	}
	first := &a.Ops[a.Overlap[0]]
	second := &a.Ops[a.Overlap[1]]
	from = max(first.From, second.From)
	to = min(first.To, second.To)
	return from, to, from <= to
}

// Op is one operation of a core.
type Op struct {
	At      int32  `json:"-"` // index into the history
	ID      int64  `json:"id"`
	Index   *int64 `json:"index,omitempty"` // what an imported file calls it
	File    string `json:"file,omitempty"`  // if the history was merged from several
	Line    int32  `json:"line,omitempty"`  // of its call
	Label   string `json:"label,omitempty"` // what the sentences call a transaction: "alice", "T1"
	Process string `json:"process"`
	Node    string `json:"node,omitempty"`
	Key     string `json:"key"`
	Text    string `json:"text"`    // "get = 3"
	Outcome string `json:"outcome"` // "ok", "pending" or "failed"
	// InFlight: it is shown as pending because the violation was certain before it returned.
	InFlight bool `json:"in_flight,omitempty"`
	// Invoke and Return are nanoseconds as recorded, or event positions in a history
	// without times. Dates and current Unix times count from the first call. Return is nil for a pending operation.
	Invoke int64  `json:"invoke"`
	Return *int64 `json:"return"`
	// From and To place it on the axis to draw: Invoke and Return if Timed, else
	// event positions. To is history.Never for a pending operation.
	From, To int64 `json:"-"`
	// Timed is false if times are missing, or disagree with the order of the lines.
	Timed bool   `json:"-"`
	Hints []Hint `json:"hints,omitempty"`
	// Steps are those of a transaction. In a long one, a line such as "(5 more steps)"
	// stands for those that no Link needs.
	Steps   []string `json:"steps,omitempty"`
	Culprit bool     `json:"culprit,omitempty"` // its result is the impossible one

	text          wording.Excerpt
	mayDropQuotes bool // to make a row of a drawing fit

	_ struct{}
}

// Hint is a hint that the store returned.
type Hint struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Source says where a Link comes from.
type Source string

// The sources of order.
const (
	RealTime = Source(scope.RealTime)
	Session  = Source(scope.Session)
	Hinted   = Source(scope.Hinted)
	Value    = Source(scope.Value)
)

// Link says that Ops[From] must come before Ops[To].
type Link struct {
	From   int    `json:"from"`
	To     int    `json:"to"`
	Source Source `json:"source"`
	Why    string `json:"why"` // a label: "get started 78 us after put returned"
	// Dependency is "wr", "ww" or "rw" for a link by value between transactions.
	Dependency string `json:"dependency,omitempty"`
	Short      string `json:"-"` // a label for where Why does not fit: "78 us later"
	// Closes marks the link that leads back and makes the contradiction.
	Closes bool `json:"closes,omitempty"`
	// Key is that of a Dependency, which leads from a step to a step. These are
	// counted from 1 in Op.Steps; 0 is the whole transaction.
	Key      string `json:"key,omitempty"`
	FromStep int    `json:"from_step,omitempty"`
	ToStep   int    `json:"to_step,omitempty"`
	// Supports marks a link between transactions that is not in their cycle, but from
	// which one of the cycle follows.
	Supports bool `json:"supports,omitempty"`

	_ struct{}
}

// Stale says how stale a read was, at the least. Its fields, with their names in JSON, are:
//
//	Versions  versions  the writes that had certainly replaced its value
//	Late      late_ns   how long its value had been replaced when it was called; 0 if times do not show it
type Stale = story.Stale

// Bound is the bound on staleness that a read broke.
type Bound struct {
	Text string `json:"text"` // "20 ms and 3 versions"
	// The bound ran out Wait nanoseconds after Ops[After] returned. After is -1 if that
	// operation is not shown.
	After int    `json:"-"`
	Wait  int64  `json:"-"`
	Label string `json:"-"` // for a drawing: "20 ms"
	// Whole says that the level or oracle is about nothing but this bound.
	Whole bool `json:"-"`

	_ struct{}
}
