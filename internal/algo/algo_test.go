package algo

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

// TestCountLess: wherever it begins to look, it counts what is less.
func TestCountLess(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		sorted := make([]int64, rng.IntN(40<<rng.IntN(5))) // some are long enough for several doublings
		for i := range sorted {
			sorted[i] = rng.Int64N(30)
		}
		slices.Sort(sorted)
		than := rng.Int64N(32) - 1
		want := 0
		for _, n := range sorted {
			if n < than {
				want++
			}
		}
		for at := range len(sorted) + 1 {
			if got := CountLess(sorted, at, than); got != want {
				t.Fatalf("%d of %v are less than %d, from %d on: want %d", got, sorted, than, at, want)
			}
		}
	}
}

// TestShrink: if some elements are needed, exactly they are left, whatever the first run.
func TestShrink(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	for range 2000 {
		list := Identity(rng.IntN(30))
		needed := slices.DeleteFunc(slices.Clone(list), func(int32) bool { return rng.IntN(4) > 0 })
		s := Shrinker{Run: 1 + rng.IntN(40), Pairs: rng.IntN(2) == 0}
		got := s.Shrink(list, func(rest []int32) bool {
			return !slices.ContainsFunc(needed, func(x int32) bool { return !slices.Contains(rest, x) })
		})
		if !slices.Equal(got, needed) || !slices.Equal(list, Identity(len(list))) {
			t.Fatalf("%+v leaves %v of %v, want %v", s, got, list, needed)
		}
	}
}

// TestShrinkPairsAndStop: 1 and 2 can go only together, and a run at an even offset parts them.
func TestShrinkPairsAndStop(t *testing.T) {
	enough := func(rest []int32) bool {
		return slices.Contains(rest, 0) && slices.Contains(rest, 3) && slices.Contains(rest, 1) == slices.Contains(rest, 2)
	}
	for _, c := range []struct {
		s    Shrinker
		want []int32
	}{
		{Shrinker{Run: 2}, []int32{0, 1, 2, 3}},
		{Shrinker{Run: 2, Pairs: true}, []int32{0, 3}},
		{Shrinker{Run: 2, Pairs: true, Stop: func() bool { return true }}, []int32{0, 1, 2, 3, 4}},
	} {
		if got := c.s.Shrink(Identity(5), enough); !slices.Equal(got, c.want) {
			t.Errorf("%+v leaves %v, want %v", c.s, got, c.want)
		}
	}
}

// firstPath tries every path of so many arcs, earlier arcs first.
func firstPath(arcs []Arc, from, to int32, length int) []Arc {
	for _, a := range arcs {
		if a.From == from && length == 1 && a.To == to {
			return []Arc{a}
		}
		if a.From == from && length > 1 {
			if rest := firstPath(arcs, a.To, to, length-1); rest != nil {
				return append([]Arc{a}, rest...)
			}
		}
	}
	return nil
}

// TestShortestPath: the path is the first of the shortest ones, and a cycle if its ends are one node.
func TestShortestPath(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 6))
	nodes := []int32{0, 1, 63, 64, 65, 1 << 20}
	node := func() int32 { return nodes[rng.IntN(len(nodes))] }
	lengths := map[int]int{}
	for range 3000 {
		arcs := make([]Arc, rng.IntN(12))
		for i := range arcs {
			arcs[i] = Arc{node(), node(), int32(i)}
		}
		from, to := node(), node()
		var want []Arc
		for length := 1; want == nil && length <= len(nodes); length++ {
			want = firstPath(arcs, from, to, length)
		}
		got := ShortestPath(from, to, func(x int32, visit func(y, label int32)) {
			for _, a := range arcs {
				if a.From == x {
					visit(a.To, a.Label)
				}
			}
		})
		if lengths[len(got)]++; !slices.Equal(got, want) {
			t.Fatalf("from %d to %d in %v: %v, want %v", from, to, arcs, got, want)
		}
	}
	if lengths[0] == 0 || lengths[3] == 0 {
		t.Errorf("the paths by length are %v: the graphs are too alike", lengths)
	}
}

func TestWalkToCycle(t *testing.T) {
	next := []int32{3, 1, 4, 2, 3}
	for start, want := range [][]int32{{3, 2, 4}, {1}, {2, 4, 3}, {3, 2, 4}, {4, 3, 2}} {
		if got := WalkToCycle(int32(start), func(x int32) int32 { return next[x] }); !slices.Equal(got, want) {
			t.Errorf("from %d: %v, want %v", start, got, want)
		}
	}
}

