package history_test

import (
	"slices"
	"testing"

	"pinyon/engine/history"
)

func TestViewLeavesOutTheTimesOfFailedOperations(t *testing.T) {
	v := history.NewView(&history.Of[int, int]{Ops: []history.Op[int, int]{
		{Invoke: 1, Return: 2, Outcome: history.Fail},
		{Invoke: 3, Return: 4},
	}})
	if !slices.Equal(v.Invoke, []int64{3}) || !slices.Equal(v.Return, []int64{4}) {
		t.Errorf("got the calls %v and the returns %v, want only 3 and 4", v.Invoke, v.Return)
	}
}
