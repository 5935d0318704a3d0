package gen

// This file makes histories of transactions on registers and lists, by executing one transaction at a time, so
// that they are strictly serializable. It can then plant a stale read or a lost update in such a history.

import (
	"slices"

	"pinyon/engine/history"
)

// wholeStore reports whether one object holds all keys, because an operation of the model spans several.
// Otherwise each key has an object of its own.
func (s Shape) wholeStore() bool {
	return slices.Contains([]string{"multi-register", "rw-register", "list-append", "bank"}, s.Model)
}

// maxAppends is the number of appends after which a list is retired, and a new key takes its place. Without
// that, reads would grow with the length of the history.
const maxAppends = 32

// readVerb starts the step of a transaction that reads a key.
var readVerb = history.String("r")

// serialStore is the object that holds all registers, or all lists. Transactions draw from Shape.Keys slots. The key
// of a slot is its number, plus Shape.Keys for each list that it has retired.
type serialStore struct {
	lists        bool                    // the keys hold lists, not registers
	updates      map[int][]history.Value // by key: all values that were written or appended, oldest first
	retiredLists map[int]int             // by slot: how many lists it has retired
}

// newStore returns an empty store of lists, or of registers if lists is false.
func newStore(lists bool) object {
	return &serialStore{lists: lists, updates: map[int][]history.Value{}, retiredLists: map[int]int{}}
}

// change does not need its second argument, the index of the operation in the history.
func (s *serialStore) change(m *maker, _ int32, op *call, happens bool) {
	s.transact(m, op, true, happens)
}

func (s *serialStore) look(m *maker, op *call) { s.transact(m, op, false, true) }

// transact fills in op as a transaction of one to four steps, which only reads unless update is set. Its
// updates take effect only if happens is set.
func (s *serialStore) transact(m *maker, op *call, update, happens bool) {
	var in, out []history.Value
	slots := max(1, m.Keys)
	updateVerb := history.String("w")
	if s.lists {
		updateVerb = history.String("append")
	}
	for range 1 + m.rng.IntN(4) {
		slot := m.rng.IntN(slots)
		k := slot + slots*s.retiredLists[slot]
		key := history.Int(int64(k))
		if !update || m.rng.IntN(2) == 0 {
			in = append(in, history.Array(readVerb, key, history.Null))
			out = append(out, history.Array(readVerb, key, s.read(k)))
			continue
		}
		v := m.value(int32(m.named))
		m.named++
		in = append(in, history.Array(updateVerb, key, v))
		out = append(out, history.Array(updateVerb, key, v))
		if happens {
			s.updates[k] = append(s.updates[k], v)
		}
		if s.lists && len(s.updates[k]) == maxAppends {
			s.retiredLists[slot]++
		}
	}
	setTransaction(op, in, out)
}

// setTransaction makes op the transaction with these steps as its input and output.
func setTransaction(op *call, in, out []history.Value) {
	op.F = "txn"
	op.In = history.Array(in...)
	op.Out = history.Array(out...)
}

// read returns the list or the register at key k. A register is null until it is written.
func (s *serialStore) read(k int) history.Value {
	switch held := s.updates[k]; {
	case s.lists:
		return history.Array(held...)
	case len(held) > 0:
		return held[len(held)-1]
	}
	return history.Null
}

// firstRead describes a completed transaction that begins with a read, and does not read that key again. The
// result of such a read can be changed without contradicting the rest of the transaction.
type firstRead struct {
	*call
	key, result history.Value
	writesKey   bool // a later step of the transaction updates the key
}

// firstReadOf returns the first read of op. ok is false if op is not such a transaction.
func firstReadOf(op *call) (read firstRead, ok bool) {
	steps, _ := op.Out.Elems() // none if op is pending
	for i, step := range steps {
		fields, _ := step.Elems() // verb, key and value
		isRead := fields[0] == readVerb
		switch {
		case i == 0:
			read = firstRead{call: op, key: fields[1], result: fields[2]}
			ok = isRead
		case fields[1] == read.key:
			read.writesKey = true
			ok = ok && !isRead
		}
	}
	return read, ok
}

// spoilTransaction plants a violation, and reports whether it found a place for one. It makes a transaction of
// the second half of the history read the value that an earlier transaction read and then overwrote. With
// Shape.Lost it takes a transaction that writes the key too, which gives a lost update. Otherwise it takes one
// that does not, and that was called after the earlier one returned, which gives a stale read.
func (m *maker) spoilTransaction() bool {
	if m.Values > 0 && m.Model != "list-append" { // another write of the same value may explain the read
		return false
	}
	overwriters := map[history.Value]firstRead{} // by key: the latest transaction that read it and then wrote it
	for i := range m.h.Ops {
		read, ok := firstReadOf(&m.h.Ops[i])
		if !ok {
			continue
		}
		earlier, found := overwriters[read.key]
		if found && i >= len(m.h.Ops)/2 && read.writesKey == m.Lost && (m.Lost || earlier.Return < read.Invoke) {
			steps, _ := read.Out.Elems()
			steps[0] = history.Array(readVerb, read.key, earlier.result)
			read.Out = history.Array(steps...)
			return true
		}
		if read.writesKey {
			overwriters[read.key] = read
		}
	}
	return false
}
