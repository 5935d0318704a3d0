package decode

// This file reads the results of a container whose adds return only 0 and 1. Those may count the elements that each call
// added, so that 0 is a refusal. They may also be ids, or positions in a container that never grew long.

import (
	"cmp"
	"slices"

	"pinyon/engine/history"
)

// readCounts rewrites the results 0 and 1 of the adds as false and true, if some add returned 0 after another on its key
// had returned 1. Ids grow, so such numbers cannot be ids. guessRefusals offers the reading as positions.
func readCounts(r *Reading, isAdd func(i int) bool) {
	h := cmp.Or(r.unsettled, r.History) // settleAnswers may have rewritten a result that equals its element
	resultOf := resultsOfAdds(h, isAdd)
	var zeros, ones []int
	firstOne := map[string]int64{} // by key, the earliest return of a 1
	for i := range h.Len() {
		if !isAdd(i) || IsNil(h.In(i)) {
			continue
		}
		if resultOf(i) == history.Int(0) {
			zeros = append(zeros, i)
		}
		if resultOf(i) == history.Int(1) {
			ones = append(ones, i)
			if earliest, seen := firstOne[h.Key(i)]; !seen || h.Return(i) < earliest {
				firstOne[h.Key(i)] = h.Return(i)
			}
		}
	}
	followsOne := func(i int) bool {
		earliest, seen := firstOne[h.Key(i)]
		return seen && earliest <= h.Invoke(i)
	}
	if !slices.ContainsFunc(zeros, followsOne) {
		for _, i := range zeros { // they are taken for ids, also where the element is 0 too
			r.SetOp(i, h.Key(i), h.In(i), history.Absent)
		}
		return
	}
	for _, i := range zeros {
		r.SetOp(i, h.Key(i), h.In(i), history.False)
	}
	for _, i := range ones {
		r.SetOp(i, h.Key(i), h.In(i), history.True)
	}
}

// resultsOfAdds returns a function that gives the result of an add, or Absent if the add only repeated its element.
//
// The elements 0 and 1 need care, because a count can equal them by chance. Such a result is a count unless adds of
// other elements are merely acknowledged.
func resultsOfAdds(h *history.Raw, isAdd func(i int) bool) func(i int) history.Value {
	hasResult := func(i int) bool { return h.Outcome(i) == history.OK && !h.NoOut(i) }
	acknowledgesOthers := false
	for i := range h.Len() {
		if isAdd(i) && hasResult(i) && !IsZeroOrOne(h.In(i)) && (Recorded{In: h.In(i), Out: h.Out(i)}).IsBareAcknowledgement() {
			acknowledgesOthers = true
		}
	}
	// The reader of Jepsen's format drops the value of a completion that repeats that of its call.
	isJepsen := h.Header.Completions != ""
	return func(i int) history.Value {
		result := h.Out(i)
		if isJepsen && result == history.Absent {
			result = h.In(i)
		}
		if !hasResult(i) || result == h.In(i) && acknowledgesOthers {
			return history.Absent
		}
		return Unquoted(result)
	}
}
