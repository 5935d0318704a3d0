package page

// This file prepares the facts of an explanation for assets/trace.html.

import (
	"pinyon/consistency/anomaly"
	"pinyon/internal/algo"
)

// trace is anomaly.Facts, within the limits of the page.
type trace struct {
	Race, Introduction, State, OtherStates string
	Steps, Refused                         []traceRow
}

type traceRow struct {
	Place, Text, Outcome, Note string
	Omitted                    int
}

// trace returns nil if there are no facts.
func (b builder) trace(f *anomaly.Facts) *trace {
	if f == nil {
		return nil
	}
	long := b.limits.Long
	row := func(s anomaly.Step) traceRow {
		return traceRow{
			Place:   b.limits.Short(s.Place),
			Text:    long(s.Op.Brief(b.limits.Label)),
			Outcome: s.Op.Outcome,
			Note:    long(s.Note),
			Omitted: s.Omitted,
		}
	}
	return &trace{
		Race:         long(f.Race),
		Introduction: f.StepsSentence(),
		State:        long(f.State),
		OtherStates:  long(f.OtherStatesSentence()),
		Steps:        algo.Map(f.Steps, row),
		Refused:      algo.Map(f.Refused, row),
	}
}
