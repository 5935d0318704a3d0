package verify

// This file checks reads of counters at read-uncommitted, for execution.allWritten. There, a read of a counter
// sees its own transaction's additions and any subset of the others, even those of failed transactions. For
// example, after additions of 2 and 5 to 0, a read may return 0, 2, 5 or 7.
//
// Finding the subset is the subset sum problem, so it is solved only in small histories. In larger ones, any
// number is accepted.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// maxSums bounds the different sums that are tried for one read.
const maxSums = 1 << 20

// isSmallCounter reports whether r reads a cell that is only added to, in a small history.
func (e *execution) isSmallCounter(r txnRead) bool {
	if r.Kind != spec.CellRead || r.wouldMatch != nil || len(e.uses.Steps) > maxTried {
		return false
	}
	for _, steps := range e.uses.Steps {
		if slices.ContainsFunc(steps, func(s spec.CellUse) bool { return s.Kind == spec.CellWrite && s.Cell == r.Cell }) {
			return false
		}
	}
	// Some transaction must add: a completed or pending one (Numbers), or a failed one (Aborted with Absent).
	return e.uses.Numbers || e.uses.Aborted(r.Cell, history.Absent)
}

// isDirtySum reports whether read-uncommitted allows the result of the read r of transaction x. The read must have
// found the initial value plus some additions of other transactions, or else the value that another transaction
// left: the result of that transaction's first read plus its later additions.
func (e *execution) isDirtySum(x int32, r txnRead) bool {
	var amounts []history.Value
	for y, steps := range e.uses.Steps {
		if int32(y) == x {
			continue
		}
		// afterY is the counter as transaction y left it. Its value is Absent until y has read the counter.
		afterY := content{value: history.Absent}
		adds := false
		for _, s := range steps {
			switch {
			case s.Cell != r.Cell:
			case s.Kind == spec.CellAdd:
				amounts = append(amounts, s.Value)
				adds = true
				if afterY.value != history.Absent {
					afterY = afterY.after(s)
				}
			case afterY.value == history.Absent:
				afterY.value = s.Value
			}
		}
		if adds && afterY.value != history.Absent && r.returns(afterY) {
			return true
		}
	}
	// The additions of failed transactions count too. Absent in this list only says that there are some.
	for _, v := range e.uses.Failed(r.Cell) {
		if v != history.Absent {
			amounts = append(amounts, slices.Repeat([]history.Value{v}, e.uses.Failures(r.Cell, v))...)
		}
	}
	return e.isSumOfSome(r, amounts)
}

// isSumOfSome reports whether r can have found the initial value plus some subset of amounts. It builds all
// distinct sums, one amount at a time, and sets e.gaveUp if they exceed maxSums.
func (e *execution) isSumOfSome(r txnRead, amounts []history.Value) bool {
	initial := content{value: e.uses.Initial[r.Cell]}
	if r.returns(initial) {
		return true
	}
	sums := []content{initial}
	known := map[history.Value]bool{initial.value: true}
	for _, amount := range amounts {
		for _, sum := range sums { // the sums that this loop appends are not visited
			sum = sum.after(spec.CellUse{Kind: spec.CellAdd, Value: amount})
			if r.returns(sum) {
				return true
			}
			if !known[sum.value] {
				known[sum.value] = true
				sums = append(sums, sum)
			}
		}
		if len(sums) > maxSums {
			e.gaveUp = true
			break
		}
	}
	return false
}
