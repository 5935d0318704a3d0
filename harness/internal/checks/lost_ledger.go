package checks

// This file lists the acknowledged writes of a history, each with a test of whether a final read accounts for it.
// lost.go applies those tests. Every doubt is settled in favor of the store, so the count is a lower bound.

import (
	"math"
	"slices"

	"pinyon/engine/history"
	"pinyon/harness/internal/workload"
	"pinyon/internal/algo"
	"pinyon/internal/traits"
)

// ledgerWrite is a write that took effect, or may have.
type ledgerWrite struct {
	value        history.Value
	call, ret    int64 // ret is history.Never if the write is pending
	acknowledged bool
	sum          int64 // in a counter, the sum of the acknowledged additions up to this one
}

// keyLedger has the updates of one key.
type keyLedger struct {
	writes  []ledgerWrite
	removed map[history.Value]bool // the elements that some operation may have removed
	sum     int64
	opaque  bool // an operation with an unknown effect may have changed the key
}

// acknowledgedWrites returns a new list of the key's acknowledged writes.
func (k *keyLedger) acknowledgedWrites() []ledgerWrite {
	return slices.DeleteFunc(slices.Clone(k.writes), func(w ledgerWrite) bool { return !w.acknowledged })
}

// ledger has the updates of a history, by the label of their key.
type ledger struct {
	retention traits.Retention
	// realTime says that a write cannot overwrite one that was called after it had returned. Weaker levels allow
	// that, as when the last writer wins by a skewed clock.
	realTime   bool
	clockError int64
	keys       map[string]*keyLedger
}

func (l *ledger) key(label string) *keyLedger {
	if l.keys[label] == nil {
		l.keys[label] = &keyLedger{removed: map[history.Value]bool{}}
	}
	return l.keys[label]
}

// add enters an operation of the workload w.
func (l *ledger) add(w *workload.Workload, op history.Op[history.Value, history.Value]) {
	if op.Outcome == history.Fail {
		return
	}
	write := ledgerWrite{value: op.In, call: op.Invoke, ret: history.Never}
	if op.Outcome == history.OK {
		write.ret = op.Return
		write.acknowledged = op.Out != history.False
	}
	if w.WriteStep != "" {
		l.addTransaction(w.WriteStep, op.In, write)
		return
	}
	key := l.key(op.Key)
	amount, isNumber := op.In.Int64()
	pair, _ := op.In.Elems()
	switch name, role := w.Name(op.F), w.Role(op.F); {
	case role == workload.Reads || role == workload.LooksUp:
		return
	case l.retention == traits.KeepsElements && role == workload.Removes:
		key.removed[op.In] = true
		return
	case l.retention == traits.KeepsElements && name == "add":
	case l.retention == traits.KeepsSum && (name == "add" || name == "add-and-get") && isNumber && amount > 0:
		if write.acknowledged {
			key.sum += amount
			write.sum = key.sum
		}
	case l.retention == traits.KeepsLatest && (name == "put" || name == "write"):
	case l.retention == traits.KeepsLatest && name == "cas" && len(pair) == 2:
		write.value = pair[1]
		write.acknowledged = op.Outcome == history.OK && op.Out == history.True
	case l.retention == traits.KeepsLatest && name == "delete":
		write.value = history.Null
		write.acknowledged = false // it may have found nothing to delete
	default:
		key.opaque = true
		return
	}
	key.writes = append(key.writes, write)
}

// addTransaction enters the steps of a transaction. write has the transaction's times and outcome.
func (l *ledger) addTransaction(writeVerb string, in history.Value, write ledgerWrite) {
	steps, _ := in.Elems()
	for _, step := range steps {
		parts, _ := step.Elems()
		if len(parts) < 2 {
			continue
		}
		key := l.key(parts[1].Label())
		switch verb, _ := parts[0].Str(); {
		case verb == "r" || verb == "scan":
		case verb == writeVerb && len(parts) == 3:
			write.value = parts[2]
			key.writes = append(key.writes, write)
		default:
			key.opaque = true
		}
	}
}

// accountsFor returns a function that reports whether a node whose key has the given state may have a write, or may
// have had it until another operation overwrote or removed it. A key can have millions of writes, so that function
// takes constant time.
func (l *ledger) accountsFor(key *keyLedger, state history.Value) func(ledgerWrite) bool {
	switch l.retention {
	case traits.KeepsElements:
		elements, isList := state.Elems()
		present := algo.Set(elements)
		return func(w ledgerWrite) bool {
			return key.removed[w.value] || present[w.value] || !isList && state != history.Null
		}
	case traits.KeepsSum:
		sum, isNumber := state.Int64()
		return func(w ledgerWrite) bool { return sum >= w.sum || !isNumber && state != history.Null }
	}
	written := false
	lastReturn := int64(math.MinInt64) // of the writes that can have left this state
	for _, other := range key.writes {
		if other.value == state {
			written = true
			lastReturn = max(lastReturn, other.ret)
		}
	}
	if written {
		return func(w ledgerWrite) bool { return !l.realTime || lastReturn >= w.call-l.clockError }
	}
	// Null is the state before any write. Nothing can be said of another value that nobody wrote.
	return func(ledgerWrite) bool { return state != history.Null }
}
