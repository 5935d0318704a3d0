package strategy

import (
	"math/rand/v2"
	"testing"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

func TestSortSparseEqualsGraph(t *testing.T) {
	const n = 6
	r := rand.New(rand.NewPCG(1, 2))
	cycles := 0
	for range 1000 {
		rules := order.NewRules(&history.View{N: n, Call: make([]int64, n)})
		for range 3 {
			c := &order.Clock{}
			for x := range n {
				c.In = append(c.In, r.Int64N(6))
				c.Out = append(c.Out, c.In[x]+r.Int64N(3))
				c.Within = append(c.Within, r.Int32N(3)-1)
			}
			rules.AddHard("clock", c)
		}
		edges, _ := order.NewEdges(n, [][2]int32{{3, 1}, {1, 2}}, nil)
		rules.AddHard("edges", edges)
		sorted, _ := sortSparse(budget.Budget{}, rules, algo.Identity(n), nil)
		graph := order.NewGraph(n, rules.Hard, make([]bool, n), rules.View.Call, func() bool { return false })
		_, isAcyclic := graph.Linear()
		if isAcyclic != (len(sorted) == n) {
			t.Fatalf("got %v, but the graph is acyclic: %v", sorted, isAcyclic)
		}
		if !isAcyclic {
			cycles++
		}
		for i, later := range sorted {
			for _, earlier := range sorted[:i] {
				for _, source := range rules.Hard {
					if source.Precedes(later, earlier) {
						t.Fatalf("%v has %d after %d", sorted, later, earlier)
					}
				}
			}
		}
	}
	if cycles < 50 {
		t.Errorf("only %d cases have a cycle", cycles)
	}
}
