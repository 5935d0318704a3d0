package lag

// This file orders the writes so that no read lags by more than a limit. It takes the constraints
// of sources.go, and returns an Order for decide.go. The choice is greedy.
//
// Suppose that each read has one possible source. Among the unplaced writes, w may come first if no
// other must precede it: no other, and no reader of another, ends before w begins. The readers of w
// then miss all the other unplaced writes that returned before they were called, and the reader
// that was called last misses the most. Both facts depend only on which writes are unplaced, and
// get better as fewer are. So a write that may come first within the limit can be moved to the
// front of any order that keeps the limit, and a greedy choice is never wrong (as in Lawler,
// "Optimal sequencing of a single machine subject to precedence constraints", 1973). The same holds
// for a write together with the compare-and-sets that must directly follow it.
//
// For example, put(1) and put(2) overlap, and a get that is called after both returns 1. Placing
// put(1) first makes the get miss one write. With a limit of 0, the choice therefore falls on
// put(2).
//
// To find the least limit, start below it. Whenever no write may come first, raise the limit just
// enough for one. Each choice costs O(log n) for each write in flight.

import (
	"math"
	"slices"
	"sort"
	"time"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/internal/turn"
	"pinyon/internal/algo"
)

// unplacedWrites are the completed writes that are not yet in an order. Only completed writes can
// be missed.
type unplacedWrites struct {
	key *Key
	// byEnd has them in the order of their ends.
	byEnd algo.Ring
	// ends has the end of each of Key.completedUpdates.
	ends []int64
	// rank has, by operation, its index in Key.completedUpdates.
	rank []int32
	// removed is a Fenwick tree that counts the placed writes by rank. Below(n) is the count for the ranks below
	// n.
	removed algo.Sums
}

func (k *Key) newUnplaced() *unplacedWrites {
	return &unplacedWrites{
		key:     k,
		byEnd:   algo.NewRing(k.view.N, k.completedUpdates),
		ends:    algo.Map(k.completedUpdates, func(w int32) int64 { return k.end[w] }),
		rank:    order.Places(k.completedUpdates, k.view.N),
		removed: make(algo.Sums, len(k.completedUpdates)),
	}
}

func (u *unplacedWrites) remove(w int32) {
	if !u.key.view.Info[w] {
		u.byEnd.Remove(w)
		u.removed.Add(int(u.rank[w]), 1)
	}
}

func (u *unplacedWrites) restore(w int32) {
	if !u.key.view.Info[w] {
		u.byEnd.Restore(w)
		u.removed.Add(int(u.rank[w]), -1)
	}
}

// lagOf returns the lag of the read r if it comes before all unplaced writes. If r is -1, the lag
// is zero.
func (u *unplacedWrites) lagOf(r int32) history.Lag {
	w := u.byEnd.First()
	if r < 0 || w == u.byEnd.End || u.key.end[w] >= u.key.begin[r] {
		return history.Lag{}
	}
	// n writes, placed or not, ended before r began. The rank of w is only where the search starts. timeBetween is
	// the time from the return of w to the call of r, less the clock error.
	n := algo.CountLess(u.ends, int(u.rank[w]), u.key.begin[r])
	return history.Lag{Time: time.Duration(u.key.timeBetween(w, r)), Versions: int64(n) - int64(u.removed.Below(n))}
}

// writeOrder is an order of the writes under construction.
type writeOrder struct {
	*sources
	unplaced *unplacedWrites
	// byBegin has the unplaced writes, sorted by begin, except for those that must come right after
	// their source.
	byBegin algo.Ring
	// byDeadline has all unplaced writes, sorted by the end of their firstToEnd.
	byDeadline algo.Ring
	isPlaced   []bool
	// placed has the writes so far, in order.
	placed []int32
	limit  history.Lag
}

// arrange orders the writes so that no read with a source lags by more than limit. With mayRaise,
// it raises the limit where it must. If complete is false, a has the order so far, and no write can
// come next.
func (s *sources) arrange(b budget.Budget, limit history.Lag, mayRaise bool) (a *writeOrder, complete bool) {
	deadline := make([]int64, s.key.view.N)
	byDeadline := slices.Clone(s.writes)
	for _, w := range byDeadline {
		deadline[w] = s.key.end[s.firstToEnd[w]]
	}
	order.SortBy(byDeadline, deadline)
	// A write without a source starts a chain. Any other is placed right after its source.
	heads := slices.DeleteFunc(slices.Clone(s.writes), func(w int32) bool { return s.sourceOf[w] != unknownSource })
	a = &writeOrder{
		sources:    s,
		unplaced:   s.key.newUnplaced(),
		byBegin:    algo.NewRing(s.key.view.N, heads),
		byDeadline: algo.NewRing(s.key.view.N, byDeadline),
		isPlaced:   make([]bool, s.key.view.N),
		limit:      limit,
	}
	// The compare-and-sets that build on the initial value have to come first.
	lag, ok := a.placeChain(s.first)
	if !ok || lag.Exceeds(limit) && !mayRaise {
		return a, false
	}
	if lag.Exceeds(limit) {
		a.raiseLimit(lag)
	}
	for len(a.placed) < len(s.writes) {
		b.Check()
		least, moved := a.placeNext(&b)
		if !moved && (least == nil || !mayRaise) {
			return a, false
		} else if !moved {
			a.raiseLimit(*least)
		}
	}
	return a, true
}

