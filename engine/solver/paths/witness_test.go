package paths_test

import (
	"slices"
	"testing"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/paths"
	"pinyon/internal/witness"
)

// edged is a Problem that is ordered by these edges alone.
func edged(t *testing.T, v *history.View, pairs ...[2]int32) *paths.Problem {
	t.Helper()
	edges, err := order.NewEdges(v.N, pairs, nil)
	if err != nil {
		t.Fatal(err)
	}
	hard := []order.Source{{Relation: edges}}
	return &paths.Problem{Rules: &order.Rules{View: v, Hard: hard},
		Graph: func() *order.Graph { return order.NewGraph(v.N, hard, v.Info, v.Call, nil) }}
}

// A pending operation that a linearization has must obey its edges. One that it leaves out constrains nothing.
func TestCheckBindsPendingOnlyIfPlaced(t *testing.T) {
	for _, c := range []struct {
		linearization []int32
		obeys         bool
	}{{[]int32{0, 2}, true}, {[]int32{2, 0}, true}, {[]int32{0, 1, 2}, true}, {[]int32{0, 2, 1}, false}, {[]int32{1, 2, 0}, false}} {
		for _, asPairs := range []bool{false, true} {
			p := edged(t, &history.View{N: 3, Info: []bool{false, true, false}, Call: []int64{0, 0, 0}}, [2]int32{0, 1}, [2]int32{1, 2})
			if asPairs { // such a relation is checked on the graph
				p.Rules.Hard[0].Relation = &order.Pair{Before: p.Rules.Hard[0].Precedes}
			}
			if err := witness.Check(p.Budget, p.Rules, nil, c.linearization); (err == nil) != c.obeys {
				t.Errorf("%v, as pairs %v: got %v", c.linearization, asPairs, err)
			}
		}
	}
}

func TestInterleaveAtATie(t *testing.T) {
	// One process calls 2 at the instant that 0 returns. 0 must wait for 1 until then.
	p := edged(t, &history.View{N: 3, Info: make([]bool, 3), Call: []int64{0, 5, 5}, Ret: []int64{5, 9, 9}}, [2]int32{0, 2})
	if got := p.Interleave([][]int32{{2}, {1, 0}}); !slices.Equal(got, []int32{1, 0, 2}) {
		t.Errorf("got %v", got)
	}
}
