package porcupine_test

import (
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pinyon/consistency/porcupine"
)

// expiringRegister is a register whose writes have an input, and whose reads have an output.
func expiringRegister(limit int64) porcupine.Model {
	return porcupine.Model{
		PendingExpires: limit,
		Init:           func() any { return 0 },
		Step: func(state, in, out any) (bool, any) {
			if in != nil {
				return true, in
			}
			return out == state, state
		},
	}
}

// lateWrite has a write that takes effect at least 100 after its call.
func lateWrite(returns int64) []porcupine.Operation {
	return []porcupine.Operation{
		{Input: 1, Call: -50, Return: returns},
		{Output: 0, Call: 50, Return: 51},
		{Output: 1, Call: 60, Return: 61},
	}
}

func TestLimitIsExplained(t *testing.T) {
	for _, test := range []struct {
		limit, returns int64
		want           porcupine.CheckResult
		text           string
	}{
		{99, math.MaxInt64, porcupine.Illegal, "may rest on Model.PendingExpires"},
		{100, math.MaxInt64, porcupine.Ok, ""},
		{math.MaxInt64, math.MaxInt64, porcupine.Ok, ""},
		{110, 1000, porcupine.Ok, "PendingExpires had no effect"},
	} {
		model := expiringRegister(test.limit)
		got, info := porcupine.CheckOperationsVerbose(model, lateWrite(test.returns), 0)
		err := porcupine.Visualize(model, info, io.Discard)
		t.Log(info)
		if got != test.want || !strings.Contains(info.String(), test.text) || err != nil {
			t.Errorf("%+v: got %s, %v", test, got, err)
		}
	}
}

// The write looks like a timeout, and the limit would forbid its late effect.
func TestLimitThatMissesTheTimeoutsIsNoPass(t *testing.T) {
	text := panicText(func() { porcupine.CheckOperations(expiringRegister(99), lateWrite(1000)) })
	if !strings.Contains(text, "no verdict: Model.PendingExpires had no effect") {
		t.Error(text)
	}
}

func TestLimitNeedsTimes(t *testing.T) {
	defer func() {
		if text := fmt.Sprint(recover()); !strings.Contains(text, "needs times") {
			t.Error(text)
		}
	}()
	porcupine.CheckEvents(expiringRegister(1), nil)
}

// passesByDefinition tries each timeout left out, and with a return at its deadline.
func passesByDefinition(ops []porcupine.Operation, limit int64) bool {
	i := slices.IndexFunc(ops, func(op porcupine.Operation) bool { return op.Return == math.MaxInt64 })
	if i < 0 {
		return porcupine.CheckOperations(expiringRegister(0), ops)
	}
	ops = slices.Clone(ops)
	ops[i].Return = ops[i].Call + limit
	return passesByDefinition(ops, limit) || passesByDefinition(slices.Delete(ops, i, i+1), limit)
}

func TestLimitAgainstItsDefinition(t *testing.T) {
	const limit = 3
	plain := expiringRegister(limit)
	plain.Allow = []string{"setting-unused", "oracle-unused"} // the slow writes and the Order below are meant so
	ordered := plain
	ordered.Order = func(_, _ porcupine.Operation) porcupine.Ordering { return porcupine.Unordered }
	sets := porcupine.NondeterministicModel{
		PendingExpires: limit,
		Allow:          plain.Allow,
		Init:           func() []any { return []any{0} },
		Step: func(state, in, out any) []any {
			if ok, next := plain.Step(state, in, out); ok {
				return []any{next}
			}
			return nil
		},
	}
	models := []porcupine.Model{plain, ordered, sets.ToModel()}
	r := rand.New(rand.NewPCG(1, 2))
	decidedByLimit := 0
	for round := range 1000 {
		ops := make([]porcupine.Operation, 9)
		for i := range ops {
			call := r.Int64N(30)
			ops[i] = porcupine.Operation{Output: r.IntN(2), Call: call, Return: call + r.Int64N(3)}
			if i%2 == 1 { // a write that returns at 100 looks like a timeout, but is only slow
				returns := []int64{call + 1, 100, math.MaxInt64, math.MaxInt64}
				ops[i] = porcupine.Operation{Input: r.IntN(2), Call: call, Return: returns[r.IntN(4)]}
			}
		}
		want := passesByDefinition(ops, limit)
		if got := porcupine.CheckOperations(models[round%len(models)], ops); got != want {
			t.Fatalf("round %d: got %v for %v", round, got, ops)
		}
		if want != porcupine.CheckOperations(expiringRegister(0), ops) {
			decidedByLimit++
		}
	}
	if decidedByLimit < 30 {
		t.Errorf("the limit decided only %d verdicts", decidedByLimit)
	}
}
