package follow

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"pinyon/engine/spec"
	"pinyon/internal/pipeline"
	"pinyon/internal/testkit/effort"
)

// Many calls of these histories take longer than the limit, and are in flight while their effect is seen.
func TestLimitMeansTheSameWhileFollowing(t *testing.T) {
	effort.Slow(t)
	eachShape(t, *histories/3, 2**length, compareUnderLimit, "consistent", "violation")
}

func compareUnderLimit(t *testing.T, lines []string, count map[string]int) {
	limit := 1 + len(strings.Join(lines, ""))%8
	lines[0] = strings.Replace(lines[0], "{", fmt.Sprintf(`{"pending_expires":%d,`, limit), 1)
	s := eager(t, lines[0], Options{}, math.MaxInt)
	// A short history may leave open what the result false means, and then have no verdict.
	s.userOptions.ExactAnswers = true
	s.windowOptions.ExactAnswers = true
	got := followAll(t, s, lines)
	want := offline(t, lines, s.userOptions)
	if got.Kind == spec.Unknown && s.remarks.gapsAreUnusable() { // as TestLackOfRoomInOneWindow requires
		count["gaps unusable"]++
		if count["gaps unusable"] > 1+(count["consistent"]+count["violation"])/25 {
			t.Errorf("too many are unknown: %v", count)
		}
		return
	}
	if got.Report.Err != nil || got.Kind != want {
		t.Errorf("%s\nwant %v", pipeline.Explain(&got.Report), want)
	}
	count[want.String()]++
}

// An add times out between the indexes 2 and 4, which leave no room for it, and is seen after the cut of index 2.
func TestCutMakesNoRoomInTheLog(t *testing.T) {
	count := map[string]int{}
	compareUnderLimit(t, simulate(shape{"counter", "linearizable", 0, true}, 94, 24), count)
	if count["violation"] != 1 {
		t.Errorf("got %v, want a violation", count)
	}
}

func TestCallInFlightDoesNotExpire(t *testing.T) {
	steps := except(map[int]string{1: "write -1?", 601: "read = -1"}, inTurn("write N", "read = N"))
	const timeout = `{"event":"complete","id":1,"outcome":"info","time":15}` + "\n"
	open := strings.Replace(script(`"model":"register","pending_expires":100`, 1000, steps), timeout, "", 1)
	for ending, want := range map[string]spec.Kind{
		`{"event":"complete","id":1,"outcome":"ok","time":10000}` + "\n":   spec.Consistent,
		`{"event":"complete","id":1,"outcome":"info","time":10000}` + "\n": spec.Violation,
		"": spec.Violation,
	} {
		if r := follow(t, pipeline.Options{}, Options{}, open+ending); r.Kind != want {
			t.Errorf("ending with %q: %s", ending, r.text)
		}
	}
	for isComplete, want := range map[bool]spec.Kind{false: spec.Consistent, true: spec.Violation} {
		f := &follower{isComplete: isComplete}
		if r := f.checkText(t.Context(), "-", []byte(open)); r.Kind != want {
			t.Errorf("as a whole, complete %v: %s", isComplete, pipeline.Explain(&r.Report))
		}
	}
}

func TestViolationSaysThatItMayRestOnTheLimit(t *testing.T) {
	const text = `{"pinyon":"history","version":1,"model":"kv","pending_expires":2}
{"process":1,"f":"put","key":"a","in":2,"outcome":"info","invoke":98}
{"process":3,"f":"delete","key":"a","outcome":"ok","invoke":102,"return":104}
{"process":0,"f":"cas","key":"a","in":[2,2],"out":true,"outcome":"ok","invoke":131,"return":132}
`
	for _, keepGoing := range []bool{false, true} {
		r := follow(t, pipeline.Options{}, Options{KeepGoing: keepGoing}, text)
		if r.Kind != spec.Violation || strings.Count(r.text, "may rest on --pending-expires") != 1 {
			t.Errorf("keep going %v: %s", keepGoing, r.text)
		}
	}
}

func TestOverdueCallCompletes(t *testing.T) {
	const timeout = `{"event":"complete","id":1,"outcome":"info","time":15}` + "\n"
	steps := except(map[int]string{1: "write -1?"}, inTurn("write N", "read = N"))
	for _, c := range []struct {
		ops     int // one in each second
		outcome string
		want    spec.Kind
	}{
		{3000, "ok", spec.Unknown}, {3000, "fail", spec.Unknown}, {3000, "info", spec.Consistent},
		{600, "ok", spec.Consistent}, // all cuts can still be taken back
	} {
		text := strings.Replace(script(`"model":"register","pending_expires":100`, c.ops, steps), timeout, "", 1)
		text += fmt.Sprintf(`{"event":"complete","id":1,"outcome":%q,"time":%d}`+"\n", c.outcome, 10*c.ops)
		r := follow(t, pipeline.Options{}, Options{}, stretched(text, "00000000"))
		if r.Report.Err != nil || r.Kind != c.want {
			t.Errorf("%+v: %s", c, r.text)
		}
	}
}

// The model etcd lets no lease expire, so the loss of a key under a lease with a time to live is no violation.
func TestLeaseMayExpireLongAfterItsGrant(t *testing.T) {
	for grant, isViolation := range map[string]bool{`{"lease":7,"ttl":5}`: false, `{"lease":7}`: true} {
		steps := except(map[int]string{
			0:   "lease-grant " + grant + " = {}",
			1:   `put {"key":"leased","value":"v","lease":7} = {}`,
			900: `range {"key":"leased"} = {"count":0}`,
		}, inTurn(`put {"key":"other","value":"N"} = {}`))
		r := follow(t, pipeline.Options{}, Options{}, script(`"model":"etcd"`, 1000, steps))
		if (r.Kind == spec.Violation) != isViolation || strings.Contains(r.text, "this lease has a ttl") == isViolation {
			t.Errorf("after the grant %s: %s", grant, r.text)
		}
	}
}
