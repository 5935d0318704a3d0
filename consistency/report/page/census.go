package page

// This file puts the result of --anomalies into the page. That option counts all anomalies in a history of
// transactions, by kind (consistency.Census). The page shows a table of the counts, and marks when the
// anomalies of each kind happened, as a row of ticks in its overview of the whole history.

import (
	"cmp"
	"slices"

	"pinyon/consistency/anomaly"
	"pinyon/internal/algo"
)

// maxDrawnKinds is how many kinds of anomaly get a row of ticks: the most frequent ones.
const maxDrawnKinds = 12

// census is the table of anomalies, which page.html prints.
type census struct {
	Kinds  []anomalyKind
	Caveat string // a sentence that says that there may be more anomalies; "" if the count is complete
}

// An anomalyKind is the anomalies with one name, such as "write skew". The table prints it, and the script
// gets it as JSON.
type anomalyKind struct {
	Title string  `json:"title"`
	Count int     `json:"count"`
	First string  `json:"-"`     // where in the history's file the first of them is
	Ticks []int64 `json:"ticks"` // for each, when its last transaction was called; close ones share a tick
}

// census returns the table of anomalies, and the kinds that the overview draws. Both are nil if anomalies
// were not counted, or none was found.
func (b builder) census() (*census, []anomalyKind) {
	counted := b.in.Census
	if counted == nil || counted.Classes == nil {
		return nil, nil
	}
	c := &census{}
	if !counted.Complete {
		c.Caveat = "There may be more."
		if counted.Reason != "" {
			c.Caveat = b.limits.Long("There may be more, because " + counted.Reason + ".")
		}
	}
	// b.place has each operation's rank in the order of calls, and b.ticks turns operations into the times of
	// their calls.
	lastCalled := func(transactions []int32) int32 {
		return slices.MaxFunc(transactions, func(x, y int32) int { return cmp.Compare(b.place[x], b.place[y]) })
	}
	for _, class := range counted.Classes { // class.Cases has the transactions of each anomaly of one kind
		c.Kinds = append(c.Kinds, anomalyKind{
			Title: anomaly.Titled(anomaly.Name(class.Name), class.Code), // the name with a code such as G1c
			Count: len(class.Cases),
			First: b.limits.Long(b.in.Places(class.Cases[0])),
			Ticks: b.ticks(algo.Map(class.Cases, lastCalled)),
		})
	}
	return c, head(c.Kinds, maxDrawnKinds)
}
