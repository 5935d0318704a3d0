package engine

import (
	"context"
	"errors"
	"flag"
	"math/rand/v2"
	"slices"
	"testing"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
)

var inferN = flag.Int("infer.n", effort.Cases(10_000, 40_000), "histories on which inferred registers are compared with plain searches")

// deed is an operation of a model that tells nothing but how it steps.
type deed struct {
	f        string
	from, to int
}

// odd is a register that is none in places: a write of 2 over 3 leaves 1, one of
// 1 over 2 is impossible, and a read of 3 is happy with 4.
func odd(s int, in deed) (int, bool) {
	switch {
	case in.f == "write" && in.to == 2 && s == 3:
		return 1, true
	case in.f == "write" && in.to == 1 && s == 2:
		return s, false
	case in.f == "read" && in.to == 3 && s == 4:
		return s, true
	}
	return plainly(s, in)
}

func plainly(s int, in deed) (int, bool) {
	switch in.f {
	case "write":
		return in.to, true
	case "read":
		return s, s == in.to
	case "cas":
		return in.to, s == in.from
	case "not":
		return s, s != in.from
	case "maybe": // a compare-and-set without an answer
		if s == in.from {
			return in.to, true
		}
		return s, true
	case "add":
		return s + 1, true
	}
	return s, true // it looks at nothing
}

// deeds makes a history of at most seven operations by a run of the model in a
// random order, with an answer changed now and then.
func deeds(rng *rand.Rand, step func(int, deed) (int, bool), kinds []string) []history.Op[deed, int] {
	n := 2 + rng.IntN(6)
	ops := make([]history.Op[deed, int], 0, n)
	state := 0
	for i := range n {
		in := deed{kinds[rng.IntN(len(kinds))], rng.IntN(5), rng.IntN(5)}
		if in.f == "read" {
			in.to = state
		} else if rng.IntN(3) > 0 {
			in.from = state
		}
		if rng.IntN(12) == 0 {
			in.to = rng.IntN(5)
		}
		if next, ok := step(state, in); ok {
			state = next
		}
		at := int64(20 * i)
		o := history.Op[deed, int]{Process: i, F: in.f, In: in, NoOut: true, Invoke: at - int64(rng.IntN(50)), Return: at + int64(rng.IntN(50))}
		if in.f == "maybe" || in.f != "read" && rng.IntN(8) == 0 {
			o.Outcome = history.Info
		}
		ops = append(ops, o)
	}
	return ops
}

// TestInferredRegisterEqualsSearch: what is decided by a guess is what a search
// that guesses nothing finds, whether the model is a register or only looks like
// one; and registers are decided by it.
func TestInferredRegisterEqualsSearch(t *testing.T) {
	effort.Slow(t)
	cases := []struct {
		name    string
		step    func(int, deed) (int, bool)
		kinds   []string
		refused [2]float64 // the share of histories that are left to the search
	}{
		{"register", plainly, []string{"write", "read"}, [2]float64{0, .4}},
		{"cas", plainly, []string{"write", "read", "cas", "not", "maybe", "look"}, [2]float64{0, .6}},
		{"odd", odd, []string{"write", "write", "read", "cas"}, [2]float64{.1, .8}},
		{"counter", plainly, []string{"add", "read", "read", "write", "write"}, [2]float64{.3, .9}},
	}
	strategies := slices.DeleteFunc(slices.Clone(Strategies), func(r strategy) bool { return r.Name != "inferred-register" })
	for _, c := range cases {
		rng := rand.New(rand.NewPCG(11, uint64(len(c.kinds))))
		m := spec.Model[int, deed, int]{Name: c.name, Init: func() int { return 0 }, Step: func(s int, in deed, _ *int) (int, bool) { return c.step(s, in) }}
		count := map[spec.Kind]int{}
		refused := 0
		for range *inferN / len(cases) {
			s, err := spec.Erase(&history.Of[deed, int]{Ops: deeds(rng, c.step, c.kinds)}, m)
			if err != nil {
				t.Fatal(err)
			}
			r := order.NewRules(s.View)
			r.Hard = order.RealTime(s.View, order.Span{})
			g := order.NewGraph(s.View.N, r.Hard, s.View.Info, s.View.Call, nil)
			want := Search(Problem{View: s.View, Graph: g, Machine: s.Machine(context.Background(), s.View, true)}, budget.Budget{})
			task := Task{Rules: r, Machine: s.Machine(context.Background(), s.View, rng.IntN(2) == 0), Eager: true, Focus: -1, Mute: rng.IntN(2) == 0}
			got, err := plan.Run(OrderStep, strategies, plan.Auto, newJob(task), budget.Budget{})
			if err != nil && !errors.Is(err, plan.ErrEngine) {
				t.Fatal(err)
			}
			if got.Kind == spec.Unknown {
				refused++
				continue
			}
			count[got.Kind]++
			if got.Kind != want.Kind {
				t.Fatalf("%s: %v by inference, %v by search: %v", c.name, got.Kind, want.Kind, texts(s))
			}
		}
		share := float64(refused) / float64(*inferN/len(cases))
		t.Logf("%s: %d consistent, %d violations, %.2f refused", c.name, count[spec.Consistent], count[spec.Violation], share)
		if count[spec.Consistent] < *inferN/40 || count[spec.Violation] < *inferN/400 || share < c.refused[0] || share > c.refused[1] {
			t.Errorf("%s: %v decided, %.2f refused, want %v", c.name, count, share, c.refused)
		}
	}
}

func texts(s *spec.Subject) (lines []string) {
	for i := range int32(s.View.N) {
		lines = append(lines, s.Text(i)+" "+order.At(s.View.Invoke[i])+" to "+order.At(s.View.Return[i]))
	}
	return lines
}

// TestDeepestIsAnOrder: the longest order that led nowhere is an order that leads to the
// state that is named.
func TestDeepestIsAnOrder(t *testing.T) {
	effort.Slow(t)
	rng := rand.New(rand.NewPCG(12, 1))
	m := spec.Model[int, deed, int]{Name: "cas", Init: func() int { return 0 }, Step: func(s int, in deed, _ *int) (int, bool) { return plainly(s, in) }}
	violations := 0
	for range 3000 {
		s, err := spec.Erase(&history.Of[deed, int]{Ops: append(deeds(rng, plainly, []string{"write", "read", "cas"}), deeds(rng, plainly, []string{"write", "cas", "read"})...)}, m)
		if err != nil {
			t.Fatal(err)
		}
		machine := s.Machine(context.Background(), s.View, true)
		g := order.NewGraph(s.View.N, order.RealTime(s.View, order.Span{}), s.View.Info, s.View.Call, nil)
		res := Search(Problem{View: s.View, Graph: g, Machine: machine}, budget.Budget{})
		if res.Kind != spec.Violation {
			continue
		}
		violations++
		state, ok := machine.Init(0), true
		for i, x := range res.Deepest {
			for _, before := range res.Deepest[:i] {
				ok = ok && before != x && s.View.Return[x] >= s.View.Invoke[before]
			}
			if ok {
				state, ok = machine.Step(state, x)
			}
		}
		if !ok || res.DeepestState[0] != state {
			t.Fatalf("%v is no order to state %v: %v", res.Deepest, res.DeepestState, texts(s))
		}
	}
	if violations < 300 {
		t.Errorf("%d violations", violations)
	}
}
