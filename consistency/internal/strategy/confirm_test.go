package strategy

import (
	"slices"
	"testing"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/history"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
)

// A new strategy has its witness checked on hard order and the model.
func TestWitnessOfANewStrategyIsChecked(t *testing.T) {
	defer func(table []plan.Strategy[*checker]) { Strategies = table }(Strategies)
	var witness []int32
	Strategies = slices.Insert(slices.Clone(Strategies), 0, plan.Strategy[*checker]{Name: "new", Proves: plan.Pass, Guesses: true,
		Run: func(*checker) (plan.Outcome, error) { return plan.Outcome{Part: spec.Part{Witness: witness}}, nil }})
	sum := spec.Model[int, int, int]{Name: "sum", Init: func() int { return 0 },
		Apply: func(s, in int) (int, int, bool) { return s + in, s + in, true }}
	h := &history.Of[int, int]{Ops: []history.Op[int, int]{
		{Process: 0, In: 1, Out: 1, Invoke: 0, Return: 3},
		{Process: 1, In: 2, Out: 3, Invoke: 1, Return: 4},
		{Process: 2, In: 0, Out: 3, Invoke: 5, Return: 6},
		{Process: 3, In: 0, Out: 3, Invoke: 7, Return: 8},
	}}
	level, _ := levels.LookupLevel("linearizable")
	s, err := spec.Erase(h, sum)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		witness []int32
		holds   bool
	}{{[]int32{0, 1, 2, 3}, true}, {[]int32{1, 0, 2, 3}, false}, {[]int32{0, 1, 3, 2}, false}, {[]int32{0, 1, 2}, false}} {
		witness = c.witness
		v, err := CheckSubject(t.Context(), s, level, Options{})
		if err != nil || v.Kind != spec.Consistent || (v.Parts[0].Engine == "new") != c.holds {
			t.Errorf("%v: %+v, %v", witness, v, err)
		}
	}
}

func TestKeysPassAtOnceOnlyByAnOrderThatHolds(t *testing.T) {
	sum := spec.Model[int, int, int]{Name: "sum", Init: func() int { return 0 },
		Apply: func(s, in int) (int, int, bool) { return s + in, s + in, true }}
	s, err := spec.Erase(&history.Of[int, int]{Ops: []history.Op[int, int]{
		{Process: 0, Key: "a", In: 1, Out: 1, Invoke: 0, Return: 3},
		{Process: 1, Key: "a", In: 2, Out: 3, Invoke: 1, Return: 4},
		{Process: 2, Key: "b", In: 0, Out: 0, Invoke: 5, Return: 6},
		{Process: 3, Key: "b", In: 0, Out: 0, Invoke: 7, Return: 8},
	}}, sum)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name, level string
		ops         []int32
		want        [][]int32
	}{
		{"both keys", "linearizable", []int32{0, 1, 2, 3}, [][]int32{{0, 1}, {2, 3}}},
		{"one key", "linearizable", []int32{2, 3}, [][]int32{nil, {2, 3}}},
		{"an illegal step", "linearizable", []int32{1, 0, 2, 3}, nil},
		{"against real time", "linearizable", []int32{0, 1, 3, 2}, nil},
		{"an operation is missing", "linearizable", []int32{0, 1, 2}, nil},
		{"an operation comes twice", "linearizable", []int32{0, 1, 2, 2}, nil},
		{"the keys cannot be decided apart", "sequential", []int32{0, 1, 2, 3}, nil},
	} {
		level, _ := levels.LookupLevel(c.level)
		q, b, end, err := Start(t.Context(), s, level, Options{})
		if err != nil {
			t.Fatal(err)
		}
		got := q.TestKeysAtOnce(b, func() []int32 { return c.ops })
		if !slices.EqualFunc(got, c.want, slices.Equal) {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
		if got != nil {
			slices.Reverse(got[1])
			if q.Test(b, &plan.Outcome{Keys: []spec.Part{{Kind: spec.Unknown}, {Witness: got[1]}}}) == nil {
				t.Errorf("%s: a witness passes although it was changed after its test", c.name)
			}
		}
		end()
	}
}
