package exhaustive

// This file defines the form of a history that the search works on, and starts the translation into
// it. The form hides what kind of object a cell is: a read is only a test on the state of a
// version, and a write only a function from one state to the next. So one search serves registers,
// counters, queues and custom models.
//
// For example, "add 2 to x, then read 7" becomes a read that accepts the state 5, and a write that
// adds 2. steps.go and objects.go make these functions for each object.

import (
	"math/bits"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
)

// translation is a history in the terms of the search: transactions that read and write cells.
type translation struct {
	cells []cell
	txns  []transaction
	// doubts has a reason why a pass of the search would not hold for the history, and one why a
	// violation would not. Each is "" if that verdict would hold.
	doubts struct{ pass, violation string }
}

// Key identifies a cell: the name of an object, and a key in it. The key is history.Absent
// for an object that is a single cell.
type Key struct {
	Object string
	Key    history.Value
}

// cell is something that has versions: a key if the model lists the steps of its operations, and
// otherwise a whole object. The state of a version is a history.Value, and only the reads and writes
// of the cell know what it means.
type cell struct {
	Key
	// initial is the state of the initial version.
	initial history.Value
	// unknownStart says that there are several candidates for the initial value. A state then
	// describes the version for all of them at once.
	unknownStart bool
	// isSet says that a read of a version reads from all its writers, not only from the last.
	isSet bool
}

// startSet is a set of starts, with one bit for each. A start is a candidate for the unknown initial
// value of a cell, and each read narrows the set down. A cell with a known initial value uses only
// anyStart and noStart.
type startSet [2]uint64

var (
	noStart  = startSet{}
	anyStart = startSet{1<<64 - 1, 1<<64 - 1}
)

// with returns s with candidate i added.
func (s startSet) with(i int) startSet {
	s[i/64] |= 1 << (i % 64)
	return s
}

func (s startSet) union(t startSet) startSet     { return startSet{s[0] | t[0], s[1] | t[1]} }
func (s startSet) intersect(t startSet) startSet { return startSet{s[0] & t[0], s[1] & t[1]} }

// anyStartIf returns anyStart if ok, and otherwise noStart.
func anyStartIf(ok bool) startSet {
	if ok {
		return anyStart
	}
	return noStart
}

// transaction is one operation of the history. Failed operations are not among them, but at read
// uncommitted their writes may be seen.
type transaction struct {
	required bool // it completed; a pending transaction may never have committed
	// variants are the ways in which it may have run, of which the search chooses one.
	variants []variant
	// before has the transactions that must commit before this one, if they commit at all.
	before bitset
	// mustSee has those of them that the level orders, rather than hints. From read atomic on,
	// their writes are visible to this one.
	mustSee bitset
}

// variant is one way in which a transaction may have run.
type variant struct {
	reads  []read  // in program order
	writes []write // at most one for each cell
	// overwrites says that the only write applies to the version that the only read saw. Any
	// other write applies to the latest version of its cell.
	overwrites bool
	// impossible says that no state of any cell gives the transaction its results.
	impossible bool
}

// read is a result that needs a version of a cell.
type read struct {
	// cell is an index in translation.cells.
	cell int
	step int // reads with the same step, such as those of one scan, have no order among them
	// fits returns the initial values under which a version with this state gives the result.
	fits        func(state history.Value) startSet
	needsLatest bool // the result shows that it saw the latest version
	isMiss      bool // it stands for a row that a scan did not return
}

// write is the net change that a transaction makes to a cell.
type write struct {
	cell int
	// apply returns the next state, or impossibleState if the write cannot follow this one.
	apply func(state history.Value) history.Value
}

// impossibleState is a value that no version has. It marks a failure.
var impossibleState = history.Symbol("an-impossible-state")

// bitset is a set of transactions, or of places in a commit order.
// Eight bits suffice, since the search takes at most eight transactions.
type bitset uint8

// only returns the set that has only i.
func only(i int) bitset { return 1 << i }