// TestFenwick: after every change, both trees agree with a plain list on every prefix.
func TestFenwick(t *testing.T) {
	rng := rand.New(rand.NewPCG(7, 8))
	for n := 1; n < 35; n++ {
		sums, maxima := make(Sums, n), NewMaxima(n)
		numbers, keys := make([]int32, n), slices.Repeat([]int64{math.MinInt64}, n)
		for range 3 * n {
			i, d := rng.IntN(n), rng.Int32N(100)-50
			sums.Add(i, d)
			maxima.Raise(i, Entry{int64(d), int32(i)})
			numbers[i], keys[i] = numbers[i]+d, max(keys[i], int64(d))
			sum, most := int32(0), int64(math.MinInt64)
			for k := range n + 1 {
				if k > 0 {
					sum, most = sum+numbers[k-1], max(most, keys[k-1])
				}
				e := maxima.Below(k)
				if sums.Below(k) != sum || e.Key != most || int(e.Value) >= k || (e.Value < 0) != (most == math.MinInt64) || e.Value >= 0 && keys[e.Value] != most {
					t.Fatalf("the first %d of %v and %v: sum %d, greatest %v", k, numbers, keys, sums.Below(k), e)
				}
			}
		}
	}
}

// TestHeap: the heap gives what a sorted list gives.
func TestHeap(t *testing.T) {
	rng := rand.New(rand.NewPCG(9, 10))
	var h Heap
	var sorted []Entry
	for range 3000 {
		if len(h) == 0 || rng.IntN(100) < 52 {
			e := Entry{rng.Int64N(20), rng.Int32N(20)}
			h.Push(e.Key, e.Value)
			sorted = append(sorted, e)
			slices.SortFunc(sorted, func(a, b Entry) int { return cmp.Or(cmp.Compare(a.Key, b.Key), cmp.Compare(a.Value, b.Value)) })
		} else if first := h[0]; first != sorted[0] || h.Pop() != first.Value {
			t.Fatalf("%v is first, want %v", first, sorted[0])
		} else {
			sorted = sorted[1:]
		}
	}
}

// TestLists: every way to group gives what appending to plain lists gives.
func TestLists(t *testing.T) {
	rng := rand.New(rand.NewPCG(11, 12))
	for range 500 {
		n := rng.IntN(6)
		keys, want := make([]int32, rng.IntN(20)), make([][]int32, n)
		var pairs [][2]int32
		for i := range keys {
			if keys[i] = rng.Int32N(int32(n)+1) - 1; keys[i] >= 0 {
				want[keys[i]], pairs = append(want[keys[i]], int32(i)), append(pairs, [2]int32{keys[i], int32(i)})
			}
		}
		for _, l := range []Lists{Group(n, Identity(len(keys)), func(x int32) int32 { return keys[x] }), GroupIndexes(n, keys), GroupPairs(n, pairs)} {
			var got [][]int32
			for k := range l.Len() {
				got = append(got, l.Of(k))
			}
			if !slices.EqualFunc(got, want, slices.Equal) || !slices.Equal(l.All, slices.Concat(want...)) {
				t.Fatalf("by %v: %v, want %v", keys, got, want)
			}
		}
	}
}

func TestListHelpersKeepTheOrder(t *testing.T) {
	list := []int32{3, 1, 3, 2}
	for name, c := range map[string]struct{ got, want []int32 }{
		"Filter":    {Filter(list, func(x int32) bool { return x > 1 }), []int32{3, 3, 2}},
		"AppendNew": {AppendNew([]int32{2}, list...), []int32{2, 3, 1}},
		"Minus":     {Minus(list, []int32{3, 4}), []int32{1, 3, 2}},
	} {
		if !slices.Equal(c.got, c.want) {
			t.Errorf("%s: got %v, want %v", name, c.got, c.want)
		}
	}
}

func TestRingUndoesRemovals(t *testing.T) {
	r := NewRing(5, []int32{3, 0, 4})
	expect := func(want ...int32) {
		t.Helper()
		var got []int32
		for x := r.First(); x != r.End; x = r.Next(x) {
			got = append(got, x)
		}
		if !slices.Equal(got, want) {
			t.Errorf("the list is %v, want %v", got, want)
		}
	}
	r.Remove(0)
	r.Remove(1) // it was never in the list
	r.Remove(3)
	expect(4)
	r.Restore(3)
	r.Restore(1)
	r.Restore(0)
	r.Append(2)
	expect(3, 0, 4, 2)
}

func TestPartition(t *testing.T) {
	groups := []int32{1 << 30, -1, 7, 1 << 30, 7}
	got := Partition(len(groups), func(x int32) int32 { return groups[x] })
	if want := [][]int32{{2, 4}, {0, 3}}; !slices.EqualFunc(got, want, slices.Equal) {
		t.Errorf("got %v, want %v", got, want)
	}
}
