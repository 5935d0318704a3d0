package simulate_test

import (
	"context"
	"fmt"
	"testing"

	"pinyon"
	"pinyon/harness/simulate"
)

// state is everything that can change.
type state struct {
	primary, backup int
	inFlight        []int // from the primary to the backup, in order
}

func next(s state, steps *simulate.Steps[state]) {
	if s.primary < 2 {
		t := simulate.Clone(s)
		t.primary++
		t.inFlight = append(t.inFlight, t.primary)
		steps.Add("primary", "write", t, simulate.Call("ann", "write", t.primary), simulate.OK("ann"))
	}
	if len(s.inFlight) > 0 {
		t := simulate.Clone(s)
		t.backup, t.inFlight = t.inFlight[0], t.inFlight[1:]
		steps.Add("backup", "apply", t)
	}
	steps.Add("backup", "read", s, simulate.Call("bob", "read", nil), simulate.Return("bob", s.backup))
}

var backup = simulate.Protocol[state]{
	Name:    "backup",
	Model:   "register",
	Initial: 0,
	Init:    func() state { return state{} },
	Next:    next,
}

func TestBackupIsSequential(t *testing.T) {
	r, err := backup.Run(t.Context(), simulate.Options{Level: "sequential", Depth: 8})
	if err != nil || r.Kind != pinyon.Consistent {
		t.Fatal(r)
	}
}

// It is not linearizable: bob can miss a completed write.
func Example() {
	r, _ := backup.Run(context.Background(), simulate.Options{})
	for _, step := range r.Counterexample.Steps {
		fmt.Println(step.Actor, step.Events)
	}
	// Output:
	// primary [ann calls write 1 ann gets ok]
	// backup [bob calls read bob gets 0]
}
