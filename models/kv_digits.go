package models

// This file reads the numbers in a table as text where the model kv needs text. A table has no types, so its reader
// takes the cell 10 for a number. But a client that stores 10 and appends "a" reads "10a", and one that appends 0
// instead reads the cell 100. So on a key where an append may meet a number, every number stands for its digits.

import (
	"math"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/models/internal/decode"
)

// readNumbersAsText is the prepare hook of kv. name(i) is the model's own name for operation i.
func readNumbersAsText(r *decode.Reading, name func(i int) string) error {
	if r.History.Format != "table" {
		return nil
	}
	holdsText := keysWithText(r, name)
	if len(holdsText) == 0 {
		return nil
	}
	r.Contextual = true
	mixed := keysThatMixNumbersWithText(r.History, name, holdsText)
	for i := 0; len(mixed) > 0 && i < r.History.Len(); i++ {
		key := r.History.Key(i)
		if r.History.Outcome(i) == history.Fail && !mixed[key] {
			continue
		}
		if f := name(i); f == "scan" || f == "list" {
			if keys, _ := decodeRange(r.History.In(i)); keys.Where != nil {
				return r.History.Errorf(i, "%s selects by value, but a key has both numbers and appends, so its "+
					"values may be numbers or text; leave such keys out of the file", r.History.F(i))
			}
			r.SetOp(i, key, r.History.In(i), rowsAsText(r.History.Out(i), mixed))
		}
		if !mixed[key] {
			continue
		}
		if isAddition(name(i)) {
			return r.History.Errorf(i, "%s treats its key as a number, but an append treats it as text; model kv "+
				"cannot check both on one key, so leave that key out of the file", r.History.F(i))
		}
		in, out, numbers := valuesAsText(r.History, i, name(i))
		if at := slices.IndexFunc(numbers, isDecimal); at >= 0 {
			return r.History.Errorf(i, "%s has the number %s on a key that is appended to, and a number does not keep "+
				"its spelling (1.50 is 1.5); record the history as JSON lines, with this key's values as strings",
				r.History.F(i), decode.Brief(numbers[at]))
		}
		r.SetOp(i, key, in, out)
	}
	return nil
}

func isAddition(f string) bool { return f == "add" || f == "increment" || f == "decrement" }

func isDecimal(v history.Value) bool { return v.Kind() == history.KindDecimal }

// valuesAsText returns the input and output of operation i, whose name is f, with text for each value of the key that
// is a number. It also returns those numbers.
func valuesAsText(h *history.Raw, i int, f string) (in, out history.Value, numbers []history.Value) {
	asText := func(v history.Value) history.Value {
		text := numberAsText(v)
		if text != v {
			numbers = append(numbers, v)
		}
		return text
	}
	in, out = h.In(i), h.Out(i)
	switch f {
	case "listed": // whose input is no value
		out = asText(out)
	case "get", "swap", "get-or-put", "get-and-delete":
		in, out = asText(in), asText(out)
	case "cas":
		if pair, ok := swapShape.Read(in); ok {
			from, to := decode.Pair(pair)
			in = history.Array(asText(from), asText(to))
		}
	default:
		in = asText(in)
	}
	// An output that repeats the input must go on doing so, unless it may be the answer 0 or 1.
	if out == h.In(i) && out != history.Absent && (!decode.IsZeroOrOne(out) || f == "put") {
		out = in
	}
	return in, out, numbers
}

// rowsAsText returns the rows of a scan or listing with text for the numbers of the given keys.
func rowsAsText(out history.Value, keys map[string]bool) history.Value {
	rows, _ := out.Elems()
	rows = slices.Clone(rows)
	changed := false
	for n, row := range rows {
		if pair, _ := row.Elems(); len(pair) == 2 && keys[pair[0].Label()] {
			rows[n] = history.Array(pair[0], numberAsText(pair[1]))
			changed = changed || rows[n] != row
		}
	}
	if !changed {
		return out
	}
	return history.Array(rows...)
}

// keysThatMixNumbersWithText returns those of the given keys on which an append may meet a number. On the others,
// numbers and text take turns, and each can stay what it is.
func keysThatMixNumbersWithText(h *history.Raw, name func(i int) string, keys map[string]bool) map[string]bool {
	digits := map[string]map[string]bool{} // by key, the texts of its numbers
	for i := range h.Len() {
		if key := h.Key(i); keys[key] {
			_, _, numbers := valuesAsText(h, i, name(i))
			if isAddition(name(i)) {
				numbers = append(numbers, h.Out(i))
			}
			for _, number := range numbers {
				if digits[key] == nil {
					digits[key] = map[string]bool{}
				}
				digits[key][number.Text()] = true
			}
		}
	}
	opsByKey := map[string][]int{}
	for i := 0; len(digits) > 0 && i < h.Len(); i++ {
		if digits[h.Key(i)] != nil {
			opsByKey[h.Key(i)] = append(opsByKey[h.Key(i)], i)
		}
	}
	mixed := map[string]bool{}
	for key, ops := range opsByKey {
		if appendMayMeetNumber(h, name, ops, digits[key]) {
			mixed[key] = true
		}
	}
	return mixed
}

// appendMayMeetNumber reports whether, among the operations of one key, an append adds a number or may find one. digits
// has the texts of the key's numbers.
func appendMayMeetNumber(h *history.Raw, name func(i int) string, ops []int, digits map[string]bool) bool {
	const numerals = "0123456789.+-"
	var appends, withNumber, overwrites []int
	for _, i := range ops {
		f := name(i)
		in, _, numbers := valuesAsText(h, i, f)
		piece, _ := in.Str()
		found, _ := h.Out(i).Str()
		rest := strings.TrimLeft(found, numerals)
		switch {
		case f == "append" && piece != "" && strings.Trim(piece, numerals) == "":
			return true
		case h.Outcome(i) == history.Fail:
		case f == "append":
			appends = append(appends, i)
		case f == "get" && digits[found[:len(found)-len(rest)]]:
			return true // the read shows it, whatever the times say; weak levels allow that
		case h.Outcome(i) == history.OK && in == h.In(i) &&
			slices.Contains([]string{"put", "swap", "delete", "get-and-delete", "clear"}, f):
			overwrites = append(overwrites, i)
		case len(numbers) > 0 || isAddition(f):
			withNumber = append(withNumber, i)
		}
	}
	// The latest call of an overwrite that has returned by a given time, and the latest return of a number that was
	// called by then.
	lastOverwrite := algo.GreatestUpTo(algo.Map(overwrites, h.Return), algo.Map(overwrites, h.Invoke))
	lastNumber := algo.GreatestUpTo(algo.Map(withNumber, h.Invoke), algo.Map(withNumber, h.Return))
	return slices.ContainsFunc(appends, func(i int) bool {
		numberUntil := lastNumber(h.Return(i))
		return numberUntil != math.MinInt64 && numberUntil >= lastOverwrite(h.Invoke(i)-1)
	})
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
			initial = initialUnderLabel(members, key)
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
	if decode.IsInt(v) || isDecimal(v) {
		return history.String(v.Text())
	}
	return v
}
