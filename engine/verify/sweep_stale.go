package verify

// This file adds the reads that may be stale to the sweep of single keys (sweep_keys.go). Such a read stays out of the
// sweep, and is only tested when it returns. By then the sweep has produced every state that a key can have had at the
// place of the read. The read cannot have seen a state from before a write that changed the key, if the level puts that
// write before the read. If no combination of the other states allows its result, there is no legal order.

import (
	"slices"

	"pinyon/internal/leveldef"
	"pinyon/internal/ondemand"
)

// versions has all the states that one key may have had so far.
type versions struct {
	// recent has the states that may come after all the returned writes which certainly changed the key.
	recent   []keyState
	outdated []outdatedValues // in the order of the returns
}

// outdatedValues are values that a key can have had only before a write changed it.
type outdatedValues struct {
	write  int32
	values []int32
}

// letReadsBeStale keeps the reads out of the window, in which they would be open from the start.
func (w *keySweep) letReadsBeStale() {
	w.versions = map[int32]*versions{}
	copy(w.wasOpened, w.view.Read)
}

func (w *keySweep) mayBeStale(op int32) bool { return w.versions != nil && w.isRead(op) }

// maySeeFarAhead returns a function that selects the reads which the level lets come after the last write, although they
// returned before its call. To test such a read, the sweep would have to open all the writes at once.
func (w *keySweep) maySeeFarAhead() func(op int32) bool {
	lastWrite := int32(-1)
	for _, op := range w.byCall {
		if !w.mayBeStale(op) {
			lastWrite = op
		}
	}
	return func(op int32) bool {
		return w.mayBeStale(op) && lastWrite >= 0 && leveldef.Before(w.view, op, lastWrite) &&
			!w.Timely(w.view, op, lastWrite)
	}
}

func (w *keySweep) versionsOf(key int32) *versions {
	if w.versions[key] == nil {
		w.versions[key] = &versions{recent: []keyState{{value: w.service.Initial(key)}}}
	}
	return w.versions[key]
}

// addVersion notes a state that a key has gained.
func (w *keySweep) addVersion(key int32, added keyState) {
	if w.versions != nil {
		past := w.versionsOf(key)
		past.recent, _ = w.withState(past.recent, added)
	}
}

// outdateVersions notes the return of a write that certainly changed a key.
func (w *keySweep) outdateVersions(key, write int32) {
	if w.versions == nil {
		return
	}
	past := w.versionsOf(key)
	outdated := outdatedValues{write: write}
	var recent []keyState
	for _, s := range past.recent {
		if isMember(s.touchedBy, write) {
			recent = append(recent, s)
		} else if !slices.Contains(outdated.values, s.value) {
			outdated.values = append(outdated.values, s.value)
		}
	}
	past.recent = recent
	past.outdated = append(past.outdated, outdated)
}

// visibleValues returns the values of a key that a read may have seen, the newer ones first.
func (w *keySweep) visibleValues(read, key int32) (values []int32) {
	add := func(value int32) {
		w.credit -= len(values)
		if !slices.Contains(values, value) {
			values = append(values, value)
		}
	}
	past := w.versionsOf(key)
	for _, s := range past.recent {
		add(s.value)
	}
	for _, old := range slices.Backward(past.outdated) {
		if w.OnConflict(w.view, old.write, read) || w.precedes(old.write, read) {
			continue
		}
		for _, value := range old.values {
			add(value)
		}
	}
	return values
}

// fitsNoVersions reports whether a read that has just returned is illegal with all the values that it may have seen.
func (w *keySweep) fitsNoVersions(read int32) bool {
	valuesOf := func(key int32) []int32 { return w.visibleValues(read, key) }
	stop := func(map[int32]int32, []ondemand.Change) bool { return false }
	return w.stepInAllCombinations(read, valuesOf, stop)
}
