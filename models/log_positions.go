package models

// This file helps a user who chose the model log for a store such as Kafka. The model log needs positions that begin at
// 0 and have no gaps, so it rejects a correct store that skips offsets. After such a violation, the check pipeline
// calls MisnumberedLog to find out whether it should advise the model stream instead.

import (
	"cmp"
	"sort"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/models/internal/analysis"
	"pinyon/models/internal/decode"
)

// MisnumberedLog returns an error if the model log rejected the keys of h because of how the store numbers its
// entries: in each, the positions have a gap, but they agree with each other and nothing was read that would fill
// it. rejected reports whether the check of a key failed.
func MisnumberedLog(h *history.Raw, rejected func(key string) bool) (advice error) {
	binder, err := decode.NewBinder(h, decode.Table{Model: "log", Ops: decode.Decoders(logOps())}, decode.Options{})
	if err != nil {
		return nil
	}
	typed, err := decode.AllOps[LogIn, LogOut](binder)
	if err != nil {
		return nil // the history was checked against a custom model that is also called log
	}
	indexes := algo.Map(algo.Identity(len(typed)), func(i int32) int { return int(i) })
	for _, ops := range algo.GroupBy(indexes, func(i int) string { return typed[i].Key }) {
		if !rejected(typed[ops[0]].Key) {
			continue
		}
		l := recordedLog{h: h, typed: typed, ops: ops}
		gap := l.firstGap()
		if gap == nil || !l.isStream() {
			return nil
		}
		advice = cmp.Or(advice, gap)
	}
	return advice
}

// recordedLog is the operations on one key of a history of the model log. An append has its entry in In.Elem, and
// returns its position in Out.Value. A get has a position in In.Index, and returns the entry in Out.Value. A read
// returns entries in Out.List.
type recordedLog struct {
	h     *history.Raw
	typed []history.Op[LogIn, LogOut] // all operations of h, decoded
	ops   []int                       // those of this key, as indexes into typed
}

// firstGap returns advice about the first append whose position is greater than the number of entries that can come
// before it. It returns nil if the positions need no gap.
func (l recordedLog) firstGap() error {
	clock := decode.NewClock(l.h)
	var placed, unplaced []int // the appends that returned a position, and the others that may have happened
	for _, i := range l.ops {
		switch op := &l.typed[i]; {
		case op.In.F != "append" || op.Outcome == history.Fail:
		case op.Outcome == history.OK && !op.NoOut:
			placed = append(placed, i)
		default:
			unplaced = append(unplaced, i)
		}
	}
	algo.SortFunc(placed, func(x, y int) int { return history.Compare(l.typed[x].Out.Value, l.typed[y].Out.Value) })
	algo.SortFunc(unplaced, clock.ByCall)
	initial, _ := l.h.Header.Initial.Elems()
	for k, i := range placed {
		unplacedBefore := sort.Search(len(unplaced), func(n int) bool { return clock.PrecedesFrom(i, unplaced[n]) })
		highest := len(initial) + k + unplacedBefore
		if position, _ := l.typed[i].Out.Value.Int64(); position > int64(highest) {
			return l.h.Errorf(i, "%s returned position %d, but in model log positions begin at 0 and have no gaps, "+
				"so it can be at most %d; if the store may skip offsets, use --model stream, which takes any "+
				"increasing offsets but lets reads lag behind", l.typed[i].F, position, highest)
		}
	}
	return nil
}

// isStream reports whether the appends and gets agree on one numbered sequence, and no read has an entry more often
// than it was appended.
func (l recordedLog) isStream() bool {
	// A Sequence applies the rules of the analysis stream to entries with positions, which may have gaps.
	sequence := analysis.NewSequence(l.h)
	appended := map[history.Value]int{} // how often each entry may have been appended
	for _, i := range algo.SortedFunc(l.ops, decode.NewClock(l.h).ByCall) {
		switch op := &l.typed[i]; {
		case op.In.F == "append" && op.Outcome != history.Fail:
			sequence.AddWrite(i, op.Out.Value, op.In.Elem)
			appended[op.In.Elem]++
		case op.In.F == "get" && !decode.IsNil(op.Out.Value):
			sequence.AddRead(i, op.In.Index, op.Out.Value)
		}
	}
	for _, i := range l.ops {
		read := map[history.Value]int{}
		for _, entry := range l.typed[i].Out.List.Slice() {
			read[entry]++
			if read[entry] > appended[entry] {
				return false
			}
		}
	}
	return sequence.IsConsistent()
}
