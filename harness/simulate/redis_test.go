package simulate

import (
	"flag"
	"maps"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/internal/testkit/dataset"
	"pinyon/internal/testkit/effort"
)

var walks = flag.Int("walks", 20_000, "random walks for the rates of violations")

func mustRun(t testing.TB, p Runner, o Options, want pinyon.Kind) *Result {
	t.Helper()
	r, err := p.Run(t.Context(), o)
	if err != nil || r.Kind != want {
		t.Fatalf("want %v, got %v", want, r)
	}
	return r
}

// follow takes the named steps of redis-wait, and reports whether each was possible
// in exactly one way.
func follow(script string) (events []Event, ok bool) {
	steps := redisWait().newSteps()
	state := steps.initialState()
	for name := range strings.SplitSeq(script, ", ") {
		all, _ := steps.successorsOf(state)
		all = slices.DeleteFunc(all, func(s successor[redis]) bool { return s.Actor+" "+s.Label != name })
		if len(all) != 1 {
			return nil, false
		}
		state, events = all[0].state, append(events, all[0].Events...)
	}
	return events, true
}

func script(r *Result) string {
	var names []string
	for _, s := range r.Counterexample.Steps {
		names = append(names, s.Actor+" "+s.Label)
	}
	return strings.Join(names, ", ")
}

const failover = "coordinator isolate primary, coordinator select primary, coordinator inform nodes, coordinator inform clients"

func TestRedisStart(t *testing.T) {
	r := mustRun(t, redisWait(), Options{Depth: 1}, pinyon.Consistent)
	want := map[string]int{"write": 2, "read": 2, "replicate": 2, "acknowledge": 2, "isolate primary": 1,
		"complete": 0, "select primary": 0, "inform nodes": 0, "inform clients": 0}
	if !maps.Equal(r.Coverage.Fired, want) || r.Coverage.Runs != 6 || strings.Count(r.String(), "NEVER") != 4 {
		t.Error(r)
	}
}

func TestRedisWriteWaits(t *testing.T) {
	if _, ok := follow("c1 write, c1 complete"); ok {
		t.Error("a write completed at once")
	}
	// Of these four events, the client sees two.
	events, _ := follow("c1 write, n2 replicate, n2 acknowledge, c1 complete")
	if got := eventsText(events); got != "c1 calls write 1, c1 gets ok" {
		t.Errorf("got %q", got)
	}
}

func TestRedisBreadthFirst(t *testing.T) {
	for i, want := range []int{6, 27, 102, 331, 970, 2698} {
		if r := mustRun(t, redisWait(), Options{Depth: i + 1}, pinyon.Consistent); r.Coverage.Runs != want || r.Coverage.Exhaustive {
			t.Fatalf("want %d runs, got %v", want, r)
		}
	}
	r := mustRun(t, redisWait(), Options{Depth: 8}, pinyon.Violation)
	if r.Coverage.Runs != 7374 || r.Violations != 2 || script(r) != "c1 write, c2 read, "+failover+", c2 read" {
		t.Error(r)
	}
}

func TestRedisNilUnknown(t *testing.T) {
	effort.Slow(t)
	if r := mustRun(t, redisWait(), Options{NilRead: "unknown"}, pinyon.Violation); len(r.Counterexample.Steps) != 11 {
		t.Error(r)
	}
}

// The rates are the exact probabilities, summed over all walks of 15 steps.
func TestRedisWalks(t *testing.T) {
	for nilRead, rate := range map[string]float64{"absent": 0.008862, "unknown": 0.0000717} {
		r := mustRun(t, redisWait(), Options{Walks: *walks, Seed: 1, NilRead: nilRead}, pinyon.Violation)
		want := rate * float64(*walks)
		if math.Abs(float64(r.Violations)-want) > 3*math.Sqrt(want) {
			t.Errorf("%s: want about %.0f violations, got %v", nilRead, want, r)
		}
	}
}

func TestRedisPublishedCounterexample(t *testing.T) {
	events, ok := follow("c2 write, n2 replicate, n2 acknowledge, c2 complete, n2 replicate, c2 write, n3 acknowledge, c1 read, " +
		failover + ", n3 acknowledge, n3 acknowledge, c1 read")
	c, err := newChecker("blog", "register", "", nil, Options{NilRead: "unknown"})
	if !ok || err != nil || len(events) != 7 { // 17 with the ten steps that no client sees
		t.Fatal(ok, err, events)
	}
	for n := range len(events) + 1 {
		if r, err := c.checkAtLevel(t.Context(), 0, events[:n]); err != nil || (r.Kind == pinyon.Violation) != (n == len(events)) {
			t.Errorf("after %d events: %v", n, r)
		}
	}
	t.Run("recorded", func(t *testing.T) {
		file := filepath.Join(dataset.Dir(t, dataset.Histories), "redis-model", "blog-counterexample.edn")
		if r, _ := pinyon.CheckFile(t.Context(), file, pinyon.Options{Model: "register"}); r.Kind != pinyon.Violation {
			t.Error(r)
		}
	})
}

func TestRedisRepaired(t *testing.T) {
	for _, o := range []Options{{Depth: 7}, {Walks: *walks / 10, Depth: 30}} {
		if r := mustRun(t, redisWaitRepaired(), o, pinyon.Consistent); strings.Contains(r.String(), "NEVER") {
			t.Error(r)
		}
	}
}

func BenchmarkWalks(b *testing.B) {
	for b.Loop() {
		mustRun(b, redisWait(), Options{Walks: 400_000}, pinyon.Violation)
	}
}
