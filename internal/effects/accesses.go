package effects

// This file finds the keys that each call read and changed.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/ondemand"
)

// Accesses lists the operations on each key, as positions in the View.
type Accesses struct {
	ByKey []KeyAccesses
	// The operations that read keys without naming them, as a listing does, by whether they also changed one.
	Scans KeyAccesses
	// PlainWriters are the other operations that changed some key.
	PlainWriters []int32
}

// KeyAccesses has the operations that changed a key, and those that only read it.
type KeyAccesses struct {
	Writers, Readers []int32
	isRead           bool // some result depends on the key, perhaps that of a writer
}

// add lists operation x, unless it is the last one that was listed.
func (k *KeyAccesses) add(x int32, isWriter bool) {
	endsWithX := func(ops []int32) bool { return len(ops) > 0 && ops[len(ops)-1] == x }
	switch {
	case endsWithX(k.Writers) || endsWithX(k.Readers):
	case isWriter:
		k.Writers = append(k.Writers, x)
	default:
		k.Readers = append(k.Readers, x)
	}
}

// add notes the keys of operation x.
func (a *Accesses) add(x int32, changed, read []int32, isScan bool) {
	for _, key := range changed {
		a.of(key).add(x, true)
	}
	for _, key := range read {
		a.of(key).add(x, false)
		a.of(key).isRead = true
	}
	if isScan {
		a.Scans.add(x, len(changed) > 0)
	} else if len(changed) > 0 {
		a.PlainWriters = append(a.PlainWriters, x)
	}
}

func (a *Accesses) of(key int32) *KeyAccesses {
	for int(key) >= len(a.ByKey) {
		a.ByKey = append(a.ByKey, KeyAccesses{})
	}
	return &a.ByKey[key]
}

// Accesses returns those of the first count operations of the history that has passed with v, or nil if they are not known.
func (e *Of) Accesses(v *spec.Verdict, count int) *Accesses {
	switch parts := v.Parts; {
	case count == 0:
		return &Accesses{}
	case !e.OnDemand:
		return e.declaredAccesses(count)
	case len(parts) == 1 && parts[0].Witness != nil:
		return e.replayedAccesses(parts[0].Witness[:min(count, len(parts[0].Witness))])
	}
	return nil
}

// declaredAccesses takes the keys from the history, or from the model if that divides an object into cells or keys. Any
// call counts as a change unless it is known to be a read.
func (e *Of) declaredAccesses(count int) *Accesses {
	if uses := e.transactions(); uses != nil {
		return accessesOfTransactions(uses.Steps[:count])
	}
	v := e.View
	type cell struct {
		object int32
		name   history.Value
	}
	numberOf := map[cell]int32{}
	number := func(x int32, names ...history.Value) (keys []int32) {
		for _, name := range names {
			n, _ := algo.Number(numberOf, cell{object: v.Key[x], name: name})
			keys = append(keys, int32(len(v.KeyName))+n)
		}
		return keys
	}
	// Effect decodes an operation again, which most models can be spared.
	isDivided := e.Transactional || v.Effect(0).OnKey != nil
	a := &Accesses{}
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
		} else if e.Tests(x) {
			a.add(x, key, key, isScan)
		} else {
			a.add(x, key, nil, isScan)
		}
	}
	return a
}

// accessesOfTransactions takes the cells of the steps of each transaction as its keys.
func accessesOfTransactions(transactions [][]spec.CellUse) *Accesses {
	a := &Accesses{}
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
				if step.HasCount && (len(a.of(step.Cell).Writers) > 0 || slices.Contains(changed, step.Cell)) {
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
func (e *Of) replayedAccesses(order []int32) *Accesses {
	v := e.View
	machine := e.machine()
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
	a := &Accesses{}
	for i, x := range order {
		step := service.Step(values, x)
		var changes []ondemand.Change
		if outcomes[i] < len(step.Next) {
			changes = step.Next[outcomes[i]]
		} else if v.Read == nil || !v.Read[x] { // some levels let a read see an older state than that of its place
			return nil
		}
		var changed, rewritten []int32
		for _, c := range changes {
			if c.Value == values(c.Key) {
				rewritten = append(rewritten, c.Key)
			} else {
				changed = append(changed, c.Key)
				current[c.Key] = c.Value
			}
		}
		a.add(x, changed, step.Read, step.ReadsAll)
		for _, key := range rewritten { // x could race with a change of the key, but shows nothing of it
			a.of(key).add(x, false)
		}
	}
	return a
}
