package lostwrites

// This file fills Keys from the descriptions that a model gives the engine for its fast paths. So it knows no model,
// and no name of an operation.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
)

// account is a Key with the reads of its whole state that may be final.
type account struct {
	Key
	reads []reading
}

// reading is the state that a read-only operation returned.
type reading struct {
	op    int32 // position in the whole View
	state history.Value
}

// object is the operations on one key of a history. An object of transactions has many registers or lists.
type object struct {
	*counter
	ops     []int32 // positions in the whole View; x is an index into ops
	machine spec.Machine
}

// accounts returns the keys of the object by the first description that fits all its operations, or else nil.
func (o *object) accounts() []*account {
	switch {
	case o.subject.ReadsTimes: // values may expire
		return nil
	case o.subject.Learns: // the other descriptions need the initial state
		return o.asRegister()
	}
	for _, describe := range []func() []*account{o.asSet, o.asLog, o.asSum, o.asCells, o.asRegister} {
		if accounts := describe(); accounts != nil {
			return accounts
		}
	}
	return nil
}

// write returns operation x as a write of value.
func (o *object) write(x int, value history.Value) Write {
	op := o.ops[x]
	return Write{
		Value: value, Op: op, Acknowledged: o.isAcknowledged(op),
		Call: o.clock.CallTime(int(op)), Return: o.clock.ReturnTime(int(op)),
	}
}

// read enters operation x as a read of a, if it may be a final one. Only then does it ask for the state.
func (o *object) read(a *account, x int, state func() history.Value) {
	if o.mayBeFinal(o.ops[x]) {
		a.reads = append(a.reads, reading{op: o.ops[x], state: state()})
	}
}

// changesNothing reports whether operation x is a read, with or without a result.
func (o *object) changesNothing(x int) bool {
	return o.view.Read[o.ops[x]] || o.view.Idle != nil && o.view.Idle[o.ops[x]]
}

// numbered returns a value that stands for the element with the number n.
func numbered(n int32) history.Value { return history.Int(int64(n)) }

func numberedList(numbers []int32) history.Value {
	return history.Array(algo.Map(numbers, numbered)...)
}

func (o *object) asSet() []*account {
	effects := spec.CapabilitiesOf(o.machine).Effects
	if effects == nil {
		return nil
	}
	members := effects.Members()
	if members == nil {
		return nil
	}
	initial := algo.Filter(algo.Identity(len(members.Start)), func(member int32) bool { return members.Start[member] })
	a := &account{Key: Key{Retention: traits.KeepsElements, Initial: numberedList(initial)}}
	for x, kind := range members.Kind {
		list, isListed := members.List[int32(x)]
		removes := kind == spec.MemberLeave || kind == spec.MemberDrop
		switch {
		case isListed:
			o.read(a, x, func() history.Value { return numberedList(list) })
		case removes || kind == spec.MemberEnter || kind == spec.MemberPut:
			w := o.write(x, numbered(members.Member[x]))
			w.Removes = removes
			a.Add(w)
		case kind == spec.MemberOther && !o.changesNothing(x):
			return nil
		}
	}
	return []*account{a}
}

func (o *object) asLog() []*account {
	containers := spec.CapabilitiesOf(o.machine).Containers
	if containers == nil {
		return nil
	}
	log := containers.Accesses()
	if log.Discipline != spec.ByIndex {
		return nil
	}
	a := &account{Key: Key{Retention: traits.KeepsElements, Initial: history.Null}}
	for x, kind := range log.Kind {
		switch {
		case kind == spec.AccessList && log.Index[x] <= 0:
			o.read(a, x, func() history.Value { return numberedList(log.List[int32(x)]) })
		case kind == spec.AccessAdd:
			a.Add(o.write(x, numbered(log.Value[x])))
		case !o.changesNothing(x):
			return nil
		}
	}
	a.Opaque = a.repeatsElement()
	return []*account{a}
}

// repeatsElement reports whether two acknowledged writes have one value. In a list, one copy would stand for both.
func (a *account) repeatsElement() bool {
	values := algo.Map(a.Acknowledged(), func(w Write) history.Value { return w.Value })
	return len(algo.Set(values)) < len(values)
}

