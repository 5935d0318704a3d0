package oracles

// This file has the assumptions that a history can refute, with their tests. Each test looks for the trace of a design
// that real stores have. It must stay narrow, because the hints of the affected keys are then not used, and a bug
// that only they reveal becomes a warning. So a trace counts only if the design can explain both its times and its
// values. breaches_deletes.go and breaches_repeats.go have two more tests.

import (
	"fmt"
	"math"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
)

// everyWriteCounts is the assumption that a write gets a new number in the named hint even if it changes nothing.
// For example, etcd keeps its revision if a delete finds no key. allKeys says that all keys draw their numbers from one
// sequence.
func everyWriteCounts(hint string, allKeys bool) order.Assumption {
	test := func(v *history.View) *order.Breach {
		groups := writesThatShareNumbers(v, v.Hints[hint], allKeys)
		if len(groups) == 0 {
			return nil
		}
		times := newTimeline(v)
		// A write that changes nothing repeats the latest number. Numbers that go back repeat for another reason.
		if numbersGoBack(v, v.Hints[hint], times[0], allKeys) {
			return nil
		}
		effects := effectsOf(v)
		redundant := findRedundantWrites(v, v.Hints[hint], times)
		breach := &order.Breach{
			Keys:   make([]bool, len(v.KeyName)),
			Remedy: "Leave the hint out of a write that changed nothing.",
		}
		for _, group := range groups {
			if !leaveOneState(v, effects, group) || !followOneChange(times, redundant, group) {
				return nil
			}
			for _, op := range group {
				breach.Keys[v.Key[op]] = breach.Keys[v.Key[op]] || redundant[op]
			}
			if breach.Ops == nil {
				repeated := group[slices.IndexFunc(group, func(op int32) bool { return redundant[op] })]
				other := group[slices.IndexFunc(group, func(op int32) bool { return op != repeated })]
				number, _ := v.Hints[hint].Int(other)
				breach.Ops = []int32{repeated, other}
				breach.Evidence = fmt.Sprintf("%%s, which may have changed nothing, has %s %d, as %%s does", hint, number)
			}
		}
		return breach
	}
	return order.Assumption{Text: "Every write gets a new " + hint + ", even if it changes nothing.", Test: test}
}

// leaveOneState reports whether those writes of a group that have one key also store one value. They must, if their
// number stands for one state of the store.
func leaveOneState(v *history.View, effects []effect, group []int32) bool {
	values := map[int32]history.Value{} // by key
	for _, op := range group {
		value := storedValue(v, op, effects[op])
		if other, seen := values[v.Key[op]]; seen && other != value {
			return false
		}
		values[v.Key[op]] = value
	}
	return true
}

// followOneChange reports whether at most one write of a group changed something, and may have been the first of them.
// The others can only have repeated its number afterwards.
func followOneChange(times timeline, redundant []bool, group []int32) bool {
	effective := slices.DeleteFunc(slices.Clone(group), func(op int32) bool { return redundant[op] })
	if len(effective) != 1 {
		return len(effective) == 0
	}
	return !slices.ContainsFunc(group, func(op int32) bool { return times.before(op, effective[0]) })
}

// storedValue returns the value that a write with the given effect leaves in its key, or history.Absent if that is
// unknown.
func storedValue(v *history.View, op int32, e effect) history.Value {
	if e == deletes {
		return history.Null
	}
	value, _ := written(v, op)
	return value
}

// numberedWrites returns the acknowledged writes that have an integer in hint, sorted by it. numbers has that integer
// for each of them, by operation.
func numberedWrites(v *history.View, hint *history.Column) (writes []int32, numbers []int64) {
	numbers = make([]int64, v.N)
	for op := range int32(v.N) {
		if n, ok := hint.Int(op); ok && !v.Read[op] && !v.Info[op] {
			writes = append(writes, op)
			numbers[op] = n
		}
	}
	order.SortBy(writes, numbers)
	return writes, numbers
}