// raiseLimit lifts the limit to a lag: in time if the limit has a time, and otherwise in versions.
func (a *writeOrder) raiseLimit(lag history.Lag) {
	if a.limit.Time >= 0 {
		a.limit.Time = lag.Time
	} else {
		a.limit.Versions = lag.Versions
	}
}

// readyWrites yields each write that real time allows to come next.
func (a *writeOrder) readyWrites(yield func(w int32) bool) {
	deadline := a.key.end[a.firstToEnd[a.byDeadline.First()]]
	for w := a.byBegin.First(); w != a.byBegin.End && a.key.begin[w] <= deadline && yield(w); {
		w = a.byBegin.Next(w)
	}
}

// placeNext places the first write that can come next within the limit, and reports whether there is one. If not,
// least is the smallest lag that some write would cause, or nil if none can come next at all. Lags are compared in
// time if the limit has a time, and otherwise in versions.
func (a *writeOrder) placeNext(b *budget.Budget) (least *history.Lag, moved bool) {
	from := len(a.placed)
	tried := 0
	for w := range a.readyWrites {
		lag, ok := a.placeChain(w)
		tried += 1 + len(a.placed) - from
		moved = ok && !lag.Exceeds(a.limit)
		if moved {
			a.byBegin.Remove(w)
			break
		}
		a.unplaceFrom(from)
		if ok && (least == nil || lagIsLess(lag, *least, a.limit)) {
			least = new(lag)
		}
	}
	const itemsPerWrite = 8 // to place a write and take it back costs as much as a look at so many items
	turn.AfterScan(b, itemsPerWrite*tried)
	return least, moved
}

// placeChain places w, and then the compare-and-sets that must come right after it. It returns the
// greatest lag of their readers. ok is false if one of them must follow a write that is still
// unplaced. The caller then has to undo the placements.
func (a *writeOrder) placeChain(w int32) (lag history.Lag, ok bool) {
	isUnplaced := func(x int32) bool { return x >= 0 && !a.isPlaced[x] }
	for ; w >= 0; w = a.next[w] {
		if isUnplaced(a.afterInSession[w]) || isUnplaced(a.afterInHints[w]) {
			return lag, false
		}
		a.placed = append(a.placed, w)
		a.isPlaced[w] = true
		a.byDeadline.Remove(w)
		a.unplaced.remove(w)
		if other := a.byDeadline.First(); other != a.byDeadline.End && a.key.end[a.firstToEnd[other]] < a.key.begin[w] {
			return lag, false
		}
		lag = maxLag(lag, a.unplaced.lagOf(a.lastReader[w]))
	}
	return lag, true
}

// unplaceFrom undoes all placements but the first n.
func (a *writeOrder) unplaceFrom(n int) {
	for _, w := range slices.Backward(a.placed[n:]) {
		a.isPlaced[w] = false
		a.byDeadline.Restore(w)
		a.unplaced.restore(w)
	}
	a.placed = a.placed[:n]
}

// Order is an order of a key's operations. It rests on what the model says of values, and on one
// clock of hints, so the caller must still check it.
type Order struct {
	// Witness has the operations, in order.
	Witness []int32
	// Lag has the greatest lag of any read in time, and the greatest in versions.
	Lag history.Lag
}

// withReads completes the order of the writes by putting each read right after its source. A read
// without a source goes as late as real time allows, and from there back to a version that it may
// have seen. If some read has no such version, the Witness is nil. late lists those reads, and also
// the reads whose lag exceeds the limit.
func (a *writeOrder) withReads(b budget.Budget) (o Order, late []int32) {
	versions := append([]int32{initialSource}, a.placed...)
	// slot is, by operation, the index in versions of the version that it writes or reads.
	// latest[i] is the latest begin among the first i writes.
	slot := make([]int32, a.key.view.N)
	latest := slices.Repeat([]int64{math.MinInt64}, len(versions))
	for i, w := range a.placed {
		slot[w] = int32(i + 1)
		latest[i+1] = max(latest[i], a.key.begin[w])
	}
	for _, r := range a.reads {
		if w := a.sourceOf[r]; w >= 0 {
			slot[r] = slot[w]
		} else if w == unknownSource {
			b.Check()
			i := sort.Search(len(versions), func(i int) bool { return latest[i] > a.key.end[r] }) - 1
			latestVersion := i
			// accepts reports whether r can get its result right after that write.
			for i >= 0 && !a.key.accepts(r, versions[i]) {
				i--
			}
			turn.AfterScan(&b, latestVersion-i)
			slot[r] = int32(i)
			if i < 0 {
				late = append(late, r)
			}
		}
	}
	complete := late == nil
	// These are the reads of each version.
	readers := algo.Group(len(versions), a.reads, func(r int32) int32 { return slot[r] })
	unplaced := a.key.newUnplaced()
	o.Witness = make([]int32, 0, len(a.placed)+len(a.reads))
	for i, w := range versions {
		if w >= 0 {
			o.Witness = append(o.Witness, w)
			unplaced.remove(w)
		}
		for _, r := range readers.Of(int32(i)) {
			lag := unplaced.lagOf(r)
			o.Witness = append(o.Witness, r)
			o.Lag = maxLag(o.Lag, lag)
			if lag.Exceeds(a.limit) {
				late = append(late, r)
			}
		}
	}
	if !complete {
		return Order{}, late
	}
	return o, late
}
