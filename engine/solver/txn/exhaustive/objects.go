package exhaustive

// This file translates an object whose model has only a step function, such as a queue or a
// lock. The object is one cell, and each operation is a transaction on it that reads one version.
//
// An update that read an old version can take effect in two ways, and both count. It may store
// the state that it computed, as a read followed by a write does, which loses the updates in
// between. Or it may be applied to the latest version, as an addition to a counter is.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
)

// objectTranslator translates one such object. Its operations are indexes into object.txns.
type objectTranslator struct {
	*object
	// cell is the index of the object's cell in the translation.
	cell int
	// machines has one machine for each candidate for the initial value. Each knows every
	// operation twice: as it was recorded, and without its result (see copyWithoutResult).
	machines []spec.Machine
	// initial has the initial state of each machine.
	initial machineStates
	// tokens is nil unless the object is like a register. It then gives, as a number or -1 for none, the value
	// that an operation writes (Write) and the value that it must find (Want). Observes says that an operation
	// names no value, and yet may be refused.
	tokens spec.Tokens
	// isOneValue is false if the object may consist of many keys. A weak level lets an operation
	// read those at different times, so a violation of the single cell would prove nothing.
	isOneValue bool
	// dirtyUpdates is set at read uncommitted (objects_uncommitted.go). It has, by machine, the steps of all
	// operations, and then those of the failed ones.
	dirtyUpdates [][]stepFunction
	// lacksFailedUpdates says that dirtyUpdates lacks some failed operation.
	lacksFailedUpdates bool

	// The state of a version is an index into states, as a history.Value. indexes is the reverse
	// mapping.
	states  []machineStates
	indexes map[machineStates]history.Value
}

// machineStates holds the state of each machine, or refused. There is at most one machine for each operation,
// which starts with the value that the operation found, and one that stands for all other initial values.
type machineStates [MaxTransactions + 1]int32

// refused is the state of a machine that has refused an update.
const refused = -1

// addWholeObject adds an object as one cell. uses has the steps that its model lists, or is nil.
func (m *translation) addWholeObject(o *object, uses *spec.CellUses) {
	t := &objectTranslator{object: o, cell: len(m.cells), indexes: map[machineStates]history.Value{}}
	name := o.Subject.ModelFor(o.view)
	withCopies := t.viewWithCopies()
	t.machines = t.machinesByStart(withCopies)
	for k, machine := range t.machines {
		if spec.CapabilitiesOf(machine).Nondeterministic != nil {
			// A read tells which of the possible states its version has, but the search keeps no such
			// knowledge. So it allows too much.
			m.doubts.pass = "the state of model " + name + " is not fully known, which this level needs"
			// Learns says that the model is nondeterministic because it does not know its initial
			// state.
			if o.Subject.Learns {
				m.doubts.pass += "; give the initial state with --init"
			}
			// A state of this machine is the set of all states that the model may be in.
			t.machines[k] = spec.Deterministic(machine)
		}
		t.initial[k] = t.machines[k].Init(withCopies.Key[0])
	}
	m.cells = append(m.cells, cell{Key: t.key(), initial: t.index(t.initial), unknownStart: len(t.machines) > 1})

	t.tokens = spec.CapabilitiesOf(t.machines[0]).Tokens
	// The families Other and Computed say nothing about what the object consists of.
	t.isOneValue = t.tokens != nil || uses != nil || o.family != traits.Other && o.family != traits.Computed
	if o.Strength == txn.ReadUncommitted {
		t.listDirtyUpdates()
	}
	for op, x := range o.txns {
		m.txns[x].variants = t.variantsOf(int32(op))
	}
	if t.lacksFailedUpdates {
		m.doubts.violation = "a read may have seen a failed operation, whose effect is not known"
	}
	if !t.isOneValue {
		m.doubts.violation = "model " + name + " does not say which keys an operation reads and writes"
	}
}

func (t *objectTranslator) key() Key { return Key{Object: t.name, Key: history.Absent} }

// variantsOf returns the ways in which an operation may have run.
func (t *objectTranslator) variantsOf(op int32) []variant {
	checked := op
	if t.ignored.ignores(t.txns[op], t.key()) {
		checked = t.copyWithoutResult(op)
	}
	reads := []read{t.newRead(op, checked)}
	overwrites := variant{reads: reads, writes: []write{t.newWrite(checked)}, overwrites: true}
	switch {
	case t.view.Read != nil && (t.view.Read[op] || t.view.Idle[op]):
		// The operation changes nothing: it is a completed read, or a pending one (Idle).
		return []variant{{reads: reads}}
	case t.Strength == txn.ReadUncommitted: // each read has tried all updates by itself (dirtyStarts)
		return []variant{{reads: reads}}
	case !t.isOneValue: // overwriting an old version could undo an update to another key
		overwrites.reads[0].needsLatest = true
		return []variant{overwrites}
	case t.isBlind(op):
		return []variant{{writes: overwrites.writes}}
	case t.tokens != nil && t.tokens.Write(op) >= 0: // a compare-and-set writes the same, whatever version is the latest
		return []variant{overwrites}
	}
	appliesToLatest := variant{reads: reads, writes: []write{t.newWrite(t.copyWithoutResult(op))}}
	return []variant{appliesToLatest, overwrites}
}

