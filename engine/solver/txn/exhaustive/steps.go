package exhaustive

// This file translates an object whose model lists the steps of each operation (spec.Cells), for
// model.go. Each key is a cell, and the state of a version is the value of the register, the
// number, or the array of elements.
//
// The updates of a cell by one transaction become one write. Each read step becomes a test on a
// version, which first applies the transaction's own earlier updates. For example, "append 3, read
// [1, 3]" accepts the version [1].

import (
	"math/big"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
)

// stepTranslator translates the steps of one object. Its cells have the numbers that uses gives
// them, and its transactions are indexes into object.txns.
type stepTranslator struct {
	*object
	uses *spec.CellUses
	// transactional says that the model's operations are transactions, whose steps happen one after
	// another. Otherwise all steps of an operation happen at once.
	transactional bool
	// firstCell is the index in the translation of this object's cell 0.
	firstCell   int
	initial     []history.Value // by cell; 0 for a number whose initial value is unknown
	readsByCell [][]observation // by cell: all checked reads
	// starts lists the candidates for each number whose initial value is unknown. The state of
	// such a cell is the sum of the additions alone.
	starts map[int32][]history.Value
}

// observation is a read step together with its context.
type observation struct {
	spec.CellUse
	// txn is the transaction, as an index into object.txns.
	txn int
	// step is the number of the step. The rows of a scan have that of the scan.
	step int
	own  []spec.CellUse // the earlier updates of the cell in the same transaction
	// missedBy is set if the read stands for a row that this scan covered and did not return.
	missedBy *spec.Scan
}

// addSteps adds the cells and the transactions of an object.
func (m *translation) addSteps(o *object, uses *spec.CellUses) {
	t := &stepTranslator{object: o, uses: uses, firstCell: len(m.cells), starts: map[int32][]history.Value{}}
	t.transactional = o.Subject.TransactionalFor(o.view)
	// Only for transactions and for the known families are the steps sure to say all that the model demands.
	if !t.transactional && o.family == traits.Other {
		m.doubts.pass = "model " + o.Subject.ModelFor(o.view) + " may demand more than its steps show"
	}
	t.readsByCell = make([][]observation, len(uses.Key))
	for i, steps := range uses.Steps {
		for _, seen := range t.observations(i, steps) {
			t.readsByCell[seen.Cell] = append(t.readsByCell[seen.Cell], seen)
		}
	}
	m.cells = append(m.cells, algo.Map(algo.Identity(len(uses.Key)), t.newCell)...)
	for i, x := range o.txns {
		for _, steps := range t.possibleSteps(i) {
			m.txns[x].variants = append(m.txns[x].variants, t.newVariant(i, steps))
		}
	}
}

func (t *stepTranslator) key(c int32) Key { return Key{Object: t.name, Key: t.uses.Key[c]} }

// newCell returns cell c, and records its initial value or the candidates for it. It must be called
// for the cells in order.
func (t *stepTranslator) newCell(c int32) cell {
	initial := t.uses.Initial[c]
	unknown := initial == history.Absent && t.uses.Numbers
	if unknown || initial == history.Null && t.uses.Numbers {
		initial = history.Int(0)
	}
	t.initial = append(t.initial, initial)
	if unknown {
		t.starts[c] = t.candidateStarts(c)
	}
	isSet := slices.ContainsFunc(t.readsByCell[c], func(o observation) bool { return o.Kind == spec.CellReadSet })
	return cell{Key: t.key(c), initial: initial, unknownStart: unknown, isSet: isSet}
}

// candidateStarts lists the initial values that can explain the first read of a number. That read
// saw some subset of at most seven other transactions, so the 128 candidates fit in a startSet,
// which has 128 bits.
func (t *stepTranslator) candidateStarts(c int32) []history.Value {
	if len(t.readsByCell[c]) == 0 {
		return nil
	}
	first := t.readsByCell[c][0]
	if t.Strength == txn.ReadUncommitted {
		// These are the starts that fit all reads, if each may see any additions (uncommitted.go).
		return t.dirtyStarts(c)
	}
	var amounts []history.Value
	for i, steps := range t.uses.Steps {
		if i != first.txn {
			amounts = append(amounts, applyAll(history.Int(0), updatesOf(steps, c)))
		}
	}
	return t.startsExplaining(first, amounts)
}

