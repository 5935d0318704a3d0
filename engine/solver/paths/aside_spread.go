package paths

import (
	"cmp"
	"slices"
	"sort"

	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// spread is putBack for any hard order and many operations, in O(n log n) for
// each of its clocks. They are put back in an order that hard order allows. Where
// the value that one must not find is there all the while, a write that nobody
// read may come just before it, where nobody depends on what is held: one without
// an answer, or one that stands near in the line and may as well stand there; then
// all begins anew. The result is checked.
func (a *aside) spread(line []int32, h *hardOrder, key, write []int32, initial func(key int32) int32) (whole []int32, why string) {
	for moved := range mostMoved {
		a.budget.Check()
		var placed int
		whole, line, placed = a.spreadOn(line, h, key, write, initial)
		if whole != nil {
			return whole, ""
		}
		// Each attempt sorts the whole key. So give up once the moves are far too dense to last until its end.
		isTooSlow := moved-spareMoves > 2*mostMoved*placed/len(a.ops)
		if line == nil || isTooSlow {
			break
		}
	}
	return nil, misplaced
}

// mostMoved is how many writes are moved at most, and near how far they are.
const (
	mostMoved = 100
	near      = 64
	// spareMoves allows for a cluster of moves at the start of a key.
	spareMoves = 8
)

// spreadOn is spread on one line; without success it returns another line that may
// serve, or nil, and how many operations it could put back.
func (a *aside) spreadOn(
	line []int32, h *hardOrder, key, write []int32, initial func(key int32) int32,
) (whole, next []int32, placed int) {
	s := newSpread(a, line, h)
	w := newGaps(line, key, write, initial)
	ops, at := make([]int32, 0, len(a.ops)), make([]int32, 0, len(a.ops))
	now := map[int]int32{} // by gap: what a write has left there
	for done, i := range s.inOrder() {
		x := a.ops[i]
		from, to := s.from(x), s.to(x)
		gap, ok := w.first(key[x], from, a.avoid[i])
		if v, brought := now[from]; brought && v != a.avoid[i] {
			gap, ok = from, true
		}
		if !ok || gap > to {
			var spare int32
			if gap, spare = s.spare(x, from, to, key, write, a.avoid[i]); spare < 0 {
				return nil, s.move(x, from, to, key, write, a.avoid[i]), done
			}
			now[gap] = write[spare]
			ops, at = append(ops, spare), append(at, int32(gap))
		}
		s.put(x, gap)
		ops, at = append(ops, x), append(at, int32(gap))
	}
	whole = insertAt(line, ops, at)
	if !h.obeyed(whole) || !a.kept(whole, key, write, initial) {
		return nil, nil, 0
	}
	return whole, nil, len(a.ops)
}

// kept reports whether no operation of a finds what it must not.
func (a *aside) kept(whole, key, write []int32, initial func(key int32) int32) bool {
	avoid := make(map[int32]int32, len(a.ops))
	for i, x := range a.ops {
		avoid[x] = a.avoid[i]
	}
	held := map[int32]int32{}
	for _, x := range whole {
		k := key[x]
		if _, ok := held[k]; !ok {
			held[k] = initial(k)
		}
		if v, ok := avoid[x]; ok && v >= 0 && v == held[k] {
			return false
		}
		if write[x] >= 0 {
			held[k] = write[x]
		}
	}
	return true
}

// spreading is the state of spread.
type spreading struct {
	a      *aside
	line   []int32
	h      *hardOrder
	place  map[int32]int   // in the line
	after  map[int32][]int // by operation to put back: places of the line that edges lead from
	clocks [][]*spanned    // by clock, by group
	free   []int32         // writes that nobody read, by how early they may come
	starts []int           // their first gaps
}

// spanned is one group of a clock: the line's operations, and those put back.
type spanned struct {
	gaps
	back []int64     // the outs of the operations to put back, ascending
	most algo.Maxima // their gaps, by place in back
}

func newSpread(a *aside, line []int32, h *hardOrder) *spreading {
	s := &spreading{a: a, line: line, h: h, place: make(map[int32]int, len(line)), after: map[int32][]int{}}
	for p, y := range line {
		s.place[y] = p
		for _, e := range h.edges {
			for _, x := range e.To[y] {
				s.after[x] = append(s.after[x], p)
			}
		}
	}
	s.clocks = algo.Map(h.clocks, s.span)
	s.free = algo.Filter(a.spare, func(d int32) bool {
		_, used := s.place[d]
		return !used
	})
	first := make(map[int32]int, len(s.free))
	for _, d := range s.free {
		first[d] = s.from(d)
	}
	algo.Sort32StableFunc(s.free, func(x, y int32) int { return cmp.Compare(first[x], first[y]) })
	s.starts = algo.Map(s.free, func(d int32) int { return first[d] })
	return s
}

// span sorts the operations of a clock into its groups.
func (s *spreading) span(c *order.Clock) []*spanned {
	at := make([][]int32, groupsOf(c)) // places in the line
	for p, y := range s.line {
		if g := c.GroupOf(y); g >= 0 {
			at[g] = append(at[g], int32(p))
		}
	}
	list := make([]*spanned, len(at))
	for g := range list {
		list[g] = &spanned{gaps: gaps{line: s.line}}
		list[g].bounds(c, at[g])
	}
	for _, x := range s.a.ops {
		if g := c.GroupOf(x); g >= 0 {
			list[g].back = append(list[g].back, c.Out[x])
		}
	}
	for _, b := range list {
		algo.Sort64(b.back)
		b.most = algo.NewMaxima(len(b.back))
	}
	return list
}

// from is the first gap behind all of the line and of what was put back that
// precedes x.
func (s *spreading) from(x int32) (gap int) {
	for i, c := range s.h.clocks {
		if g := c.GroupOf(x); g >= 0 {
			b := s.clocks[i][g]
			gap = max(gap, b.from(c.In[x]), b.behind(c.In[x]))
		}
	}
	for _, p := range s.after[x] {
		gap = max(gap, p+1)
	}
	return gap
}

// to is the last gap before all of the line that comes after x.
func (s *spreading) to(x int32) int {
	gap := len(s.line)
	for i, c := range s.h.clocks {
		if g := c.GroupOf(x); g >= 0 {
			gap = min(gap, s.clocks[i][g].to(c.Out[x]))
		}
	}
	for _, e := range s.h.edges {
		for _, y := range e.To[x] {
			if p, ok := s.place[y]; ok {
				gap = min(gap, p)
			}
		}
	}
	return gap
}

// put notes that x was put into a gap.
func (s *spreading) put(x int32, gap int) {
	for i, c := range s.h.clocks {
		if g := c.GroupOf(x); g >= 0 {
			s.clocks[i][g].put(c.Out[x], gap)
		}
	}
}

// inOrder lists the operations to put back as hard order allows.
func (s *spreading) inOrder() []int32 {
	list := algo.Identity(len(s.a.ops))
	algo.Sort32Func(list, func(i, j int32) int { return cmp.Compare(s.a.rank[s.a.ops[i]], s.a.rank[s.a.ops[j]]) })
	return list
}

// begins reports whether a block begins at a place of the line, or all ends there.
func (s *spreading) begins(p int, write []int32) bool {
	return p == len(s.line) || write[s.line[p]] >= 0 && s.a.demand[s.line[p]] < 0
}

// spare finds a gap between two where a block begins, and a write without an
// answer that nobody read and that may come there; op is -1 where there is none.
func (s *spreading) spare(x int32, from, to int, key, write []int32, avoid int32) (gap int, op int32) {
	for p := to; p >= from && p > to-near; p-- {
		if !s.begins(p, write) {
			continue
		}
		last := sort.SearchInts(s.starts, p+1) - 1
		for k := last; k >= 0 && k > last-near; k-- {
			if d := s.free[k]; key[d] == key[x] && write[d] != avoid {
				s.free, s.starts = slices.Delete(s.free, k, k+1), slices.Delete(s.starts, k, k+1)
				return p, d
			}
		}
	}
	return 0, -1
}

// move returns a line in which a write that nobody read stands at such a gap, and
// stood near before; nil where there is none.
func (s *spreading) move(x int32, from, to int, key, write []int32, avoid int32) []int32 {
	for p := to; p >= from && p > to-near; p-- {
		if !s.begins(p, write) {
			continue
		}
		for q := max(0, p-near); q < min(len(s.line), p+near); q++ {
			u := s.line[q]
			if s.begins(q, write) && s.begins(q+1, write) && key[u] == key[x] && write[u] != avoid && q != p && q+1 != p && s.mayMove(q, p) {
				line := slices.Delete(slices.Clone(s.line), q, q+1)
				if q < p {
					p--
				}
				return slices.Insert(line, p, u)
			}
		}
	}
	return nil
}

// mayMove reports whether hard order lets what stands at q stand before what stands
// at p.
func (s *spreading) mayMove(q, p int) bool {
	x := s.line[q]
	if q < p {
		return !slices.ContainsFunc(s.line[q+1:p], func(y int32) bool { return s.h.precedes(x, y) })
	}
	return !slices.ContainsFunc(s.line[p:q], func(y int32) bool { return s.h.precedes(y, x) })
}

// behind is the first gap behind those put back whose out is less.
func (b *spanned) behind(in int64) (gap int) {
	n, _ := slices.BinarySearch(b.back, in)
	return int(max(0, b.most.Below(n).Key))
}

func (b *spanned) put(out int64, gap int) {
	i, _ := slices.BinarySearch(b.back, out)
	b.most.Raise(i, algo.Entry{Key: int64(gap)})
}
