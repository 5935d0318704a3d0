package engine

import (
	"context"
	"math/rand/v2"
	"slices"
	"testing"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/paths"
	"pinyon/engine/spec"
	"pinyon/internal/testkit/effort"
	"pinyon/internal/witness"
)

// guessed is a possible history of a register with few values, as a machine that
// tells nothing is guessed to be.
func guessed(t *testing.T, rng *rand.Rand, kinds []string, n, width int) *inferred {
	t.Helper()
	var ops []history.Op[deed, int]
	state := 0
	for i := range n {
		in := deed{kinds[rng.IntN(len(kinds))], rng.IntN(5), rng.IntN(5)}
		switch in.f {
		case "read":
			in.to = state
		case "cas":
			in.from = state
		case "not":
			in.from = (state + 1 + rng.IntN(4)) % 5
		}
		state, _ = plainly(state, in)
		at := int64(10 * i)
		o := history.Op[deed, int]{Process: i, F: in.f, In: in, NoOut: true, Invoke: at - int64(rng.IntN(width)), Return: at + int64(rng.IntN(width))}
		if in.f == "write" && rng.IntN(40) == 0 {
			o.Outcome = history.Info
		}
		ops = append(ops, o)
	}
	m := spec.Model[int, deed, int]{Name: "register", Init: func() int { return 0 }, Step: func(s int, in deed, _ *int) (int, bool) { return plainly(s, in) }}
	s, err := spec.Erase(&history.Of[deed, int]{Ops: ops}, m)
	if err != nil {
		t.Fatal(err)
	}
	r := order.NewRules(s.View)
	r.Hard = order.RealTime(s.View, order.Span{})
	in, out, ok := order.Intervals(r)
	if !ok {
		t.Fatal("real time is no interval order")
	}
	return infer(s.View, s.Machine(context.Background(), s.View, false), in, out, budget.Budget{})
}

// linearization searches the guessed register, and returns nil if it finds no order.
func (f *inferred) linearization() []int32 {
	v := &history.View{N: len(f.info), Info: f.info, Key: make([]int32, len(f.info)), Call: f.in, Ret: f.out}
	v.Read, v.Idle = f.reads()
	hard := []order.Source{{Relation: &order.Clock{In: f.in, Out: f.out}}}
	g := order.NewIntervalGraph(hard, v.Info, v.Call, f.in, f.out)
	return Search(Problem{View: v, Graph: g, Machine: f, Eager: true}, budget.Budget{States: 10_000}).Witness
}

// stands is the check that the engine applies to that order.
func (f *inferred) stands(line []int32) bool {
	v := &history.View{N: len(f.info), Info: f.info, Key: make([]int32, len(f.info))}
	r := &order.Rules{View: v, Hard: []order.Source{{Relation: &order.Clock{In: f.in, Out: f.out}}}}
	p := &paths.Problem{Rules: r, Machine: f.Machine}
	return witness.Check(p.Budget, p.Rules, p.Machine, line) == nil
}

// follows is stands by the definition, without what it needs to be fast.
func follows(f *inferred, line []int32) bool {
	state := f.initial
	for i, x := range line {
		for _, y := range line[i+1:] {
			if x == y || f.out[y] < f.in[x] {
				return false
			}
		}
		next, ok := f.steps.Try(state, x)
		if !ok {
			return false
		}
		state = next
	}
	for x := range int32(len(f.role)) {
		if !f.info[x] && !slices.Contains(line, x) {
			return false
		}
	}
	return true
}

// TestInferredRegisterFindsOrders: the guess is mostly so good that an order of the guessed
// register is one of the model.
func TestInferredRegisterFindsOrders(t *testing.T) {
	effort.Slow(t)
	cases := []struct {
		name  string
		kinds []string
		width int
		least float64 // the share of histories of which an order is found
	}{
		{"few at once", []string{"write", "read", "read"}, 15, .99},
		{"many at once", []string{"write", "read", "read"}, 60, .6},
		{"cas", []string{"write", "read", "read", "cas", "not"}, 15, .6},
	}
	for _, c := range cases {
		rng := rand.New(rand.NewPCG(5, 7))
		found, guesses, wrong := 0, 0, 0
		for range 300 {
			f := guessed(t, rng, c.kinds, 200, c.width)
			if f == nil {
				continue
			}
			guesses++
			line := f.linearization()
			if line == nil {
				continue
			}
			if f.stands(line) != follows(f, line) {
				t.Fatalf("%s: %v stands: %v", c.name, line, f.stands(line))
			}
			if !f.stands(line) {
				wrong++ // guesses
				continue
			}
			found++
		}
		t.Logf("%s: %d guessed, %d found, %d guessed wrong", c.name, guesses, found, wrong)
		if guesses < 200 || float64(found) < c.least*float64(guesses) {
			t.Errorf("%s: %d of %d found; want %.2f of them", c.name, found, guesses, c.least)
		}
	}
}

// TestOnlyOrdersStand: an order in which two operations change places stands
// exactly where it is one by the definition, and none stands that leaves an
// operation out or holds one twice.
func TestOnlyOrdersStand(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 1))
	count := map[bool]int{}
	for range 2000 {
		f := guessed(t, rng, []string{"write", "read"}, 12, 15)
		if f == nil {
			continue
		}
		line := f.linearization()
		if len(line) < 3 {
			continue
		}
		i, j := rng.IntN(len(line)), rng.IntN(len(line))
		other := slices.Clone(line)
		other[i], other[j] = other[j], other[i]
		want := follows(f, other)
		count[want]++
		if f.stands(other) != want {
			t.Fatalf("%v stands: %v", other, !want)
		}
		if short := slices.Delete(slices.Clone(line), i, i+1); f.stands(short) != follows(f, short) {
			t.Fatalf("%v stands without operation %d", line, line[i])
		}
		if twice := slices.Insert(slices.Clone(line), i, line[i]); f.stands(twice) {
			t.Fatalf("%v stands with operation %d twice", line, line[i])
		}
	}
	if count[true] < 50 || count[false] < 50 {
		t.Errorf("%d orders and %d others", count[true], count[false])
	}
}
