package jit

import (
	"slices"

	"pinyon/internal/algo"
	"pinyon/internal/ondemand"
)

// A variable is a part of a configuration. The first variables are the operations, with the value 1 once they are
// placed. The keys follow them.
type variable = int32

// table lists the combinations of values that some variables may have.
type table struct {
	columns []variable
	cells   []int32 // row by row
	count   int     // of rows
}

func (t *table) row(i int) []int32 { return t.cells[i*len(t.columns) : (i+1)*len(t.columns)] }

// factor is a table whose rows are possible with any rows of the other factors.
type factor struct {
	table
	id    int32 // see trail
	index int   // in round.factors
}

// variableState is what a round knows of one variable.
type variableState struct {
	owner  *factor // nil if the variable has the same value in all configurations
	column int32   // in owner
	value  int32   // without an owner
	// inWork is the column in the workspace plus one, or 0.
	inWork int32
	// watchers are the operations whose steps have depended on the variable. The open ones are all in its factor, if it
	// has one. Without that, any number of them can read it and stay independent.
	watchers []int32
}

// workspace is the table on which an event works. It begins as the product of some factors, and then replaces them.
type workspace struct {
	table
	inputs []*factor
	// trails has, by row, the last link of the way to it from the product of inputs.
	trails    []trailEnd
	isDropped []bool // by row
	// lacking has the variables that a step has depended on or changed, although they are not among the columns.
	lacking []variable
	spare   []int32 // for the next cells
}

// keyVariable returns the variable of a key.
func (r *round) keyVariable(key int32) variable {
	v := r.firstKey + key
	for int(v) >= len(r.variables) {
		r.variables = append(r.variables, variableState{value: r.Keys.Initial(int32(len(r.variables)) - r.firstKey)})
	}
	return v
}

func (r *round) isKey(v variable) bool { return v >= r.firstKey }

// valueIn returns the value of v in a row of the workspace. For a variable of another factor, it takes that factor's
// last row, so that the model only ever sees a state that is possible.
func (r *round) valueIn(row []int32, v variable) int32 {
	switch state := &r.variables[v]; {
	case state.inWork > 0:
		return row[state.inWork-1]
	case state.owner != nil:
		return state.owner.row(state.owner.count - 1)[state.column]
	default:
		return state.value
	}
}

// clearWorkspace leaves one row without columns.
func (r *round) clearWorkspace() {
	w := &r.work
	for _, v := range w.columns {
		r.variables[v].inWork = 0
	}
	w.table = table{columns: w.columns[:0], cells: w.cells[:0], count: 1}
	w.inputs = w.inputs[:0]
	w.lacking = w.lacking[:0]
}

// resetRows undoes all changes to the workspace since its last join, after which it had so many rows.
func (w *workspace) resetRows(count int) {
	w.count = count
	w.cells = w.cells[:count*len(w.columns)]
	w.trails = w.trails[:0]
	w.isDropped = w.isDropped[:0]
	for i := range count {
		w.trails = append(w.trails, startOfTrail(i))
		w.isDropped = append(w.isDropped, false)
	}
}

// join adds the lacking variables to the workspace, with their factors and with all operations that depend on them. It
// reports false if it has to stop.
func (r *round) join() bool {
	w := &r.work
	var added []*factor
	oldWidth := len(w.columns)
	rows := int64(w.count)
	r.noteJoins()
	for i := 0; i < len(w.lacking); i++ {
		v := w.lacking[i]
		switch state := &r.variables[v]; {
		case state.inWork > 0:
		case state.owner != nil:
			added = append(added, state.owner)
			rows = min(rows*int64(state.owner.count), tooManyRows)
			r.addColumns(state.owner.columns...)
		default:
			r.addColumns(v)
			w.lacking = append(w.lacking, r.openAmong(&state.watchers)...)
			if r.isKey(v) {
				w.lacking = append(w.lacking, r.openAmong(&r.watchersOfAll)...)
			}
		}
	}
	w.lacking = w.lacking[:0]
	if !r.mayGrowTo(rows) {
		return false
	}
	r.multiply(oldWidth, added)
	return true
}

