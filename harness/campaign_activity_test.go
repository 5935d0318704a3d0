package harness

import "testing"

func TestASweepCountsOnlyVerifiedActions(t *testing.T) {
	sum := &Summary{Faults: []FaultCount{{Kind: "compact", Applied: 5, Verified: 3}}}
	events := sum.activity(storeClaiming(nil, "compact").claim).Events()
	if len(events) != 1 || events[0].Count != 3 {
		t.Errorf("the events are %+v, want 3 compactions", events)
	}
}
