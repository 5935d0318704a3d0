package analysis

// This file works out, for the analysis watch, which changes must have happened, so that a watcher can be checked for
// missing one. Two kinds of writes make that difficult.
//
// A delete of a key that does not exist changes nothing and causes no event, yet it may return the store's current
// revision like any other delete. placeDeletes decides which deletes are real changes.
//
// A write may have been told no revision. If no watcher received it either, it can only be placed between its neighbors
// in real time. For example, a put that was called after revision 4 was acknowledged, and returned before revision 8
// was written, has a revision from 5 to 7. A watcher that went from 4 to 8 has missed it. unseenChanges finds such
// ranges, and checkUnseen applies them.

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// watchedKey is the changes of one key.
type watchedKey struct {
	ledger
	mayNotChange map[int]noChangeReason // by index in writes
	// firstPutWithoutRevision is the first put that did not fail and was told no revision, or nil.
	firstPutWithoutRevision *int
	tombstones              []int64 // the revisions of the known deletions; nil until deletedWithin needs them
}

// noChangeReason is why a write may have changed nothing, even if it was acknowledged.
type noChangeReason struct {
	// mayBeNoOp is set for a delete that does not say whether the key existed.
	mayBeNoOp bool
	revision  int64 // what such a delete returned, or noOffset
	// branchMayBeSkipped is set for a write in a branch of a transaction that may not have been taken.
	branchMayBeSkipped bool
}

// placeDeletes goes through the deletes that returned a revision but may have been no-ops, in the order of their
// revisions. A delete whose key is known to have been absent is dropped from the writes. Any other keeps its revision
// only if nothing else may have deleted the key first.
func (l *watchedKey) placeDeletes() {
	var deletes []int // indexes in l.writes
	for k, reason := range l.mayNotChange {
		if reason.mayBeNoOp && reason.revision != noOffset {
			deletes = append(deletes, k)
		}
	}
	if deletes == nil {
		return
	}
	algo.SortFunc(deletes, func(a, b int) int {
		return cmp.Or(cmp.Compare(l.writes[a].offset, l.writes[b].offset), a-b)
	})
	certain := slices.Clone(l.reads) // the changes that certainly happened at their revisions
	otherDelete := noIndex           // the first delete that did not fail and has no revision
	firstWritten := int64(endOffset) // the least revision of a certain write
	for k, write := range l.writes {
		switch {
		case write.offset != noOffset && !l.mayNotChange[k].mayBeNoOp:
			certain = append(certain, write)
			firstWritten = min(firstWritten, write.offset)
		case write.offset == noOffset && write.value == tombstone && otherDelete == noIndex &&
			l.h.Outcome(write.op) != history.Fail:
			otherDelete = write.op
		}
	}
	algo.SortStableFunc(certain, func(a, b observation) int { return cmp.Compare(a.offset, b.offset) })
	last := observation{offset: noOffset, value: tombstone} // the last change up to the current delete
	noOps := map[int]bool{}
	for _, k := range deletes {
		del := &l.writes[k]
		for ; len(certain) > 0 && certain[0].offset <= del.offset; certain = certain[1:] {
			last = certain[0]
		}
		if last.value == tombstone && last.offset < del.offset {
			noOps[k] = true
			continue
		}
		last = *del
		if l.mayExpire(del.op) || otherDelete != noIndex && !l.precedesFrom(del.op, otherDelete) ||
			l.hasOldData && del.offset < firstWritten {
			del.offset = noOffset
		}
	}
	l.dropWrites(noOps)
}

// dropWrites removes the writes with the given indexes, and renumbers mayNotChange to match.
func (l *watchedKey) dropWrites(drop map[int]bool) {
	writes := l.writes[:0]
	reasons := map[int]noChangeReason{}
	for k, write := range l.writes {
		if drop[k] {
			continue
		}
		if reason, ok := l.mayNotChange[k]; ok {
			reasons[len(writes)] = reason
		}
		writes = append(writes, write)
	}
	l.writes = writes
	l.mayNotChange = reasons
}

// mayBeWritten reports whether a write of value without a revision may have happened
// before op returned.
func (l *watchedKey) mayBeWritten(value history.Literal, op int) bool {
	// c.writes are indexes in l.writes, in the order of the calls.
	c := l.withoutOffset[value]
	return c != nil && !l.precedesFrom(op, l.writes[c.writes[0]].op)
}

// mayBeDeleted reports whether the key may have been deleted, at an unknown revision, before op returned.
func (l *watchedKey) mayBeDeleted(op int) bool {
	return l.mayExpire(op) || l.mayBeWritten(tombstone, op)
}

// mayBePut reports whether the key may have been put, at an unknown revision, before op returned.
func (l *watchedKey) mayBePut(op int) bool {
	return l.firstPutWithoutRevision != nil && !l.precedesFrom(op, *l.firstPutWithoutRevision)
}

// deletedWithin reports whether a deletion is known between two revisions, inclusive.
func (l *watchedKey) deletedWithin(from, to int64) bool {
	if l.tombstones == nil {
		for at, offset := range l.offsets {
			if l.evidence(at).value == tombstone {
				l.tombstones = append(l.tombstones, offset)
			}
		}
		l.tombstones = append(l.tombstones, endOffset) // so that the search always finds one
	}
	k, _ := slices.BinarySearch(l.tombstones, from)
	return l.tombstones[k] <= to
}

