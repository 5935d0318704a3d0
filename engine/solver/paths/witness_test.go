//go:build full

package paths

import (
	"slices"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/order"
)

// edged is a Problem that is ordered by these edges alone.
func edged(t *testing.T, v *history.View, pairs ...[2]int32) *Problem {
	t.Helper()
	edges, err := order.NewEdges(v.N, pairs, nil)
	if err != nil {
		t.Fatal(err)
	}
	hard := []order.Source{{Relation: edges}}
	return &Problem{Rules: &order.Rules{View: v, Hard: hard},
		Graph: func() *order.Graph { return order.NewGraph(v.N, hard, v.Info, v.Call, nil) }}
}

func TestCheckFollowsOrderThroughPending(t *testing.T) {
	p := edged(t, &history.View{N: 3, Info: []bool{false, true, false}, Call: []int64{0, 0, 0}}, [2]int32{0, 1}, [2]int32{1, 2})
	if err := p.Check([]int32{0, 2}); err != nil {
		t.Error(err)
	}
	if p.Check([]int32{2, 0}) == nil {
		t.Error("2 was accepted before 0")
	}
}

func TestInterleaveAtATie(t *testing.T) {
	// One process calls 2 at the instant that 0 returns. 0 must wait for 1 until then.
	p := edged(t, &history.View{N: 3, Info: make([]bool, 3), Call: []int64{0, 5, 5}, Ret: []int64{5, 9, 9}}, [2]int32{0, 2})
	if got := p.Interleave([][]int32{{2}, {1, 0}}); !slices.Equal(got, []int32{1, 0, 2}) {
		t.Errorf("got %v", got)
	}
}
