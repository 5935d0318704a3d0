package spec

import (
	"fmt"
	"slices"
	"sync"

	"pinyon/engine/history"
)

// effectOf is View.Effects: it returns the effect of the operation with this index in the history.
func (e *erased) effectOf(index int32, pending bool) history.Effect {
	i := e.position(index)
	c, borrowed := e.borrow(i)
	if borrowed != nil {
		defer e.spareVariables.Put(borrowed)
	}
	c = c.answered(!pending)
	effect := e.model.effectOf(c)
	if e.model.effect == nil && e.model.cells.Transactions && effect.Change == history.Writes && e.storesNewValue(i) {
		effect.Change = history.Changes
	}
	isRead := !pending && e.whole.Read != nil && e.whole.Read[i]
	effect.Refused = isRead && (effect.Refused || e.model.wasRefused(c, effect))
	return effect
}

// effectOf returns what the model says of an operation, or else what its descriptions show.
func (m *untyped) effectOf(c call) history.Effect {
	if m.effect != nil {
		return m.effect(c)
	}
	return m.derivedEffect(c)
}

// isRewrite reports whether a completed operation, which changes no state, stored the value that it found.
func (m *untyped) isRewrite(c call) bool {
	if m.effect == nil && m.values == nil && m.writes == nil && !m.hasUpdatingStep(c) {
		return false
	}
	effect := m.effectOf(c)
	// A model without an Effect may name the value that a refused write would have stored.
	if !effect.IsRewrite() || m.effect == nil && effect.Stores != effect.Finds {
		return false
	}
	// A compare-and-set whose result was not recorded fits any state, because it may have been refused.
	mayBeRefused := c.out == nil && effect.Finds != history.Absent && (m.refusable == nil || !m.refusable(c))
	return !mayBeRefused
}

// spareSteps keeps the lists into which hasUpdatingStep reads, since it is asked about every read-only transaction.
var spareSteps sync.Pool

// hasUpdatingStep reports whether c is a transaction that writes some cell.
func (m *untyped) hasUpdatingStep(c call) bool {
	if !m.cells.Transactions {
		return false
	}
	room, _ := spareSteps.Get().(*[]CellStep)
	if room == nil {
		room = new([]CellStep)
	}
	defer spareSteps.Put(room)
	*room, _ = m.cellSteps((*room)[:0], c)
	return slices.ContainsFunc(*room, func(s CellStep) bool { return s.Kind.Updates() })
}

// wasRefused reports whether a completed read, which has this effect, asked the store to write.
func (m *untyped) wasRefused(read call, effect history.Effect) bool {
	request := call{in: read.in}
	if !m.readOnly(request) {
		return true
	}
	// A compare-and-set from a value to itself is a read whatever its result, and yet the store may refuse it.
	saysNothing := effect.Finds == history.Absent && effect.Stores == history.Absent && !effect.SeesPart
	return saysNothing && m.effectOf(request).Stores != history.Absent
}

// position returns the position in the whole View of the operation with this index in the history.
func (e *erased) position(index int32) int32 {
	ops := e.whole.Ops
	if int(ops[len(ops)-1]) == len(ops)-1 { // they ascend, so none is missing
		return index
	}
	position, _ := slices.BinarySearch(ops, index)
	return int32(position)
}

// initialOf is View.InitialOf. Each member of a set counts as a register that holds whether it is there.
func (e *erased) initialOf(index int32) history.Value {
	if e.model.memberUse != nil {
		c, borrowed := e.borrow(e.position(index))
		if borrowed != nil {
			defer e.spareVariables.Put(borrowed)
		}
		if e.model.effectOf(c).Member != history.Absent {
			isInitial := e.model.members.Initial
			return history.Bool(isInitial != nil && isInitial(e.model.memberUse(c).Member))
		}
	}
	if e.model.holds == nil {
		return history.Absent
	}
	state := e.model.newCursor().state
	e.model.init(state, nil, e.whole.KeyName, e.whole.Key[e.position(index)])
	value, _ := asValue(e.model.holds(state), true)
	return value
}

// borrow returns operation i of the whole View. If the operations are not kept in decoded form, it decodes this one
// into variables that the caller must give back to e.spareVariables. Unlike at, it never causes all operations to be
// decoded and kept, which would cost more memory than an oracle's one pass is worth.
func (e *erased) borrow(i int32) (c call, variables *call) {
	if e.decoded.Load() != nil {
		return e.at(i, nil), nil
	}
	variables, _ = e.spareVariables.Get().(*call)
	if variables == nil {
		variables = new(e.from.newVariables())
	}
	known, _ := e.from.decode(i, *variables) // survey has decoded it without an error
	return variables.answered(known), variables
}

