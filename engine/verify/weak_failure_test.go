package verify

import (
	"fmt"
	"testing"

	"pinyon/engine/spec"
)

// The order of each process is checked on its own at pram, and the error then names the process.
func TestAFailingModelIsNoFaultOfAWeakProof(t *testing.T) {
	failure := &spec.StepError{}
	defer func() {
		if err := caught(recover(), nil); err != error(failure) {
			t.Error("the failure of the model was taken for a result")
		}
	}()
	new(weak).result(fmt.Errorf("the order of process 1: %w", failure))
}
