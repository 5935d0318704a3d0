package models

// This file has the two operations of the model kv that read a range of keys. Normally each key of kv is checked by
// itself, which these do not allow as they are.
//
// A listing ("list") sees each key at a moment of its own. So it is replaced by one read of each key in its range, and
// the keys can still be checked separately. For example, if the history has the keys a, b and c, a listing that
// returned only b = 7 becomes "listed a = null", "listed b = 7" and "listed c = null", all with the times of the
// listing.
//
// A scan sees all its keys at one moment. A history with a scan is therefore checked as one object, by the model in
// kv_scan.go.
//
// A KVIn is the input of an operation: its name F, its argument Value, and a second argument To. A spec.Range has the
// bounds, prefix, limit and direction of a scan, and its condition on rows, as a function (Where) and as text
// (Condition). Its method Order compares keys in that direction, Fault says why no state can give some rows, and Span
// finds the part of a sorted list of keys that the scan has covered.

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/models/internal/decode"
)

// maxListed bounds the number of operations by which the listings of a history, or its clears, may be replaced, and so
// the memory.
const maxListed = 20_000_000

// rangeOps returns scan and list, and the two operations by which a listing is replaced: listed, and listed-name
// for a listing that shows keys without their values. A scan or list keeps its input and output as they were
// recorded, after checking their form.
func rangeOps() []decode.Operation[KVIn, history.Value] {
	rangeOp := func(f string, aliases []string, how string) decode.Operation[KVIn, history.Value] {
		return decode.Operation[KVIn, history.Value]{
			OpDoc: OpDoc{F: f, Aliases: aliases}, NilRead: true,
			Takes:   rangeShape.Or(history.Absent).Whole(),
			Returns: decode.Anything.Called(rowsDoc + " or of keys alone" + how),
			Input:   kvInput(f),
			Output: func(r decode.Recorded) (history.Value, bool, string) {
				_, want := decodeRangeResult(KVIn{F: f, Value: r.In}, r.Out)
				return r.Out, true, want
			},
		}
	}
	return []decode.Operation[KVIn, history.Value]{
		rangeOp("scan", nil, ", all at one moment"),
		rangeOp("list", []string{"list-objects"}, ", each at a moment of its own"), {
			OpDoc: OpDoc{F: "listed"},
			Takes: decode.Tuple(decode.Required("key", decode.Anything), decode.Required("where", decode.Text)).
				Or(history.Absent).Called("nothing, or [key, where]").
				Noting("Pinyon itself splits each list into one such operation for each key"),
			Input: listedInput, Returns: decode.Anything.Noting("what a listing showed of one key, or null"),
		}, listedNameOp()}
}

// listedInput decodes the input of "listed", which is an ordinary get, marked for its text as coming from a listing. If
// the listing had a condition ("where") and left the key out, it is instead the operation "missed": the key was absent,
// or its value did not meet the condition. That has the condition in Value, and the key in To.
func listedInput(v history.Value) (KVIn, string) {
	if decode.IsNil(v) {
		return KVIn{F: "get", Value: history.String("list")}, ""
	}
	key, where := decode.Pair(v)
	// conditionOf compiles the condition; its want is "" if that succeeds.
	return KVIn{F: "missed", Value: where, To: key}, conditionOf(decode.BareName(where)).want
}

// rangeResult is a scan or listing with its result.
type rangeResult struct {
	spec.Range
	rows []spec.Row // in the order of the range
	// fault says why the rows are wrong in any state, as when one is outside the range. It is "" if they are not.
	fault     string
	namesOnly bool // it returned keys without values, so each row has a placeholder for its value
}

// decodeRangeResult decodes the scan or listing in, and its output. Null means no rows.
func decodeRangeResult(in KVIn, out history.Value) (r rangeResult, want string) {
	r.Range, _ = decodeRange(in.Value) // no input means all keys
	if out != history.Null {
		r.namesOnly = isListOfNames(out)
		if r.namesOnly {
			r.rows, want = namedRows(&r.Range, out)
		} else {
			r.rows, want = appendRows(nil, &r.Range, out.Literal())
		}
	}
	// A scan must return its rows in order, but a listing need not, so it is judged after sorting.
	r.fault = r.Fault(r.rows)
	algo.SortStableFunc(r.rows, func(a, b spec.Row) int { return r.Order(a.Key, b.Key) })
	if in.F == "list" {
		r.fault = r.Fault(r.rows)
	}
	return r, want
}