// EffectsOf returns m.Effect or, if that is nil, a function that derives the effects from the other descriptions of m.
// It is for a model that wraps m, or that knows more than those descriptions show.
func EffectsOf[S, In, Out any](m Model[S, In, Out]) func(in In, out *Out) history.Effect {
	if m.Effect != nil {
		return m.Effect
	}
	described := eraseModel(&m)
	_ = described.describeLike() // a check of m reports the error, and without Like the effects only claim less
	return func(in In, out *Out) history.Effect {
		c := call{in: &in}
		if out != nil {
			c.out = out
		}
		return described.derivedEffect(c)
	}
}

// derivedEffect returns what the model's descriptions show of an operation.
func (m *untyped) derivedEffect(c call) (effect history.Effect) {
	if m.values != nil || m.demands != nil && m.writes != nil {
		effect = m.registerEffect(c)
	}
	if m.certainlyChanges(c) {
		effect.Change = history.Changes
	}
	if m.cells.Transactions {
		return m.transactionEffect(c)
	}
	if m.memberUse != nil {
		addMemberEffect(&effect, m.memberUse(c))
	}
	if m.cellSteps != nil {
		m.addEffectOfAdditions(&effect, c)
	}
	isOneValue := m.countUse != nil || m.holds != nil
	if m.cellSteps != nil && !isOneValue {
		effect.Keys = m.keyUseOfSteps(m.cellSteps(nil, c))
	}
	effect.SeesWhole = m.countUse != nil && m.countUse(c).Kind == CountRead
	hasParts := m.cellSteps != nil || m.memberUse != nil || m.access != nil
	effect.SeesPart = hasParts && !effect.SeesWhole && effect.Finds == history.Absent
	return effect
}

// addMemberEffect adds to effect which member an operation on a set adds or removes.
func addMemberEffect(effect *history.Effect, use MemberUse) {
	effect.IsMember = use.Kind == MemberEnter || use.Kind == MemberPut
	if effect.IsMember || use.Kind == MemberLeave || use.Kind == MemberDrop {
		effect.Member, _ = asValue(use.Member, true)
	}
}

// addEffectOfAdditions adds to effect what follows if the operation c adds to numbers, as a transfer does.
func (m *untyped) addEffectOfAdditions(effect *history.Effect, c call) {
	steps, _ := m.cellSteps(nil, c)
	for i, step := range steps {
		if step.Kind != CellAdd {
			continue
		}
		// The model may call an addition of 0 a read, but a store takes it for a write.
		if m.readOnly != nil && m.readOnly(c) {
			effect.Refused = true
			return
		}
		mayUndo := func(other CellStep) bool { return other.Key == step.Key && other.Kind.Updates() }
		isAlone := !slices.ContainsFunc(steps[:i], mayUndo) && !slices.ContainsFunc(steps[i+1:], mayUndo)
		// Without its output, the operation may have been refused.
		if c.out != nil && step.Value != history.Int(0) && isAlone {
			effect.Change = history.Changes
		}
	}
}

// registerEffect is derivedEffect for a model that says which values an operation requires and writes. Such a write is
// never claimed to store something, because the model may use any value to stand for an absent key.
func (m *untyped) registerEffect(c call) (effect history.Effect) {
	var use ValueUse
	if m.values != nil {
		demands, writes := m.values(c)
		use = ValueUse{Demands: demands.value, Demanding: demands.isSet, Writes: writes.value, Writing: writes.isSet}
	} else {
		use.Demands, use.Demanding = asValue(m.demands(c))
		use.Writes, use.Writing = asValue(m.writes(c))
	}
	effect = use.Effect()
	if effect.Change == history.Writes {
		effect.Change = history.MayChangeNothing
	}
	if effect.Removal == history.Keeps {
		effect.Removal = history.MayRemove
	}
	return effect
}

// Effect returns the effect of an operation on a register in which null stands for an absent key.
func (use ValueUse) Effect() (effect history.Effect) {
	if use.Demanding {
		effect.Finds = use.Demands
	}
	if !use.Writing {
		return effect
	}
	effect.Stores = use.Writes
	effect.Removal = history.Removes
	if use.Writes != history.Null {
		effect.Removal = history.Keeps
		effect.Change = history.Writes
	}
	if use.Demanding && use.Demands != use.Writes {
		effect.Change = history.Changes
	}
	return effect
}

// asValue turns what a model's Demands or Writes returned into a Value. Equal things give equal Values.
func asValue(what any, ok bool) (history.Value, bool) {
	if !ok {
		return history.Absent, false
	}
	switch what := what.(type) {
	case history.Value:
		return what, true
	case int:
		return history.Int(int64(what)), true
	case int64:
		return history.Int(what), true
	case string:
		return history.String(what), true
	}
	return history.String(fmt.Sprintf("%#v", what)), true
}

