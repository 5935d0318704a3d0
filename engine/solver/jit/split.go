package jit

// This file turns the workspace back into factors, and makes these as small as it can.

import (
	"slices"

	"pinyon/internal/algo"
)

// group is some columns of the workspace that stay in one factor.
type group struct {
	columns []int32
	// ids has a number for each row, which is equal where the rows agree in these columns. firsts has, by that number,
	// the first such row.
	ids, firsts []int32
}

// splitter has the buffers of settle.
type splitter struct {
	rows    []int32 // those of the workspace that are not dropped
	varies  []bool  // by column
	leaders []int32 // by column: a union-find forest
	groups  []group
	seen    []int32 // a hash table, or a set of pairs
}

// settle replaces the inputs of the workspace by new factors with its rows, of which there must be some.
func (r *round) settle() {
	w := &r.work
	r.rows = r.rows[:0]
	for i, isDropped := range w.isDropped {
		if !isDropped {
			r.rows = append(r.rows, int32(i))
		}
	}
	r.groupColumns()
	if !r.areGroupsIndependent() {
		r.mergeDependentPairs()
	}
	if !r.areGroupsIndependent() {
		for len(r.groups) > 1 {
			r.merge(0, 1)
		}
	}
	first := w.row(int(r.rows[0]))
	for column, v := range w.columns {
		r.variables[v].owner = nil
		r.setValue(v, first[column])
	}
	for _, f := range w.inputs {
		r.removeFactor(f)
	}
	r.recordTransition()
	for _, g := range r.groups {
		r.addFactor(g)
	}
	r.assertRowsAreCombinations()
	r.clearWorkspace()
}

// groupColumns puts each open operation into one group with the variables that it depends on. It leaves out the groups
// in which nothing varies.
func (r *round) groupColumns() {
	w := &r.work
	r.varies = append(r.varies[:0], make([]bool, len(w.columns))...)
	first := w.row(int(r.rows[0]))
	for _, i := range r.rows[1:] {
		for column, value := range w.row(int(i)) {
			r.varies[column] = r.varies[column] || value != first[column]
		}
	}
	r.cellsHandled += int64(len(r.rows) * len(first))
	r.leaders = r.leaders[:0]
	for column := range w.columns {
		r.leaders = append(r.leaders, int32(column))
	}
	for column, v := range w.columns {
		if r.isActive(int32(column)) {
			r.uniteWithTouched(int32(column), &r.ops[v].touched)
		}
	}
	r.groups = r.groups[:0]
	for column := range int32(len(w.columns)) {
		leader := algo.Root(r.leaders, column)
		isListed := func(g group) bool { return algo.Root(r.leaders, g.columns[0]) == leader }
		if !r.varies[column] || slices.ContainsFunc(r.groups, isListed) {
			continue
		}
		r.groups = slices.Grow(r.groups, 1)[:len(r.groups)+1] // with the buffers of an earlier group
		g := &r.groups[len(r.groups)-1]
		g.columns = g.columns[:0]
		for member := range int32(len(w.columns)) {
			if algo.Root(r.leaders, member) == leader {
				g.columns = append(g.columns, member)
			}
		}
		r.numberRows(g)
	}
}

// isActive reports whether a column is an operation that may still be placed, or cease to be, in some row.
func (r *round) isActive(column int32) bool {
	v := r.work.columns[column]
	if r.isKey(v) || r.ops[v].phase != open {
		return false
	}
	return r.varies[column] || r.work.row(int(r.rows[0]))[column] == 0 || r.mayBeSpoiled(v)
}

// uniteWithTouched joins the group of an operation with those of its variables that may still change.
func (r *round) uniteWithTouched(column int32, touched *variableSet) {
	for _, v := range touched.list {
		if other := r.variables[v].inWork - 1; other >= 0 && (r.varies[other] || r.isActive(other)) {
			r.leaders[algo.Root(r.leaders, other)] = algo.Root(r.leaders, column)
		}
	}
	for other := int32(0); touched.hasAllKeys && int(other) < len(r.varies); other++ {
		if r.varies[other] && r.isKey(r.work.columns[other]) {
			r.leaders[algo.Root(r.leaders, other)] = algo.Root(r.leaders, column)
		}
	}
}

