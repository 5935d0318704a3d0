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

func TestLongTestsAreSkippedOnlyOnRequest(t *testing.T) {
	for _, value := range []string{"", "1"} {
		t.Setenv("PINYON_SKIP_LONG", value)
		var recorder skipRecorder
		Long(&recorder)
		if recorder.skipped != (testing.Short() || value == "1") {
			t.Errorf("skipped = %v with PINYON_SKIP_LONG=%s", recorder.skipped, value)
		}
	}
}