func (o *object) asSum() []*account {
	effects := spec.CapabilitiesOf(o.machine).Effects
	if effects == nil {
		return nil
	}
	tallies := effects.Tallies()
	if tallies == nil {
		return nil
	}
	a := &account{Key: Key{Retention: traits.KeepsSum, Initial: history.Int(tallies.Initial)}}
	for x, use := range tallies.Uses {
		switch {
		case use.Kind == spec.CountRead:
			o.read(a, x, func() history.Value { return history.Int(use.Sum) })
		case use.Kind == spec.CountAdd || use.Kind == spec.CountAddGet:
			a.Add(o.write(x, history.Int(use.By)))
		case !o.changesNothing(x):
			return nil
		}
	}
	return []*account{a}
}

// retentionOf says how a cell keeps each kind of update.
var retentionOf = map[spec.CellKind]traits.Retention{
	spec.CellWrite:  traits.KeepsLatest,
	spec.CellAppend: traits.KeepsElements,
	spec.CellInsert: traits.KeepsElements,
	spec.CellAdd:    traits.KeepsSum,
}

func (o *object) asCells() []*account {
	cells := spec.CellsOf(o.machine)
	if cells == nil {
		return nil
	}
	accounts := algo.Map(cells.Initial, func(initial history.Value) *account { return &account{Key: Key{Initial: initial}} })
	isRead := o.readCells(cells, accounts)
	isList := make([]bool, len(accounts))
	for x, steps := range cells.Steps {
		for _, step := range steps {
			if !step.Kind.Updates() || !isRead[step.Cell] && !o.ListsUncounted {
				continue
			}
			a := accounts[step.Cell]
			retention := retentionOf[step.Kind]
			a.Opaque = a.Opaque || a.Retention != traits.Uncountable && a.Retention != retention
			a.Retention = retention
			isList[step.Cell] = step.Kind == spec.CellAppend
			w := o.write(x, step.Value)
			w.Acknowledged = w.Acknowledged && !step.MayMiss
			a.Add(w)
		}
	}
	for cell, a := range accounts {
		a.Opaque = a.Opaque || isList[cell] && a.repeatsElement()
	}
	return accounts
}

// readCells enters the reads that may be final into the accounts of their cells, and reports which cells have any.
func (o *object) readCells(cells *spec.CellUses, accounts []*account) (isRead []bool) {
	isRead = make([]bool, len(accounts))
	for x, steps := range cells.Steps {
		if !o.mayBeFinal(o.ops[x]) {
			continue
		}
		read := func(cell int32, state history.Value) {
			accounts[cell].reads = append(accounts[cell].reads, reading{op: o.ops[x], state: state})
			isRead[cell] = true
		}
		for _, step := range steps {
			switch step.Kind {
			case spec.CellRead:
				read(step.Cell, step.Value)
			case spec.CellReadList, spec.CellReadSet:
				read(step.Cell, history.Array(step.List...))
			case spec.CellScan:
				// The rows of a scan follow as reads. Without a condition, it shows that the other rows do not exist.
				scan := cells.Scans[^step.Cell]
				for at := scan.From; at < scan.To && scan.Range.Where == nil; at++ {
					if _, isFound := slices.BinarySearch(scan.Found, at); !isFound {
						read(cells.Sorted[at], history.Null)
					}
				}
			}
		}
	}
	return isRead
}

func (o *object) asRegister() []*account {
	a := &account{Key: Key{Retention: traits.KeepsLatest}}
	if o.view.InitialOf != nil {
		a.Initial = o.view.InitialOf(o.view.Ops[o.ops[0]])
	}
	tokens := spec.CapabilitiesOf(o.machine).Tokens
	written := map[history.Value]bool{}
	for x, op := range o.ops {
		if o.changesNothing(x) && !o.mayBeFinal(op) {
			continue
		}
		switch effect := o.view.Effect(op); {
		case effect.OnKey != nil && o.view.JoinsKeys():
			return nil
		case o.changesNothing(x):
			if effect.Finds != history.Absent {
				o.read(a, x, func() history.Value { return effect.Finds })
			}
		case effect.Stores == history.Absent:
			return nil
		default:
			// A conditional write whose result was not recorded may have been refused.
			isConditional := effect.Finds != history.Absent || tokens != nil && tokens.Write(int32(x)) < 0
			w := o.write(x, effect.Stores)
			w.Acknowledged = w.Acknowledged && !effect.MayBeRefused && (!isConditional || o.subject.Tests(op))
			a.Add(w)
			written[w.Value] = true
		}
	}
	// If the model does not say where it starts, a value that nobody wrote must be that start, since the history passed.
	if at := slices.IndexFunc(a.reads, func(r reading) bool { return !written[r.state] }); at >= 0 && a.Initial == history.Absent {
		a.Initial = a.reads[at].state
	}
	return []*account{a}
}
