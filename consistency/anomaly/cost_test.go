package anomaly

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/testkit/histgen"
)

// busyAppends checks a history in which each key has a stale read, whose lag no search can confirm in time, because
// every order of the appends gives another string. The read misses 13 appends:
//
//	put "start;"   |-|
//	append "slow;"   |--------------|
//	12 appends          |--------|
//	append "last;"                     |-|
//	get = "start;slow;"                     |-|
//	get = all of them                            |-|
func busyAppends(t *testing.T, keys int) (*Case, *spec.Verdict) {
	var text strings.Builder
	text.WriteString(`{"pinyon":"history","version":1}` + "\n")
	process := 0
	for key := range keys {
		add := func(f, field, value string, call, ret int) {
			process++
			fmt.Fprintf(&text, `{"process":%d,"key":%d,"f":%q,%q:%q,"invoke":%d,"return":%d,"outcome":"ok"}`+"\n",
				process, key, f, field, value, call, ret)
		}
		add("put", "in", "start;", 0, 1)
		add("append", "in", "slow;", 2, 50)
		all := "start;slow;"
		for i := range 12 {
			piece := fmt.Sprintf("busy %d;", i)
			add("append", "in", piece, 10+i, 30+i)
			all += piece
		}
		add("append", "in", "last;", 60, 61)
		add("get", "out", "start;slow;", 70, 71)
		add("get", "out", all+"last;", 80, 81)
	}
	h, err := history.ReadNative("-", strings.NewReader(text.String()))
	if err != nil {
		t.Fatal(err)
	}
	return checkCase(t, &histgen.Case{Model: "kv", Raw: h.Records()}, "linearizable")
}

// The 12 appends overlap the last one that the read saw, but they follow the put, so nothing has overwritten them.
func TestLagOfStringCountsAppendsAfterAnyPiece(t *testing.T) {
	effort.Slow(t)
	c, v := busyAppends(t, 1)
	if a := c.Explain(t.Context(), &v.Parts[0]); a.Stale == nil || a.Stale.Versions != 13 {
		t.Errorf("the title is %q, but the read missed 13 appends", a.Title)
	}
}

func TestHopelessDetailsDoNotAddUp(t *testing.T) {
	effort.Slow(t)
	const keys = 10
	c, v := busyAppends(t, keys)
	meter := &budget.Meter{Limit: math.MaxInt64, StepWork: spec.StepWork}
	var workOfFirst int64
	for i := range keys {
		if a := c.Explain(budget.WithMeter(t.Context(), meter), &v.Parts[i]); a.Name != StaleRead {
			t.Errorf("key %d has the title %q", i, a.Title)
		}
		if i == 0 {
			workOfFirst = meter.Used()
		}
	}
	if workOfFirst < 100*v.Parts[0].Work {
		t.Fatalf("the first explanation took only %d units of work, so this test needs a harder history", workOfFirst)
	}
	if meter.Used() > 3*workOfFirst {
		t.Errorf("%d explanations took %d units of work, and the first of them %d", keys, meter.Used(), workOfFirst)
	}
}
