package simulate

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency"
	"pinyon/engine/brute"
	"pinyon/engine/history"
	"pinyon/models"
)

var protocols = flag.Int("protocols", 60, "random protocols to compare with the reference")

// sequence logs one event per step.
func sequence(model string, events ...Event) Protocol[int] {
	return Protocol[int]{Model: model, Next: func(s int, steps *Steps[int]) {
		if s < len(events) {
			steps.Add("a", "log", s+1, events[s])
		}
	}}
}

// randomProtocol is a small graph whose edges read and write.
func randomProtocol(seed uint64) Protocol[int] {
	return Protocol[int]{Model: "register", Initial: 0, Next: func(s int, steps *Steps[int]) {
		random := rand.New(rand.NewPCG(seed, uint64(s)))
		for range min(2, random.IntN(8)) {
			to, c := random.IntN(6), clientNames[random.IntN(2)]
			write, read := Call(c, "write", to%2), Call(c, "read", nil)
			steps.Add(c, "step", to, [][]Event{nil, {write, OK(c)}, {write, Timeout(c)}, {write, Fail(c)},
				{read, Return(c, s%2)}, {read, Return(c, 0)}}[random.IntN(6)]...)
		}
	}}
}

// reference tries every run, merging nothing, and decides each by brute force. It
// returns the length of the shortest violation, or more than depth.
func reference(t *testing.T, p Protocol[int], state int, events []Event, depth int, histories *int) int {
	*histories++
	h, _ := historyOf(history.About{}, events)
	register, _ := models.Lookup("register")
	s, err := register.Bind(h, models.Options{Initial: history.Int(0)})
	if err != nil {
		t.Fatal(err)
	}
	if ok, _, err := brute.Decide(s, "linearizable", nil); err != nil {
		t.Fatal(err)
	} else if !ok {
		return 0
	}
	shortest := depth + 1
	if successors, _ := p.newSteps().successorsOf(state); depth > 0 {
		for _, next := range successors {
			shortest = min(shortest, 1+reference(t, p, next.state, slices.Concat(events, next.Events), depth-1, histories))
		}
	}
	return shortest
}

func TestAgainstReference(t *testing.T) {
	const depth = 4
	violations, histories := 0, 0
	for seed := range uint64(*protocols) {
		p := randomProtocol(seed)
		want := reference(t, p, 0, nil, depth, &histories)
		if want <= depth {
			violations++
		}
		for _, walks := range []int{0, 300} { // enough to take all 16 runs
			r, err := p.Run(t.Context(), Options{Depth: depth, Walks: walks, Workers: 1})
			got := depth + 1
			if r.Kind == pinyon.Violation {
				got = len(r.Counterexample.Steps)
			}
			if err != nil || got != want {
				t.Fatalf("seed %d: want %d steps, got %v", seed, want, r)
			}
		}
	}
	if t.Logf("%d violations, %d histories", violations, histories); min(violations, *protocols-violations) < *protocols/10 {
		t.Error("one verdict is too rare")
	}
}

func TestEvents(t *testing.T) {
	write, read := Call("a", "write", 1), Call("a", "read", nil)
	for name, c := range map[string]struct {
		p    Protocol[int]
		want pinyon.Kind
	}{
		"late effect": {sequence("register", write, Timeout("a"), read, Return("a", nil), read, Return("a", 1)), pinyon.Consistent},
		"failed":      {sequence("register", write, Fail("a"), read, Return("a", 1)), pinyon.Violation},
		"overlap":     {sequence("register", Call("b", "read", nil), write, OK("a"), Return("b", nil)), pinyon.Consistent},
		"keys":        {sequence("register", CallKey("a", "write", "x", 1), OK("a"), CallKey("a", "read", "y", nil), Return("a", nil)), pinyon.Consistent},
		"cas":         {sequence("cas-register", write, OK("a"), Call("a", "cas", [2]uint8{1, 2}), Return("a", true)), pinyon.Consistent},
		"queue":       {sequence("queue", Call("a", "enqueue", map[string]any{"n": 1}), OK("a"), Call("a", "dequeue", nil), Return("a", struct{ n int }{1})), pinyon.Consistent},
		"no read":     {sequence("register", write, OK("a")), pinyon.Vacuous},
		"no step":     {sequence("register"), pinyon.Vacuous},
	} {
		t.Run(name, func(t *testing.T) {
			if r := mustRun(t, c.p, Options{}, c.want); r.Coverage.Exhaustive == (c.want == pinyon.Violation) {
				t.Error(r)
			}
			if r := mustRun(t, c.p, Options{Walks: 3, Level: "all"}, c.want); r.Coverage.DeadEnds != 3 {
				t.Error(r)
			}
		})
	}
}