// startsExplaining lists the initial values from which a read gets its result, if it saw its own
// additions and any subset of these amounts.
func (t *stepTranslator) startsExplaining(o observation, amounts []history.Value) []history.Value {
	found := add(o.Value, applyAll(history.Int(0), o.own), -1)
	if found == impossibleState {
		return nil
	}
	starts := []history.Value{found}
	known := map[history.Value]bool{found: true}
	for _, amount := range amounts {
		for _, start := range starts { // the starts that this loop appends are not visited
			t.work.count()
			if lower := add(start, amount, -1); !known[lower] {
				known[lower] = true
				starts = append(starts, lower)
			}
		}
	}
	return starts
}

// possibleSteps returns the ways in which the steps of transaction i may have gone. A delete in a
// pending transaction (a write of null, with DeleteForm) either removed a row, or found none and
// is then a read of null. That makes a difference only from monotonic view on, where one read
// restricts another.
func (t *stepTranslator) possibleSteps(i int) [][]spec.CellUse {
	all := [][]spec.CellUse{t.uses.Steps[i]}
	if !t.uses.Pending[i] || t.Strength < txn.MonotonicView {
		return all
	}
	for k, step := range t.uses.Steps[i] {
		if step.Form != spec.DeleteForm || !step.MayMiss {
			continue
		}
		for _, steps := range all {
			t.work.count()
			steps = slices.Clone(steps)
			steps[k].Kind = spec.CellRead
			all = append(all, steps)
		}
	}
	return all
}

// observations lists the checked reads among the steps of transaction i. A step that concerns many
// cells becomes a read of each.
func (t *stepTranslator) observations(i int, steps []spec.CellUse) []observation {
	var list []observation
	stepNumber := 0
	for k, step := range steps {
		// The rows of a scan (RowForm) share its number. An operation that is not a transaction is a single step.
		if t.transactional && step.Form != spec.RowForm {
			stepNumber++
		}
		observe := func(use spec.CellUse, missedBy *spec.Scan) {
			// The reads of a pending transaction are guesses of possibleSteps, and not results.
			if t.uses.Pending[i] || !t.ignored.ignores(t.txns[i], t.key(use.Cell)) {
				own := updatesOf(steps[:k], use.Cell)
				list = append(list, observation{CellUse: use, txn: i, step: stepNumber, own: own, missedBy: missedBy})
			}
		}
		switch {
		case step.Kind.Updates():
		case step.Kind == spec.CellScan:
			scan := t.uses.ScanOf(&step)
			for c := range t.uses.Missed(scan) {
				observe(spec.CellUse{Kind: spec.CellRead, Cell: c}, scan)
			}
		case step.Kind == spec.CellRestZero:
			// The step finds 0 in every number that the operation has not read otherwise.
			for c := range int32(len(t.uses.Key)) {
				if !slices.ContainsFunc(steps, func(s spec.CellUse) bool {
					return s.Kind == spec.CellRead && s.Cell == c
				}) {
					observe(spec.CellUse{Kind: spec.CellRead, Cell: c, Value: history.Int(0)}, nil)
				}
			}
		default:
			observe(step, nil)
		}
	}
	return list
}

// newVariant returns the variant of transaction i that has these steps.
func (t *stepTranslator) newVariant(i int, steps []spec.CellUse) variant {
	var v variant
	observations := t.observations(i, steps)
	v.impossible = !t.ignored.results.has(int(t.txns[i])) && t.hasFaultyScan(steps) ||
		t.readsTwoValuesAtOnce(observations)
	for _, o := range observations {
		if slices.ContainsFunc(o.own, func(s spec.CellUse) bool { return s.Kind == spec.CellWrite }) {
			v.impossible = v.impossible || !t.fitsState(o, history.Null) // its own write decides the result
			continue
		}
		v.reads = append(v.reads, t.newRead(o))
	}
	for c := range int32(len(t.uses.Key)) {
		if updates := updatesOf(steps, c); len(updates) > 0 {
			v.writes = append(v.writes, write{cell: t.firstCell + int(c), apply: t.newUpdate(i, c, updates)})
		}
	}
	return v
}

// hasFaultyScan reports whether a scan returned rows that no table could give, such as one outside
// its range.
func (t *stepTranslator) hasFaultyScan(steps []spec.CellUse) bool {
	return slices.ContainsFunc(steps, func(s spec.CellUse) bool {
		return s.Kind == spec.CellScan && t.uses.ScanOf(&s).Fault != ""
	})
}

// readsTwoValuesAtOnce reports whether an operation that is not a transaction finds two values
// in one cell. That is how a model describes a result that it never allows.
func (t *stepTranslator) readsTwoValuesAtOnce(observations []observation) bool {
	if t.transactional {
		return false
	}
	for k, a := range observations {
		for _, b := range observations[:k] {
			if a.Cell == b.Cell && len(a.own) == len(b.own) && a.Value != b.Value {
				return true
			}
		}
	}
	return false
}