// numbersGoBack reports whether a write has a lower number than one that returned before it was called. Unless allKeys
// is set, the two must have one key.
func numbersGoBack(v *history.View, hint *history.Column, realTime *order.Clock, allKeys bool) bool {
	// For each scope: the current number, and the latest call of the writes so far and of those with lower numbers.
	type progress struct{ number, lastCall, lastLowerCall int64 }
	scopes := slices.Repeat([]progress{{math.MinInt64, math.MinInt64, math.MinInt64}}, len(v.KeyName))
	writes, numbers := numberedWrites(v, hint)
	for _, op := range writes {
		scope := &scopes[v.Key[op]]
		if allKeys {
			scope = &scopes[0]
		}
		if numbers[op] != scope.number {
			scope.number = numbers[op]
			scope.lastLowerCall = scope.lastCall
		}
		if realTime.Out[op] < scope.lastLowerCall {
			return true
		}
		scope.lastCall = max(scope.lastCall, realTime.In[op])
	}
	return false
}

// writesThatShareNumbers returns the groups of two or more acknowledged writes with one number. Unless allKeys is set,
// the writes of a group also have one key.
func writesThatShareNumbers(v *history.View, hint *history.Column, allKeys bool) (groups [][]int32) {
	writes, numbers := numberedWrites(v, hint)
	firstWrite := slices.Repeat([]int32{-1}, len(v.KeyName)) // by scope: the first write with the latest number
	groupOf := map[int32]int{}                               // from such a write to its index in groups
	for _, op := range writes {
		scope := v.Key[op]
		if allKeys {
			scope = 0
		}
		first := firstWrite[scope]
		switch {
		case first < 0 || numbers[first] != numbers[op]:
			firstWrite[scope] = op
		case v.Siblings(first, op): // the parts of one write share its hints
		default:
			if _, known := groupOf[first]; !known {
				groupOf[first] = len(groups)
				groups = append(groups, []int32{first})
			}
			groups[groupOf[first]] = append(groups[groupOf[first]], op)
		}
	}
	return groups
}

// findRedundantWrites says for each operation whether it is a put or a delete that may have left its key as it was.
// That is so if it stores what the key's previous write stored, in the order of hint, or what a write without a
// number may have stored between the two. A compare-and-set never counts, since two that succeed on one version are a
// lost update.
func findRedundantWrites(v *history.View, hint *history.Column, times timeline) []bool {
	effects := effectsOf(v)
	type keyValue struct {
		key   int32
		value history.Value
	}
	stored := func(op int32) keyValue { return keyValue{v.Key[op], storedValue(v, op, effects[op])} }
	storedBetween := unnumberedWritesBetween(v, hint, times, stored)
	redundant := make([]bool, v.N)
	lastWrite := slices.Repeat([]int32{-1}, len(v.KeyName))
	writes, numbers := numberedWrites(v, hint)
	// Of the writes with one number, the first to be called counts as the one that made the change.
	order.SortBy(writes, v.Call)
	order.SortBy(writes, numbers)
	for _, op := range writes {
		previous := lastWrite[v.Key[op]]
		current := history.Null
		if previous >= 0 {
			current = stored(previous).value
		}
		blind := effects[op] == deletes || plainWrite(v, op)
		redundant[op] = blind && (stored(op).value == current || storedBetween(stored(op), previous, op))
		lastWrite[v.Key[op]] = op
	}
	return redundant
}

// unnumberedWritesBetween groups the writes that are pending or lack the hint. It returns a function that reports
// whether a write of some group may have taken effect after a and before b.
func unnumberedWritesBetween[G comparable](
	v *history.View, hint *history.Column, times timeline, groupOf func(op int32) G,
) func(group G, a, b int32) bool {
	writes := map[G][]int32{}
	for op := range int32(v.N) {
		idle := v.Idle != nil && v.Idle[op]
		if !v.Read[op] && !idle && (v.Info[op] || !hint.Has(op)) {
			writes[groupOf(op)] = append(writes[groupOf(op)], op)
		}
	}
	between := map[G]func(a, b int32) bool{}
	for group, ops := range writes {
		between[group] = times.between(ops)
	}
	return func(group G, a, b int32) bool { return between[group] != nil && between[group](a, b) }
}

