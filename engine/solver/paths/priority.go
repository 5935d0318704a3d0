package paths

// Priority queue. From the greatest element down: each take and each peek must be at a
// slot that no greater element needs. Among the free slots the nearest to where the
// element must be anyway is chosen, so that the element stays longer only where greater
// ones hide it. O(n log n). Elements of one priority are left to the search.

import (
	"slices"

	"pinyon/internal/algo"
)

// solvePriority lays out the operations of a priority queue, from the greatest item to the least. Where greater items
// leave no slot for an operation on an item, they and the item exclude each other.
func solvePriority(f *field) (line []int32, bad *conflict) {
	byRank := ordered(f.bag.rank, slices.Max(append([]int32{0}, f.bag.rank...)))
	p := &prioritized{field: f, after: algo.Identity(int(f.end + 2)), before: algo.Identity(int(f.end + 2))}
	at := make([]int32, len(f.bag.peeks)) // the slot of each peek
	stays := make([]stay, len(f.span))
	for _, i := range slices.Backward(byRank) {
		f.bag.budget.Check()
		s := f.span[i]
		pivot := min(s.lo, s.hi)
		out := p.place(s.hi, s.takeOut, pivot)
		if out < 0 {
			return nil, p.hidden(i, s.hi, s.takeOut)
		}
		in := min(s.lo, out)
		for x := f.bag.peekFrom[i]; x < f.bag.peekFrom[i+1]; x++ {
			first, last := f.peekSpan(f.bag.peeks[x], i)
			if at[x] = p.place(first, last, pivot); at[x] < 0 {
				return nil, p.hidden(i, first, last)
			}
			in = min(in, at[x])
		}
		stays[i] = stay{in, out}
		p.cover(s.lo, s.hi)
	}
	return f.weave(p.line(byRank, stays, at), nil), nil
}

// stay is from the slot at which an item is added to the one at which it is
// taken.
type stay struct{ in, out int32 }

// prioritized knows which slots the items so far leave free, as two forests
// of links to the next free slot (Tarjan, 1975).
type prioritized struct {
	*field
	after, before []int32
}

// cover takes the slots between lo and hi, both left free.
func (p *prioritized) cover(lo, hi int32) {
	for x := algo.Root(p.after, min(lo+1, p.end)); x < hi; x = algo.Root(p.after, x) {
		p.after[x], p.before[x] = x+1, x-1
	}
}

// place finds a free slot from first to last: the first at or after pivot, or
// else the last before it; -1 where there is none.
func (p *prioritized) place(first, last, pivot int32) int32 {
	if at := algo.Root(p.after, max(first, pivot)); at <= last {
		return at
	}
	if at := algo.Root(p.before, min(last, pivot)); at >= first {
		return at
	}
	return -1
}

// hidden is the conflict of an item that greater ones hide from first to last.
func (p *prioritized) hidden(item, first, last int32) *conflict {
	greater := func(x int32) bool { return p.bag.rank[x] > p.bag.rank[item] }
	return &conflict{items: append(p.chain(first, last, greater), item)}
}

// The phases of a slot: what ends here, greatest first; what stays or comes
// and goes; what begins, least first.
const (
	ending = iota
	passing
	beginning
	phases
)

// line sorts the operations by slot, phase and item.
func (p *prioritized) line(byRank []int32, stays []stay, at []int32) []int32 {
	var ops, keys []int32
	put := func(op, slot int32, phase int32) {
		ops, keys = append(ops, op), append(keys, slot*phases+phase)
	}
	phase := func(s stay, slot int32) int32 {
		switch {
		case s.in == s.out || s.in < slot && slot < s.out:
			return passing
		case slot == s.in:
			return beginning
		}
		return ending
	}
	// item puts the operations on an item that are, or are not, of phase ending.
	item := func(i int32, end bool) {
		s := stays[i]
		if !end {
			put(p.bag.add[i], s.in, phase(s, s.in))
		}
		for x := p.bag.peekFrom[i]; x < p.bag.peekFrom[i+1]; x++ {
			if ph := phase(s, at[x]); (ph == ending) == end {
				put(p.bag.peeks[x], at[x], ph)
			}
		}
		if ph := phase(s, s.out); (ph == ending) == end {
			put(p.bag.exit(i), s.out, ph)
		}
	}
	for _, i := range slices.Backward(byRank) {
		item(i, true)
	}
	for _, i := range byRank {
		item(i, false)
	}
	for k, e := range p.bag.empties {
		put(e, p.free[k], passing)
	}
	return algo.Map(ordered(keys, (p.end+1)*phases), func(x int32) int32 { return ops[x] })
}
