package discard_test

// The rules are compared with whole histories in internal/pipeline/follow. These cases need a
// linearization or a length that its random histories seldom have.

import (
	"math"
	"slices"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/pipeline/follow/discard"
	"pinyon/models"
)

type op = history.Op[models.RegisterIn, history.Value]

func write(v, call, ret int64) op {
	return op{In: models.Write(history.Int(v)), Invoke: call, Return: ret}
}

func read(v, call, ret int64) op {
	return op{In: models.Read(), Out: history.Int(v), Invoke: call, Return: ret}
}

// dropped returns what a register forgets of operations that are in the order of a linearization.
func dropped(t *testing.T, ops ...op) []int32 {
	for i := range ops {
		ops[i].Process, ops[i].NoOut = i, ops[i].Out == history.Absent
	}
	s, err := spec.Erase(&history.Of[models.RegisterIn, history.Value]{Ops: ops}, models.Register(history.Null))
	if err != nil {
		t.Fatal(err)
	}
	w := discard.NewWindow(t.Context(), s, discard.Level{}, nil, discard.Limits{GuessAbove: math.MaxInt})
	return w.FindCut(&discard.Key{Ops: s.View.Positions(), Linearization: s.View.Positions(), Horizon: 100, MayComplete: func(int32) bool { return false }}).Drop
}

// A pending write is used up only if no other write can explain its read.
func TestPendingWriteThatMayBeUnused(t *testing.T) {
	pending := write(1, 0, 0)
	pending.Outcome = history.Info
	for other, want := range map[int64][]int32{1: nil, 2: {0, 1, 2}} {
		if got := dropped(t, pending, read(1, 1, 10), write(other, 5, 30), write(3, 40, 50)); !slices.Equal(got, want) {
			t.Errorf("beside a write of %d: dropped %v, want %v", other, got, want)
		}
	}
}

func TestOutermostReadsStay(t *testing.T) {
	if got := dropped(t, write(1, 0, 5), read(1, 6, 7), read(1, 8, 9), read(1, 10, 11), read(1, 20, 21)); !slices.Equal(got, []int32{2, 3}) {
		t.Errorf("dropped %v", got)
	}
}
