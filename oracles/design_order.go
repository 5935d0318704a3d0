package oracles

// This file weakens the order of order_by to what holds for a store's design (design.go). In the strictest design, the
// numbers give the order by themselves. In the others, that depends on which writes were idle and on where the deletes
// took effect. Hard order then keeps what holds in any case, and an order.Numbering has the exact rule.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// writeEffects has the effects of the writes of a View, which several parts of an oracle ask about. Each column is
// indexed by operation.
type writeEffects struct {
	change  []history.Change
	removal []history.Removal
	stores  []history.Value
	// incidental is Effect.Incidental.
	incidental []bool
	// hasDelete says that the model calls some write a delete. All other writes then keep their keys.
	hasDelete bool
	// keepsByName marks the writes that keep their keys for that reason alone.
	keepsByName []bool
}

func effectsOfWrites(v *history.View) *writeEffects {
	w := &writeEffects{
		change:      make([]history.Change, v.N),
		removal:     make([]history.Removal, v.N),
		stores:      make([]history.Value, v.N),
		incidental:  make([]bool, v.N),
		keepsByName: make([]bool, v.N),
	}
	for op := range int32(v.N) {
		if v.Read[op] {
			continue
		}
		effect := v.Effect(op)
		w.change[op] = effect.Change
		w.removal[op] = effect.Removal
		w.stores[op] = effect.Stores
		w.incidental[op] = effect.Incidental
		w.hasDelete = w.hasDelete || isDelete(v, op, effect.Removal)
	}
	for op := range int32(v.N) {
		if w.hasDelete && !v.Read[op] && !isDelete(v, op, w.removal[op]) {
			w.keepsByName[op] = w.removal[op] == history.MayRemove || w.change[op] == history.MayChangeNothing
			w.removal[op] = history.Keeps
		}
	}
	return w
}

// numberedView is a history as one oracle sees it under one design.
type numberedView struct {
	*history.View
	design design
	scope
	ranked   []string // the hints whose integers are only ranks
	except   []string // the operations to which the store gives no number of their own, by their recorded names
	effects  func() *writeEffects
	realTime func() *order.Clock
	// mayBeIdle marks the writes that may have no number of their own. It is nil if there are none.
	mayBeIdle []bool
	// dependsOnChanges says that one of them does need a number if it changes the state.
	dependsOnChanges bool
}

// countsAsIdle reports whether the model or the oracle says that a write needs no number, whatever it changes.
func (n *numberedView) countsAsIdle(op int32) bool {
	return n.isExcepted(op) || n.Effect(op).Incidental
}

func (n *numberedView) isExcepted(op int32) bool { return slices.Contains(n.except, n.FName[n.F[op]]) }

// keyAndValue stands for the writes of one value to one key.
type keyAndValue struct {
	key   int32
	value history.Value
}

// dropRewrites takes the reads off the clock that are idle writes in all but name, such as a delete that found no key.
// If idle writes are unseen, their numbers may be higher than those of later reads.
func (n *numberedView) dropRewrites(c *order.Clock) {
	c.Out = slices.Clone(c.Out) // it may be the same column as In
	for op := range int32(n.N) {
		if n.Read[op] && triedToWrite(n.View, op) {
			c.In[op] = order.InNever
			c.Out[op] = order.OutNever
		}
	}
}

// findIdleWrites sets mayBeIdle. place has the place of each operation, as in order.Numbering. unique says that
// two writes that need a number never have the same place.
func (n *numberedView) findIdleWrites(place []int64, unique bool) {
	effects := n.effects()
	ownNumberFrom := history.Changes
	if n.design.putsCount {
		ownNumberFrom = history.Writes
	}
	mayBeIdle := make([]bool, n.N)
	for op := range mayBeIdle {
		mayBeIdle[op] = !n.Read[op] && effects.change[op] < ownNumberFrom
	}
	if slices.Contains(mayBeIdle, true) {
		n.unmarkEvidentChanges(place, unique, mayBeIdle)
	}
	for op := int32(0); n.except != nil && int(op) < n.N; op++ {
		mayBeIdle[op] = mayBeIdle[op] || !n.Read[op] && n.isExcepted(op)
	}
	if slices.Contains(mayBeIdle, true) {
		n.mayBeIdle = mayBeIdle
	}
}