// changes are the changes of all keys in a keyRange, which is one key or all keys with a prefix. Each event is an
// observation together with its key.
type changes struct {
	known  []event        // those with a known revision, sorted by it
	unseen []unseenChange // sorted by from
}

// unseenChange is a change that must have happened, but that no watcher received.
type unseenChange struct {
	event
	from, to int64 // its revision is in this range, both ends included
	bounds   []int // the operations that show from and to
}

// changes returns the changes of the keys in r. Watchers of the same range share the result.
func (w *watches) changes(r keyRange) *changes {
	c := w.changesByRange[r]
	if c != nil {
		return c
	}
	// w.names are all keys, sorted
	first := sort.SearchStrings(w.names, r.key)
	keys := w.names[first:]
	keys = keys[:sort.Search(len(keys), func(k int) bool { return !r.has(keys[k]) })]
	w.budget.Check()
	c = new(changes)
	for _, key := range keys {
		l := w.keys[key]
		for at := range l.slots {
			c.known = algo.AppendDoubling(c.known, event{observation: l.evidence(at), key: key})
		}
	}
	algo.SortFunc(c.known, func(a, b event) int { return cmp.Compare(a.offset, b.offset) })
	c.unseen = w.unseenChanges(keys, c.known)
	w.changesByRange[r] = c
	return c
}

// unseenChanges places the writes to keys that have no revision among the known changes of those keys. It returns the
// writes that must have changed their key by some revision.
func (w *watches) unseenChanges(keys []string, known []event) (unseen []unseenChange) {
	type unplacedWrite struct {
		event
		noChangeReason
	}
	var writes []unplacedWrite
	var ops []int
	for _, key := range keys {
		l := w.keys[key]
		for k, m := range l.writes {
			if m.offset == noOffset && w.h.Outcome(m.op) != history.Fail && !l.mayNotChange[k].branchMayBeSkipped &&
				(m.value == tombstone || l.isUnreceived(m)) {
				writes = append(writes, unplacedWrite{
					event:          event{observation: m, key: key},
					noChangeReason: l.mayNotChange[k],
				})
				ops = append(ops, m.op)
			}
		}
	}
	if writes == nil {
		return nil
	}
	slots := make([]ledgerSlot, len(known))
	knownPutOf := map[int]int{} // by operation, the index in known of one of its puts
	for k, e := range known {
		l := &w.keys[e.key].ledger
		slots[k] = ledgerSlot{ledger: l, at: l.index(e.offset)}
		if e.value != tombstone { // the delete that was matched with a deletion may have been a no-op
			knownPutOf[slots[k].writer()] = k
		}
	}
	// As indexes in known: below[op] is the last change that existed when op was called, and above[op] the first
	// that was written after op returned.
	below, above := w.neighbors(ops, len(known), func(k int) ledgerSlot { return slots[k] })
	for _, write := range writes {
		u := unseenChange{event: write.event, from: 1, to: endOffset}
		if k, ok := below[write.op]; ok {
			u.from = known[k].offset + 1
			u.bounds = []int{known[k].op}
		}
		k, hasSibling := knownPutOf[write.op]
		if hasSibling { // all writes of a transaction have one revision
			u.from = known[k].offset
			u.to = known[k].offset
			u.bounds = []int{known[k].op}
		} else if k, ok := above[write.op]; ok {
			u.to = known[k].offset - 1
			u.bounds = append(u.bounds, known[k].op, slots[k].writer())
		}
		if !hasSibling && write.mayBeNoOp && write.revision != noOffset { // the key was gone at that revision
			u.from = write.revision
			u.to = write.revision
		}
		if u.to != endOffset && (write.value != tombstone || w.keys[write.key].isUnseenDeletion(&u, write.mayBeNoOp)) {
			unseen = append(unseen, u)
		}
	}
	algo.SortStableFunc(unseen, func(a, b unseenChange) int { return cmp.Compare(a.from, b.from) })
	return unseen
}

// isUnseenDeletion reports whether the delete u implies a deletion that no watcher received. A delete that may be a
// no-op only shows that the last put before it was deleted by then, so for that, the range of u is widened back to that
// put.
func (l *watchedKey) isUnseenDeletion(u *unseenChange, mayBeNoOp bool) bool {
	if mayBeNoOp {
		at := l.index(u.from) - 1
		if at < 0 || l.evidence(at).value == tombstone {
			return false
		}
		u.from = l.offsets[at] + 1
		u.bounds = append(u.bounds, l.evidence(at).op)
	}
	return !l.deletedWithin(u.from, u.to)
}

// checkUnseen reports the first unseen change whose whole range of revisions lies within the span. It returns true if
// there is none.
func (w *watches) checkUnseen(span recordedSpan) bool {
	all := w.changes(span.keyRange).unseen
	first := sort.Search(len(all), func(k int) bool { return all[k].from >= span.from })
	lastRevision := span.events[len(span.events)-1].offset
	for k := first; k < len(all) && all[k].from <= lastRevision; k++ {
		if u := all[k]; u.to <= span.to {
			what := fmt.Sprintf("%s, known from %s to lie before %s %d",
				w.show(u.event), w.where(u.op), w.offsetName(), u.to+1)
			// The arguments are the revision by which the change was due, its description, and the operations that
			// show it.
			w.reportMissing(span, u.to+1, what, append(slices.Clip(u.bounds), u.op)...)
			return false
		}
	}
	return true
}
