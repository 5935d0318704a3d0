package page

import (
	"slices"

	"pinyon/consistency/anomaly"
	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// data is what the script draws. assets/data.d.ts declares the same types.
type data struct {
	Timed  bool      `json:"timed"` // otherwise times are positions of events
	Split  bool      `json:"split"` // each key has an order of its own
	Total  int       `json:"total"` // operations in the history
	Ops    []op      `json:"ops"`   // those in the page, in the order of their calls
	Edges  []opEdge  `json:"edges,omitempty"`
	Faults []fault   `json:"faults,omitempty"`
	Scenes []scene   `json:"scenes"`
	Run    overview  `json:"run"`
	Lags   *lagPlots `json:"lags,omitempty"`
}

// scene is what the page shows for one key, or for all keys checked together.
type scene struct {
	Key    string    `json:"key"`
	Timed  bool      `json:"timed"` // times agree with the order of events
	Core   []coreOp  `json:"core,omitempty"`
	Links  []edge    `json:"links,omitempty"` // between positions in Core
	Faults []fault   `json:"faults,omitempty"`
	Bound  *fault    `json:"bound,omitempty"` // while a read could still miss a write
	Focus  int32     `json:"focus"`           // the operation to select first; -1: none
	Order  *stepping `json:"order,omitempty"`
	// Overlap has the positions in Core of two calls that seem to have raced.
	Overlap []int `json:"overlap,omitempty"`
}

type op struct {
	ID      int64    `json:"id,string"`
	Index   *int64   `json:"index,omitempty,string"`
	File    string   `json:"file,omitempty"`
	Line    int32    `json:"line,omitempty"`
	Process string   `json:"process"`
	Node    string   `json:"node"`
	Key     string   `json:"key"`
	Text    string   `json:"text"`
	Outcome string   `json:"outcome"`
	Error   string   `json:"error,omitempty"`
	Hints   []string `json:"hints,omitempty"`
	Time    span     `json:"time"`
	Order   span     `json:"order"`             // ranks among the events drawn with it
	Behind  int32    `json:"behind,omitempty"`  // a stale read's age in versions,
	Late    int64    `json:"late,omitempty"`    // and in nanoseconds
	Skipped int32    `json:"skipped,omitempty"` // calls just before it that are not in the page
	Place   int      `json:"place,omitempty"`   // in the order found for its part, from 1; 0: it has none
	Point   *point   `json:"point,omitempty"`   // at a level that has linearization points

	DoneLine int32 `json:"doneLine,omitempty"` // the line of its result, if that is not Line
	Violates bool  `json:"violates,omitempty"` // it is known to show a violation
}

func (o *op) setLines(origin history.Origin) {
	o.Line = origin.Line
	if origin.DoneLine != origin.Line {
		o.DoneLine = origin.DoneLine
	}
}

// point is a linearization point on both scales; nil where the recorded times leave no room.
type point struct {
	Time  *float64 `json:"time,omitempty"`
	Order *float64 `json:"order,omitempty"`
}

type coreOp struct {
	op
	At      int32 `json:"at"` // in data.Ops; -1: not there
	Culprit bool  `json:"culprit"`
	// Citation is how the sentences refer to the operation, such as "line 7".
	Citation string `json:"citation"`
	// Label and Steps are those of a transaction.
	Label string   `json:"label,omitempty"`
	Steps []string `json:"steps,omitempty"`
}

// edge says that one operation comes before another.
type edge struct {
	From   int            `json:"from"`
	To     int            `json:"to"`
	Source anomaly.Source `json:"source"`
	Why    string         `json:"why"`
	Short  string         `json:"short,omitempty"`
	Closes bool           `json:"closes,omitempty"`
	// The rest is what an edge between transactions has of an anomaly.Link.
	Kind     string `json:"kind,omitempty"`
	Key      string `json:"key,omitempty"`
	FromStep int    `json:"fromStep,omitempty"`
	ToStep   int    `json:"toStep,omitempty"`
	Supports bool   `json:"supports,omitempty"`
}

// opEdge is an edge between two of data.Ops. A page has thousands, so it has only the fields that these need.
type opEdge struct {
	From   int32          `json:"from"`
	To     int32          `json:"to"`
	Source anomaly.Source `json:"source"`
	Why    string         `json:"why,omitempty"` // a detail for the script's sentence; see run.why
}

type fault struct {
	Text string `json:"text"`
	Time span   `json:"time"`
}

// span is an interval; to is history.Never if it has no end.
type span struct{ from, to int64 }

// end is the last instant that is known.
func (s span) end() int64 {
	if s.to == history.Never {
		return s.from
	}
	return s.to
}

func (s span) mapped(f func(int64) int64) span {
	if s.to == history.Never {
		return span{f(s.from), s.to}
	}
	return span{f(s.from), f(s.to)}
}

func (s span) since(origin int64) span { return s.mapped(func(t int64) int64 { return t - origin }) }

// rank replaces the ends of n spans by their ranks, and returns the ends in that order.
func rank(n int, at func(i int) *span) (events []int64) {
	for i := range n {
		events = append(events, at(i).from, at(i).end())
	}
	algo.Sort64(events)
	events = slices.Compact(events)
	for i := range n {
		*at(i) = at(i).mapped(func(t int64) int64 {
			k, _ := slices.BinarySearch(events, t)
			return int64(k)
		})
	}
	return events
}
