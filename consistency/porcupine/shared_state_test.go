package porcupine_test

import (
	"testing"

	"pinyon/consistency/porcupine"
)

// Such a model breaks the rules, but Porcupine judges a sequential history rightly with it.
func TestAStepThatChangesItsStateRunsOnceInASequentialHistory(t *testing.T) {
	counts := map[string]int{}
	model := porcupine.Model{
		Init: func() any { return counts },
		Step: func(state, input, output any) (bool, any) {
			if input == "increment" {
				counts["n"]++
				return true, state
			}
			return output == counts["n"], state
		},
		Equal: func(a, b any) bool { return true },
	}
	if porcupine.CheckOperations(model, []porcupine.Operation{
		{Input: "increment", Call: 0, Return: 1},
		{Input: "read", Output: 2, Call: 2, Return: 3},
	}) {
		t.Error("a read of 2 passed after one increment")
	}
}