// firstN returns the set of 0 to n-1.
func firstN(n int) bitset       { return bitset(1<<n - 1) }
func (s bitset) has(i int) bool { return s&only(i) != 0 }

// covers reports whether every member of t is in s.
func (s bitset) covers(t bitset) bool { return t&^s == 0 }

// end is one more than the greatest member, or 0 for the empty set.
func (s bitset) end() int { return bits.Len8(uint8(s)) }

// memoized remembers the results of f. The search asks about the same few states again and again.
func memoized[Result any](f func(state history.Value) Result) func(history.Value) Result {
	known := map[history.Value]Result{}
	return func(state history.Value) Result {
		result, ok := known[state]
		if !ok {
			result = f(state)
			known[state] = result
		}
		return result
	}
}

// relaxation lists what a search leaves out of the history. The zero value is nothing.
type relaxation struct {
	results bitset // the transactions whose results are not checked
	keys    []Key  // the cells whose reads are not checked
	txns    bitset // the transactions that are left out altogether
}

// ignores reports whether the reads of a key by transaction x go unchecked.
func (r relaxation) ignores(x int32, key Key) bool {
	return r.results.has(int(x)) || slices.Contains(r.keys, key)
}

// object is the part of a Problem that concerns one value of the history's key column.
type object struct {
	Problem
	name string
	// txns are its transactions, ascending.
	txns []int32
	// view has the operations of txns, in that order.
	view *history.View
	// family is the kind of object that its model is, such as a counter or a lock.
	family  traits.Family
	ignored relaxation
	work    *workMeter
}

// translate builds the translation of the history, without what ignored lists.
func (p Problem) translate(ignored relaxation, work *workMeter) *translation {
	m := &translation{txns: make([]transaction, len(p.Ops))}
	whole := p.Subject.View.Slice(p.Ops)
	// Keys lists the transactions of each object, by the number of the object. An object has none if all of them
	// failed.
	for code, txns := range whole.Keys() {
		if len(txns) == 0 {
			continue
		}
		o := &object{
			Problem: p,
			name:    whole.KeyName[code],
			txns:    txns,
			view:    whole.Slice(txns),
			ignored: ignored,
			work:    work,
		}
		o.family = p.Subject.TraitsFor(o.view).Family
		// uses is nil if the model lists no steps.
		if uses := spec.CellsOf(o.machine(o.view)); o.isDescribedBy(uses) {
			m.addSteps(o, uses)
		} else {
			m.addWholeObject(o, uses)
		}
	}
	m.addOrder(p)
	for x := range m.txns {
		m.txns[x].required = !whole.Info[x] && !ignored.txns.has(x)
		if ignored.txns.has(x) {
			m.txns[x].variants = nil
		}
	}
	return m
}

// machine returns the model's step function for the operations of v. It stops when the budget does. The false
// turns off a check for debugging models.
func (o *object) machine(v *history.View) spec.Machine {
	return spec.Interruptible(o.Subject.Machine(o.Budget.Context(), v, false))
}

// isDescribedBy reports whether the steps in uses take the place of the model's step function.
// For an object with one cell the step function is the better choice, because the steps may
// demand less than it does. That is not so for counters, or for models whose operations are
// transactions.
func (o *object) isDescribedBy(uses *spec.CellUses) bool {
	if uses == nil {
		return false
	}
	hasKeys := slices.ContainsFunc(uses.Key, func(key history.Value) bool { return key != history.Absent })
	return hasKeys || o.family == traits.Counter || o.Subject.TransactionalFor(o.view)
}

// addOrder records the direct edges of hard order. They are not made transitive, because a pending
// transaction that never commits constrains nothing (docs/ARCHITECTURE.md, "Hard order").
func (m *translation) addOrder(p Problem) {
	for _, source := range p.Hard {
		for b := range m.txns {
			for a := range m.txns {
				if a == b || !source.Precedes(int32(a), int32(b)) {
					continue
				}
				m.txns[b].before |= only(a)
				if p.Strength.FillsSnapshot(&source, int32(b)) {
					m.txns[b].mustSee |= only(a)
				}
			}
		}
	}
}
