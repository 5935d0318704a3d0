package oracles

// This file tests whether a store resets the version of a key when the key is deleted. A version that goes back is also
// what a store shows that has lost writes. The two differ in whether a delete can have come just before.

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/order"
)

// versionsSurviveDeletes is the assumption that a key's version, in the named hint, goes on growing after a delete.
// In etcd, an absent key has version 0, and the next put has version 1 again. A client of PostgreSQL, MongoDB or NATS
// has no number to report for a deleted key, and may well report 0 as for a key that never existed.
func versionsSurviveDeletes(hint string) order.Assumption {
	test := func(v *history.View) *order.Breach {
		restarts := findRestarts(v, v.Hints[hint])
		if len(restarts) == 0 {
			return nil
		}
		effects := effectsOf(v)
		if !slices.Contains(effects, deletes) && !slices.Contains(effects, alters) ||
			reportsVersionsOfAbsentKeys(v, v.Hints[hint]) {
			return nil
		}
		found, affected := explainRestarts(v, v.Hints[hint], effects, restarts)
		if found == nil {
			return nil
		}
		lower, _ := v.Hints[hint].Text(found.op)
		higher, _ := v.Hints[hint].Text(found.earlier)
		breach := &order.Breach{
			Evidence: fmt.Sprintf("after a delete, %%s has %s %s, although %%s already had %s", hint, lower, higher),
			Ops:      []int32{found.op, found.earlier},
			Keys:     affected,
			Remedy:   "Record a number that keeps growing after a delete, and none for a read of an absent key.",
		}
		if found.op == found.earlier {
			breach.Evidence = fmt.Sprintf("%%s deletes its key and has %s %s, as a key that never existed", hint, lower)
			breach.Ops = breach.Ops[:1]
		}
		return breach
	}
	return order.Assumption{Text: "Deleting a key does not reset its " + hint + ".", Test: test}
}

// restart is an operation with the version of a new key, although an earlier operation showed that the key was not new.
// A delete that reports version 0 needs no such operation, and is then its own earlier one.
type restart struct{ op, earlier int32 }

// explainRestarts returns a restart that a delete explains, or nil, and says by key whether deletes make its hints
// unusable. One such restart shows how the store works, so it affects every key that may have been deleted while it
// existed. But a key keeps its hints if a write went back without a delete, since they then reveal a bug.
func explainRestarts(v *history.View, hint *history.Column, effects []effect, restarts []restart) (*restart, []bool) {
	times := newTimeline(v)
	keys := make([]*deletedKey, len(v.KeyName))
	affected := make([]bool, len(v.KeyName))
	defaults := defaultValues(v, hint)
	opsByKey := v.Keys()
	for key, ops := range opsByKey {
		keys[key] = newDeletedKey(v, hint, effects, times, ops)
		affected[key] = keys[key] != nil
	}
	var explained, doubtful []restart
	for _, r := range restarts {
		if version, _ := versionOf(hint, r.op); version <= 0 && effects[r.op] == deletes {
			// A client may clear a key before it begins. Version 0 then puts that delete where it belongs.
			if keys[v.Key[r.op]] == nil && r.op == r.earlier &&
				!slices.ContainsFunc(opsByKey[v.Key[r.op]], func(op int32) bool { return times.before(op, r.op) }) {
				continue
			}
			explained = append(explained, r)
			affected[v.Key[r.op]] = true
		} else if r.op != r.earlier {
			doubtful = append(doubtful, r)
		}
	}
	for _, r := range doubtful {
		key := keys[v.Key[r.op]]
		if key == nil || !key.confirm(&r) {
			continue
		}
		// Of two concurrent writes with one version, either may be the one that followed the delete.
		swappable := key.version(r.op) == key.version(r.earlier) && !times.before(r.earlier, r.op)
		switch {
		case key.mayFollowDelete(r.op, defaults) || swappable && key.mayFollowDelete(r.earlier, defaults):
			explained = append(explained, r)
		case !v.Read[r.op] && !key.mayRepeatValue(r.op): // a read may just be stale, which some levels allow
			affected[v.Key[r.op]] = false
		}
	}
	at := slices.IndexFunc(explained, func(r restart) bool { return affected[v.Key[r.op]] })
	if at < 0 {
		return nil, nil
	}
	return &explained[at], affected
}

