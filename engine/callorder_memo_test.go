package engine

import (
	"context"
	"math/rand/v2"
	"slices"
	"testing"

	"pinyon/engine/budget"
	"pinyon/engine/spec"
)

// TestDeadEnds compares the memo with a Go map. It is reused, and many entries share a hash.
func TestDeadEnds(t *testing.T) {
	random := rand.New(rand.NewPCG(46, 4))
	var memo deadEnds
	for round := range 20 {
		memo.clear()
		added := map[uint32][]int32{} // by hash: the states
		keyOf := func(state int32) []int32 { return slices.Repeat([]int32{state}, 1+int(state%3)) }
		for state := range int32(50 * round) {
			hash := random.Uint32N(100) * 0x01000193
			var found []int32
			for other, key := range memo.withHash(hash) {
				found = append(found, other)
				if !slices.Equal(key, keyOf(other)) {
					t.Fatalf("round %d: state %d has the key %v", round, other, key)
				}
			}
			if slices.Sort(found); !slices.Equal(found, added[hash]) {
				t.Fatalf("round %d: found %v, want %v", round, found, added[hash])
			}
			memo.add(hash, state, keyOf(state))
			added[hash] = append(added[hash], state)
		}
	}
}

// fixedTrail has one state, in which every operation is legal.
type fixedTrail struct{ isInterrupted bool }

func (t *fixedTrail) Step(_, _ int32) (isLegal, isUnchanged bool) {
	if t.isInterrupted {
		panic(spec.ErrInterrupted)
	}
	return true, true
}
func (*fixedTrail) Keep(int32) int32     { return 0 }
func (*fixedTrail) Same(_, _ int32) bool { return true }
func (*fixedTrail) Hash(int32) uint64    { return 0 }

func searchOfOne(trail spec.Trail) *CallOrder {
	s := &CallOrder{}
	s.Begin(Calls{Ops: []int32{0}, In: []int64{0}, Out: []int64{1}, Trail: trail, MaxAlike: 1})
	return s
}

// Two sets of operations may have one hash.
func TestADeadEndNeedsTheSameOperations(t *testing.T) {
	for rankLimit, want := range []bool{true, false} {
		s := searchOfOne(&fixedTrail{})
		s.deadEnds.add(s.memoHash, 0, []int32{int32(rankLimit)})
		if isFound, _ := s.findDeadEnd(); isFound != want {
			t.Errorf("with %d operations placed in the dead end, found is %v", rankLimit, isFound)
		}
	}
}

func TestAnInterruptedSearchProvesNoViolation(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	b, end := budget.Start(ctx, 0, 0, 0)
	defer end()
	s := searchOfOne(&fixedTrail{isInterrupted: true})
	first := s.FirstTry(b)
	cancel()
	if again := ResumeFirstTry(s.HandOver(ctx), b, 0); first.Kind != spec.Unknown || again.Kind != spec.Unknown {
		t.Errorf("got %v, and then %v", first.Kind, again.Kind)
	}
}
