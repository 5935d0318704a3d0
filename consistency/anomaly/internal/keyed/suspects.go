package keyed

// This file finds the keys that went wrong, among those that the refused call has read.

import (
	"slices"

	"pinyon/internal/algo"
)

// maxWrongKeys is the most keys whose story is told.
const maxWrongKeys = 4

// wrongKeys returns the keys that seem to have gone wrong for a refused entry. If older values of them make it legal,
// oldest is the point at which they had those values, and otherwise it is the entry itself.
func (t *Timeline) wrongKeys(refused int32) (keys []int32, oldest int32) {
	culprit := t.entries[refused]
	all := t.changesReadBy(refused)
	changes := all
	// The culprit need not have seen the last changes, and one of its keys may be wrong besides.
	const mostUnseen = 8
	for seen := refused; ; {
		if keys, oldest = t.missedKeys(culprit, seen, changes); keys != nil {
			return keys, oldest
		}
		if len(changes) == 0 || culprit.isListing() || len(all)-len(changes) == mostUnseen ||
			t.Precedes(t.entries[changes[0]].op, culprit.op) {
			break
		}
		seen = changes[0]
		changes = changes[1:]
	}
	// No single value shows which key is wrong, but one that a result has confirmed since its last change is unlikely
	// to be.
	for _, key := range slices.DeleteFunc(t.keysChangedBy(all), culprit.ignores) {
		if len(keys) < maxWrongKeys && len(t.unconfirmedChanges(refused, key)) > 0 {
			keys = append(keys, key)
		}
	}
	if keys == nil {
		keys = firstKeys(culprit.keys())
	}
	return keys, refused
}

// missedKeys returns keys whose older values make an entry legal, if its other keys are as they were at the point seen.
// changes are the entries to undo, the latest first, and oldest is the one that did it. The keys are nil if none does.
func (t *Timeline) missedKeys(culprit entry, seen int32, changes []int32) (keys []int32, oldest int32) {
	for i, point := range changes {
		changed := t.entries[point].changed
		// The culprit may have missed a change of one key, a whole call, or everything since that call.
		read := slices.DeleteFunc(slices.Clone(changed), culprit.ignores)
		candidates := algo.Map(read[:min(len(read), maxReadKeys)], func(key int32) []int32 { return []int32{key} })
		candidates = append(candidates, changed, t.keysChangedBy(changes[:i+1]))
		for _, missed := range slices.CompactFunc(candidates, slices.Equal) {
			if t.isLegal(replacing(t.valuesAt(seen), missed, t.valuesAt(point)), culprit.op) {
				return firstKeys(slices.DeleteFunc(slices.Clone(missed), culprit.ignores)), point
			}
		}
	}
	return nil, seen
}

// firstKeys returns the first few different keys of a list.
func firstKeys(keys []int32) (first []int32) {
	for _, key := range keys {
		if len(first) < maxWrongKeys && !slices.Contains(first, key) {
			first = append(first, key)
		}
	}
	return first
}

// changesReadBy returns the last entries before a given one that change a key which it has read, the latest first.
func (t *Timeline) changesReadBy(reader int32) []int32 {
	return t.changesBefore(reader, t.entries[reader])
}

// changesBefore returns the last entries before a point that change a key which e has read, the latest first.
func (t *Timeline) changesBefore(point int32, e entry) (changes []int32) {
	// Each of them takes a few steps of e to test, and a step of a listing costs as much as its keys.
	const mostChanges, leastChanges, mostListedKeys = 64, 8, 100_000
	count := mostChanges
	if e.isListing() {
		count = max(leastChanges, min(4*mostChanges, mostListedKeys/int(t.Service.KeyCount()+1)))
	}
	keys := e.read
	if e.readsAll {
		keys = algo.Identity(len(t.keys))
	}
	for _, key := range keys {
		earlier := before(t.record(key).changes, point)
		changes = append(changes, earlier[max(0, len(earlier)-count):]...)
	}
	changes = algo.SortedSet(changes)
	slices.Reverse(changes)
	return changes[:min(len(changes), count)]
}

// isFailure reports whether an entry is refused, also without the last changes that need not precede it.
func (t *Timeline) isFailure(point int32) bool {
	e := t.entries[point]
	if !e.isRefused || e.isListing() {
		return false
	}
	for _, change := range t.changesReadBy(point) {
		if t.Precedes(t.entries[change].op, e.op) {
			break
		}
		if t.isLegal(t.valuesAt(change), e.op) {
			return false
		}
	}
	return true
}

// keysChangedBy returns each key that some of the entries change, in their order.
func (t *Timeline) keysChangedBy(entries []int32) (keys []int32) {
	isListed := map[int32]bool{}
	for _, point := range entries {
		for _, key := range t.entries[point].changed {
			if !isListed[key] {
				isListed[key] = true
				keys = append(keys, key)
			}
		}
	}
	return keys
}

// unconfirmedChanges returns the entries before a point that have changed a key since it was last confirmed. A call
// that confirms a key sees it before its own change.
func (t *Timeline) unconfirmedChanges(point, key int32) []int32 {
	confirmation := t.lastConfirmation(point, key)
	changes := before(t.record(key).changes, point)
	return changes[len(before(changes, confirmation)):]
}
