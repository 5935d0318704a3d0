package budget

import "testing"

// Work that has seen its budget stopped may have left a result unfinished, so a pause must not make it go on.
func TestAFullHeapStopsOnlyTheSearchThatIsRunning(t *testing.T) {
	b := Budget{}.Metered()
	alarms := &b.shared.heap.alarms
	var stopped [3]bool
	s := b.NewSearch(func() {
		b.EndTurn()
		stopped[0] = b.Stopped()
		alarms.Add(1)
		b.EndTurn()
		stopped[1] = b.Stopped()
		stopped[2] = b.Renew().Stopped()
	})
	for !s.Resume(100) {
		alarms.Add(1)
		b.Charge(1)
	}
	if stopped != [3]bool{false, true, false} {
		t.Errorf("stopped after a pause, after an alarm and a pause, and after Renew: %v", stopped)
	}
}
