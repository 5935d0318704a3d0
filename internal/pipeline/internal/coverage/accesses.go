package coverage

// This file finds the keys that each call read and changed.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/ondemand"
)

// accesses lists the operations on each key, as positions in the View.
type accesses struct {
	byKey []keyAccesses
	// The operations that read keys without naming them, as a listing does, by whether they also changed one.
	scans keyAccesses
	// plainWriters are the other operations that changed some key.
	plainWriters []int32
}

// keyAccesses has the operations that changed a key, and those that only read it.
type keyAccesses struct {
	writers, readers []int32
	isRead           bool // some result depends on the key, perhaps that of a writer
}

// add lists operation x, unless it is the last one that was listed.
func (k *keyAccesses) add(x int32, isWriter bool) {
	endsWithX := func(ops []int32) bool { return len(ops) > 0 && ops[len(ops)-1] == x }
	switch {
	case endsWithX(k.writers) || endsWithX(k.readers):
	case isWriter:
		k.writers = append(k.writers, x)
	default:
		k.readers = append(k.readers, x)
	}
}

// add notes the keys of operation x.
func (a *accesses) add(x int32, changed, read []int32, isScan bool) {
	for _, key := range changed {
		a.of(key).add(x, true)
	}
	for _, key := range read {
		a.of(key).add(x, false)
		a.of(key).isRead = true
	}
	if isScan {
		a.scans.add(x, len(changed) > 0)
	} else if len(changed) > 0 {
		a.plainWriters = append(a.plainWriters, x)
	}
}

func (a *accesses) of(key int32) *keyAccesses {
	for int(key) >= len(a.byKey) {
		a.byKey = append(a.byKey, keyAccesses{})
	}
	return &a.byKey[key]
}

// findAccesses returns the accesses of the first count operations, or nil if they are not known.
func (p pass) findAccesses(count int) *accesses {
	switch parts := p.Verdict.Parts; {
	case count == 0:
		return &accesses{}
	case !p.Subject.OnDemand:
		return p.declaredAccesses(count)
	case len(parts) == 1 && parts[0].Witness != nil:
		return p.replayedAccesses(parts[0].Witness[:min(count, len(parts[0].Witness))])
	}
	return nil
}

// declaredAccesses takes the keys from the history, or from the model if that divides an object into cells or keys. Any
// call counts as a change unless it is known to be a read.
func (p pass) declaredAccesses(count int) *accesses {
	e := p.newEffects(p.Subject)
	if uses := e.transactions(); uses != nil {
		return accessesOfTransactions(uses.Steps[:count])
	}
	v := p.Subject.View
	type cell struct {
		object int32
		name   history.Value
	}
	numberOf := map[cell]int32{}
	number := func(x int32, names ...history.Value) (keys []int32) {
		for _, name := range names {
			c := cell{object: v.Key[x], name: name}
			if _, isNumbered := numberOf[c]; !isNumbered {
				numberOf[c] = int32(len(v.KeyName) + len(numberOf))
			}
			keys = append(keys, numberOf[c])
		}
		return keys
	}
	// Effect decodes an operation again, which most models can be spared.
	isDivided := p.Subject.Transactional || v.Effect(0).OnKey != nil
	a := &accesses{}
	for x := range int32(count) {
		var effect history.Effect
		if isDivided {
			effect = v.Effect(x)
		}
		if cells := effect.OnCells; cells != nil {
			a.add(x, number(x, slices.Concat(cells.Written, cells.Other)...), number(x, cells.Read...), cells.HasScan)
			continue
		}
		key := v.Key[x : x+1]
		if effect.OnKey != nil {
			key = number(x, history.String(effect.OnKey.Key))
		}
		isScan := effect.OnKey != nil && effect.OnKey.SpansKeys
		if e.isRead(x) {
			a.add(x, nil, key, isScan)
		} else if p.Subject.Tests(x) {
			a.add(x, key, key, isScan)
		} else {
			a.add(x, key, nil, isScan)
		}
	}
	return a
}

// accessesOfTransactions takes the cells of the steps of each transaction as its keys.
func accessesOfTransactions(transactions [][]spec.CellUse) *accesses {
	a := &accesses{}
	var changed, read []int32
	for x, steps := range transactions {
		changed = changed[:0]
		read = read[:0]
		isScan := false
		for _, step := range steps {
			switch step.Kind {
			case spec.CellRead, spec.CellReadList, spec.CellReadSet:
				read = append(read, step.Cell)
			case spec.CellScan, spec.CellRestZero:
				isScan = true
			default:
				// A count of rows shows the effect of an earlier write.
				if step.HasCount && (len(a.of(step.Cell).writers) > 0 || slices.Contains(changed, step.Cell)) {
					read = append(read, step.Cell)
				}
				changed = append(changed, step.Cell)
			}
		}
		a.add(int32(x), changed, read, isScan)
	}
	return a
}

// replayedAccesses takes the steps of a model with keys on demand, in the order of the pass.
func (p pass) replayedAccesses(order []int32) *accesses {
	v := p.Subject.View
	machine := p.newEffects(p.Subject).machine()
	service := spec.ServiceOf(machine)
	var outcomes map[int]int
	if spec.CapabilitiesOf(machine).Nondeterministic != nil {
		outcomes = service.Outcomes(order)
	}
	current := map[int32]int32{}
	var values ondemand.Values = func(key int32) int32 {
		if value, isChanged := current[key]; isChanged {
			return value
		}
		return service.Initial(key)
	}
	a := &accesses{}
	for i, x := range order {
		step := service.Step(values, x)
		var changes []ondemand.Change
		if outcomes[i] < len(step.Next) {
			changes = step.Next[outcomes[i]]
		} else if v.Read == nil || !v.Read[x] { // some levels let a read see an older state than that of its place
			return nil
		}
		var changed []int32
		touched := slices.Clip(step.Read)
		for _, c := range changes {
			if c.Value == values(c.Key) {
				touched = append(touched, c.Key)
			} else {
				changed = append(changed, c.Key)
				current[c.Key] = c.Value
			}
		}
		a.add(x, changed, touched, step.ReadsAll)
	}
	return a
}