// defaultValues returns what a read of an absent key may return: null, and each value that a read returned with
// version 0 before any write of it to that key was called.
func defaultValues(v *history.View, hint *history.Column) map[history.Value]bool {
	defaults := map[history.Value]bool{history.Null: true}
	for _, ops := range v.Keys() {
		firstWrite := map[history.Value]int64{}
		for _, op := range ops {
			if value, known := written(v, op); known {
				if call, seen := firstWrite[value]; !seen || v.Call[op] < call {
					firstWrite[value] = v.Call[op]
				}
			}
		}
		for _, op := range ops {
			if version, numbered := versionOf(hint, op); numbered && version <= 0 && plainRead(v, op) {
				if call, seen := firstWrite[v.Out.At(int(op))]; !seen || v.Ret[op] < call {
					defaults[v.Out.At(int(op))] = true
				}
			}
		}
	}
	return defaults
}

// deletedKey is the history of a key that may have been deleted while it existed.
type deletedKey struct {
	v     *history.View
	hint  *history.Column
	times timeline
	ops   []int32
	first int32 // the first operation to be called that may have stored the key, or that found it

	deleteBetween func(a, b int32) bool
	// lastWrite[n] finds the last acknowledged write before an operation that stored the key with version n or more.
	lastWrite [2]func(op int32) int32
	// unnumbered has the values that writes without a version stored.
	unnumbered map[history.Value]bool
}

// newDeletedKey returns nil if no delete among ops, which are those of one key, can have found the key.
func newDeletedKey(v *history.View, hint *history.Column, effects []effect, times timeline, ops []int32) *deletedKey {
	k := &deletedKey{v: v, hint: hint, times: times, ops: ops, first: -1, unnumbered: map[history.Value]bool{}}
	var removals []int32
	var writes [2][]int32
	for _, op := range ops {
		if mayDelete(v, op, effects[op]) {
			removals = append(removals, op)
			continue
		}
		version, numbered := versionOf(hint, op)
		if (effects[op].certain() || version > 0) && (k.first < 0 || v.Call[op] < v.Call[k.first]) {
			k.first = op
		}
		switch {
		case v.Read[op]:
		case v.Info[op] || !numbered:
			value, _ := written(v, op)
			k.unnumbered[value] = true
		default:
			for n := range min(version, 1) + 1 {
				writes[n] = append(writes[n], op)
			}
		}
	}
	if k.first < 0 || !slices.ContainsFunc(removals, func(op int32) bool { return !times.before(op, k.first) }) {
		return nil
	}
	k.deleteBetween = times.between(removals)
	k.lastWrite = [2]func(int32) int32{times.lastBefore(writes[0]), times.lastBefore(writes[1])}
	return k
}

var withoutSeparators = strings.NewReplacer("-", "", "_", "")

// mayDelete reports whether an operation with the given effect may have removed its key.
func mayDelete(v *history.View, op int32, e effect) bool {
	if e != alters {
		return e == deletes
	}
	switch withoutSeparators.Replace(strings.ToLower(v.FName[v.F[op]])) {
	case "getanddelete", "loadanddelete", "getdel", "compareanddelete", "clear", "purge", "invalidateall":
		return true
	case "swap", "replace":
		return v.In != nil && v.In.At(int(op)) == history.Null
	}
	value, _ := written(v, op)
	return value == history.Null || v.Out != nil && deletedSome(v.Out.At(int(op))) ||
		v.Info[op] && v.FName[v.F[op]] == "txn"
}

// version returns the version of an operation. A negative or missing one counts as 0.
func (k *deletedKey) version(op int32) int64 {
	n, _ := versionOf(k.hint, op)
	return max(n, 0)
}

// confirm reports whether r is a restart in spite of the clock error. It may choose another r.earlier to show that.
func (k *deletedKey) confirm(r *restart) bool {
	version := k.version(r.op)
	if version == k.version(r.earlier) && !k.v.Read[r.earlier] || k.times.before(r.earlier, r.op) {
		return true
	}
	at := slices.IndexFunc(k.ops, func(op int32) bool {
		twin := op != r.op && !k.v.Read[op] && !k.v.Read[r.op] && k.hint.Has(op) && k.version(op) == version
		return twin || k.version(op) > version && k.times.before(op, r.op)
	})
	if at >= 0 {
		r.earlier = k.ops[at]
	}
	return at >= 0
}

