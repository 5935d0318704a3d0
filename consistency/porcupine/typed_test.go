package porcupine_test

// Typed models go through the same engine as the drop-in's, without its wrappers.

import (
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"

	"pinyon"
	"pinyon/consistency/report/page"
	"pinyon/engine/history"
	"pinyon/internal/testkit/effort"
)

type typedCall struct {
	ID     int
	Kind   string // "write", "add" or "read"
	Amount int
}

type typedHistory = history.Of[typedCall, int]

func applyTyped(state int, call typedCall) (next, result int) {
	switch call.Kind {
	case "write":
		return call.Amount, 0
	case "add":
		return state + call.Amount, 0
	}
	return state, state
}

// randomTypedHistory has up to 10 calls, of which some reads are wrong.
func randomTypedHistory(seed uint64) *typedHistory {
	random := rand.New(rand.NewPCG(seed, 2))
	kinds := [][]string{{"write", "read"}, {"add", "read"}, {"write", "add", "read"}}[seed%3]
	h := &typedHistory{}
	state := 0
	for id := range 3 + random.IntN(8) {
		call := typedCall{ID: id, Kind: kinds[random.IntN(len(kinds))], Amount: 1 + random.IntN(5)}
		op := history.Op[typedCall, int]{Process: id, F: call.Kind, In: call}
		op.Invoke = int64(10 + 2*id - random.IntN(4))
		op.Return = int64(11 + 2*id + random.IntN(4))
		state, op.Out = applyTyped(state, call)
		if call.Kind == "read" && random.IntN(3) == 0 {
			op.Out = random.IntN(6)
		}
		h.Ops = append(h.Ops, op)
	}
	return h
}

// strictModel tries all orders of h. It returns whether one is legal, and a model that panics
// at any question that those orders did not raise, and at any call without its result.
func strictModel(h *typedHistory) (model pinyon.Model[int, typedCall, int], linearizable bool) {
	reachedStates := map[int]bool{}
	reachedSteps := map[[2]int]bool{}
	var explore func(state, placed int)
	explore = func(state, placed int) {
		reachedStates[state] = true
		linearizable = linearizable || placed == 1<<len(h.Ops)-1
		for id, op := range h.Ops {
			ready := placed&(1<<id) == 0
			for other := range h.Ops {
				ready = ready && (placed&(1<<other) != 0 || h.Ops[other].Return >= op.Invoke)
			}
			if !ready {
				continue
			}
			reachedSteps[[2]int{state, id}] = true
			if next, result := applyTyped(state, op.In); result == op.Out {
				explore(next, placed|1<<id)
			}
		}
	}
	explore(0, 0)
	expect := func(reached bool) {
		if !reached {
			panic("unreachable")
		}
	}
	model.Init = func() int { return 0 }
	model.Step = func(state int, call typedCall, out *int) (int, bool) {
		expect(reachedSteps[[2]int{state, call.ID}])
		next, result := applyTyped(state, call)
		return next, result == *out
	}
	model.Describe = func(state int) string {
		expect(reachedStates[state])
		return fmt.Sprint(state)
	}
	model.Why = func(state int, call typedCall, _ *int) string {
		expect(reachedSteps[[2]int{state, call.ID}])
		return ""
	}
	return model, linearizable
}

func TestTypedModelNeedNotExpectUnreachableStates(t *testing.T) {
	effort.Slow(t)
	for seed := range uint64(150) {
		h := randomTypedHistory(seed)
		model, linearizable := strictModel(h)
		if seed%2 == 0 {
			model.ReadOnly = func(call typedCall, _ *int) bool { return call.Kind == "read" }
		}
		if seed%5 < 2 { // explanations then get as far as Describe and Why
			model.Step = func(state int, call typedCall, out *int) (int, bool) {
				next, result := applyTyped(state, call)
				return next, out == nil || result == *out
			}
		}
		result, err := pinyon.Check(t.Context(), h, model, pinyon.Options{})
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if (result.Kind == pinyon.Violation) == linearizable || result.Kind == pinyon.Unknown {
			t.Fatalf("seed %d: %v", seed, result)
		}
		if text := result.String(); strings.Contains(text, "unreachable") {
			t.Fatalf("seed %d: %s", seed, text)
		}
		if seed%10 != 0 {
			continue
		}
		if err := page.Write(io.Discard, &result.Report, page.Options{}); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}

func TestTypedModelPanicsInReachableState(t *testing.T) {
	h := randomTypedHistory(0)
	model, _ := strictModel(h)
	model.Step = func(int, typedCall, *int) (int, bool) { panic("broken") }
	_, err := pinyon.Check(t.Context(), h, model, pinyon.Options{})
	if err == nil || !strings.Contains(err.Error(), "the model failed: broken") {
		t.Errorf("got %v", err)
	}
}

func TestTypedDescribeDoesNotCostTheVerdict(t *testing.T) {
	h := &typedHistory{Ops: []history.Op[typedCall, int]{{F: "read", In: typedCall{Kind: "read"}, Out: 7, Return: 1}}}
	model, _ := strictModel(h)
	model.Describe = func(int) string { panic("broken") }
	result, err := pinyon.Check(t.Context(), h, model, pinyon.Options{})
	if err != nil || result.Kind != pinyon.Violation {
		t.Fatalf("got %v, %v", result, err)
	}
	if state := result.Report.Verdict.Parts[0].Explain.State; state != "0 (describing it panicked: broken)" {
		t.Errorf("the state is described as %q", state)
	}
}

// The engine guesses that this model is a plain register, in which the history is illegal: it
// takes the read of "3 or 4" for a read of 4. The test of that guess panics before it comes to
// the mistake, at the second read of 2, which no order lets find 1.
func TestPanicDoesNotProveAGuess(t *testing.T) {
	h := &typedHistory{}
	add := func(kind string, amount int, call, ret int64) {
		in := typedCall{Kind: kind, Amount: amount}
		h.Ops = append(h.Ops, history.Op[typedCall, int]{Process: len(h.Ops), F: kind, In: in, Invoke: call, Return: ret})
	}
	add("write", 9, 0, 1)
	add("write", 1, 2, 5)
	add("write", 2, 3, 5)
	add("read", 2, 6, 7)
	add("read, never after 1", 2, 8, 9)
	add("write", 3, 10, 13)
	add("write", 4, 11, 13)
	add("read this or the next", 3, 14, 15)
	add("read", 3, 16, 17)
	model := pinyon.Model[int, typedCall, int]{Init: func() int { return 0 }}
	model.Step = func(state int, call typedCall, _ *int) (int, bool) {
		switch {
		case call.Kind == "write":
			return call.Amount, true
		case call.Kind == "read, never after 1" && state == 1:
			panic("unreachable")
		case call.Kind == "read this or the next" && state == call.Amount+1:
			return state, true
		}
		return state, state == call.Amount
	}
	result, err := pinyon.Check(t.Context(), h, model, pinyon.Options{Engine: "search"})
	if err != nil || result.Kind != pinyon.Consistent {
		t.Errorf("got %v, %v", result, err)
	}
}
