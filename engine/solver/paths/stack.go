package paths

// Stack. The elements with lo >= hi (slots.go) are set aside; each fits between any two
// others. Where no element must be there, the history splits. A stretch that does not
// split has one element at its bottom throughout. It can be any element that can be
// pushed at the start of the stretch, taken at its end, and seen by each of its peeks
// where nothing else must be there: if the rest has an order, put it around that, its
// peeks at slots where the rest is empty. Without that clause on peeks the rule is
// wrong. A tree counts, by slot, the elements that must be there; each is taken out
// once. O(n log n), but for the elements that are tried as bottom and refused.

import (
	"slices"

	"pinyon/internal/algo"
)

// solveStack lays out the operations of a stack. What is left of a stretch without its bottom is solved in the same
// way; where no item is fit for the bottom, the items of the stretch exclude each other. Only items that are pushed
// over the start of the stretch are tried, and with few clients these are few.
func solveStack(f *field) (line []int32, bad *conflict) {
	s := newStacked(f)
	root := level{item: -1, beyond: len(f.byLo)}
	for k, e := range f.bag.empties {
		s.seen = append(s.seen, sight{f.free[k], e})
	}
	slices.SortStableFunc(s.seen, bySlot)
	s.levels = append(s.levels, root)
	for len(s.levels) > 0 {
		f.bag.budget.Check()
		top := &s.levels[len(s.levels)-1]
		next := s.next(top)
		lo := f.end + 1
		if next < top.beyond {
			lo = f.span[f.byLo[next]].lo
		}
		for ; top.seen < len(s.seen) && s.seen[top.seen].slot <= lo; top.seen++ {
			line = append(line, s.seen[top.seen].op)
		}
		if next == top.beyond {
			line = s.leave(line)
			continue
		}
		hi, beyond := s.stretch(next)
		top.from = beyond
		v := s.bottom(next, beyond, lo, hi)
		if v < 0 {
			return nil, s.conflict(next, beyond)
		}
		line = append(line, f.bag.add[f.byLo[v]])
		s.enter(v, next, beyond)
	}
	return f.weave(line, s.blocks()), nil
}

// sight is an operation that sees a level: a peek at its bottom, or of nothing
// at all.
type sight struct{ slot, op int32 }

func bySlot(a, b sight) int { return int(a.slot - b.slot) }

// level is a stretch whose bottom is placed: the items byLo[from:beyond] that
// are left lie above it.
type level struct {
	item         int32 // -1: nothing lies below
	from, beyond int
	base, seen   int // its sights begin at stacked.seen[base]; those up to seen are placed
}

// stacked is the state of solveStack. Positions are the ends of ranges and the
// gaps between them, in order: end k is position 2k+1.
type stacked struct {
	*field
	ends     []int32 // the slots at which ranges begin or end
	position []int32 // by slot
	firstOf  []int32 // by end: the first item whose lo is there or later
	counts   *counts // by position: how many of the items left must be there
	items    *candidates
	levels   []level
	seen     []sight
}

func newStacked(f *field) *stacked {
	s := &stacked{field: f, position: make([]int32, f.end+2), ends: make([]int32, 0, 2*len(f.byLo))}
	for _, i := range f.byLo {
		s.position[f.span[i].lo], s.position[f.span[i].hi] = 1, 1
	}
	for slot, isEnd := range s.position {
		s.position[slot] = 2*int32(len(s.ends)) + isEnd
		if isEnd == 1 {
			s.ends = append(s.ends, int32(slot))
		}
	}
	start := make([]int32, 2*len(s.ends)+2)
	s.firstOf = make([]int32, len(s.ends))
	next := 0
	for k, slot := range s.ends {
		for next < len(f.byLo) && f.span[f.byLo[next]].lo < slot {
			next++
		}
		s.firstOf[k] = int32(next)
	}
	for _, i := range f.byLo {
		start[s.position[f.span[i].lo]+1]++
		start[s.position[f.span[i].hi]]--
	}
	for k := 1; k < len(start); k++ {
		start[k] += start[k-1]
	}
	s.counts = newCounts(start)
	s.items = newCandidates(len(f.byLo), func(i int) (int32, int32) {
		return f.span[f.byLo[i]].addIn, f.span[f.byLo[i]].takeOut
	})
	return s
}

// next is the first item left of a level from its from on.
func (s *stacked) next(l *level) int {
	at := s.items.find(l.from, l.beyond, noneLeft-1, 0, func(int) bool { return true })
	if at < 0 {
		return l.beyond
	}
	return at
}

// stretch returns where the stretch that begins with item next ends, and the
// first item beyond it.
func (s *stacked) stretch(next int) (hi int32, beyond int) {
	at := s.counts.first(int(s.position[s.span[s.byLo[next]].lo])+1, 0)
	end := at / 2 // ranges end at ends, which have odd positions
	return s.ends[end], int(s.firstOf[end])
}

// bottom finds an item that can lie below all others of the stretch.
func (s *stacked) bottom(first, beyond int, lo, hi int32) int {
	return s.items.find(first, beyond, lo, hi, func(i int) bool {
		item := s.byLo[i]
		return algo.All(s.bag.peeksOf(item), func(p int32) bool { return s.alone(item, p) })
	})
}

// alone reports whether a peek of item can be at a slot where no other item
// must be: one that nothing must cover, or only the item itself.
func (s *stacked) alone(item, peek int32) bool {
	in, out := s.peekSpan(peek, item)
	first, last := int(s.position[in]), int(s.position[out])
	if s.counts.first(first, 0) <= last {
		return true
	}
	lo, hi := int(s.position[s.span[item].lo]), int(s.position[s.span[item].hi])
	return s.counts.first(max(first, lo+1), 1) <= min(last, hi-1)
}

// enter puts item v of the stretch below the rest of it.
func (s *stacked) enter(v, first, beyond int) {
	item := s.byLo[v]
	s.items.remove(v)
	s.counts.add(int(s.position[s.span[item].lo])+1, int(s.position[s.span[item].hi])-1, -1)
	base := len(s.seen)
	for _, p := range s.bag.peeksOf(item) {
		slot, _ := s.peekSpan(p, item)
		if at := s.counts.first(int(s.position[slot]), 0); at != int(s.position[slot]) {
			slot = s.ends[at/2]
		}
		s.seen = append(s.seen, sight{slot, p})
	}
	slices.SortStableFunc(s.seen[base:], bySlot)
	s.levels = append(s.levels, level{item: item, from: first, beyond: beyond, base: base, seen: base})
}

// leave takes the bottom of the top level out.
func (s *stacked) leave(line []int32) []int32 {
	top := s.levels[len(s.levels)-1]
	s.levels, s.seen = s.levels[:len(s.levels)-1], s.seen[:top.base]
	if top.item >= 0 {
		line = append(line, s.bag.exit(top.item))
	}
	return line
}

// conflict are the items left of a stretch.
func (s *stacked) conflict(first, beyond int) *conflict {
	c := &conflict{}
	for i := first; i < beyond; i++ {
		if s.items.left(i) {
			c.items = append(c.items, s.byLo[i])
		}
	}
	return c
}

// blocks are the items whose operations fit on one slot.
func (s *stacked) blocks() (blocks []block) {
	blocks = make([]block, 0, len(s.span)-len(s.byLo))
	for i, sp := range s.span {
		if sp.lo >= sp.hi {
			blocks = append(blocks, block{slot: sp.hi, item: int32(i)})
		}
	}
	return blocks
}