// mayFollowDelete reports whether a delete can be the reason for the low version of op. defaults has what a read of an
// absent key may return.
func (k *deletedKey) mayFollowDelete(op int32, defaults map[history.Value]bool) bool {
	if k.v.Read[op] {
		// A read that found a value saw some write. If that write has a version, it is the one to judge.
		isPlain := plainRead(k.v, op)
		sawUnnumbered := isPlain && k.unnumbered[k.v.Out.At(int(op))]
		if k.version(op) == 0 {
			// A replica may lag, so the read may have seen any earlier delete.
			return (!isPlain || sawUnnumbered || defaults[k.v.Out.At(int(op))]) && k.deleteBetween(k.first, op)
		}
		if !sawUnnumbered {
			return false
		}
	}
	return k.deleteBetween(k.previous(op), op)
}

// previous returns the last write before op whose version is no lower, or else the key's first operation.
func (k *deletedKey) previous(op int32) int32 {
	if write := k.lastWrite[k.version(op)](op); write >= 0 {
		return write
	}
	return k.first
}

// mayRepeatValue reports whether a write stored the value of the write before it, and kept its version. That is a
// matter for everyWriteCounts.
func (k *deletedKey) mayRepeatValue(op int32) bool {
	previous := k.previous(op)
	value, known := written(k.v, op)
	old, _ := written(k.v, previous)
	return known && value == old && k.version(op) == k.version(previous)
}

// findRestarts returns the operations of version 0 or 1 that began after one with a higher version had returned, and
// the writes that repeat such a version of another write or of an earlier read. It also returns every other write of
// version 0, which counts if it is a delete. To be quick, it takes the recorded times as exact.
func findRestarts(v *history.View, hint *history.Column) (restarts []restart) {
	// For each key, and for the versions 0 and 1: the operation with a higher version that returned first, and the
	// first write with that very version.
	type witnesses struct{ higher, writer [2]int32 }
	none := [2]int32{-1, -1}
	byKey := slices.Repeat([]witnesses{{none, none}}, len(v.KeyName))
	var suspects []int32
	for op := range int32(v.N) {
		version, ok := versionOf(hint, op)
		if !ok || v.Info[op] {
			continue
		}
		if version <= 1 {
			suspects = append(suspects, op)
		}
		higher := &byKey[v.Key[op]].higher
		for low := range min(version, 2) {
			if higher[low] < 0 || v.Ret[op] < v.Ret[higher[low]] {
				higher[low] = op
			}
		}
	}
	for _, op := range suspects {
		version, _ := versionOf(hint, op)
		version = max(version, 0)
		key := &byKey[v.Key[op]]
		switch higher := key.higher[version]; {
		case higher >= 0 && v.Ret[higher] <= v.Call[op]:
			restarts = append(restarts, restart{op, higher})
		case v.Read[op]:
		case key.writer[version] >= 0:
			restarts = append(restarts, restart{op, key.writer[version]})
		default:
			key.writer[version] = op
			if read := key.higher[0]; version == 0 {
				restarts = append(restarts, restart{op, op})
			} else if v.Read[read] && v.Ret[read] <= v.Call[op] {
				restarts = append(restarts, restart{op, read}) // the read saw a write that timed out
			}
		}
	}
	return restarts
}

// versionOf returns an integer hint, or the first element of an array such as MongoDB's [seconds, increment].
func versionOf(hint *history.Column, op int32) (int64, bool) {
	if n, ok := hint.Int(op); ok {
		return n, true
	}
	return hint.At(op, 0)
}

// reportsVersionsOfAbsentKeys reports whether some read found its key absent, and yet has a positive version. Such a
// store keeps the versions of deleted keys, so a read of version 0 is as stale as it looks.
func reportsVersionsOfAbsentKeys(v *history.View, hint *history.Column) bool {
	for op := range int32(v.N) {
		version, _ := versionOf(hint, op)
		if version > 0 && plainRead(v, op) && v.Out.At(int(op)) == history.Null {
			return true
		}
	}
	return false
}
