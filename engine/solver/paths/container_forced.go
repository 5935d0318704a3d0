package paths

// This file finds the elements that pending removals must have taken, without a pass over the whole history for each.
//
// decideUnique learns of one such element from each conflict. Their number grows with the history, so that alone takes
// quadratic time. But a conflict among some of the elements is a conflict of all (shrink.go), and most conflicts are
// among elements that were added at about the same time. So they are looked for in windows of such elements first.
// In a stack, an element is also in conflict with the one below it, however old that is. One pass finds all of those.

import (
	"slices"

	"pinyon/engine/order"
	"pinyon/internal/algo"
)

const (
	// roundsBeforeWindows is how many conflicts are looked for in the whole history first. The windows together cost
	// about as much as these.
	roundsBeforeWindows = 8
	// firstWindow is the number of items in the narrowest windows, and windowGrowth the factor to the next width.
	firstWindow  = 100
	windowGrowth = 10
)

// forcedItems describes the items that pending removals must have taken.
type forcedItems struct {
	count   int
	reasons []int32 // the operations of their conflicts, as positions in the View
}

// add records a conflict that has only one suspect.
func (f *forcedItems) add(conflict *bag) {
	f.count++
	f.reasons = append(f.reasons, conflict.ops...)
}

// loosenOnTopOfTaken marks the items of a stack as loose that nobody took, but that must have been pushed on top of an
// item that was taken later. It adds them to forced, and leaves every verdict to the caller.
func (c *container) loosenOnTopOfTaken(b *bag, forced *forcedItems) {
	f, _ := newField(b) // a conflict with an observation of emptiness does not matter here
	if f == nil {
		return
	}
	// below has, by slot, a taken item that must be in the stack then, or -1.
	below := filled(int(f.end)+1, -1)
	from := int32(0) // the first slot that no item so far covers
	for _, item := range f.byLo {
		if b.take[item] < 0 {
			continue
		}
		for from = max(from, f.span[item].lo+1); from < f.span[item].hi; from++ {
			below[from] = item
		}
	}
	for _, suspect := range b.suspects() {
		items := []int32{suspect}
		slot := f.span[suspect].addIn
		for slot <= f.span[suspect].addOut && below[slot] >= 0 {
			items = append(items, below[slot])
			slot = f.span[below[slot]].hi
		}
		if slot > f.span[suspect].addOut && forced.count < len(b.spares) {
			forced.add(c.shrink(b, &conflict{items: items}))
			b.loose[suspect] = true
		}
	}
}

// loosenInWindows marks items of b as loose that are the only suspect of a conflict, and adds them to forced. It leaves
// every other conflict, and so every verdict, to the caller.
func (c *container) loosenInWindows(b *bag, forced *forcedItems) {
	if slices.Contains(b.add, -1) {
		return // an item that nobody added is a violation anyway
	}
	addedAt := algo.Map(b.add, func(op int32) int64 { return b.in[op] })
	items := algo.Identity(b.items())
	order.SortBy(items, addedAt)
	empties := slices.Clone(b.empties)
	order.SortBy(empties, b.in)
	emptyAt := algo.Map(empties, func(op int32) int64 { return b.in[op] })
	for width := firstWindow; 2*width < len(items); width *= windowGrowth {
		for start := 0; start < len(items); start += width {
			// Windows overlap a little, or neighbours on both sides of a border would never meet.
			window := items[start:min(start+width+width/8, len(items))]
			from := algo.CountLess(emptyAt, 0, addedAt[window[0]])
			to := algo.CountLess(emptyAt, from, addedAt[window[len(window)-1]])
			c.loosenAmong(b, window, empties[from:to], forced)
		}
	}
}

// loosenAmong is loosenInWindows for one window, which has these items and observations of emptiness.
func (c *container) loosenAmong(b *bag, items, empties []int32, forced *forcedItems) {
	isSuspect := func(item int32) bool { return !b.gone(item) }
	for forced.count < len(b.spares) && slices.ContainsFunc(items, isSuspect) {
		window := b.choose(items, empties, nil)
		_, bad := c.try(window)
		if bad == nil {
			return
		}
		small := c.shrink(window, bad)
		suspects := small.suspects()
		if len(suspects) != 1 {
			return
		}
		forced.add(small)
		add := small.ops[small.add[suspects[0]]] // b numbers operations as the View does
		at := slices.IndexFunc(items, func(item int32) bool { return b.add[item] == add })
		b.loose[items[at]] = true
	}
}