// isBlind reports whether an update reads nothing: the model accepts it in every state.
func (t *objectTranslator) isBlind(op int32) bool {
	if !t.view.Info[op] {
		// Tests reports whether the model may reject the operation's result.
		return !t.Subject.Tests(t.Ops[t.txns[op]])
	}
	return t.tokens != nil && t.tokens.Write(op) >= 0 && t.tokens.Want(op) < 0 && !t.tokens.Observes(op)
}

// viewWithCopies returns the operations of the object, followed by a pending copy of each.
func (t *objectTranslator) viewWithCopies() *history.View {
	positions := algo.Map(t.txns, func(x int32) int32 { return t.Ops[x] })
	isCopy := slices.Concat(make([]bool, len(positions)), slices.Repeat([]bool{true}, len(positions)))
	// Cut makes a View of these positions, in which the marked ones are pending.
	return t.Subject.Cut(slices.Concat(positions, positions), isCopy)
}

// copyWithoutResult returns the copy of an operation, whose result the machines do not check.
func (t *objectTranslator) copyWithoutResult(op int32) int32 { return op + int32(len(t.txns)) }

// machinesByStart returns a machine for each value that a register with an unknown start can have
// had. For any other object it returns one machine.
func (t *objectTranslator) machinesByStart(v *history.View) []spec.Machine {
	plain := t.machine(v)
	if t.Subject.Guess == nil || spec.CapabilitiesOf(plain).Nondeterministic == nil {
		return []spec.Machine{plain}
	}
	ctx := t.Budget.Context()
	// Subject.Guess makes a machine that starts with the value which a given operation needs or,
	// with GuessUnseen, with a value that no operation names.
	unseen := t.Subject.Guess(ctx, v, spec.GuessUnseen)
	if unseen == nil {
		return []spec.Machine{plain}
	}
	machines := []spec.Machine{unseen}
	for op := range int32(len(t.txns)) {
		if spec.CapabilitiesOf(unseen).Tokens.Want(op) >= 0 {
			machines = append(machines, t.Subject.Guess(ctx, v, op))
		}
	}
	return machines
}

// index returns the state of a version that stands for these states of the machines.
func (t *objectTranslator) index(states machineStates) history.Value {
	index, known := t.indexes[states]
	if !known {
		index = history.Int(int64(len(t.states)))
		t.indexes[states] = index
		t.states = append(t.states, states)
	}
	return index
}

// statesAt is the inverse of index.
func (t *objectTranslator) statesAt(index history.Value) machineStates {
	i, _ := index.Int64()
	return t.states[i]
}

// step performs an operation on every machine. It returns their next states, and the set of the
// machines that accept it.
func (t *objectTranslator) step(states machineStates, op int32) (machineStates, startSet) {
	accepting := noStart
	for k, machine := range t.machines {
		if states[k] == refused {
			continue
		}
		next, ok := machine.Step(states[k], op)
		states[k] = refused
		if ok {
			states[k] = next
			accepting = accepting.with(k)
		}
	}
	return states, accepting
}

// newRead returns the read of op. checked is op itself, or its copy if its result is ignored.
func (t *objectTranslator) newRead(op, checked int32) read {
	if t.Strength == txn.ReadUncommitted {
		starts := anyStart
		if checked == op && !t.view.Info[op] {
			// These are the starts from which any other operations lead to the result of op.
			starts = t.dirtyStarts(op)
		}
		return read{cell: t.cell, fits: func(history.Value) startSet { return starts }}
	}
	return read{cell: t.cell, fits: memoized(func(state history.Value) startSet {
		_, accepting := t.step(t.statesAt(state), checked)
		// A pending compare-and-set that found another value did nothing, and is left out of the order. As a
		// transaction, it would write the old version again.
		if t.view.Info[op] {
			accepting = accepting.intersect(t.startsWithEffect(t.statesAt(state), op))
		}
		return accepting
	})}
}

// startsWithEffect returns the machines whose state has the value that op wants, or for which op wants none.
func (t *objectTranslator) startsWithEffect(states machineStates, op int32) startSet {
	starts := noStart
	for k, machine := range t.machines {
		tokens := spec.CapabilitiesOf(machine).Tokens
		if tokens == nil || tokens.Want(op) < 0 || states[k] != refused && tokens.Held(states[k]) == tokens.Want(op) {
			starts = starts.with(k)
		}
	}
	return starts
}

// newWrite returns the write that performs op. It is impossible if every machine refuses it.
func (t *objectTranslator) newWrite(op int32) write {
	return write{cell: t.cell, apply: memoized(func(state history.Value) history.Value {
		next, accepting := t.step(t.statesAt(state), op)
		if accepting == noStart {
			return impossibleState
		}
		return t.index(next)
	})}
}