// newRead turns an observation into a test on the state of a version.
func (t *stepTranslator) newRead(o observation) read {
	r := read{cell: t.firstCell + int(o.Cell), step: o.step, isMiss: o.missedBy != nil}
	if t.Strength == txn.ReadUncommitted {
		starts := anyStartIf(t.isPossibleDirtyRead(o))
		r.fits = func(history.Value) startSet { return starts }
		return r
	}
	// An append extends the latest version, so a list that shows the reader's own append shows that
	// too.
	r.needsLatest = o.Kind == spec.CellReadList && len(o.own) > 0
	starts, unknownStart := t.starts[o.Cell]
	r.fits = memoized(func(state history.Value) startSet {
		if !unknownStart {
			return anyStartIf(t.fitsState(o, state))
		}
		// The state is a sum of additions, so the result fits exactly one initial value.
		if at := slices.Index(starts, add(o.Value, applyAll(state, o.own), -1)); at >= 0 {
			return noStart.with(at)
		}
		return noStart
	})
	return r
}

// fitsState reports whether a read gets its result from a version with this state.
func (t *stepTranslator) fitsState(o observation, state history.Value) bool {
	if state == unreadList {
		return false
	}
	state = applyAll(state, o.own)
	elements, _ := state.Elems()
	switch {
	case o.missedBy != nil:
		return state == history.Null || !o.missedBy.Range.Matches(t.uses.Key[o.Cell], state)
	case o.Kind == spec.CellReadList:
		return slices.Equal(elements, o.List)
	case o.Kind == spec.CellReadSet:
		algo.SortFunc(elements, history.Compare)
		return slices.Equal(elements, o.List)
	}
	return t.normalize(state) == t.normalize(o.Value)
}

// normalize returns 0 for null in transactions on numbers, and otherwise v.
func (t *stepTranslator) normalize(v history.Value) history.Value {
	if v == history.Null && t.uses.Numbers && t.transactional {
		return history.Int(0)
	}
	return v
}

// unreadList stands for every list that no read begins with. Without it, each order of the
// appends would make a new state.
var unreadList = history.Symbol("an-unread-list")

// newUpdate returns the function write.apply for the updates that transaction i makes to cell c.
func (t *stepTranslator) newUpdate(i int, c int32, updates []spec.CellUse) func(history.Value) history.Value {
	if t.Strength == txn.ReadUncommitted {
		return t.newDirtyUpdate(i, c, updates)
	}
	return memoized(func(state history.Value) history.Value {
		if state == unreadList {
			return state
		}
		state = applyAll(state, updates)
		elements, _ := state.Elems()
		beginsWithIt := func(o observation) bool {
			return len(o.List) >= len(elements) && slices.Equal(o.List[:len(elements)], elements)
		}
		if updates[0].Kind == spec.CellAppend && !slices.ContainsFunc(t.readsByCell[c], beginsWithIt) {
			return unreadList
		}
		return state
	})
}

// updatesOf returns those of the steps that change cell c.
func updatesOf(steps []spec.CellUse, c int32) []spec.CellUse {
	return algo.Filter(steps, func(step spec.CellUse) bool { return step.Kind.Updates() && step.Cell == c })
}

// applyAll returns the state of a cell after these updates.
func applyAll(state history.Value, updates []spec.CellUse) history.Value {
	for _, step := range updates {
		elements, _ := state.Elems()
		switch {
		case step.Kind == spec.CellWrite:
			state = step.Value
		case step.Kind == spec.CellAdd:
			state = add(state, step.Value, +1)
		case step.Kind == spec.CellAppend:
			state = history.Array(append(elements, step.Value)...)
		case !slices.Contains(elements, step.Value):
			// An insertion into a set.
			elements = append(elements, step.Value)
			algo.SortFunc(elements, history.Compare)
			state = history.Array(elements...)
		}
	}
	return state
}

// add returns a + sign*b for integers of any size, or impossibleState if one is no integer.
func add(a, b history.Value, sign int64) history.Value {
	x, xIsInteger := new(big.Int).SetString(a.Text(), 10)
	y, yIsInteger := new(big.Int).SetString(b.Text(), 10)
	if !xIsInteger || !yIsInteger {
		return impossibleState
	}
	sum, _ := history.Number(x.Add(x, y.Mul(y, big.NewInt(sign))).String())
	return sum
}
