package consistency_test

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/models"
)

// tripwire is a context that counts how often a budget is asked, and makes one run out
// at a given poll. So no test here depends on the clock.
type tripwire struct {
	context.Context
	polls   atomic.Int64
	at      int64  // 0: never
	budget  string // that runs out
	outer   budget.Budget
	ballast []byte
}

const tripMemory = 48 << 20

// Err implements context.Context.
func (w *tripwire) Err() error {
	switch n := w.polls.Add(1); {
	case w.at == 0 || n < w.at:
	case w.budget == budget.Time:
		return context.DeadlineExceeded
	case w.budget == budget.Cancelled:
		return context.Canceled
	case n == w.at:
		w.ballast = make([]byte, 2*tripMemory)
		for !w.outer.Stopped() { // until the watcher has seen it
			time.Sleep(time.Millisecond)
		}
	}
	return nil
}

// tripped runs f until a budget runs out at a poll, and returns the number of polls.
func tripped(t *testing.T, ranOut string, at int64, f func(ctx context.Context)) int64 {
	memory := int64(0)
	if ranOut == budget.Memory {
		memory = tripMemory
	}
	outer, end := budget.Start(t.Context(), 0, 0, memory)
	defer end()
	outer.Fits(tripMemory / 8) // measures the heap before the ballast is there
	w := &tripwire{Context: outer.Context(), at: at, budget: ranOut, outer: outer}
	f(w)
	return w.polls.Load()
}

// rounds makes a history in which one client repeats some operations, each "F IN OUT" with
// - for no value. # stands for the number of the round, from 1. last follows once.
func rounds(t *testing.T, n int, ops []string, last ...string) *history.Raw {
	var text strings.Builder
	text.WriteString(`{"pinyon":"history","version":1}` + "\n")
	now := 0
	write := func(op string) {
		words := strings.Fields(op)
		fmt.Fprintf(&text, `{"process":0,"outcome":"ok","invoke":%d,"return":%d,"f":%q`, now, now+1, words[0])
		for i, field := range []string{"in", "out"} {
			if words[i+1] != "-" {
				fmt.Fprintf(&text, ",%q:%s", field, words[i+1])
			}
		}
		text.WriteString("}\n")
		now += 2
	}
	for i := 1; i <= n; i++ {
		for _, op := range ops {
			write(strings.ReplaceAll(op, "#", fmt.Sprint(i)))
		}
	}
	for _, op := range last {
		write(op)
	}
	h, err := history.ParseNative(t.Context(), "rounds", text.String())
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// TestEveryAnalysisStops: an analysis asks its budget at least once a round, and ends at
// the poll at which time, memory or the caller's patience runs out.
func TestEveryAnalysisStops(t *testing.T) {
	const n = 500
	queue, ids := []string{"enqueue # -", "dequeue - #"}, []string{"generate - #"}
	inputs := map[string][]string{
		"at-least-once-queue":  queue,
		"client-monotonic-ids": ids,
		"counter-bounds":       {"add 1 -", "read - #"},
		"counter-final":        {"add 1 -", "final-read - #"},
		"long-fork":            {`txn [["r",1,null],["r",2,null]] [["r",1,1],["r",2,1]]`},
		"monotonic-ids":        ids,
		"once-queue":           queue,
		"page-cache":           {"invalidate - -", "yield - -"},
		"set-final":            {"add 1 -", "read - [1]"},
		"set-full":             {"add 1 -", "read - [1]"},
		"stream":               {"send # #", "poll - [[#,#]]"},
		"total-queue":          queue,
		"unique-ids":           ids,
		"watch":                {`put {"key":"k","value":#} #`, `watch # [{"revision":#,"key":"k","value":#}]`},
	}
	for _, a := range models.Analyses() {
		if inputs[a.Name] == nil {
			t.Errorf("analysis %s has no input here", a.Name)
			continue
		}
		h := rounds(t, n, inputs[a.Name])
		var v *spec.Verdict
		run := func(ctx context.Context) {
			r, err := a.Run(h, models.Options{Context: ctx})
			if err != nil {
				t.Fatalf("%s: %v", a.Name, err)
			}
			v = r.Verdict(a.Name)
		}
		polls := tripped(t, "", 0, run)
		if v.Kind != spec.Consistent || polls < n {
			t.Errorf("%s without a limit: %v after %d polls", a.Name, v.Kind, polls)
		}
		for _, ranOut := range []string{budget.Time, budget.Cancelled, budget.Memory} {
			after := tripped(t, ranOut, polls/2, run) - polls/2
			if p := v.Parts[0]; v.Kind != spec.Unknown || p.Budget != ranOut || !strings.Contains(p.Reason, ranOut) || after > 1 {
				t.Errorf("%s, %s: %v (%s, %q) after %d more polls", a.Name, ranOut, v.Kind, p.Budget, p.Reason, after)
			}
		}
	}
}
