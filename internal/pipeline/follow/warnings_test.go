package follow

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/remark"
)

func TestLackOfRoomDoesNotDependOnWording(t *testing.T) {
	defer func(plain func(string) string) { remark.Reword = plain }(remark.Reword)
	remark.Reword = func(text string) string { return fmt.Sprintf("%x", text) }
	TestLackOfRoomInOneWindow(t)
}

// The write that the stale read saw has been discarded, so its value is the one with which the window begins.
func TestNameOfAWindowsStartDoesNotDependOnWording(t *testing.T) {
	defer func(plain func(string) string) { remark.Reword = plain }(remark.Reword)
	remark.Reword = strings.ToUpper
	steps := map[int]string{0: "write 1", 3000: "write 5", 3001: "read = 1"}
	text := script(`"model":"cas-register"`, 4000, except(steps, inTurn("cas [2,3] = false")))
	r := follow(t, pipeline.Options{}, Options{}, text)
	if !strings.Contains(strings.Join(strings.Fields(r.text), " "), "STILL SAW A VALUE FROM BEFORE LINE") {
		t.Error(r.text)
	}
}

func TestRepeatedValuesOfAnyWindowGetANotice(t *testing.T) {
	const ops = 2000
	for at, want := range map[int]bool{10: true, ops - 4: true, ops: false} {
		repeats := map[int]string{at: "write 0", at + 1: "write -1", at + 2: "write 0", at + 3: "read = 0"}
		text := script(`"model":"register"`, ops, except(repeats, inTurn("write N", "read = N")))
		r := follow(t, pipeline.Options{MaxStaleness: "1"}, Options{}, text)
		got := slices.ContainsFunc(r.Report.Notices(), remark.RepeatedValues.Is)
		if got != want || r.Kind != spec.Consistent || !r.Report.Stream.Partial {
			t.Errorf("with repeats at %d, got %s", at, r.text)
		}
	}
}

func TestHintsThatStartLateGetAWarning(t *testing.T) {
	const ops = 2000
	repeats := map[int]string{10: "write 0", 11: "write -1", 12: "write 0", 13: "read = 0"}
	text := script(`"model":"register"`, ops, except(repeats, inTurn("write N", "read = N")))
	lastCompletion := fmt.Sprintf(`"event":"complete","id":%d,`, ops-1)
	for hints, want := range map[string]bool{"": false, `"hints":{"version":1000},`: true} {
		hinted := strings.Replace(text, lastCompletion, lastCompletion+hints, 1)
		r := follow(t, pipeline.Options{MaxStaleness: "1"}, Options{}, hinted)
		if r.Kind != spec.Consistent || slices.ContainsFunc(r.Report.Verdict.Warnings(), remark.HintsStartLate.Is) != want {
			t.Errorf("with %q in the last line, got %s", hints, r.text)
		}
	}
}

func TestDiscardingUnderAnExpiryGetsANotice(t *testing.T) {
	text := script(`"model":"register"`, 2000, inTurn("write N", "read = N"))
	for expiry, want := range map[time.Duration]bool{0: false, time.Microsecond: true} {
		r := follow(t, pipeline.Options{}, Options{PendingExpires: expiry}, text)
		if r.Kind != spec.Consistent || slices.ContainsFunc(r.Report.Notices(), remark.FollowAssumption.Is) != want {
			t.Errorf("with the expiry %v, got %s", expiry, r.text)
		}
	}
}
