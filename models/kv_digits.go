package models

// This file reads the numbers in a table as text where the model kv needs text. A table has no types, so its reader
// takes the cell 10 for a number. But a client that stores 10 and appends "a" reads "10a", and one that appends 0
// instead reads the cell 100. So on a key that holds text, every number stands for its digits.

import (
	"pinyon/engine/history"
	"pinyon/models/internal/decode"
)

// readNumbersAsText is the prepare hook of kv. name(i) is the model's own name for operation i.
func readNumbersAsText(r *decode.Reading, name func(i int) string) error {
	if r.History.Format != "table" {
		return nil
	}
	holdsText := keysWithText(r, name)
	for i := 0; len(holdsText) > 0 && i < r.History.Len(); i++ {
		key := r.History.Key(i)
		if !holdsText[key] {
			continue
		}
		r.Contextual = true
		in := r.History.In(i)
		out := r.History.Out(i)
		switch name(i) {
		case "add", "increment", "decrement":
			return r.History.Errorf(i, "%s treats its key as a number, but an append treats it as text; model kv "+
				"cannot check both on one key, so leave that key out of the file", r.History.F(i))
		case "get", "listed", "swap", "get-or-put", "get-and-delete":
			if name(i) != "listed" { // whose input is no value
				in = numberAsText(in)
			}
			out = numberAsText(out)
		case "cas":
			if pair, _ := in.Elems(); len(pair) == 2 {
				in = history.Array(numberAsText(pair[0]), numberAsText(pair[1]))
			}
		default:
			in = numberAsText(in)
		}
		// An output that repeats the input must go on doing so, unless it may be the answer 0 or 1.
		if out == r.History.In(i) && out != history.Absent && (!decode.IsZeroOrOne(out) || name(i) == "put") {
			out = in
		}
		r.SetOp(i, key, in, out)
	}
	return nil
}

// keysWithText returns the keys that are appended to, and that are evidently no lists of numbers: some piece is a
// string, or the key is also put. It leaves out the keys whose initial value is a number, since that stays one.
func keysWithText(r *decode.Reading, name func(i int) string) map[string]bool {
	h := r.History
	appended := map[string]bool{}
	for i := range h.Len() {
		if name(i) == "append" && h.Outcome(i) != history.Fail {
			appended[h.Key(i)] = true
		}
	}
	initial := r.Options.InitialOf(h)
	members, byKey := initial.Members()
	holdsText := map[string]bool{}
	for i := 0; len(appended) > 0 && i < h.Len(); i++ {
		key := h.Key(i)
		if !appended[key] || holdsText[key] {
			continue
		}
		if byKey {
			initial = initialUnder(members, history.ParseLabel(key))
		}
		isText := name(i) == "put" || name(i) == "append" && h.In(i).Kind() == history.KindString
		if isText && numberAsText(initial) == initial {
			holdsText[key] = true
		}
	}
	return holdsText
}

// numberAsText returns a number as a string, and any other value as it is.
func numberAsText(v history.Value) history.Value {
	if decode.IsInt(v) || v.Kind() == history.KindDecimal {
		return history.String(v.Text())
	}
	return v
}
