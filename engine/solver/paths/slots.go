package paths

// Slots. The values of in and out are numbered, equal ones alike. An order of the
// operations is allowed exactly when each can be given a slot from its in to its out,
// both included, so that slots never fall along the order: take for each the greatest
// in up to it. Operations at one slot come in any order. This is all that strictness
// means here. For an element x let lo be the least out of all operations on it, and hi
// their greatest in. If lo < hi, x is in the container at every slot strictly between
// them, and at lo and hi it need not be. If lo >= hi all its operations fit on one
// slot. The ends of in and out are enough: what is free between two slots is free at
// both.

import (
	"slices"

	"pinyon/internal/algo"
)

// slots are the clock values that occur, numbered in order. x must come before y exactly when out of x is less than in
// of y.
type slots struct {
	in, out []int32
	end     int32 // beyond them all: where what is never taken leaves
}

// scale numbers the clock values of the bag.
func (b *bag) scale() *slots {
	if b.slots != nil {
		return b.slots
	}
	all := slices.Concat(b.in, b.out)
	algo.Sort64(all)
	all = slices.Compact(all)
	b.slots = &slots{in: rankIn(all, b.in), out: rankIn(all, b.out), end: int32(len(all))}
	return b.slots
}

// rankIn finds the numbers of values in a sorted list that holds them. The
// values of neighbours are near each other, so each search starts at the last.
func rankIn(sorted, values []int64) []int32 {
	ranks := make([]int32, len(values))
	at := 0
	for i, v := range values {
		at = algo.CountLess(sorted, at, v)
		ranks[i] = int32(at)
	}
	return ranks
}

// span is where the operations on one item may be.
type span struct {
	addIn, addOut   int32
	takeIn, takeOut int32 // end, end: never taken
	// lo is the least out of its operations and hi their greatest in. Where lo
	// < hi the item is in the container all the way between them; otherwise all
	// its operations fit on one slot.
	lo, hi int32
}

// field is a bag on slots, with what the disciplines have in common.
type field struct {
	bag *bag
	*slots
	span []span
	byLo []int32 // items that must be there somewhere (lo < hi), by lo
	free []int32 // by observation of emptiness: the slot chosen for it
}

// newField finds the spans, and slots for the observations of emptiness. An
// item that contradicts itself is a conflict of its own: it was never added,
// was seen or taken before it was added, or seen after it was taken.
func newField(b *bag) (*field, *conflict) {
	f := &field{bag: b, slots: b.scale(), span: make([]span, b.items())}
	for i := range f.span {
		s := &f.span[i]
		if b.add[i] < 0 || !f.measure(int32(i), s) {
			return nil, &conflict{items: []int32{int32(i)}}
		}
	}
	f.sortByLo()
	return f, f.vacancies()
}

// measure fills the span of an item; false where it contradicts itself.
func (f *field) measure(item int32, s *span) bool {
	s.addIn, s.addOut = f.slots.in[f.bag.add[item]], f.slots.out[f.bag.add[item]]
	s.takeIn, s.takeOut = f.end, f.end
	if t := f.bag.take[item]; t >= 0 {
		s.takeIn, s.takeOut = f.slots.in[t], f.slots.out[t]
	} else if f.bag.loose[item] {
		s.takeIn = f.slots.in[f.bag.spares[0]]
		if f.bag.by != nil {
			s.takeIn = f.slots.in[f.bag.spares[f.bag.by[item]]]
		}
	}
	s.lo, s.hi = min(s.addOut, s.takeOut), max(s.addIn, s.takeIn)
	for _, p := range f.bag.peeksOf(item) {
		if f.slots.out[p] < s.addIn || f.slots.in[p] > s.takeOut {
			return false
		}
		s.lo, s.hi = min(s.lo, f.slots.out[p]), max(s.hi, f.slots.in[p])
	}
	return s.takeOut >= s.addIn
}

func (f *field) sortByLo() {
	lo := make([]int32, len(f.span))
	needed := 0
	for i, s := range f.span {
		if lo[i] = f.end + 1; s.lo < s.hi {
			lo[i] = s.lo
			needed++
		}
	}
	f.byLo = ordered(lo, f.end+1)[:needed]
}

// peekSpan is where a peek of item may be: after the add. That it also comes
// before the take needs no bound, for whatever slot is good enough for the take
// is good enough for a peek that lasts longer.
func (f *field) peekSpan(peek, item int32) (in, out int32) {
	return max(f.slots.in[peek], f.span[item].addIn), f.slots.out[peek]
}

// ordered lists the indexes of keys by key, equal ones in their order. Keys
// lie from 0 to limit.
func ordered(keys []int32, limit int32) []int32 {
	return algo.GroupIndexes(int(limit)+1, keys).All
}