// numberRows sets the ids and the firsts of g.
func (r *round) numberRows(g *group) {
	w := &r.work
	size := slotCount(len(r.rows))
	r.seen = append(r.seen[:0], make([]int32, size)...)
	g.ids = g.ids[:0]
	g.firsts = g.firsts[:0]
	for _, i := range r.rows {
		row := w.row(int(i))
		var hash uint32
		for _, column := range g.columns {
			hash = mix(int32(hash) + row[column])
		}
		slot := &r.seen[hash&uint32(size-1)]
		for *slot != 0 && !agreeIn(g.columns, row, w.row(int(g.firsts[*slot-1]))) {
			hash++
			slot = &r.seen[hash&uint32(size-1)]
		}
		if *slot == 0 {
			g.firsts = append(g.firsts, i)
			*slot = int32(len(g.firsts))
		}
		g.ids = append(g.ids, *slot-1)
	}
	r.cellsHandled += int64(len(r.rows) * len(g.columns))
}

func agreeIn(columns, a, b []int32) bool {
	return algo.All(columns, func(column int32) bool { return a[column] == b[column] })
}

// areGroupsIndependent reports whether the rows, which all differ, are all combinations of those of the groups.
func (r *round) areGroupsIndependent() bool {
	combinations := 1
	for _, g := range r.groups {
		combinations = min(combinations*len(g.firsts), tooManyRows)
	}
	return combinations == len(r.rows)
}

// mergeDependentPairs merges groups until any two of them have all combinations of their rows.
func (r *round) mergeDependentPairs() {
	for a := 0; a < len(r.groups); a++ {
		for b := 0; b < len(r.groups); b++ {
			if a != b && r.areDependent(&r.groups[a], &r.groups[b]) {
				a = r.merge(a, b)
				b = -1 // the larger group may depend on one that its parts did not
			}
		}
	}
}

func (r *round) areDependent(a, b *group) bool {
	pairs := len(a.firsts) * len(b.firsts)
	if len(r.rows) < pairs {
		return true
	}
	r.seen = append(r.seen[:0], make([]int32, pairs)...)
	for i := range r.rows {
		r.seen[int(a.ids[i])*len(b.firsts)+int(b.ids[i])] = 1
	}
	r.cellsHandled += int64(len(r.rows))
	return slices.Contains(r.seen, 0)
}

// merge makes one group of those with two indexes, and returns its index.
func (r *round) merge(a, b int) int {
	kept := min(a, b)
	removed := max(a, b)
	r.groups[kept].columns = append(r.groups[kept].columns, r.groups[removed].columns...)
	r.numberRows(&r.groups[kept])
	r.groups = slices.Delete(r.groups, removed, removed+1)
	return kept
}

// addFactor makes a factor of a group.
func (r *round) addFactor(g group) {
	w := &r.work
	memory := make([]int32, 0, (1+len(g.firsts))*len(g.columns))
	for _, column := range g.columns {
		memory = append(memory, w.columns[column])
	}
	for _, i := range g.firsts {
		for _, column := range g.columns {
			memory = append(memory, w.row(int(i))[column])
		}
	}
	f := &factor{id: int32(len(r.rowCounts)), index: len(r.factors)}
	f.table = table{columns: memory[:len(g.columns)], cells: memory[len(g.columns):], count: len(g.firsts)}
	for column, v := range f.columns {
		r.variables[v].owner = f
		r.variables[v].column = int32(column)
	}
	r.factors = append(r.factors, f)
	r.rowCounts = append(r.rowCounts, int32(f.count))
	r.cellsHeld += int64(len(f.cells))
}

func (r *round) removeFactor(f *factor) {
	last := r.factors[len(r.factors)-1]
	last.index = f.index
	r.factors[f.index] = last
	r.factors = r.factors[:len(r.factors)-1]
	r.cellsHeld -= int64(len(f.cells))
}