// unmarkEvidentChanges unmarks the writes that store another value than the previous write of their key, unless a write
// without a place may have stored that value in between. The Numbering would find these changes too, but hard order is
// cheaper, explains better, and also holds at the levels that have no single order.
func (n *numberedView) unmarkEvidentChanges(place []int64, unique bool, mayBeIdle []bool) {
	stores := n.effects().stores
	// If numbers start again, they tell only within an epoch which write came before another.
	epochs := n.Key
	restarts := false
	if n.design.deletes == deletesRestart {
		if divided := n.epochs(); divided != nil {
			epochs = divided
			restarts = true
		}
	}
	var writes []int32
	unplaced := map[keyAndValue]bool{} // the value is Absent if it is not known
	// unnumbered has, of the unplaced writes that need no number, the first to be called.
	unnumbered := map[keyAndValue]int32{}
	mayBeMadeIdle := func(op int32) bool {
		return slices.ContainsFunc([]history.Value{stores[op], history.Absent}, func(value history.Value) bool {
			rival, exists := unnumbered[keyAndValue{n.Key[op], value}]
			return exists && !n.realTime().Precedes(op, rival)
		})
	}
	for op := range int32(n.N) {
		switch {
		case n.Read[op]:
		case restarts && n.effects().removal[op] != history.Keeps: // it lies between two epochs
		case n.Info[op] || place[op] == order.InNever || epochs[op] < 0 || n.isExcepted(op) || n.effects().incidental[op]:
			write := keyAndValue{n.Key[op], stores[op]}
			unplaced[write] = true
			first, exists := unnumbered[write]
			if (!n.Info[op] || n.needsNoPosition(op)) && (!exists || n.realTime().In[op] < n.realTime().In[first]) {
				unnumbered[write] = op
			}
		default:
			writes = append(writes, op)
		}
	}
	order.SortBy(writes, place)
	leavesNoRoom := n.denseRanges(writes, place, mayBeIdle)
	last := slices.Repeat([]int32{-1}, int(slices.Max(epochs))+1) // by epoch, its last write so far
	var evident []int32
	tied := make([]bool, n.N) // another write of its key has the same place
	for _, op := range writes {
		other := last[epochs[op]]
		last[epochs[op]] = op
		if other >= 0 && place[other] == place[op] {
			tied[other] = true
			tied[op] = true
			// One number stands for two states only if a write without a number has made the change.
			if unique && differ(stores[other], stores[op]) && !mayBeMadeIdle(op) && !mayBeMadeIdle(other) {
				mayBeIdle[other] = false
				mayBeIdle[op] = false
			}
			continue
		}
		if !mayBeIdle[op] || other < 0 || tied[other] && !unique || !differ(stores[other], stores[op]) {
			continue
		}
		hasRival := unplaced[keyAndValue{n.Key[op], stores[op]}] || unplaced[keyAndValue{n.Key[op], history.Absent}]
		if !hasRival || !restarts && leavesNoRoom(place[other], place[op]) {
			evident = append(evident, op)
		}
	}
	for _, op := range evident {
		// Of several writes with one place, any may be the one that made the change.
		mayBeIdle[op] = mayBeIdle[op] && tied[op]
	}
}

// differ reports whether two values are known and different.
func differ(a, b history.Value) bool { return a != b && a != history.Absent && b != history.Absent }

// denseRanges returns a function that reports whether every number after the place from, up to the place to, belongs to
// a write that certainly needed it. No other write can have changed anything there. That is known only of a counter of
// changes, like etcd's revision. writes are sorted by place.
func (n *numberedView) denseRanges(writes []int32, place []int64, mayBeIdle []bool) func(from, to int64) bool {
	var taken []int64
	for _, op := range writes {
		if n.design.putsCount && !n.design.hasBatches && !mayBeIdle[op] {
			taken = append(taken, place[op]/2)
		}
	}
	taken = slices.Compact(taken)
	return func(from, to int64) bool {
		first, _ := slices.BinarySearch(taken, from/2+1)
		end, _ := slices.BinarySearch(taken, to/2+1)
		return int64(end-first) == to/2-from/2
	}
}

// withIdleWritesAsReads returns the View in which every write that may be idle is a read. That is sound for any rule:
// the write keeps its place among the other numbers, and only loses its order against the reads of its own.
func (n *numberedView) withIdleWritesAsReads() *history.View {
	if n.mayBeIdle == nil {
		return n.View
	}
	seen := *n.View
	seen.Read = slices.Clone(n.Read)
	for op, idle := range n.mayBeIdle {
		seen.Read[op] = seen.Read[op] || idle && !n.Info[op]
	}
	return &seen
}