// tooManyRows is more than any memory holds, and yet far from an overflow.
const tooManyRows = 1 << 31

func (r *round) addColumns(variables ...variable) {
	for _, v := range variables {
		r.work.columns = append(r.work.columns, v)
		r.variables[v].inWork = int32(len(r.work.columns))
	}
}

// multiply fills the columns of the workspace from oldWidth on. Each row is repeated for all rows of the factors, with
// the last factor as the lowest digit of the new index.
func (r *round) multiply(oldWidth int, factors []*factor) {
	w := &r.work
	width := len(w.columns)
	repeats := 1
	for _, f := range factors {
		repeats *= f.count
	}
	cells := slices.Grow(w.spare[:0], w.count*repeats*width)[:w.count*repeats*width]
	for i := range w.count * repeats {
		row := cells[i*width : (i+1)*width]
		copy(row, w.cells[i/repeats*oldWidth:][:oldWidth])
		for column := oldWidth; column < width; column++ {
			row[column] = r.variables[w.columns[column]].value
		}
		digits := i
		for _, f := range slices.Backward(factors) {
			copy(row[r.variables[f.columns[0]].inWork-1:], f.row(digits%f.count))
			digits /= f.count
		}
	}
	r.cellsHandled += int64(len(cells))
	w.spare = w.cells
	w.cells = cells
	w.inputs = append(w.inputs, factors...)
	w.resetRows(w.count * repeats)
}

// openAmong removes the operations that can no longer matter from a list of watchers, and returns the others.
func (r *round) openAmong(watchers *[]int32) []int32 {
	*watchers = slices.DeleteFunc(*watchers, func(op int32) bool {
		state := &r.variables[op]
		return r.ops[op].phase != open || state.owner == nil && state.value == 1 && !r.mayBeSpoiled(op)
	})
	return *watchers
}

// watch notes that a step of op has depended on v.
func (r *round) watch(op int32, v variable) {
	state := &r.variables[v]
	if state.owner != nil && state.inWork == 0 {
		r.work.lacking = append(r.work.lacking, v)
	}
	if !r.ops[op].touched.add(v) {
		return
	}
	if len(state.watchers) == cap(state.watchers) {
		r.openAmong(&state.watchers)
	}
	state.watchers = append(state.watchers, op)
}

// watchStep is watch for all keys that a step has read.
func (r *round) watchStep(op int32, step *ondemand.Step) {
	for _, key := range step.Read {
		r.watch(op, r.keyVariable(key))
	}
	if !step.ReadsAll {
		return
	}
	for _, f := range r.factors {
		if r.variables[f.columns[0]].inWork == 0 && slices.ContainsFunc(f.columns, r.isKey) {
			r.work.lacking = append(r.work.lacking, f.columns[0])
		}
	}
	if touched := &r.ops[op].touched; !touched.hasAllKeys {
		touched.hasAllKeys = true
		touched.mask = ^uint64(0)
		r.watchersOfAll = append(r.watchersOfAll, op)
	}
}

// variableSet is the variables that an operation has touched in any configuration.
type variableSet struct {
	list       []variable
	index      map[variable]bool // nil while the list is short
	mask       uint64            // has the bitOf each
	hasAllKeys bool
}

// bitOf is for a quick test that two sets of variables are disjoint.
func bitOf(v variable) uint64 { return 1 << (v % 64) }

// add reports whether v is new.
func (s *variableSet) add(v variable) bool {
	const maxScanned = 32
	if s.index[v] || s.index == nil && s.mask&bitOf(v) != 0 && slices.Contains(s.list, v) {
		return false
	}
	s.list = append(s.list, v)
	s.mask |= bitOf(v)
	if len(s.list) == maxScanned {
		s.index = algo.Set(s.list)
	} else if s.index != nil {
		s.index[v] = true
	}
	return true
}