// logsCountAlike is the assumption that a write's position in the leader's durability log (DIdx) is also its position
// in the consensus log (CIdx). The counters of the real Skyros differ: its consensus log also holds the reads that had
// to wait, and a new leader numbers its durability log from 0 again. The consensus log then runs ahead, so a read
// seems to have seen a write that had not even been called.
func logsCountAlike() order.Assumption {
	test := func(v *history.View) *order.Breach {
		for _, clock := range newTimeline(v) {
			evidence := findReadAheadOfWrite(v, clock)
			if evidence == nil {
				continue
			}
			// A leader that gives out a position twice has a bug, which would leave the same trace.
			if leaderReusesPosition(v) {
				return nil
			}
			return &order.Breach{
				Evidence: "the CIdx of %s covers the DIdx of %s, which was called only after that read had returned",
				Ops:      evidence,
				Rule:     "write-read", // the only rule that compares the two counters
				Remedy:   "Record as CIdx the leader's DIdx of the last write that was applied.",
			}
		}
		return nil
	}
	return order.Assumption{Text: "DIdx at the leader and CIdx count the same entries, from the same start.", Test: test}
}

// logPosition is a position in one of the logs of Skyros.
type logPosition struct{ view, index int64 }

// logPositions returns a function that finds the position of a completed operation: for a read, its CIdx, and for a
// write, its DIdx at the leader.
func logPositions(v *history.View) func(op int32) (logPosition, bool) {
	views, leaders, durable, consensus := v.Hints["view"], v.Hints["leader"], v.Hints["DIdx"], v.Hints["CIdx"]
	return func(op int32) (logPosition, bool) {
		view, hasView := views.Int(op)
		if v.Read[op] {
			index, hasIndex := consensus.Int(op)
			return logPosition{view, index}, hasView && hasIndex
		}
		leader, hasLeader := leaders.Int(op)
		index, hasIndex := durable.At(op, leader)
		return logPosition{view, index}, hasView && hasLeader && hasIndex && !v.Info[op]
	}
}

// leaderReusesPosition reports whether two writes have one position.
func leaderReusesPosition(v *history.View) bool {
	positionOf := logPositions(v)
	taken := map[logPosition]bool{}
	for op := range int32(v.N) {
		position, ok := positionOf(op)
		if !ok || v.Read[op] {
			continue
		}
		if taken[position] {
			return true
		}
		taken[position] = true
	}
	return false
}

// findReadAheadOfWrite returns a read and a write of one view, such that the read precedes the write on the clock, and
// yet has reached its position. It returns nil if there are none.
func findReadAheadOfWrite(v *history.View, clock *order.Clock) []int32 {
	positionOf := logPositions(v)
	type scope struct {
		view  int64
		group int32 // the clock compares only operations of one group
	}
	furthestRead := map[scope]int32{} // of the reads that have returned, the one with the highest position
	for _, op := range writesAndReadsInTime(v, clock) {
		position, ok := positionOf(op)
		if !ok {
			continue
		}
		in := scope{view: position.view}
		if clock.Within != nil {
			in.group = clock.Within[op]
		}
		read, hasRead := furthestRead[in]
		seen, _ := positionOf(read)
		reached := hasRead && position.index <= seen.index
		switch {
		case v.Read[op] && !reached:
			furthestRead[in] = op
		case !v.Read[op] && reached:
			return []int32{read, op}
		}
	}
	return nil
}

// writesAndReadsInTime returns the operations, sorted by the calls of writes and the returns of reads. A read stands
// before a write only if it precedes that write on the clock.
func writesAndReadsInTime(v *history.View, clock *order.Clock) []int32 {
	times := slices.Clone(clock.In)
	ops := make([]int32, 0, v.N)
	var reads []int32
	for op := range int32(v.N) {
		if v.Read[op] {
			times[op] = clock.Out[op]
			reads = append(reads, op)
		} else {
			ops = append(ops, op)
		}
	}
	// The sort is stable, so at one instant the writes come first.
	ops = append(ops, reads...)
	order.SortBy(ops, times)
	return ops
}
