package verify_test

// This file simulates a store whose reads are stale, and whose values repeat.

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// dialCall is an operation on a dial, which shows a number below dialSize.
type dialCall struct {
	name   string // read, set, turn, or nudge, which is a turn that may have no effect
	amount int
}

const dialSize = 4

func dialSteps(shown int, call dialCall, result *int) []int {
	turned := (shown + call.amount) % dialSize
	switch {
	case call.name == "set":
		return []int{call.amount}
	case call.name == "turn":
		return []int{turned}
	case call.name == "nudge":
		return []int{shown, turned}
	case result == nil || *result == shown:
		return []int{shown}
	}
	return nil
}

// replicas describes a store of dials with three clients. Times are so coarse that many of them tie.
type replicas struct {
	calls, keys int
	maxLag      int64   // how old the state may be that a read sees
	timeouts    float64 // the share of writes without an answer, half of which take effect
}

// replicaRun is a history of such a store.
type replicaRun struct {
	history.Of[dialCall, int]
	// order has the operations that took effect, with each read at the state that it saw.
	order []int32
}

func (s replicas) run(r *rand.Rand) *replicaRun {
	run := &replicaRun{}
	names := []string{"read", "read", "read", "read", "set", "turn", "turn", "nudge"}
	process := []int{0, 1, 2}
	nextCall := make([]int64, len(process))
	effectAt := make([]int64, s.calls)
	for i := range s.calls {
		client := slices.Index(nextCall, slices.Min(nextCall))
		op := history.Op[dialCall, int]{
			Process: process[client],
			Node:    fmt.Sprint("node", client%2),
			Key:     fmt.Sprint("dial", r.IntN(s.keys)),
			In:      dialCall{name: names[r.IntN(len(names))], amount: 1 + r.IntN(dialSize-1)},
			Invoke:  nextCall[client],
		}
		effectAt[i] = op.Invoke + r.Int64N(2)
		op.Return = effectAt[i] + r.Int64N(2)
		nextCall[client] = op.Return + r.Int64N(4)
		if op.In.name == "read" {
			effectAt[i] -= r.Int64N(s.maxLag + 1)
		} else if r.Float64() < s.timeouts {
			op.Outcome = history.Info
			op.Return = history.Never
			process[client] += len(process)
		}
		if op.Outcome != history.Info || r.IntN(2) == 0 {
			run.order = append(run.order, int32(i))
		}
		run.Ops = append(run.Ops, op)
	}
	slices.SortStableFunc(run.order, func(a, b int32) int { return cmp.Compare(effectAt[a], effectAt[b]) })
	shown := map[string]int{}
	for _, i := range run.order {
		op := &run.Ops[i]
		next := dialSteps(shown[op.Key], op.In, nil)
		shown[op.Key] = next[r.IntN(len(next))]
		op.Out = shown[op.Key]
	}
	return run
}

// subject returns the history with a model that takes the operations with the given names for reads.
func (run *replicaRun) subject(t *testing.T, reads ...string) *spec.Subject {
	s, err := spec.Erase(&run.Of, spec.Model[int, dialCall, int]{
		Name:     "dial",
		Init:     func() int { return 0 },
		Steps:    dialSteps,
		ReadOnly: func(call dialCall, _ *int) bool { return slices.Contains(reads, call.name) },
	})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// hints returns the true order of about half of the operations. Those that took no effect claim to be the first.
func (run *replicaRun) hints(r *rand.Rand) func(a, b int32) bool {
	position := map[int32]int{}
	for op := range int32(len(run.Ops)) {
		if r.IntN(2) == 0 {
			position[op] = 2 + slices.Index(run.order, op)
		}
	}
	return func(a, b int32) bool { return position[a] > 0 && position[a] < position[b] }
}
