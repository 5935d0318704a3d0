package story

// This file has the optional parts of a Story. Package anomaly documents their fields, at its types of the same names.

import "pinyon/consistency/anomaly/internal/wording"

// Stale is documented at anomaly.Stale.
type Stale struct {
	Versions int   `json:"versions"`
	Late     int64 `json:"late_ns"`
}

// Bound is the bound on staleness that a read broke.
type Bound struct {
	Text, Label string
	After       int32 // unlike in the public type, a position; or -1
	Wait        int64
	Whole       bool
}

// Cases are the cases of an anomaly on all keys.
type Cases struct {
	Ops        []int32 // positions in the Subject's View
	Unit       string  // what one of them is, such as "lost write"
	IsComplete bool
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

// Cause is documented at anomaly.Cause.
type Cause struct {
	Kind        string    `json:"kind"`
	F           string    `json:"f,omitempty"`
	Cases       [][]int64 `json:"cases"`
	Ops         []int64   `json:"operations"`
	Explained   int       `json:"explained"`
	Text        string    `json:"text"`
	Example     string    `json:"example,omitempty"`
	Others      string    `json:"others,omitempty"`
	Control     string    `json:"control,omitempty"`
	ExplainsAll bool      `json:"-"` // of the results on which it was tested
}
