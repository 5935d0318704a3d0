package effort

import "testing"

type skipRecorder struct{ skipped bool }

func (r *skipRecorder) Skip(...any) { r.skipped = true }

// If Slow skipped a test without -short, the full run would leave out every slow test and still pass.
func TestFullRunSkipsNothing(t *testing.T) {
	var recorder skipRecorder
	Slow(&recorder)
	if recorder.skipped != testing.Short() {
		t.Errorf("skipped = %v, but -short = %v", recorder.skipped, testing.Short())
	}
}
