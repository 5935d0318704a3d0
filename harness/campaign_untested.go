package harness

// This file has the caveats of a pass that a campaign counts.

import (
	"strings"

	"pinyon/consistency/report"
	"pinyon/internal/remark"
)

// Untested says what the faults of a run that passed did not test.
type Untested struct {
	WritesInFaults bool `json:"writes_in_faults,omitempty"` // no write succeeded during any fault
	Failover       bool `json:"failover,omitempty"`         // the faults hit a leader that was never seen to change
}

func untestedBy(run *report.Run) *Untested {
	return &Untested{
		WritesInFaults: remark.FaultsWithoutWrites.In(run.Remarks),
		Failover:       remark.FailoverUntested.In(run.Remarks),
	}
}

// LeftUntested returns r.Untested, or its equivalent for a result that an earlier release has stored.
func (r CaseResult) LeftUntested() Untested {
	if r.Untested != nil {
		return *r.Untested
	}
	// Those releases stored only these phrases, which must stay as they are even if the caveats are reworded.
	says := func(text string) bool { return strings.Contains(r.Caveat, text) }
	return Untested{
		WritesInFaults: says("no write succeeded during any fault") || says("no operation succeeded during any fault"),
		Failover:       says("the leader was never seen to change, so no failover was tested"),
	}
}
