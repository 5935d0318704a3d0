package sums_test

import (
	"flag"
	"math/rand/v2"
	"testing"

	"pinyon/consistency"
	"pinyon/engine"
	"pinyon/engine/brute"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/sums"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
)

var sumsN = flag.Int("sums.n", effort.Cases(4000, 12_000), "random histories for TestStepsAgainstReference")

// randomHistory makes a counter or two accounts, with many pending additions. Each read
// sees the updates before some instant near its own; some updates are left out.
func randomHistory(r *rand.Rand) *history.Raw {
	h, bank, least := &history.Records{}, r.IntN(3) == 0, []int64{1, -3}[r.IntN(2)]
	if h.Header.Model = "counter"; bank {
		h.Header.Model, h.Header.InitialUnknown = "bank", r.IntN(2) == 0
		if !h.Header.InitialUnknown {
			h.Header.Initial = history.Array(history.Int(0), history.Int(0))
		}
	}
	object := func(members ...history.Member) history.Value {
		v, _ := history.Object(members...)
		return v
	}
	member := func(name string, n int64) history.Member {
		return history.Member{Key: history.String(name), Value: history.Int(n)}
	}
	sum, spread := int64(0), 1+r.Int64N(6)
	for i := range 5 + r.IntN(5) {
		at, n := int64(10+2*i), least+r.Int64N(4-least)
		op := history.Op[history.Value, history.Value]{Process: i, F: "add", In: history.Int(n), Invoke: at - r.Int64N(spread), Return: at + r.Int64N(spread)}
		switch seen := sum + r.Int64N(2)*(r.Int64N(7)-3); {
		case i > 1 && r.IntN(5) < 3:
			if op.F, op.In, op.Out = "read", history.Absent, history.Int(seen); bank {
				op.Out = object(member("0", -seen), member("1", seen))
			}
			n = 0
		case bank:
			op.F, op.In = "transfer", object(member("from", min(1, max(0, -n))), member("to", min(1, max(0, n))), member("amount", max(n, -n)))
			op.Out = history.True
		case r.IntN(6) == 0:
			op.F, op.Out = "add-and-get", history.Int(seen+n)
		}
		if n != 0 && r.IntN(2) == 0 {
			op.Outcome, op.Out, op.Return, n = history.Info, history.Absent, history.Never, n*r.Int64N(2)
		}
		h.Ops, sum = append(h.Ops, op), sum+n
	}
	return history.Pack(h)
}

// No step of the solver contradicts the reference, and the reads that one refutes are
// impossible by themselves.
func TestStepsAgainstReference(t *testing.T) {
	level, _ := consistency.LookupLevel("linearizable")
	count := map[string]int{}
	for seed := range *sumsN {
		r := rand.New(rand.NewPCG(uint64(seed), 1))
		h := randomHistory(r)
		entry, _ := models.Lookup(h.Header.Model)
		s, err := entry.Bind(h, models.Options{})
		if err != nil {
			t.Fatal(err)
		}
		rules, m := order.NewRules(s.View), s.Machine(t.Context(), s.View, false)
		if err := level.Order(s.View, rules); err != nil {
			t.Fatal(err)
		}
		steps := sums.TakeSteps(spec.CellsOf(m), rules, r)
		if steps == nil {
			continue
		}
		possible, _, err := brute.Decide(s, level.Name, nil)
		if count[steps.Search.String()]++; err != nil || possible != (steps.Search == spec.Consistent) {
			t.Fatalf("seed %d: the search says %v (%v)", seed, steps.Search, err)
		}
		for step, reads := range map[string][]int32{"bounds": steps.Bounds, "window": steps.Window} {
			if reads == nil {
				continue
			}
			if count[step]++; possible || !steps.Refutes(reads) {
				t.Fatalf("seed %d: %s refuted %v; the history is possible: %v", seed, step, reads, possible)
			}
		}
		if steps.Detour != nil {
			count["detour"]++
			if err := engine.Confirm(engine.Task{Rules: rules, Machine: spec.Deterministic(m)}, steps.Detour); err != nil {
				t.Fatalf("seed %d: the detour %v: %v", seed, steps.Detour, err)
			}
		}
	}
	t.Log(count)
	for step, share := range map[string]int{"consistent": 10, "violation": 10, "bounds": 50, "window": 200, "detour": 200} {
		if share*count[step] < *sumsN {
			t.Errorf("too few of %d histories for %s: %v", *sumsN, step, count)
		}
	}
}
