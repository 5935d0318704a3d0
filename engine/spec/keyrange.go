package spec

// This file defines what a scan asks for, and which rows it must return. A scan is a step of a transaction that
// reads all keys in a range, like an SQL select with a condition. Models, checks and explanations all use these
// functions, so that they agree on the meaning of a range.

import (
	"cmp"
	"slices"
	"sort"
	"strconv"
	"strings"

	"pinyon/engine/history"
)

// Range says which rows a scan asks for. The zero Range asks for all.
type Range struct {
	// From and To bound the keys. From is included, and To is not. Absent means that there is no such bound.
	From, To history.Value
	// Prefix, unless empty, is a text with which every key must begin. Only strings can match it, and the keywords
	// and symbols of Jepsen's format EDN, such as :room1.
	Prefix string
	// Limit is the most rows that the scan returns, or 0 for no limit.
	Limit int
	// Reverse starts at the greatest key. It does not swap From and To.
	Reverse bool
	// Where picks rows by key and value, and Condition is its text. Nil picks all.
	Where     func(key, value history.Value) bool
	Condition string
}

// Row is a key and its value.
type Row struct{ Key, Value history.Value }

// KeyOrder compares two keys as an ordered store does (history.CompareKeys), and breaks ties, such as between 1
// and 1.0, so that the order is total.
func KeyOrder(a, b history.Value) int {
	if c := history.CompareKeys(a, b); c != 0 {
		return c
	}
	return history.Compare(a, b)
}

// Order compares keys in the direction of the scan.
func (r *Range) Order(a, b history.Value) int {
	if r.Reverse {
		return KeyOrder(b, a)
	}
	return KeyOrder(a, b)
}

// side is negative for a key before the range, positive for a key after it, and 0 for a key within the bounds that
// has the prefix. Its sign never decreases as keys grow, which allows binary search.
func (r *Range) side(key history.Value) int {
	side := 0
	if r.Prefix != "" {
		if name, named := key.Str(); !named || !strings.HasPrefix(name, r.Prefix) {
			side = history.CompareKeys(key, history.String(r.Prefix))
		}
	}
	switch {
	case side < 0, r.From != history.Absent && history.CompareKeys(key, r.From) < 0:
		return -1
	case r.To != history.Absent && history.CompareKeys(key, r.To) >= 0:
		return 1
	}
	return side
}

// Contains reports whether the key is within the bounds and has the prefix.
func (r *Range) Contains(key history.Value) bool { return r.side(key) == 0 }

// Matches reports whether the scan returns a key that holds this value, leaving its limit aside. A key that holds
// null has no row.
func (r *Range) Matches(key, value history.Value) bool {
	return value != history.Null && value != history.Absent && r.Contains(key) && (r.Where == nil || r.Where(key, value))
}

// Span returns the part keys[from:to] that a scan which returned rows has looked at. keys must be sorted by
// KeyOrder. If the scan reached its limit, it has looked only as far as its last row.
func (r *Range) Span(keys []history.Value, rows []Row) (from, to int) {
	from = sort.Search(len(keys), func(i int) bool { return r.side(keys[i]) >= 0 })
	to = sort.Search(len(keys), func(i int) bool { return r.side(keys[i]) > 0 })
	if r.Limit == 0 || len(rows) < r.Limit {
		return from, to
	}
	at, found := slices.BinarySearchFunc(keys[from:to], rows[len(rows)-1].Key, KeyOrder)
	switch {
	case r.Reverse:
		return from + at, to
	case found:
		at++
	}
	return from, from + at
}

// String returns the range as text that can follow "scan of": `room1/`, `keys from 2 below 10 (first 3)`, `all
// keys where value % 3 == 0`. A proof file identifies its history by a hash that covers this text, so the
// wording must not change.
func (r *Range) String() string {
	var bounds string
	if r.From != history.Absent {
		bounds += " from " + r.From.Label()
	}
	if r.To != history.Absent {
		bounds += " below " + r.To.Label()
	}
	text := "all keys"
	if r.Prefix != "" {
		text = history.String(r.Prefix).Label() + bounds
	} else if bounds != "" {
		text = "keys" + bounds
	}
	if r.Where != nil {
		text += " where " + cmp.Or(r.Condition, "a condition holds")
	}
	switch {
	case r.Limit > 0 && r.Reverse:
		text += " (last " + strconv.Itoa(r.Limit) + ")"
	case r.Limit > 0:
		text += " (first " + strconv.Itoa(r.Limit) + ")"
	case r.Reverse:
		text += " (in reverse)"
	}
	return text
}
