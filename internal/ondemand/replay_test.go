package ondemand

import (
	"fmt"
	"math/rand/v2"
	"testing"
)

// randomSteps gives s operations that read up to three keys, each of which depends on the values before it. They have
// up to three outcomes, which depend on all that was read. The result is the same for the same seed.
func randomSteps(s *Service, seed uint64, keys, values int32) {
	s.Step = func(valueOf Values, op int32) *Step {
		hash := seed<<16 + uint64(op)
		draw := func(n int32) int32 {
			hash = (hash ^ hash>>31 + 1) * 0x9e3779b97f4a7c15
			return int32(hash>>40) % n
		}
		step := &Step{}
		isRead := map[int32]bool{}
		for range draw(4) {
			key := draw(keys)
			if !isRead[key] {
				isRead[key] = true
				step.Read = append(step.Read, key)
			}
			hash += uint64(valueOf(key))
		}
		for range []int{0, 1, 1, 1, 1, 2, 2, 3}[draw(8)] {
			var changes []Change
			first := draw(keys)
			for i := range draw(3) {
				changes = append(changes, Change{Key: (first + i) % keys, Value: draw(values)})
			}
			step.Next = append(step.Next, changes)
		}
		return step
	}
}

// replayWholeStates is Replay with a set of whole states.
func replayWholeStates(s *Service, ops []int32) int {
	states := map[int32]bool{InitialState: true}
	for i, op := range ops {
		next := map[int32]bool{}
		for state := range states {
			for _, changes := range s.Step(s.ValuesIn(state), op).Next {
				next[s.After(state, changes)] = true
			}
		}
		if len(next) == 0 {
			return i
		}
		states = next
	}
	return len(ops)
}

func TestReplayEqualsSetsOfWholeStates(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 6))
	const length = 12
	lengths := map[int]bool{}
	for seed := range uint64(3000) {
		s := &Service{Table: tableOf(3, 1, 2)}
		randomSteps(s, seed, 2+rng.Int32N(5), 2+rng.Int32N(2))
		ops := make([]int32, length)
		for i := range ops {
			ops[i] = rng.Int32N(100)
		}
		want := replayWholeStates(s, ops)
		if got := s.Replay(ops); got != want {
			t.Fatalf("seed %d: %d of %v are legal, want %d", seed, got, ops, want)
		}
		lengths[want] = true
	}
	if len(lengths) <= length {
		t.Errorf("the replays end only at %v", lengths)
	}
}

// A set of whole states would have 2^100 members here.
func TestReplayKeepsDoubtsApart(t *testing.T) {
	const keys = 100
	s := &Service{Table: tableOf(3)}
	a := NewAccess(s.Table)
	steps := 0
	s.Step = func(values Values, op int32) *Step {
		steps++
		name := fmt.Sprint(op % keys)
		return a.Run(values, func() bool {
			if op < keys {
				a.Set(name, 1+a.Choose(2))
				return true
			}
			return a.Get(name) == int(op/keys)
		})
	}
	var ops []int32
	for op := range int32(2*keys + 1) { // the last one finds 2 where an earlier one has found 1
		ops = append(ops, op)
	}
	if got := s.Replay(ops); got != 2*keys || steps > 3*len(ops) {
		t.Errorf("%d operations are legal, after %d steps", got, steps)
	}
}