func TestAllLevels(t *testing.T) {
	stale := sequence("register", Call("a", "write", 1), OK("a"), Call("b", "read", nil), Return("b", nil), Call("a", "read", nil), Return("a", nil))
	x, y := [][]any{{"r", "x", nil}, {"w", "y", 1}}, [][]any{{"r", "y", nil}, {"w", "x", 1}}
	skew := sequence("multi-register", Call("a", "txn", x), Call("b", "txn", y), Return("a", x), Return("b", y))
	for kept, p := range map[string]Runner{"monotonic-reads": stale, "snapshot-isolation": skew} {
		all := mustRun(t, p, Options{Level: "all"}, pinyon.Violation)
		if !slices.ContainsFunc(all.Strongest, func(l string) bool { return consistency.Implies(l, kept) }) {
			t.Errorf("want %s kept, got %v", kept, all)
		}
		for _, l := range all.Levels {
			r, err := p.Run(t.Context(), Options{Level: l.Level})
			if errors.Is(err, pinyon.ErrOptions) && l.Kind != pinyon.Violation {
				continue // not a level for this model
			}
			if r.Kind != l.Kind || l.Kind == pinyon.Violation && len(r.Counterexample.Steps) != l.Steps {
				t.Errorf("%+v, but on its own: %v", l, r)
			}
		}
	}
}

func TestSameSeedSameReport(t *testing.T) {
	unordered := Protocol[map[int]bool]{
		Model: "register", Initial: 0,
		Init: func() map[int]bool { return map[int]bool{0: true, 1: true, 2: true} },
		Next: func(s map[int]bool, steps *Steps[map[int]bool]) {
			for v := range s {
				steps.Add("a", "read", nil, Call("a", "read", nil), Return("a", v))
			}
		},
	}
	for _, p := range []Runner{redisWait(), unordered} {
		one := mustRun(t, p, Options{Walks: 500, Seed: 1, Workers: 1}, pinyon.Violation)
		if many := mustRun(t, p, Options{Walks: 500, Seed: 1, Workers: 5}, pinyon.Violation); one.String() != many.String() {
			t.Errorf("%v\n\n%v", one, many)
		}
		if other, _ := p.Run(t.Context(), Options{Walks: 500, Seed: 2}); fmt.Sprint(one.Violations, one.Coverage) == fmt.Sprint(other.Violations, other.Coverage) {
			t.Error("the seed has no effect")
		}
	}
}

func TestStepsShareNoArray(t *testing.T) {
	p := Protocol[[]int]{Model: "register", Next: func(s []int, steps *Steps[[]int]) {
		steps.Add("a", "zero", append(s, 0))
		steps.Add("a", "one", append(s, 1))
	}}
	if r := mustRun(t, p, Options{Depth: 5}, pinyon.Vacuous); r.Coverage.States != 63 {
		t.Error(r)
	}
}

func TestStoppingIsNoPass(t *testing.T) {
	mustRun(t, redisWait(), Options{MaxStates: 50}, pinyon.Unknown)
	for _, walks := range []int{0, 100} {
		ctx, cancel := context.WithCancel(t.Context())
		p, calls := redisWaitRepaired(), 0
		next := p.Next
		p.Next = func(s redis, steps *Steps[redis]) {
			if calls++; calls == 100 {
				cancel()
			}
			next(s, steps)
		}
		if r, err := p.Run(ctx, Options{Walks: walks, Workers: 1}); err != nil || r.Kind != pinyon.Unknown || r.Coverage.Tested == 0 {
			t.Error(r)
		}
		cancel()
	}
}

func TestBrokenProtocols(t *testing.T) {
	for _, walks := range []int{0, 1} {
		read, hidden := Call("a", "read", nil), 2
		for want, p := range map[string]Runner{
			"must be set":               Protocol[int]{},
			"unknown model":             sequence("registr"),
			"its read is in progress":   sequence("register", read, read),
			"no operation in progress":  sequence("register", OK("a")),
			"events were: a calls fly":  sequence("register", Call("a", "fly", 1)),
			"panic at simulate_test.go": Protocol[[]int]{Model: "register", Next: func(s []int, _ *Steps[[]int]) { s[0]++ }},
			"Next modified":             Protocol[map[int]int]{Model: "register", Next: func(s map[int]int, _ *Steps[map[int]int]) { s[0]++ }},
			"could not be replayed": Protocol[int]{Model: "register", Initial: 0, Next: func(s int, steps *Steps[int]) {
				if s == 0 {
					hidden--
					steps.Add("a", "read", 1, read, Return("a", hidden))
				}
			}},
		} {
			if r, err := p.Run(t.Context(), Options{Walks: walks}); err == nil || !strings.Contains(err.Error(), want) || r.Kind != pinyon.Unknown {
				t.Errorf("want %q, got %v", want, r)
			}
		}
	}
}
