package models

// This file makes the model rw-register work as a table. Beside reads and writes, its transactions may then have the
// steps scan, insert and delete. Each key is a row, and a key whose value is null has no row. An insert is a write, a
// delete is a write of null, and a scan reads all rows in a range of keys.
//
// A scan also says that the other keys in its range have no row. To check that, the model needs all keys that can have
// one, and it collects them from the history and from the initial state.
//
// Transactions stay JSON text. tableFormat.parse turns one into spec.CellSteps; its last argument says that the reads
// have their results, as in an output. A step's Form keeps whether it was recorded as a delete or an insert. The Range
// of a scan has three methods that matter here: Fault says why no state can give some rows, Span finds the part of the
// sorted keys that the scan covered, and Matches reports whether it would return a key with a given value.

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/models/internal/decode"
)

// table is the registers of one history. Its state is a Map of the keys that differ from their initial values.
type table struct {
	// txns reads and changes such a state (get, put). It has the initial state: as values by key (initial), or else as
	// one value for all keys (all).
	txns
	// keys returns the keys that the history or its initial state names, sorted. No other can have a row.
	keys func() []history.Value
}

// tableModel returns a model of registers, extended to a table, for the recorded transactions of h. What only scans
// need is computed at its first use.
func tableModel(
	name string, h *history.Raw, initial history.Value,
) (m spec.Model[Map, history.Literal, history.Literal], err error) {
	t := &table{txns: txns{initials: initialsOf(initial)}}
	format := *tableFormat
	_, _, hasFalse := findRowSteps(h)
	// In a run or a probe, an adapter answers whether a delete found its row.
	format.deletesCount = hasFalse || strings.HasPrefix(h.Header.Source, "pinyon ")
	m = txnModel(name, &format, t)
	m.Text = tableFormat.text((*spec.CellStep).Text)
	names := sync.OnceValue(func() tableNames { return namesOf(h) })
	if t.all != history.Absent && jsonContains(h, `"scan"`) && names().scans {
		return m, errors.New("scans need to know which keys exist at first; give an object of values by key")
	}
	// The initial state is a JSON object, whose keys are strings. "1" may stand for the history's key 1, and "a" for
	// its keyword :a, which is written {"$kw":"a"}. meanings lists those readings, the integer first.
	initialRows := sync.OnceValue(func() (keys []history.Value) {
		hasKeywords := len(t.initial) > 0 && jsonContains(h, `"$kw"`)
		for _, member := range t.initial {
			if hasKeywords || decode.IsInt(meanings(member.Key)[0]) {
				keys = append(keys, names().meant(member.Key)...)
			} else {
				keys = append(keys, member.Key)
			}
		}
		return keys
	})
	m.Cells.Rows = initialRows
	t.keys = sync.OnceValue(func() []history.Value {
		keys := slices.AppendSeq(slices.Clone(initialRows()), maps.Keys(names().keys))
		algo.SortFunc(keys, spec.KeyOrder)
		return slices.Compact(keys)
	})
	return m, nil
}

// jsonContains reports whether the JSON of some input or output in h contains text. It is a cheap test before parsing.
func jsonContains(h *history.Raw, text string) bool {
	for i := range h.Len() {
		if literalContains(h.InLiteral(i), text) || literalContains(h.OutLiteral(i), text) {
			return true
		}
	}
	return false
}

// literalContains reports whether l contains text, which starts with a quote or a comma. JSON is full of those, and a
// search would stop at each. So it first looks for the second byte alone, which most transactions lack.
func literalContains(l history.Literal, text string) bool {
	return strings.IndexByte(string(l), text[1]) >= 0 && strings.Contains(string(l), text[1:]) &&
		strings.Contains(string(l), text)
}

// tableNames is what the transactions of a history name.
type tableNames struct {
	keys  map[history.Value]bool // of steps and of the rows that scans returned
	kinds map[history.Kind]bool  // the types of those keys and of the bounds of scans: integer, string, ...
	scans bool                   // there is a scan
}

