package porcupine

import (
	"context"
	"testing"

	"pinyon/bench/gen"
	"pinyon/bench/own"
	"pinyon/engine/budget"
	"pinyon/engine/spec"
)

// Goroutines are reused for further partitions, so the last one must not wait for those that never end.
func TestEndlessPartitionsDoNotHideAnIllegalOne(t *testing.T) {
	const endless = 500
	m := Model{
		Init: func() any { return 0 },
		StepContext: func(ctx context.Context, state, input, _ any) (bool, any) {
			if input.(int) < endless {
				<-ctx.Done()
			}
			return false, state
		},
		Partition: func(history []Operation) (parts [][]Operation) {
			for i := range history {
				parts = append(parts, history[i:i+1])
			}
			return parts
		},
	}
	var ops []Operation
	for i := range endless + 1 {
		ops = append(ops, Operation{Input: i})
	}
	if CheckOperations(m, ops) {
		t.Error("the history passes")
	}
}

// The other searches take turns with the one in call order, but add less than half to the steps of this violation.
func TestTurnsAddLittleToASteadyRetreat(t *testing.T) {
	raw, err := gen.Shape{Model: "own-bank", Clients: 11, Ops: 300, Reads: .5, Stale: true, Seed: 1}.History()
	if err != nil {
		t.Fatal(err)
	}
	h, err := own.Decode(raw)
	if err != nil {
		t.Fatal(err)
	}
	ops := own.Operations(h, func(o own.Operation) Operation {
		return Operation{ClientId: o.Client, Input: o.Input, Output: o.Output, Call: o.Call, Return: o.Return}
	})
	steps := 0
	bank := own.Named["own-bank"]
	m := Model{Init: bank.Init, Step: func(state, input, output any) (bool, any) {
		steps++
		return bank.Step(state, input, output)
	}}
	p := &partition{ops: ops}
	if p.firstTry(budget.Budget{}, &m, m.Init()); p.result.Kind != spec.Unknown {
		t.Fatal("the history is too easy for this test")
	}
	steps = 0
	if err := p.decideInCallOrder(budget.Budget{}, &m, nil); err != nil || p.result.Kind != spec.Violation {
		t.Fatalf("the search in call order: %v, %v", p.result.Kind, err)
	}
	alone := steps
	steps = 0
	if legal := CheckOperations(m, ops); legal || steps > alone*3/2 {
		t.Errorf("legal: %v, after %d steps; the search in call order alone takes %d", legal, steps, alone)
	}
}