// whyRowsAreWrong returns the reason to refuse a scan or listing whose rows no state can give, and otherwise "".
func whyRowsAreWrong(in KVIn, out *history.Value) string {
	if out == nil {
		return ""
	}
	r, _ := decodeRangeResult(in, *out)
	return decode.Unless(r.fault == "", "no state can give this result, because it "+r.fault)
}

// rangeCallText writes a scan or listing with its rows.
func rangeCallText(in KVIn, out *history.Value) string {
	if out == nil {
		r, _ := decodeRange(in.Value)
		return answered(in.F+" "+r.String(), nil, "")
	}
	r, _ := decodeRangeResult(in, *out)
	words := algo.Map(r.rows, func(row spec.Row) string {
		if r.namesOnly {
			return row.Key.Label()
		}
		return row.Key.Label() + ": " + row.Value.Label()
	})
	return in.F + " " + r.String() + " = {" + strings.Join(words, ", ") + "}" +
		decode.Unless(r.fault == "", " (it "+r.fault+")")
}

// withRanges extends e, the entry of kv, to histories with listings and scans. Its spread replaces the listings, and
// the clears (see kv_exchange.go). Its Bind then chooses between the model for single keys and the one for the whole
// store.
func withRanges(e Entry) Entry {
	ops := decode.Decoders(kvOps())
	byKey := e.Bind
	e.spread = func(h *history.Raw, o Options) (*history.Raw, error) {
		// With scans, a clear must also delete the keys that only rows or the initial state name.
		if !hasOperation(h, ops, "list") && !(hasOperation(h, ops, "scan") && hasOperation(h, ops, "clear")) {
			return spreadClears(h, ops)
		}
		s, err := newStoreReader(h, e, ops, o)
		if err != nil {
			return nil, err
		}
		return s.spreadListings(h)
	}
	e.Bind = func(h *history.Raw, o Options) (*spec.Subject, error) {
		h, err := e.Spread(h, o)
		if err != nil {
			return nil, err
		}
		if !hasOperation(h, ops, "scan") {
			return byKey(h, o)
		}
		s, err := newStoreReader(h, e, ops, o)
		if err != nil {
			return nil, err
		}
		return inseparable(s.bindWhole(e))
	}
	return e
}

// hasOperation reports whether h has the operation whose name in the table ops is f, under any of its aliases.
func hasOperation(h *history.Raw, ops []decode.Decoder, f string) bool {
	b := decode.Binder{Ops: ops}
	return slices.ContainsFunc(h.OperationNames(), func(name string) bool { return b.Canonical(name) == f })
}

// storeReader is a decoded history of kv in which some operations span keys.
type storeReader struct {
	binder *decode.Binder
	ops    []history.Op[KVIn, history.Value]
	keys   []history.Value // all that may ever hold a value, sorted
}

// newStoreReader decodes h, and collects its keys: those of the operations, of the rows, and of the initial state.
func newStoreReader(h *history.Raw, e Entry, ops []decode.Decoder, o Options) (s *storeReader, err error) {
	s = &storeReader{}
	s.binder, err = decode.NewBinder(h, e.decodingTable(ops), o.decoding())
	if err != nil {
		return nil, err
	}
	s.ops, err = decode.AllOps[KVIn, history.Value](s.binder)
	if err != nil {
		return nil, err
	}
	initial, byKey := o.initial(h).Members()
	if !byKey && !decode.IsNil(o.initial(h)) {
		return nil, &history.Error{
			Path:    h.Path,
			Initial: true,
			Msg:     "with scans or listings, the initial value of model kv must be an object of values by key",
		}
	}
	keys := map[history.Value]bool{}
	for i := range s.ops {
		switch op := &s.ops[i]; {
		case spansKeys(op.In) && op.Key != "":
			return nil, h.Errorf(i, "%s of model kv spans keys, but has the key %s; leave it out, and give a range "+
				"such as {\"prefix\": \"a/\"} as input", op.F, op.Key)
		case op.Key != "":
			keys[history.ParseLabel(op.Key)] = true
		case !spansKeys(op.In) && op.In.F != "clear":
			return nil, h.Errorf(i, "%s of model kv has no key, which it needs in a history with scans or listings",
				op.F)
		}
	}
	if err := s.addRowKeys(keys); err != nil {
		return nil, err
	}
	spellings := spellingsOf(keys)
	for _, m := range initial {
		// A JSON object can only have strings as keys, so "1" in the initial state may mean the history's key 1.
		if !canMeanKey(m.Key, spellings[decode.BareName(m.Key)]) {
			keys[m.Key] = true
		}
	}
	s.keys = algo.SortedFunc(slices.Collect(maps.Keys(keys)), spec.KeyOrder)
	return s, nil
}

