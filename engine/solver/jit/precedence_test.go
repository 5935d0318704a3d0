package jit

import (
	"math"
	"testing"
)

// Without a bound, a scan for what a placement releases would run to the end of the history, each time.
func TestABoundThatHoldsNothingBackNeedsNoScan(t *testing.T) {
	p := &precedence{
		sources: []rank{border, 0, 1, border}, highest: []rank{border, 0, 1, border},
		indexOf: []int32{1, 2}, mayMiss: math.MaxInt32,
	}
	var unread *window // a scan would panic
	if released := p.releasedBy(unread, 0); released != nil {
		t.Errorf("released %v", released)
	}
}
