package porcupine_test

import (
	"runtime"
	"testing"

	"pinyon/consistency/porcupine"
)

// The history is hard enough that the searches take turns, and so pause while the model has locked its thread.
func TestModelMayLeaveItsThreadLocked(t *testing.T) {
	const read = -1
	ops := []porcupine.Operation{{Input: read, Output: 1000, Call: 2, Return: 3}}
	for amount := range 12 {
		ops = append(ops, porcupine.Operation{ClientId: amount, Input: amount, Return: 1})
	}
	counter := porcupine.Model{
		Init: func() any { return 0 },
		Step: func(sum, input, output any) (bool, any) {
			runtime.LockOSThread()
			if input == read {
				return output == sum, sum
			}
			return true, sum.(int) + input.(int)
		},
	}
	if porcupine.CheckOperations(counter, ops) {
		t.Error("a read of 1000 passes, but the amounts add up to 66")
	}
}
