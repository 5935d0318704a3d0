package models

// This file is the model kv for a history with a scan. A scan reads a range of keys at one moment, so the keys cannot
// be checked separately. This model treats the whole store as one object: it passes each operation on one key to the
// ordinary model of kv, and compares the rows of a scan with the state. kv_ranges.go decodes the history, and calls
// bindWhole.
//
// A KVIn is the input of the ordinary model: the operation's name F and its argument Value; a compare-and-set ("cas")
// expects Value and stores To. spansKeys tests for a scan or a listing. A storeReader holds the decoded operations
// (ops) and all their keys. A scan's Range has the methods Order, which compares keys in its direction, Span, which
// finds the part of the keys that it covered before it reached its limit, and Matches, which reports whether it would
// return a key with a given value.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
)

// storeIn is the input of an operation on the whole store.
type storeIn struct {
	KVIn
	key history.Value // of an operation on one key
	// rangeResult is the range and the rows of a scan that returned. Its fault, if not "", says why no state can give
	// those rows.
	rangeResult
}

// wholeStore is the model. Its state is a Map of the keys that differ from their initial values.
type wholeStore struct {
	// txns, from the model multi-register, has the initial value of each key (first), and reads and changes such a
	// state (get, put, describe).
	txns
	oneKey spec.Model[history.Value, KVIn, history.Value] // the ordinary model, whose state is one key's value
	keys   []history.Value                                // all that may ever hold a value, sorted
}

// bindWhole pairs the decoded history with the model of the whole store. e is the entry of kv.
func (s *storeReader) bindWhole(e Entry) (*spec.Subject, error) {
	// The store was in use before the recording began, so a scan may return keys that nobody is known to have
	// written.
	if s.binder.Options.StartsUnknown(s.binder.History) {
		return nil, fmt.Errorf("model kv, with a scan, %w", ErrNeedsInitial)
	}
	ops := make([]history.Op[*storeIn, history.Value], len(s.ops))
	for i, op := range s.ops {
		in := &storeIn{KVIn: op.In, key: history.ParseLabel(op.Key)}
		in.rangeResult, _ = s.rangeResultOf(i)
		// The copy has no Key, so that all operations belong to one object.
		ops[i] = history.Op[*storeIn, history.Value]{
			Process: op.Process, F: op.F, In: in, Out: op.Out, Invoke: op.Invoke, Return: op.Return,
			Outcome: op.Outcome, NoOut: op.NoOut, Node: op.Node, Error: op.Error, Hints: op.Hints,
		}
	}
	w := &wholeStore{
		txns: txns{initials: initialsOf(s.binder.Options.InitialOf(s.binder.History))},
		// an absent key reads as null
		oneKey: KV(history.Null),
		keys:   s.keys,
	}
	subject, err := spec.Erase(&history.Of[*storeIn, history.Value]{About: s.binder.History.About, Ops: ops}, w.model())
	if err != nil {
		return nil, err
	}
	s.binder.Attach(subject)
	subject.Traits = e.Traits
	subject.Notices = s.binder.Notices
	return subject, nil
}

func (w *wholeStore) model() spec.Model[Map, *storeIn, history.Value] {
	return spec.Model[Map, *storeIn, history.Value]{
		// Computed is the family whose results are computed from the updates, and are not just one written value.
		Name: "kv", Family: traits.Computed,
		Init:      func() Map { return Map{} },
		Step:      w.step,
		Why:       w.why,
		Describe:  w.describe,
		Cells:     w.cells(),
		Effect:    w.effect,
		ReadOnly:  func(in *storeIn, out *history.Value) bool { return w.oneKey.ReadOnly(in.KVIn, out) },
		Refusable: func(in *storeIn, out *history.Value) bool { return w.oneKey.Refusable(in.KVIn, out) },
		Text: func(in *storeIn, out *history.Value) string {
			text := w.oneKey.Text(in.KVIn, out)
			if spansKeys(in.KVIn) {
				return text
			}
			// put the key after the operation's name
			verb, rest, _ := strings.Cut(text, " ")
			return strings.TrimSpace(verb + " " + in.key.Label() + " " + rest)
		},
	}
}

func (w *wholeStore) step(s Map, in *storeIn, out *history.Value) (Map, bool) {
	if spansKeys(in.KVIn) {
		return s, out == nil || in.fault == "" && w.firstMismatch(s, in) == history.Absent
	}
	next, answer, ok := w.oneKey.Apply(w.get(s, in.key), in.KVIn)
	return w.put(s, in.key, next), ok && (out == nil || *out == answer)
}

// firstMismatch returns the first key in the range of the scan in about which its rows disagree with the state s,
// or Absent if there is none. If the scan returned keys without values (namesOnly), rowFits only requires the key
// to exist.
func (w *wholeStore) firstMismatch(s Map, in *storeIn) history.Value {
	from, to := in.Span(w.keys, in.rows)
	for _, key := range w.keys[from:to] {
		held := w.get(s, key)
		at, found := slices.BinarySearchFunc(in.rows, key, func(row spec.Row, key history.Value) int {
			return in.Order(row.Key, key)
		})
		if found && !rowFits(in.rows[at], held) || !found && in.Matches(key, held) {
			return key
		}
	}
	return history.Absent
}

// why says what the key at which an operation was refused holds in the state s.
func (w *wholeStore) why(s Map, in *storeIn, out *history.Value) string {
	key := in.key
	if spansKeys(in.KVIn) {
		key = w.firstMismatch(s, in)
		if in.fault != "" || key == history.Absent {
			return whyRowsAreWrong(in.KVIn, out)
		}
	}
	return key.Label() + " is " + orNull(w.get(s, key), "absent")
}

// cells describes each operation as a small transaction, so that the engine's transaction checker can decide the
// history. That works if there are only gets, puts, deletes, scans with values, and compare-and-sets that succeeded.
func (w *wholeStore) cells() *spec.Cells[*storeIn, history.Value] {
	return &spec.Cells[*storeIn, history.Value]{
		Initial: func(_ string, key history.Value) history.Value { return w.first(key) },
		Rows:    func() []history.Value { return w.keys },
		Steps: func(steps []spec.CellStep, in *storeIn, out *history.Value) ([]spec.CellStep, bool) {
			switch {
			case spansKeys(in.KVIn) && out != nil:
				return append(steps, spec.CellStep{
					Kind:  spec.CellScan,
					Range: &in.Range,
					Rows:  in.rows,
				}), in.fault == "" && !in.namesOnly
			case in.F == "get" && out != nil:
				return append(steps, spec.CellStep{Kind: spec.CellRead, Key: in.key, Value: *out}), true
			case in.F == "put", in.F == "delete":
				return append(steps, spec.CellStep{
					Kind:  spec.CellWrite,
					Key:   in.key,
					Value: cmp.Or(in.Value, history.Null),
				}), true
			case in.F == "cas" && out != nil && *out == history.True:
				return append(steps, spec.CellStep{Kind: spec.CellRead, Key: in.key, Value: in.Value},
					spec.CellStep{Kind: spec.CellWrite, Key: in.key, Value: in.To}), true
			}
			return steps, out == nil && w.oneKey.ReadOnly(in.KVIn, nil)
		},
	}
}
