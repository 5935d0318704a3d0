package engine

import (
	"flag"
	"math/rand/v2"
	"slices"
	"testing"

	"pinyon/engine/brute"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
)

var callOrderN = flag.Int("callorder.n", 3000, "histories on which the search in call order is compared with brute force")

// TestCallOrderEqualsBruteForce: the search in call order decides every history, also if
// it pauses after each step. So does the whole table, with and without ReadOnly.
func TestCallOrderEqualsBruteForce(t *testing.T) {
	effort.Slow(t)
	rng, count := rand.New(rand.NewPCG(21, 1)), map[bool]int{}
	strategies := slices.DeleteFunc(slices.Clone(Strategies), func(r strategy) bool { return r.Name != "call-order" })
	later := slices.DeleteFunc(slices.Clone(Strategies), func(r strategy) bool { return r.Name == "call-order" })
	for i := range *callOrderN {
		m := spec.Model[int, deed, int]{Init: func() int { return 0 }, Step: func(s int, in deed, _ *int) (int, bool) { return odd(s, in) }}
		if i%2 == 0 {
			m.ReadOnly = func(in deed, _ *int) bool { return in.f == "read" || in.f == "not" }
		}
		ops := deeds(rng, odd, []string{"write", "read", "read", "cas", "not", "maybe", "add"}[:3+rng.IntN(5)])
		for k := range ops { // ties
			ops[k].Invoke, ops[k].Return = ops[k].Invoke/10, ops[k].Return/10
		}
		s, err := spec.Erase(&history.Of[deed, int]{Ops: ops}, m)
		if err != nil {
			t.Fatal(err)
		}
		want, _, err := brute.Decide(s, "linearizable", nil)
		if err != nil {
			t.Fatal(err)
		}
		count[want]++
		r := order.NewRules(s.View)
		r.Hard = order.RealTime(s.View, order.Span{})
		var j *job
		for _, table := range [][]strategy{strategies, later} {
			j = newJob(Task{Rules: r, Machine: s.Machine(t.Context(), s.View, false), Eager: true, Focus: -1})
			got, err := plan.Run(OrderStep, table, plan.Auto, j, budget.Budget{})
			if err != nil || got.Kind == spec.Unknown || (got.Kind == spec.Consistent) != want {
				t.Fatalf("%v (%v), but consistent is %v: %v", got.Kind, err, want, texts(s))
			}
		}
		in, out, _ := j.fast.Intervals()
		var c CallOrder
		c.Begin(Calls{
			Ops: slices.Clone(s.View.Positions()), In: in, Out: out, Pending: s.View.Info, Read: s.View.Read,
			Trail: spec.NumberedTrail(j.Machine, 0), MaxAlike: i % 3,
		})
		got, pause := Result{Kind: spec.Unknown}, true
		for got.Kind == spec.Unknown {
			got = c.result(c.run(budget.Budget{}, func() bool { pause = !pause; return pause }))
		}
		if (got.Kind == spec.Consistent) != want || want && Confirm(j.Task, got.Witness) != nil {
			t.Fatalf("%v with pauses, but consistent is %v: %v", got.Kind, want, texts(s))
		}
	}
	if t.Log(count); min(count[true], count[false]) < *callOrderN/10 {
		t.Errorf("one-sided: %v", count)
	}
}