// namesOf parses the inputs and outputs of all transactions of h.
func namesOf(h *history.Raw) tableNames {
	n := tableNames{keys: map[history.Value]bool{}, kinds: map[history.Kind]bool{}}
	var steps []spec.CellStep
	for i := range h.Len() {
		for _, txn := range []history.Literal{h.InLiteral(i), h.OutLiteral(i)} {
			if _, ok := tableFormat.checkInput(txn); !ok {
				continue
			}
			steps = tableFormat.parse(steps[:0], txn, true)
			for _, s := range steps {
				if s.Kind != spec.CellScan {
					n.keys[s.Key] = true
					continue
				}
				n.scans = true
				n.kinds[s.Range.From.Kind()] = true
				n.kinds[s.Range.To.Kind()] = true
				for _, row := range s.Rows {
					n.keys[row.Key] = true
				}
			}
		}
	}
	for key := range n.keys {
		n.kinds[key.Kind()] = true
	}
	return n
}

// meant returns the keys that a name in the initial state stands for: those of its readings that the history names, or
// else the first reading whose type the history's keys have.
func (n tableNames) meant(name history.Value) []history.Value {
	all := meanings(name)
	if named := algo.Filter(all, func(key history.Value) bool { return n.keys[key] }); len(named) > 0 {
		return named
	}
	if i := slices.IndexFunc(all, func(key history.Value) bool { return n.kinds[key.Kind()] }); i >= 0 {
		return all[i : i+1]
	}
	return []history.Value{name}
}

func (t *table) update(s Map, write *spec.CellStep) Map { return t.put(s, write.Key, write.Value) }

func (t *table) fits(s Map, step *spec.CellStep) bool {
	if step.Kind == spec.CellScan {
		_, ok := t.scan(s, step)
		return ok
	}
	return step.Value == t.get(s, step.Key)
}

func (t *table) why(s Map, in history.Literal, done []spec.CellStep) string {
	asked := tableFormat.parse(nil, in, false)
	isScanOrDelete := func(s spec.CellStep) bool { return s.Kind == spec.CellScan || s.Form == spec.DeleteForm }
	sameKind := func(a, b spec.CellStep) bool { return a.Kind == b.Kind }
	switch {
	case slices.ContainsFunc(asked, isScanOrDelete):
		return t.whyNot(s, &done[len(done)-1])
	case !slices.EqualFunc(asked[:len(done)], done, sameKind):
		return "" // an update found no row, and counts as a read that the client did not make
	}
	return t.txns.why(s, in, done)
}

// scan reports whether a scan returns its recorded rows in the state s. If not, wrong is the key at which they
// are wrong, or Absent for rows that are wrong in any state.
func (t *table) scan(s Map, step *spec.CellStep) (wrong history.Value, ok bool) {
	if step.Range.Fault(step.Rows) != "" {
		return history.Absent, false
	}
	found := make(map[history.Value]bool, len(step.Rows))
	for _, row := range step.Rows {
		found[row.Key] = true
		if row.Value != t.get(s, row.Key) {
			return row.Key, false
		}
	}
	// No other key may match, in the part of the range that the scan covered before it reached its limit.
	from, to := step.Range.Span(t.keys(), step.Rows)
	for _, key := range t.keys()[from:to] {
		if !found[key] && step.Range.Matches(key, t.get(s, key)) {
			return key, false
		}
	}
	return history.Absent, true
}

// whyNot words the refusal of a transaction. Its step wrong has a wrong result in the state s.
func (t *table) whyNot(s Map, wrong *spec.CellStep) string {
	what := "its read"
	key := wrong.Key
	switch {
	case wrong.Kind == spec.CellScan:
		what = "its scan of " + wrong.Range.String()
		key, _ = t.scan(s, wrong)
	case wrong.Form == spec.DeleteForm:
		what = "its delete"
	}
	switch v := t.get(s, key); {
	case key == history.Absent:
		return what + " " + wrong.Range.Fault(wrong.Rows)
	case v == history.Null:
		return fmt.Sprintf("%s would not have found key %s", what, key.Label())
	default:
		return fmt.Sprintf("%s would have found %s under key %s", what, v.Label(), key.Label())
	}
}
