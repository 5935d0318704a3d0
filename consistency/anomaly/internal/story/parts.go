package story

// This file has the optional parts of a Story. Package anomaly turns each into its public type of the same name, and
// documents the fields there.

import "pinyon/consistency/anomaly/internal/wording"

// Stale says how stale a read was, at the least.
type Stale struct {
	Versions int
	Late     int64
}

// Bound is the bound on staleness that a read broke.
type Bound struct {
	Text, Label string
	After       int32 // unlike in the public type, a position; or -1
	Wait        int64
	Whole       bool
}

// Facts describe the end of the longest legal order that was found for one object.
type Facts struct {
	Explained, Results int
	Steps, Refused     []Step
	State, Race        string
	OtherStates, Keys  []string
}

// Step is an operation in Facts.
type Step struct {
	Op          Op
	Text        wording.Excerpt // of Op
	Place, Note string
	Omitted     int
}

// Cause is a bug that would explain a violation.
type Cause struct {
	Kind, F               string
	Cases                 [][]int64
	Ops                   []int64
	Explained             int
	Text, Example, Others string
	Control               string
	ExplainsAll           bool // of the results on which it was tested
}
