package oracles

// This file tells whether a history may be that of a store whose idle writes keep their numbers.
//
// In such a store, an idle write reports a number that was in use already. The history need not show that, because the
// number may be that of a write which timed out, or of another application's entry in the log. So one idle write with
// a number that looks new says nothing against the design. It takes more of them than such hidden entries can explain.

import (
	"cmp"
	"math"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// fewIdleWrites is how many idle writes may each follow just one entry of another application by chance, although the
// log has no gap that betrays that application.
const fewIdleWrites = 8

// cell is what a write stores its value in: a key, or one member of the set that the key holds.
type cell struct {
	key    int32
	member history.Value
}

// assignment says what a write stores. The value is Absent if the model does not say.
type assignment struct {
	cell
	value history.Value
}

// writeHistory has what the writes of a history store, and their numbers. Each column is indexed by operation.
type writeHistory struct {
	keyNumbers
	isWrite     []bool // also true of the reads that the strictest design numbers like writes
	assignments []assignment
	numbers     []number // nil for an operation that is pending or has no hints
	// mayBeIdle marks the completed writes that may have changed nothing.
	mayBeIdle []bool
	realTime  *order.Clock
	sharesLog bool // all keys draw their numbers from one sequence
}

// mayKeepNumbers is the order.Alternative.Applies of idleSame if isOnlyOracle is set, and otherwise its
// AppliesAmongOthers.
func (d *document) mayKeepNumbers(recorded *history.View, isOnlyOracle bool) bool {
	if recorded.Read == nil {
		return false
	}
	v, ranked := d.readHints(order.WithRecordedKeys(recorded))
	h := d.writeHistoryOf(v)
	if !slices.Contains(h.mayBeIdle, true) {
		return false
	}
	groups := d.groupByNumber(v, h.numbers)
	if slices.ContainsFunc(groups, h.repeatsNumber) || d.unique != nil && !allDiffer(v, d.allKeys, partNames(d.unique)) {
		return true
	}
	// If every write shows a number of its own, the design makes a difference only to a read that lacks some of them.
	// Such a number may be the entry of another application, which an idle write has reported. The hints of another
	// oracle may reveal such a read where these hints do not.
	numbersAll := !slices.ContainsFunc(v.Positions(), h.isHidden)
	if isOnlyOracle && numbersAll && !h.hasLateRead(d.groupByNumber(v, d.numbersSeen(h))) {
		return false
	}
	// Without an order, no number comes next after another. Ranks do, but hide the gaps between the true numbers.
	if !d.hasHardOrderBy() || len(ranked) > 0 {
		return true
	}
	numbered, gaps := h.idleWritesWithNextNumber(groups)
	// Deletes are judged apart, because a store such as etcd numbers every put, but not the delete of an absent key.
	for _, deletes := range []bool{true, false} {
		isOfOtherKind := func(op int32) bool { return isDelete(v, op, h.effects.removal[op]) != deletes }
		mayBeIdle := func(op int32) bool { return h.mayBeIdle[op] && !isOfOtherKind(op) }
		evidence := slices.DeleteFunc(slices.Clone(numbered), isOfOtherKind)
		if slices.ContainsFunc(v.Positions(), mayBeIdle) && h.hiddenEntriesExplain(evidence, gaps) {
			return true
		}
	}
	return false
}

// sharesLog reports whether all keys draw their numbers from one sequence.
func (d *document) sharesLog() bool { return d.allKeys || d.design.hasOneLog }

// writeHistoryOf describes the writes of v, whose hints have been through readHints.
func (d *document) writeHistoryOf(v *history.View) *writeHistory {
	h := &writeHistory{
		keyNumbers: d.keyNumbersIn(v, effectsOfWrites(v)),
		isWrite:    algo.Map(v.Positions(), func(op int32) bool { return !v.Read[op] && (v.Idle == nil || !v.Idle[op]) }),
		numbers:    make([]number, v.N),
		mayBeIdle:  make([]bool, v.N),
		realTime:   realTimeOf(v),
		sharesLog:  d.sharesLog(),
	}
	h.assignments = assignmentsOf(v, h.isWrite)
	writers := map[assignment]int{}
	for op := range int32(v.N) {
		h.numbers[op], _ = h.numberOf(op)
		if h.isWrite[op] {
			writers[h.assignments[op]]++
		}
	}
	for op := range int32(v.N) {
		if !h.isWrite[op] || v.Info[op] || h.effects.change[op] == history.Changes {
			continue
		}
		stored := h.assignments[op]
		hasRival := writers[stored] > 1 || writers[assignment{cell: cell{key: stored.key}}] > 0
		mayDelete := stored.member == history.Absent && h.effects.removal[op] != history.Keeps
		mayBeInitial := v.InitialOf == nil || !differ(stored.value, v.InitialOf(v.Ops[op]))
		h.mayBeIdle[op] = hasRival || mayDelete || mayBeInitial
	}
	return h
}

// numbersSeen returns the numbers of h, except that a read which may name the write that it saw has the number of that
// write. If it names none, it may have seen none.
func (d *document) numbersSeen(h *writeHistory) []number {
	if d.readsFrom == nil {
		return h.numbers
	}
	byName := keyNumbers{newPlaces(numberLine(d.readsFrom.write, d.readsFrom.read), h.v), h.effects}
	return algo.Map(h.v.Positions(), func(op int32) number {
		n, ok := byName.numberOf(op)
		if !ok && h.v.Read[op] {
			return number{math.MinInt64}
		}
		return n
	})
}

// assignmentsOf returns what each write stores. The members of a set are cells only if all its writes name one. Any
// other write, such as a clear, may change every member, so adding the same member again need not be idle.
func assignmentsOf(v *history.View, isWrite []bool) []assignment {
	assignments := make([]assignment, v.N)
	isOneCell := make([]bool, len(v.KeyName))
	for op := range int32(v.N) {
		if !isWrite[op] {
			continue
		}
		key := v.Key[op]
		if effect := v.Effect(op); effect.Member != history.Absent {
			assignments[op] = assignment{cell{key, effect.Member}, history.Bool(effect.IsMember)}
		} else {
			assignments[op] = assignment{cell{key: key}, effect.Stores}
			isOneCell[key] = true
		}
	}
	for op, stored := range assignments {
		if stored.member != history.Absent && isOneCell[stored.key] {
			assignments[op] = assignment{cell: cell{key: stored.key}}
		}
	}
	return assignments
}

// logOf returns the same number for the operations whose numbers can be compared.
func (h *writeHistory) logOf(op int32) int32 {
	if h.sharesLog {
		return 0
	}
	return h.v.Key[op]
}

// isHidden reports whether op is a write whose number the history does not show, such as one that timed out.
func (h *writeHistory) isHidden(op int32) bool { return h.isWrite[op] && h.numbers[op] == nil }

// hasLateRead reports whether a read may have been called after an operation with a higher number had returned. groups
// are those of groupByNumber.
func (h *writeHistory) hasLateRead(groups [][]int32) bool {
	v := h.v
	lastCall := map[int32]int64{} // by log, of the reads with lower numbers than the current group
	for _, ops := range groups {
		log := h.logOf(ops[0])
		call, hasRead := lastCall[log]
		if hasRead && slices.ContainsFunc(ops, func(op int32) bool { return v.Ret[op] <= call || v.NoRealTime() }) {
			return true
		}
		for _, op := range ops {
			if latest, isKnown := lastCall[log]; v.Read[op] && (!isKnown || v.Call[op] > latest) {
				lastCall[log] = v.Call[op]
			}
		}
	}
	return false
}

// repeatsNumber reports whether a write that may be idle has a number that was already in use. ops are all operations
// with that number.
func (h *writeHistory) repeatsNumber(ops []int32) bool {
	v := h.v
	writes := algo.Count(ops, func(op int32) bool { return h.isWrite[op] })
	return slices.ContainsFunc(ops, func(write int32) bool {
		cameFirst := func(other int32) bool {
			return h.realTime.Precedes(other, write) || v.Process[other] == v.Process[write] && v.Call[other] < v.Call[write]
		}
		return h.mayBeIdle[write] && (writes > 1 || h.numbers[write].isZero() || slices.ContainsFunc(ops, cameFirst))
	})
}

// idleWritesWithNextNumber returns the writes that store what the previous write of their cell did, and yet have the
// very next number of the log. It leaves out those that follow a gap, since the log then has entries that the history
// does not show, and the write may report the last of them. It also counts the gaps. groups are those of groupByNumber.
func (h *writeHistory) idleWritesWithNextNumber(groups [][]int32) (writes []int32, gaps int) {
	lastNumber := map[int32]number{} // by log
	lastValue := map[cell]history.Value{}
	for _, ops := range groups {
		log := h.logOf(ops[0])
		previous, hasPrevious := lastNumber[log]
		lastNumber[log] = h.numbers[ops[0]]
		isNext := hasPrevious && h.numbers[ops[0]].comesNextAfter(previous)
		if hasPrevious && !isNext {
			gaps++
		}
		for _, op := range ops {
			if !h.isWrite[op] {
				continue
			}
			stored := h.assignments[op]
			if isNext && h.mayBeIdle[op] && stored.value != history.Absent && stored.value == lastValue[stored.cell] {
				writes = append(writes, op)
			}
			lastValue[stored.cell] = stored.value
		}
	}
	return writes, gaps
}

// hiddenEntriesExplain reports whether a store that keeps the numbers of its idle writes can have shown these results
// of idleWritesWithNextNumber.
//
// A hidden write explains at most two of those that returned after its call: one may report its number, and another may
// have undone its change, and so not have been idle. An entry of another application explains one. The history does not
// count those entries, so their number is an estimate: they usually also come before the writes that change something,
// where they leave gaps. A short history may have few of those by chance, so each gap stands for two entries.
func (h *writeHistory) hiddenEntriesExplain(writes []int32, gaps int) bool {
	var hiddenCalls []int64
	for op := range int32(h.v.N) {
		if h.isHidden(op) {
			hiddenCalls = append(hiddenCalls, h.realTime.In[op])
		}
	}
	algo.Sort64(hiddenCalls)
	order.SortBy(writes, h.realTime.Out)
	hidden := 0
	for i, op := range writes {
		for hidden < len(hiddenCalls) && hiddenCalls[hidden] <= h.realTime.Out[op] {
			hidden++
		}
		if i+1 > max(fewIdleWrites, 2*(hidden+gaps)) {
			return false
		}
	}
	return true
}

// comesNextAfter reports whether n differs from previous only in its last part, which is greater by one.
func (n number) comesNextAfter(previous number) bool {
	last := len(n) - 1
	return len(previous) == len(n) && slices.Equal(n[:last], previous[:last]) && n[last]-1 == previous[last]
}

// groupByNumber returns the operations that have each number, from the lowest on. If each key counts by itself, a group
// has only one key.
func (d *document) groupByNumber(v *history.View, numberOf []number) (groups [][]int32) {
	compare := func(a, b int32) int {
		byNumber := slices.Compare(numberOf[a], numberOf[b])
		if d.sharesLog() {
			return byNumber
		}
		return cmp.Or(byNumber, cmp.Compare(v.Key[a], v.Key[b]))
	}
	ops := slices.DeleteFunc(algo.Identity(v.N), func(op int32) bool { return numberOf[op] == nil })
	algo.SortStableFunc(ops, compare)
	for len(ops) > 0 {
		size := 1
		for size < len(ops) && compare(ops[0], ops[size]) == 0 {
			size++
		}
		groups = append(groups, ops[:size])
		ops = ops[size:]
	}
	return groups
}
