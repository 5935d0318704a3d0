package dropin

import (
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	theirs "github.com/anishathalye/porcupine"

	ours "pinyon/consistency/porcupine"
	"pinyon/internal/testkit/effort"
)

// openedStep is a register that is nil until "open", and panics if it is used before.
// A positive input writes, and 0 reads. A nil output is unknown.
func openedStep(state, in, out any) (bool, any) {
	if in == "open" {
		return true, 0
	}
	value := state.(int)
	if in == 0 {
		return out == nil || out == value, value
	}
	return true, in
}

// corruptedHistory runs "open" and then up to 60 calls of up to 8 clients on such a register.
// Some calls never return, and a few reads are wrong.
func corruptedHistory(seed uint64) []theirs.Operation {
	random := rand.New(rand.NewPCG(seed, 1))
	ops := []theirs.Operation{{Input: "open", Call: -200, Return: -199}}
	clients := 2 + random.Int64N(7)
	value := 0
	for now := range 10 + random.Int64N(50) {
		op := theirs.Operation{Input: 0, Output: value, Call: now - random.Int64N(clients), Return: now + random.Int64N(clients)}
		switch draw := random.IntN(20); {
		case draw < 10:
			value = 1 + random.IntN(12)
			op.Input = value
		case draw == 10:
			op.Output = random.IntN(14)
		}
		if random.IntN(40) == 0 {
			op.Output = nil
			op.Return = math.MaxInt64
		}
		ops = append(ops, op)
	}
	return ops
}

func longest(orders [][]int) (order []int) {
	for _, other := range orders {
		if len(other) > len(order) {
			order = other
		}
	}
	return order
}

// Callers blame the first operation that the longest order lacks. The model's functions all
// panic on the initial state, which Porcupine gives only to the step of "open".
func TestLongestOrderIsAsLongAsPorcupines(t *testing.T) {
	start := func() any { return nil }
	equal := func(a, b any) bool { return a.(int) == b.(int) }
	hash := func(state any) uint64 { return uint64(state.(int)) }
	describe := func(state any) string { return fmt.Sprint(state.(int)) }
	models := []ours.Model{
		{Init: start, Step: openedStep, DescribeState: describe},
		{Init: start, Step: openedStep, Equal: equal},
		{Init: start, Step: openedStep, Equal: equal, Hash: hash},
		{Init: func() any { return 0 }, Step: openedStep}, // the engine can infer this register
	}
	seeds := uint64(effort.Cases(80, 3000))
	illegal := 0
	for seed := range seeds {
		history := corruptedHistory(seed)
		var ops []ours.Operation
		for _, op := range history {
			ops = append(ops, ours.Operation{Input: op.Input, Output: op.Output, Call: op.Call, Return: op.Return})
		}
		reference := theirs.Model{Init: start, Step: openedStep, Equal: equal, Hash: hash}
		want, wantInfo := theirs.CheckOperationsVerbose(reference, history, 0)
		model := models[seed%uint64(len(models))]
		got, info := ours.CheckOperationsVerbose(model, ops, 0)
		order := longest(info.PartialLinearizations()[0])
		wantOrder := longest(wantInfo.PartialLinearizations()[0])
		if string(got) != string(want) || len(order) != len(wantOrder) || !legalAfterOpen(ops, order) {
			t.Fatalf("seed %d: %s with the order %v, want %s with one like %v", seed, got, order, want, wantOrder)
		}
		if got == ours.Illegal {
			illegal++
		}
		if seed%5 == 0 {
			if err := ours.Visualize(model, info, io.Discard); err != nil || info.String() == "" {
				t.Fatalf("seed %d: %v", seed, err)
			}
		}
	}
	if illegal < int(seeds)/4 {
		t.Errorf("only %d of %d histories are illegal", illegal, seeds)
	}
	t.Logf("%d of %d histories are illegal", illegal, seeds)
}

// legalAfterOpen reports whether order is the start of a linearization of ops by openedStep.
func legalAfterOpen(ops []ours.Operation, order []int) (ok bool) {
	var state any
	for i, x := range order {
		for y := range ops {
			if ops[y].Return < ops[x].Call && !slices.Contains(order[:i], y) {
				return false
			}
		}
		if ok, state = openedStep(state, ops[x].Input, ops[x].Output); !ok {
			return false
		}
	}
	return true
}
