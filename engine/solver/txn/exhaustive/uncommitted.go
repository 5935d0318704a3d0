package exhaustive

// This file has the rules of read uncommitted for an object whose model lists steps (steps.go). A
// read may see any step of another transaction, even of one that failed. For example, a read of a
// counter may include any subset of the others' additions.
//
// Whether a read is possible therefore does not depend on the commit order, and is decided once.
// There is one exception: completed transactions must append to all lists in one order (Adya's G0).
// So the appends remain writes, which fail if a read shows another order.
//
// CellUses.Failed lists the values that failed transactions wrote or added to a cell, Failures
// counts their steps with a value, and Aborted reports whether there is one.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// valuesOfOthers lists the value of each update that another transaction made to the cell of a read.
func (t *stepTranslator) valuesOfOthers(o observation) []history.Value {
	var values []history.Value
	for i, steps := range t.uses.Steps {
		if i != o.txn {
			values = append(values, valuesOf(updatesOf(steps, o.Cell))...)
		}
	}
	for _, v := range t.uses.Failed(o.Cell) {
		// Absent is no value, but a mark that some failed transaction added to a number.
		if v != history.Absent {
			values = append(values, slices.Repeat([]history.Value{v}, t.uses.Failures(o.Cell, v))...)
		}
	}
	return values
}

func valuesOf(updates []spec.CellUse) []history.Value {
	return algo.Map(updates, func(step spec.CellUse) history.Value { return step.Value })
}

// isPossibleDirtyRead reports whether the initial value, the reader's own earlier updates and
// some updates of others account for a result.
func (t *stepTranslator) isPossibleDirtyRead(o observation) bool {
	initial := t.initial[o.Cell]
	others := t.valuesOfOthers(o)
	// t.starts has the candidates for an unknown initial value. They are those that account for all reads
	// (dirtyStarts).
	if starts, unknown := t.starts[o.Cell]; unknown {
		return len(starts) > 0
	}
	switch {
	case o.Kind == spec.CellReadList:
		fromOthers := len(o.List) - len(o.own)
		endsWithOwn := fromOthers >= 0 && slices.Equal(o.List[fromOthers:], valuesOf(o.own))
		return endsWithOwn && consistsOf(o.List, applyAll(initial, o.own), others)
	case o.Kind == spec.CellReadSet:
		hasDuplicate := len(slices.Compact(slices.Clone(o.List))) < len(o.List)
		return !hasDuplicate && consistsOf(o.List, applyAll(initial, o.own), others)
	case t.isNumber(o.Cell):
		// startsExplaining lists the initial values from which some of the additions give the result.
		return slices.Contains(t.startsExplaining(o, others), initial) || t.sawWhatAnotherLeft(o)
	}
	// A register. fitsState reports whether the read gets its result from a value, after its own updates.
	return t.fitsState(o, initial) ||
		slices.ContainsFunc(others, func(v history.Value) bool { return t.fitsState(o, v) })
}

// isNumber reports whether some transaction adds to a cell, even one that failed.
func (t *stepTranslator) isNumber(c int32) bool {
	adds := func(s spec.CellUse) bool { return s.Kind == spec.CellAdd && s.Cell == c }
	// With Absent, Aborted reports whether a failed transaction added any amount.
	return t.uses.Aborted(c, history.Absent) ||
		slices.ContainsFunc(t.uses.Steps, func(steps []spec.CellUse) bool { return slices.ContainsFunc(steps, adds) })
}

// sawWhatAnotherLeft reports whether a read of a number found the value that another transaction
// left there, judging by that transaction's own first read. Such a transaction wrote the value
// as it would to a register, and read uncommitted does not ask where a written value came from.
func (t *stepTranslator) sawWhatAnotherLeft(o observation) bool {
	for i, steps := range t.uses.Steps {
		first := slices.IndexFunc(steps, func(s spec.CellUse) bool {
			return s.Kind == spec.CellRead && s.Cell == o.Cell
		})
		if i == o.txn || first < 0 || len(updatesOf(steps, o.Cell)) == 0 {
			continue
		}
		if t.fitsState(o, applyAll(steps[first].Value, updatesOf(steps[first:], o.Cell))) {
			return true
		}
	}
	return false
}

// dirtyStarts lists the initial values of a number that account for all of its reads.
func (t *stepTranslator) dirtyStarts(c int32) []history.Value {
	var common []history.Value
	for k, o := range t.readsByCell[c] {
		starts := t.startsExplaining(o, t.valuesOfOthers(o))
		if k > 0 {
			starts = slices.DeleteFunc(starts, func(v history.Value) bool { return !slices.Contains(common, v) })
		}
		common = starts
	}
	return common
}

// consistsOf reports whether result has all elements of the array required, and besides them only
// elements of optional. Each occurrence counts.
func consistsOf(result []history.Value, required history.Value, optional []history.Value) bool {
	elements, _ := required.Elems()
	missing := algo.Minus(elements, result)
	unexplained := algo.Minus(result, slices.Concat(elements, optional))
	return len(missing) == 0 && len(unexplained) == 0
}

// newDirtyUpdate is newUpdate at read uncommitted, for the updates of cell c by transaction i. The
// state of a list holds the appends of the completed transactions, and an append is impossible if
// some read shows another order. Other updates leave the state as it is.
func (t *stepTranslator) newDirtyUpdate(i int, c int32, updates []spec.CellUse) func(history.Value) history.Value {
	if updates[0].Kind != spec.CellAppend || t.uses.Pending[i] {
		return func(state history.Value) history.Value { return state }
	}
	return memoized(func(state history.Value) history.Value {
		if state == unreadList {
			return state
		}
		state = applyAll(state, updates)
		appended, _ := state.Elems()
		// If no read goes beyond these appends, the later ones cannot be wrong, and all such states
		// are alike.
		next := unreadList
		for _, o := range t.readsByCell[c] {
			agrees, goesOn := t.compareOrder(o, appended)
			if !agrees {
				return impossibleState
			}
			if goesOn {
				next = state
			}
		}
		return next
	})
}

// compareOrder compares a read of a list with the elements that completed transactions have
// appended so far. An element that a failed or pending transaction appended may be anywhere.
// Any other element must follow all that was appended before it. goesOn says that the read has
// elements which have yet to be appended.
func (t *stepTranslator) compareOrder(o observation, appended []history.Value) (agrees, goesOn bool) {
	// Counts the elements of the read so far that may be uncommitted. Each can also stand for a
	// completed append.
	shownEarly := map[history.Value]int{}
	for _, v := range o.List {
		if t.mayBeUncommitted(o.Cell, v) {
			shownEarly[v]++
			continue
		}
		for len(appended) > 0 && shownEarly[appended[0]] > 0 {
			shownEarly[appended[0]]--
			appended = appended[1:]
		}
		if len(appended) == 0 {
			return true, true
		}
		if appended[0] != v {
			return false, false
		}
		appended = appended[1:]
	}
	return true, false
}

// mayBeUncommitted reports whether a pending or a failed transaction appended this element to cell
// c.
func (t *stepTranslator) mayBeUncommitted(c int32, element history.Value) bool {
	for i, steps := range t.uses.Steps {
		if t.uses.Pending[i] && slices.Contains(valuesOf(updatesOf(steps, c)), element) {
			return true
		}
	}
	return t.uses.Aborted(c, element)
}
