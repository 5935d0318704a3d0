package leveldef

// This file defines what "the key of a read" means if an object consists of several keys (View.KeysOf). A completed write
// is overdue only for the reads of a key that it may change, and a bound in versions holds for each key of a read.

import (
	"slices"

	"pinyon/engine/history"
)

// CountedKeys returns the keys within its object on which an operation counts towards a bound in versions. If the level
// counts the writes of all keys together, that is the one key 0.
func (d Definition) CountedKeys(v *history.View, op int32) []int32 {
	if d.MissingAll || d.LogVersions > 0 {
		return allKeysAsOne
	}
	return v.KeysOf(op)
}

var allKeysAsOne = []int32{0}

// CountsOn reports whether key is among the CountedKeys of op.
func (d Definition) CountsOn(v *history.View, op, key int32) bool {
	_, isFound := slices.BinarySearch(d.CountedKeys(v, op), key)
	return isFound
}

// VersionsBehind returns how far a read lags if it misses these writes, which is the most that it misses of one key.
func (d Definition) VersionsBehind(v *history.View, read int32, missed []int32) (most int) {
	if !v.JoinsKeys() {
		return len(missed)
	}
	counts := map[int32]int{}
	for _, write := range missed {
		for _, key := range d.CountedKeys(v, write) {
			if d.CountsOn(v, read, key) {
				counts[key]++
				most = max(most, counts[key])
			}
		}
	}
	return most
}

// concerns reports whether real time can put a write before a read of the same object. A pending write that has expired
// concerns every read.
func concerns(v *history.View, write, read int32) bool {
	return !v.JoinsKeys() || v.Info[write] || slices.ContainsFunc(v.KeysOf(write), func(key int32) bool {
		_, isRead := slices.BinarySearch(v.KeysOf(read), key)
		return isRead
	})
}
