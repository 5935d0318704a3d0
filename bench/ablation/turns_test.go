package main

import (
	"cmp"
	"reflect"
	"runtime"
	"testing"
	"time"

	"pinyon/bench/gen"
	"pinyon/consistency"
	"pinyon/engine"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/threshold"
)

// longestTurns is a plan.TurnWatcher that makes all turns short, and keeps the longest of each strategy.
type longestTurns map[string]int64

const shortTurn = 20_000

func (longestTurns) Listed(_, _ string)       {}
func (longestTurns) Enabled(_, _ string) bool { return true }
func (longestTurns) TurnLength() int64        { return shortTurn }

func (l longestTurns) TurnEnded(strategy string, work int64) { l[strategy] = max(l[strategy], work) }

func checkCase(t *testing.T, c benchCase, meter *budget.Meter, o consistency.Options) *spec.Verdict {
	t.Helper()
	s, err := c.subject()
	if err != nil {
		t.Fatal(err)
	}
	level, err := consistency.LookupLevel(cmp.Or(c.level, "linearizable"))
	if err != nil {
		t.Fatal(err)
	}
	ctx := t.Context()
	if meter != nil {
		ctx = budget.WithMeter(ctx, meter)
	}
	o.Engine = c.engine
	o.Oracles = c.oracles
	o.Timeout = -1
	o.Mute = true
	v, err := consistency.CheckSubject(ctx, s, level, o)
	if err != nil {
		t.Fatalf("%s: %v", c.name, err)
	}
	return v
}

// Every case is decided as usual if its searches are paused all the time, and leaves no paused search behind.
func TestShortTurnsChangeNoVerdict(t *testing.T) {
	effort.Slow(t)
	defer func() { plan.ActiveAblation = nil }()
	goroutines := runtime.NumGoroutine()
	options := consistency.Options{Workers: 1, MaxStates: defaultMaxStates}
	for _, c := range cases {
		plan.ActiveAblation = nil
		want := checkCase(t, c, nil, options).Kind
		plan.ActiveAblation = longestTurns{}
		if got := checkCase(t, c, nil, options).Kind; got != want {
			t.Errorf("%s: %v, but %v with short turns", c.name, want, got)
		}
	}
	for tries := 0; runtime.NumGoroutine() > goroutines; tries++ {
		if tries == 1000 {
			t.Fatalf("%d goroutines are left", runtime.NumGoroutine()-goroutines)
		}
		time.Sleep(10 * time.Millisecond) // a worker that has reported its end may not have returned yet
	}
}

const longOps = 20_000

// longCases reach every search of a subhistory, and most are too hard to finish.
func longCases() []benchCase {
	long := func(shape gen.Shape, edits ...func(*history.Raw)) source {
		shape.Ops = longOps
		shape.Clients = 12
		shape.Reads = cmp.Or(shape.Reads, 0.4)
		return generated(shape, edits...)
	}
	counter := gen.Shape{Model: "counter", Values: 9, Crash: 0.02, Lag: 30, Stale: true}
	repeating := gen.Shape{Model: "register", Values: 3, Crash: 0.02, Stale: true}
	bank := gen.Shape{Model: "own-bank", Crash: 0.05, Hint: "zxid", Slip: "lost"}
	return []benchCase{
		{name: "counter", history: long(counter)},
		{name: "late counter", history: long(counter), level: "real-time-writes"},
		{name: "bounded counter", history: long(counter), level: "bounded-staleness:k=5"},
		{name: "bank", history: long(gen.Shape{Model: "bank", Keys: 4, Crash: 0.1})},
		{name: "transactions", history: long(gen.Shape{Model: "rw-register", Keys: 9, Crash: 0.1}), level: "real-time-writes"},
		{name: "queue", history: long(gen.Shape{Model: "queue", Reads: 0.2, Values: 3})},
		{name: "causal", history: long(repeating), level: "causal"},
		{name: "sequential", history: long(repeating), level: "sequential"},
		{name: "baseline", history: long(repeating), engine: "wing-gong"},
		{name: "custom register", history: long(repeating), model: customRegister},
		{name: "logging register", history: long(gen.Shape{Model: "register", Stale: true, Seed: 3}), model: loggingRegister},
		{name: "custom bank, hints", history: long(bank), oracles: executionOrder()},
		{name: "custom bank, expiry", history: long(bank, timeoutsExpire)},
		{name: "custom appends", history: long(gen.Shape{Model: "own-appends"})},
		{name: "versions", history: recorded("versioned-kv", contendedVersions())},
		{name: "counter, expiry", history: long(counter, timeoutsExpire)},
	}
}

// A search may prepare itself, and have its order tested, without a pause. That takes a few passes over the history.
func TestEverySearchStopsWhenItsTurnEnds(t *testing.T) {
	effort.Slow(t)
	const workPerOp = 100
	longest := longestTurns{}
	plan.ActiveAblation = longest
	defer func() { plan.ActiveAblation = nil }()
	for _, c := range longCases() {
		checkCase(t, c, &budget.Meter{Limit: 10_000_000, StepWork: spec.StepWork}, consistency.Options{Workers: 1})
	}
	t.Log(longest)
	for strategy, work := range longest {
		if work > shortTurn+workPerOp*longOps {
			t.Errorf("a turn of %s took %d for each operation", strategy, work/longOps)
		}
	}
	for _, strategy := range engine.Strategies {
		if _, hadTurn := longest[strategy.Name]; strategy.Searches && !hadTurn {
			t.Errorf("no long case reaches %s", strategy.Name)
		}
	}
}

// The levels and their keys take turns by counted work, so that count must not depend on which worker has which key.
func TestWorkDoesNotDependOnTheWorkers(t *testing.T) {
	effort.Slow(t)
	defer func(usual int) { threshold.HeadStart = usual }(threshold.HeadStart)
	threshold.HeadStart = 1 // so that most keys are paused
	pauses := 0
	for seed := range uint64(24) {
		c := benchCase{
			level: []string{"sequential", "ordered-sequential", "max-staleness:3", "causal"}[seed%4],
			history: generated(gen.Shape{
				Model: "cas-register", Clients: 24, Ops: 600, Keys: 6, Reads: 0.5, Cas: 0.3, Values: 3, Crash: 0.05,
				Lag: int(seed % 3 * 10), Stale: seed%5 == 0, Seed: seed,
			}),
		}
		var want *spec.Verdict
		for _, workers := range []int{1, 2, 6} {
			v := checkCase(t, c, nil, consistency.Options{Workers: workers, MaxStates: 2000, FailFast: seed >= 12})
			want = cmp.Or(want, v)
			if v.Kind != want.Kind || v.Work != want.Work || !reflect.DeepEqual(v.Plan, want.Plan) {
				t.Fatalf("seed %d, %d workers: %v after %d by %v, but with one %v after %d by %v",
					seed, workers, v.Kind, v.Work, v.Plan, want.Kind, want.Work, want.Plan)
			}
		}
		pauses += algo.Count(want.Plan, func(a spec.Attempt) bool { return a.Budget == budget.Cancelled })
	}
	if pauses < 5 {
		t.Errorf("only %d searches were paused", pauses)
	}
}