// weaken takes the clock of an order_by, which it may change, and reduces it to what holds for the design. If that
// drops anything, it adds the exact rule to r. allKeys says that the clock orders operations of different keys.
func (n *numberedView) weaken(c *order.Clock, p *places, allKeys, unique bool, r *order.Rules) {
	var epochs []int32
	if n.design.deletes == deletesRestart && !allKeys {
		epochs = n.epochs()
	}
	if epochs == nil && n.mayBeIdle == nil {
		return
	}
	numbering := order.Numbering{
		Place:               n.comparableByKey(n.View, c.In),
		MayBeIdle:           n.mayBeIdle,
		CountsAsIdle:        n.countsAsIdle,
		Unique:              unique,
		AllKeys:             allKeys,
		IdleWritesAreUnseen: n.design.idleWrites == idleUnseen,
		Restarts:            epochs != nil,
		Describe:            p.describe,
	}
	if numbering.Restarts && n.design.hasOneStart {
		numbering.CannotStart = keyNumbers{p, n.effects()}.cannotStart()
	}
	if numbering.Restarts {
		numbering.KeepsKey = algo.Map(n.effects().removal, func(r history.Removal) bool { return r == history.Keeps })
	}
	if n.dependsOnChanges || numbering.Restarts || numbering.IdleWritesAreUnseen { // otherwise hard order is exact
		r.Numberings = append(r.Numberings, numbering)
	}
	place := c.In
	c.In = slices.Clone(c.In)
	c.Out = slices.Clone(c.Out)
	if epochs != nil {
		n.limitToEpochs(c, epochs)
		n.putFirstEpochsFirst(place, epochs, r)
	}
	if n.mayBeIdle != nil {
		n.loosenIdleWrites(c, place, numbering, p.o.ties)
	}
	if n.mayBeIdle != nil && numbering.IdleWritesAreUnseen {
		n.loosenReads(c, numbering.Place)
	}
}

// loosenIdleWrites lets a write that may be idle come after the reads of its number. places are those that c
// had at first.
func (n *numberedView) loosenIdleWrites(c *order.Clock, places []int64, numbering order.Numbering, ties Ties) {
	mustFollow := n.cannotBeFirst(numbering)
	for op, place := range places {
		if !n.mayBeIdle[op] || place == order.InNever {
			continue
		}
		c.Out[op] = place | 1
		// Such a write is ordered just like a read. That hardly adds to hard order, but the strategies that sort by the
		// clock then find a legal order at once.
		if ties == WriteBeforeRead && !numbering.Restarts && !n.keyMoves(n.Key[op]) && mustFollow(int32(op)) {
			c.In[op] = place | 1
		}
	}
}

// cannotBeFirst returns a function that reports whether a write that may be idle certainly did not create its number.
// That is so if a read had reported the number before the write was called. If numbers are unique, it is also so if any
// other write had, or if another write certainly needed the number.
func (n *numberedView) cannotBeFirst(numbering order.Numbering) func(op int32) bool {
	groupOf := func(op int) logAndPosition {
		if numbering.AllKeys {
			return logAndPosition{0, numbering.Place[op] / 2}
		}
		return logAndPosition{n.Key[op], numbering.Place[op] / 2}
	}
	const certain = order.InNever
	knownSince := map[logAndPosition]int64{} // the first return of an operation that shows the number, or certain
	for op, idle := range n.mayBeIdle {
		if idle && numbering.Place[op] != order.InNever {
			knownSince[groupOf(op)] = order.OutNever
		}
	}
	realTime := realTimeOf(n.View)
	for op, place := range numbering.Place {
		if place == order.InNever || n.Info[op] || !n.Read[op] && !numbering.Unique {
			continue
		}
		group := groupOf(op)
		since, asked := knownSince[group]
		switch {
		case !asked:
		case n.Read[op] || n.mayBeIdle[op]:
			knownSince[group] = min(since, realTime.Out[op])
		default:
			knownSince[group] = certain
		}
	}
	return func(op int32) bool { return knownSince[groupOf(int(op))] < realTime.In[op] }
}

// loosenReads is for a store whose reads do not see idle writes. A read then precedes only the writes that certainly
// changed something, and what follows them. The number of such a write is evident, or some read reports it.
func (n *numberedView) loosenReads(c *order.Clock, place []int64) {
	groups := c.Within
	if groups == nil {
		groups = n.Key
	}
	changes := map[int32][]int64{} // by group, their numbers
	for op := range int32(n.N) {
		if c.In[op] != order.InNever && !n.Info[op] && !n.mayBeIdle[op] {
			changes[groups[op]] = append(changes[groups[op]], place[op]/2)
		}
	}
	for _, numbers := range changes {
		algo.Sort64(numbers)
	}
	for op := range int32(n.N) {
		if !n.Read[op] || place[op] == order.InNever {
			continue
		}
		numbers := changes[groups[op]]
		c.Out[op] = order.OutNever
		if next, _ := slices.BinarySearch(numbers, place[op]/2+1); next < len(numbers) {
			c.Out[op] = 2*numbers[next] - 1
		}
	}
}

