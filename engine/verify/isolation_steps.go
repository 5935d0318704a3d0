package verify

import (
	"math/big"
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// content is what a cell holds: a value, or elements.
type content struct {
	value history.Value
	elems []history.Value
}

// after applies an update. It may reuse the array of the elements.
func (c content) after(s spec.CellUse) content {
	switch s.Kind {
	case spec.CellWrite:
		return content{value: s.Value}
	case spec.CellAdd:
		a, b := new(big.Int), new(big.Int)
		a.SetString(c.value.Text(), 10) // null counts as 0
		b.SetString(s.Value.Text(), 10)
		sum, _ := history.Number(a.Add(a, b).String())
		return content{value: sum}
	}
	if s.Value == history.Absent || s.Kind == spec.CellInsert && slices.Contains(c.elems, s.Value) {
		return c
	}
	return content{elems: append(c.elems, s.Value)}
}

// txnRead is a read that needs a version.
type txnRead struct {
	spec.CellUse
	own     []spec.CellUse // the earlier updates of its transaction to the cell
	foreign bool           // its source is not among the transactions checked
}

// returns reports whether r gives its result on a version.
func (r *txnRead) returns(c content) bool {
	if r.Kind != spec.CellRead && (len(c.elems) > len(r.List) || len(c.elems)+len(r.own) < len(r.List)) {
		return false
	}
	c.elems = slices.Clip(c.elems)
	for _, s := range r.own {
		c = c.after(s)
	}
	switch r.Kind {
	case spec.CellReadList:
		return slices.Equal(c.elems, r.List)
	case spec.CellReadSet:
		elems := slices.Clone(c.elems)
		sort.Slice(elems, func(i, j int) bool { return history.Compare(elems[i], elems[j]) < 0 })
		return slices.Equal(elems, r.List)
	}
	return c.value == r.Value
}

// cellValue is a value or an element in a cell.
type cellValue struct {
	cell  int32
	value history.Value
}

// writtenOutside collects what the transactions other than txns can have shown.
func (e *execution) writtenOutside(txns []int32) map[cellValue]bool {
	outside := map[cellValue]bool{}
	for x, steps := range e.uses.Steps {
		replaced := map[int32]bool{}
		for _, s := range slices.Backward(steps) {
			if s.Kind.Updates() && !replaced[s.Cell] && !slices.Contains(txns, int32(x)) {
				outside[cellValue{s.Cell, s.Value}] = true
				replaced[s.Cell] = s.Kind == spec.CellWrite && e.sight != anyWrite
			}
		}
	}
	return outside
}

// load sorts the steps of txns into reads and updates, without the values in ignored.
// Ignoring a value everywhere keeps an allowed history allowed. It reports whether
// each transaction sees its own updates.
func (e *execution) load(txns []int32, ignored map[cellValue]bool) bool {
	keep := func(cell int32, list []history.Value) []history.Value {
		return slices.DeleteFunc(slices.Clone(list), func(v history.Value) bool { return ignored[cellValue{cell, v}] })
	}
	for cell, initial := range e.uses.Initial {
		elems, _ := initial.Elems()
		e.versions[cell] = []version{{-1, content{initial, keep(int32(cell), elems)}}}
	}
	for _, x := range txns {
		real, kept := map[int32][]history.Value{}, map[int32][]spec.CellUse{}
		for _, s := range e.uses.Steps[x] {
			own, r := real[s.Cell], txnRead{CellUse: s, own: kept[s.Cell]}
			n := len(s.List) - len(own)
			switch {
			case s.Kind.Updates():
				if real[s.Cell] = append(own, s.Value); s.Kind != spec.CellWrite && ignored[cellValue{s.Cell, s.Value}] {
					s.Value = history.Absent
				}
				kept[s.Cell], e.updates[x] = append(r.own, s), append(e.updates[x], s)
			case own != nil && r.own[0].Kind == spec.CellWrite:
				if !r.returns(content{}) {
					return false
				}
			case s.Kind == spec.CellReadList && (n < 0 || !slices.Equal(s.List[n:], own)):
				return false
			case !ignored[cellValue{s.Cell, s.Value}]:
				r.List, r.foreign = keep(s.Cell, s.List), s.Kind == spec.CellReadList && n > 0 && ignored[cellValue{s.Cell, s.List[n-1]}]
				e.reads[x] = append(e.reads[x], r)
			}
		}
	}
	return e.sight != anyWrite || e.allWritten(txns)
}

// allWritten reports whether some step, even of a failed transaction, accounts for
// each value or element that txns read.
func (e *execution) allWritten(txns []int32) bool {
	supply := map[cellValue]int{}
	count := func(steps []spec.CellUse, by int) {
		for _, s := range steps {
			if s.Kind.Updates() {
				supply[cellValue{s.Cell, s.Value}] += by
			}
		}
	}
	for _, steps := range e.uses.Steps {
		count(steps, 1)
	}
	for _, x := range txns {
		count(e.uses.Steps[x], -1)
		for _, r := range e.reads[x] {
			if !e.supplied(r, supply) {
				return false
			}
		}
		count(e.uses.Steps[x], 1)
	}
	return true
}

// supplied is allWritten for one read; supply counts the updates of other transactions.
func (e *execution) supplied(r txnRead, supply map[cellValue]int) bool {
	known := e.versions[r.Cell][0].content
	if r.Kind == spec.CellRead {
		return e.uses.Numbers || r.Value == known.value || supply[cellValue{r.Cell, r.Value}] > 0 || e.uses.Aborted(r.Cell, r.Value)
	}
	known.elems = slices.Clip(known.elems)
	for _, s := range r.own {
		known = known.after(s)
	}
	need := map[history.Value]int{}
	for _, v := range r.List {
		if need[v]++; need[v] > 1 && r.Kind == spec.CellReadSet {
			return false
		}
	}
	for _, v := range known.elems {
		need[v]--
	}
	for v, n := range need {
		if lacking := n - supply[cellValue{r.Cell, v}]; n < 0 || lacking > 0 && lacking > e.uses.Failures(r.Cell, v) {
			return false
		}
	}
	return true
}
