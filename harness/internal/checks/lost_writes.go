package checks

// This file enters the operations of a workload into the keys of package lostwrites, which tells whether a final read
// accounts for a write. lost.go applies those tests.

import (
	"pinyon/engine/history"
	"pinyon/harness/internal/workload"
	"pinyon/internal/lostwrites"
	"pinyon/internal/traits"
)

// writeBook has the updates of a history, by the label of their key.
type writeBook struct {
	retention traits.Retention
	// realTime says that a write cannot overwrite one that was called after it had returned. Weaker levels allow
	// that, as when the last writer wins by a skewed clock.
	realTime   bool
	clockError int64
	keys       map[string]*lostwrites.Key
}

func (b *writeBook) key(label string) *lostwrites.Key {
	if b.keys[label] == nil {
		b.keys[label] = &lostwrites.Key{Retention: b.retention, Initial: history.Null}
	}
	return b.keys[label]
}

// precedes is the lostwrites.Precedes of the run's level.
func (b *writeBook) precedes(returned, called int64) bool {
	return b.realTime && returned < called-b.clockError
}

// add enters an operation of the workload w.
func (b *writeBook) add(w *workload.Workload, op history.Op[history.Value, history.Value]) {
	if op.Outcome == history.Fail {
		return
	}
	write := lostwrites.Write{Value: op.In, Call: op.Invoke, Return: history.Never}
	if op.Outcome == history.OK {
		write.Return = op.Return
		write.Acknowledged = op.Out != history.False
	}
	if w.WriteStep != "" {
		b.addTransaction(w.WriteStep, op.In, write)
		return
	}
	key := b.key(op.Key)
	pair, _ := op.In.Elems()
	switch name, role := w.Name(op.F), w.Role(op.F); {
	case role == workload.Reads || role == workload.LooksUp:
		return
	case b.retention == traits.KeepsElements && role == workload.Removes:
		write.Removes = true
		write.Acknowledged = false // it may have found nothing to remove
	case b.retention == traits.KeepsElements && name == "add":
	case b.retention == traits.KeepsSum && (name == "add" || name == "add-and-get"):
	case b.retention == traits.KeepsLatest && (name == "put" || name == "write"):
	case b.retention == traits.KeepsLatest && name == "cas" && len(pair) == 2:
		write.Value = pair[1]
		write.Acknowledged = op.Outcome == history.OK && op.Out == history.True
	case b.retention == traits.KeepsLatest && name == "delete":
		write.Value = history.Null
		write.Acknowledged = false // it may have found nothing to delete
	default:
		key.Opaque = true
		return
	}
	key.Add(write)
}

// addTransaction enters the steps of a transaction. write has the transaction's times and outcome.
func (b *writeBook) addTransaction(writeVerb string, in history.Value, write lostwrites.Write) {
	steps, _ := in.Elems()
	for _, step := range steps {
		parts, _ := step.Elems()
		if len(parts) < 2 {
			continue
		}
		key := b.key(parts[1].Label())
		switch verb, _ := parts[0].Str(); {
		case verb == "r" || verb == "scan":
		case verb == writeVerb && len(parts) == 3:
			write.Value = parts[2]
			key.Add(write)
		default:
			key.Opaque = true
		}
	}
}