// certainlyChanges reports whether the description of a container, a lock, a set or a counter shows that the
// operation c changes it. Without its output, an operation on a lock may have been refused.
func (m *untyped) certainlyChanges(c call) bool {
	switch {
	case m.access != nil:
		kind := m.access(c).Kind
		return kind == AccessAdd || kind == AccessTake
	case m.lockUse != nil:
		kind := m.lockUse(c).Kind
		return c.out != nil && (kind == LockTake || kind == LockGive)
	case m.memberUse != nil:
		kind := m.memberUse(c).Kind
		return kind == MemberEnter || kind == MemberLeave
	case m.countUse != nil:
		use := m.countUse(c)
		return (use.Kind == CountAdd || use.Kind == CountAddGet) && use.By != 0
	}
	return false
}

// transactionEffect is derivedEffect for a transaction. Its object is the whole database, which it never removes.
func (m *untyped) transactionEffect(c call) history.Effect {
	cells := &history.CellEffect{}
	steps, areComplete := m.cellSteps(nil, c)
	effect := history.Effect{Removal: history.Keeps, SeesPart: true, OnCells: cells}
	effect.Keys = m.keyUseOfSteps(steps, areComplete)
	for _, s := range steps {
		switch {
		case s.Kind == CellRead || s.Kind == CellReadList:
			cells.Read = append(cells.Read, s.Key)
		case s.Kind == CellAppend || s.Kind == CellWrite && s.Value != history.Null:
			cells.Written = append(cells.Written, s.Key)
		case s.Kind == CellScan || s.Kind == CellRestZero:
			cells.HasScan = true
		default:
			cells.Other = append(cells.Other, s.Key)
		}
		switch {
		case !s.Kind.Updates() || s.Value == history.Null:
		case s.Kind == CellAppend || s.Kind == CellAdd && s.Value != history.Int(0):
			effect.Change = history.Changes
		default: // the cell may have had that value already
			effect.Change = max(effect.Change, history.Writes)
		}
	}
	return effect
}

// newValues says which transactions of a history store a value that their cell cannot have had before.
type newValues struct {
	once     sync.Once
	isStored []bool // by position in the whole View
}

// storesNewValue reports whether transaction i leaves a value in a cell that no other transaction writes there, and
// that is not its initial one. Most workloads write only such values, and their changes are certain in any order.
func (e *erased) storesNewValue(i int32) bool {
	found := &e.model.newValues
	found.once.Do(func() { found.isStored = e.findNewValues() })
	return found.isStored[i]
}

// findNewValues returns storesNewValue for each transaction.
func (e *erased) findNewValues() []bool {
	type write struct {
		object      int32
		cell, value history.Value
	}
	const several = -1
	v := e.whole
	isStored := make([]bool, v.N)
	writer := make(map[write]int32, v.N)
	isWrittenLater := map[history.Value]bool{} // by cell, in one transaction
	var steps []CellStep
	for i := range int32(v.N) {
		c, borrowed := e.borrow(i)
		var described bool
		steps, described = e.model.cellSteps(steps[:0], c)
		if borrowed != nil {
			e.spareVariables.Put(borrowed)
		}
		if !described || e.model.learns { // any value may have been there
			return isStored
		}
		clear(isWrittenLater)
		for _, s := range slices.Backward(steps) {
			if isWrittenLater[s.Key] || !s.Kind.Updates() {
				continue
			}
			isWrittenLater[s.Key] = s.Kind == CellWrite
			w := write{v.Key[i], s.Key, s.Value}
			if _, isRepeated := writer[w]; isRepeated || !e.model.differsFromInitial(v.KeyName[v.Key[i]], s) {
				writer[w] = several
			} else {
				writer[w] = i
			}
		}
	}
	for _, i := range writer {
		if i != several {
			isStored[i] = true
		}
	}
	return isStored
}

// differsFromInitial reports whether s writes a value or inserts an element that its cell does not have at first.
func (m *untyped) differsFromInitial(object string, s CellStep) bool {
	initial := history.Null
	if m.cells.Initial != nil {
		initial = m.cells.Initial(object, s.Key)
	}
	if s.Kind == CellInsert {
		elements, _ := initial.Elems()
		return !slices.Contains(elements, s.Value)
	}
	return s.Kind == CellWrite && s.Value != initial
}

// MayLeaveUnchanged reports whether the step of op from state to next may have changed nothing. m must come from
// Deterministic. Over sets of states, it is enough that the step can leave one member as it is.
func MayLeaveUnchanged(m Machine, state, op, next int32) bool {
	s, overSets := m.(*sets)
	if !overSets {
		return next == state
	}
	return slices.ContainsFunc(s.lists[state], func(member int32) bool {
		return slices.Contains(s.base.Steps(member, op), member)
	})
}
