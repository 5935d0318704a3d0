package order

import "testing"

func TestRelationsSayWhyTheyOrderAPair(t *testing.T) {
	// Operations 0 and 1 depend on each other, and 2 depends on 1.
	components, err := NewComponents([][]int32{{1}, {0}, {1}}, []int64{4, 7, 1})
	if err != nil {
		t.Fatal(err)
	}
	edges, err := NewEdges(2, [][2]int32{{0, 1}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	clock := func(name string, times ...int64) *Clock { return &Clock{Name: name, In: times, Out: times} }
	majority := &Dominance{Clocks: []*Clock{clock("x", 1, 2), clock("y", 4, 3), clock("z", 5, 6)}, AtLeast: 2}
	less := func(a, b int32) bool { return a < b }
	for _, c := range []struct {
		relation Relation
		a, b     int32
		want     string
	}{
		{components, 0, 1, "same dependency component, rank 4 < 7"},
		{components, 0, 2, "a dependency of its component"},
		{edges, 0, 1, "explicit edge"},
		{majority, 0, 1, "x 1 < 2, z 5 < 6"},
		{&Pair{Before: less}, 0, 1, "pair rule"},
		{&Pair{Before: less, Reason: func(int32, int32) string { return "its own reason" }}, 0, 1, "its own reason"},
	} {
		if !c.relation.Precedes(c.a, c.b) || c.relation.Precedes(c.b, c.a) {
			t.Errorf("%T does not put %d strictly before %d", c.relation, c.a, c.b)
		}
		if got := c.relation.Why(c.a, c.b); got != c.want {
			t.Errorf("%T: got %q, want %q", c.relation, got, c.want)
		}
	}
}
