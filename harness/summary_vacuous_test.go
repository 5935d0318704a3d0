package harness

import "testing"

func TestARunWithoutAVerifiedFaultIsVacuous(t *testing.T) {
	for _, c := range []struct {
		planned, verified int
		isVacuous         bool
	}{{0, 0, false}, {1, 0, true}, {2, 0, true}, {2, 1, false}} {
		var s Summary
		s.Faults = []FaultCount{{Planned: c.planned, Verified: c.verified}}
		if why := s.Vacuous(); (why != "") != c.isVacuous {
			t.Errorf("%+v: got %q", c, why)
		}
	}
}