// firstRemovals returns, by key, the first write to be called that may make its numbers start again, or -1. From then
// on, one number may name several writes.
func (n *numberedView) firstRemovals() []int32 {
	if n.design.deletes != deletesRestart {
		return slices.Repeat([]int32{-1}, len(n.KeyName))
	}
	return n.effects().firstRemovals(n.View, n.realTime())
}

// firstRemovals returns, by key, the first write of v to be called that may remove it, or -1.
func (w *writeEffects) firstRemovals(v *history.View, realTime *order.Clock) []int32 {
	first := slices.Repeat([]int32{-1}, len(v.KeyName))
	for op, removal := range w.removal {
		other := first[v.Key[op]]
		if !v.Read[op] && removal != history.Keeps && (other < 0 || realTime.In[op] < realTime.In[other]) {
			first[v.Key[op]] = int32(op)
		}
	}
	return first
}

// epochs divides the operations of each key at the writes that may have removed it, and returns the number of each
// operation's part, its epoch. The first epoch of a key has the key's own number. An operation that may remove the key,
// or overlaps one that may, is in no epoch, and gets -1. The result is nil if nothing may have removed a key.
func (n *numberedView) epochs() []int32 {
	removal := n.effects().removal
	realTime := realTimeOf(n.View)
	epochs := make([]int32, n.N)
	firstLaterEpoch := len(n.KeyName)
	for key, ops := range n.Keys() {
		var calls, returns []int64 // of the removals
		for _, op := range ops {
			if !n.Read[op] && removal[op] != history.Keeps {
				calls = append(calls, realTime.In[op])
				returns = append(returns, realTime.Out[op])
			}
		}
		algo.Sort64(calls)
		algo.Sort64(returns)
		for _, op := range ops {
			ended, _ := slices.BinarySearch(returns, realTime.In[op])
			begun, _ := slices.BinarySearch(calls, min(realTime.Out[op], order.OutNever-1)+1)
			switch {
			case ended != begun:
				epochs[op] = -1
			case ended == 0:
				epochs[op] = int32(key)
			default:
				epochs[op] = int32(firstLaterEpoch + ended - 1)
			}
		}
		firstLaterEpoch += len(calls)
	}
	if firstLaterEpoch == len(n.KeyName) {
		return nil
	}
	return epochs
}

// limitToEpochs makes the clock compare only the operations of one epoch. A stale read may report a number from an
// earlier epoch, so after the first epoch, nothing is put before a read.
func (n *numberedView) limitToEpochs(c *order.Clock, epochs []int32) {
	c.Within = epochs
	for op, epoch := range epochs {
		if n.Read[op] && epoch != n.Key[op] {
			c.In[op] = order.InNever
		}
	}
}

// putFirstEpochsFirst keeps a numbered write that comes after the first epoch of its key from explaining a result of
// that epoch. The numbers cannot do so, since they may start again, and a level such as sequential has no real time.
func (n *numberedView) putFirstEpochsFirst(place []int64, epochs []int32, r *order.Rules) {
	isNumbered := func(op int32) bool { return !n.Info[op] && place[op] != order.InNever }
	span := order.Span{
		From:   func(op int32) bool { return isNumbered(op) && epochs[op] == n.Key[op] },
		To:     func(op int32) bool { return isNumbered(op) && epochs[op] != n.Key[op] && !n.Read[op] },
		Within: n.Key,
	}
	for _, source := range order.RealTime(n.View, span) {
		r.AddHard(order.RealTimeName, source.Relation)
	}
}

// forUnique returns the View on which unique can be tested: every write in it has a number of its own, and each epoch
// is a key.
func (n *numberedView) forUnique() *history.View {
	v := n.withIdleWritesAsReads()
	if n.design.deletes != deletesRestart || n.allKeys {
		return v
	}
	epochs := n.epochs()
	if epochs == nil {
		return v
	}
	byEpoch := *v
	byEpoch.Hints = v.Hints.Without(func(op int32) bool { return epochs[op] < 0 })
	byEpoch.Key = algo.Map(epochs, func(epoch int32) int32 { return max(epoch, 0) })
	byEpoch.KeyName = make([]string, slices.Max(byEpoch.Key)+1)
	return &byEpoch
}