// spansKeys reports whether in is a listing or a scan.
func spansKeys(in KVIn) bool { return in.F == "list" || in.F == "scan" }

// spellingsOf maps the text of each key, without quotes, to that key. Of keys with the same text, such as 1 and "1", it
// takes the least.
func spellingsOf(keys map[history.Value]bool) map[string]history.Value {
	byName := make(map[string]history.Value, len(keys))
	for key := range keys {
		if was, ok := byName[decode.BareName(key)]; !ok || history.Compare(key, was) < 0 {
			byName[decode.BareName(key)] = key
		}
	}
	return byName
}

// addRowKeys adds to keys those that only rows name. It fails if such a key differs from the key of some operation only
// in its type, which is more likely a mistake of the recorder than of the store.
func (s *storeReader) addRowKeys(keys map[history.Value]bool) error {
	spellings := spellingsOf(keys)
	for i := range s.ops {
		r, _ := s.rangeResultOf(i)
		for _, row := range r.rows {
			if other, ok := spellings[decode.BareName(row.Key)]; ok && !keys[row.Key] {
				return s.binder.History.Errorf(i, "%s returned the key %s, but other operations have the key %s; write "+
					"both alike", s.ops[i].F, decode.Brief(row.Key), decode.Brief(other))
			}
			if r.namesOnly && !keys[row.Key] {
				// Also fail if the name only abbreviates real keys, as "a/" may.
				if err := s.checkUnknownName(i, r, row.Key, keys); err != nil {
					return err
				}
			}
			keys[row.Key] = true
		}
	}
	return nil
}

// rangeResultOf decodes operation i, if it is a scan or listing whose result is known.
func (s *storeReader) rangeResultOf(i int) (r rangeResult, known bool) {
	op := &s.ops[i]
	if !spansKeys(op.In) || op.Outcome != history.OK || op.NoOut {
		return r, false
	}
	r, _ = decodeRangeResult(op.In, op.Out)
	return r, true
}

// spreadListings returns h with each listing replaced by a read of each key that it covers, and with its clears
// replaced too. A listing without a known result is dropped. One whose rows are wrong in any state stays, and the model
// then refuses it.
func (s *storeReader) spreadListings(h *history.Raw) (*history.Raw, error) {
	covered := 0
	for i := range s.ops {
		if r, known := s.rangeResultOf(i); known && s.ops[i].In.F == "list" {
			if r.Where != nil && s.binder.Options.StartsUnknown(s.binder.History) {
				return nil, fmt.Errorf("model kv, with a listing that has a where, %w", ErrNeedsInitial)
			}
			from, to := r.Span(s.keys, r.rows)
			covered += to - from
			if covered > maxListed {
				return nil, s.binder.History.Errorf(i,
					"the listings up to this one cover more than %d million keys, each "+
						"of which is a read; record fewer, or narrower ranges", maxListed/1_000_000)
			}
		}
	}
	clears, err := newClears(h, s.binder.Ops, algo.Map(s.keys, history.Value.Label))
	if err != nil {
		return nil, err
	}
	// TakeApart makes a new history from the operations that this function adds in place of each operation i.
	return history.TakeApart(h, func(i int, add func(*decode.RawOp)) {
		op := h.Op(i)
		r, known := s.rangeResultOf(i)
		if s.ops[i].In.F != "list" || r.fault != "" {
			// any operation but a clear stays as it is
			clears.addReplacements(i, add)
			return
		}
		// The listing covers s.keys[from:to]: its range, up to its last row if it reached its limit.
		from, to := r.Span(s.keys, r.rows)
		rows := r.rows
		if r.Reverse {
			slices.Reverse(rows)
		}
		for k := from; known && k < to; k++ {
			key := s.keys[k]
			op.F = "listed"
			op.Key = key.Label()
			op.In = history.Absent
			op.Out = history.Null
			if len(rows) > 0 && rows[0].Key == key {
				op.Out = rows[0].Value
				rows = rows[1:]
				if r.namesOnly {
					op.F = listedName
					op.Out = history.True
				}
			} else if r.Where != nil {
				op.In = history.Array(key, history.String(r.Condition))
			}
			add(&op)
		}
	}), nil
}
