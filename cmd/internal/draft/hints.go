package draft

// This file surveys the hints of a history, to find those that could order operations: integers, arrays of
// integers, objects of integers (which may be vector clocks), and positions in a well-known notation.

import (
	"maps"
	"math"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/notation"
	"pinyon/oracles/rule"
)

// hint is a recorded hint that could order operations. It is an integer, unless isArray or counterNames is set.
type hint struct {
	*history.Column // the hint's Name, and its value for each operation

	// notation is nil unless the values are written as, say, hex/hex, or are integers beyond 64 bits. The Column then
	// has integers that sort as the values do.
	notation *notation.Notation
	isRanked bool // those integers are only ranks

	isArray      bool     // the values are arrays of integers
	counterNames []string // if the values are objects of integers, the names that occur in them, sorted; else nil

	onWrites, onReads bool  // most writes, or most reads, have the hint; see isUsual
	varies            bool  // not all values are equal; always false for objects
	least, most       int64 // the range of the integer values
}

func (h *hint) isInteger() bool { return !h.isArray && h.counterNames == nil }

// numbers returns the value of an array or integer hint on op, as a slice. ok is false if op lacks the hint.
// buffer holds an integer, so that nothing is allocated.
func (h *hint) numbers(op int32, buffer *[1]int64) (_ []int64, ok bool) {
	if h.isArray {
		return h.List(op)
	}
	buffer[0], ok = h.Int(op)
	return buffer[:], ok
}

// comparesWith reports whether an oracle can compare the values of two hints.
func (h *hint) comparesWith(other *hint) bool {
	return h.isArray == other.isArray && h.notation == other.notation && h.isRanked == other.isRanked
}

// readNotations returns the hints of v with integers in place of the values in a well-known notation. It also returns
// the notation of each such hint, and the names of those whose integers are only ranks.
func readNotations(v *history.View) (_ history.Columns, notations map[string]*notation.Notation, ranked []string) {
	columns := maps.Clone(v.Hints)
	notations = map[string]*notation.Notation{}
	for _, name := range v.Hints.Names() {
		column := v.Hints[name]
		n := notation.Guess(recordedTexts(column)...)
		switch {
		case n == nil:
			continue
		case n.FirstWide(column) >= 0:
			ranked = append(ranked, name)
		case n.String() == "int":
			continue
		default:
			columns[name] = n.Integers(column)
		}
		notations[name] = n
	}
	notation.Rank(columns, ranked, func(name string) *notation.Notation { return notations[name] })
	return columns, notations, ranked
}

// recordedTexts returns the values of a hint as text. It returns nil if all are plain integers, or if one has no text.
func recordedTexts(column *history.Column) (texts []string) {
	onlyIntegers := true
	for op := range int32(column.Len()) {
		if _, unusable := column.Unusable(op); unusable && !column.Has(op) {
			return nil
		}
		_, isInt := column.Int(op)
		onlyIntegers = onlyIntegers && (isInt || !column.Has(op))
	}
	for op := int32(0); !onlyIntegers && int(op) < column.Len(); op++ {
		if text, ok := column.Text(op); ok {
			texts = append(texts, text)
		}
	}
	return texts
}

// findHints returns the hints that an oracle could use, sorted by name.
func (s *suggester) findHints() (hints []*hint) {
	columns, notations, ranked := readNotations(s.view)
	for _, name := range columns.Names() {
		h := &hint{Column: columns[name], least: math.MaxInt64, most: math.MinInt64}
		h.notation = notations[name]
		h.isRanked = slices.Contains(ranked, name)
		// The values of a hint may have mixed types. The most frequent type counts.
		var integers, arrays, objects int
		for op := range int32(s.view.N) {
			if n, isInt := h.Int(op); isInt {
				integers++
				h.least = min(h.least, n)
				h.most = max(h.most, n)
			} else if _, isArray := h.List(op); isArray {
				arrays++
			} else if _, isObject := h.Object(op); isObject {
				objects++
			}
		}
		if objects > integers+arrays {
			h.counterNames = s.counterNamesOf(h)
			if h.counterNames == nil {
				continue
			}
		} else {
			h.isArray = arrays > integers
		}
		var first []int64 // the first value, to which the others are compared
		var buffer [1]int64
		for op := range int32(s.view.N) {
			if numbers, ok := h.numbers(op, &buffer); ok && h.counterNames == nil {
				if first == nil {
					first = slices.Clone(numbers)
				}
				h.varies = h.varies || !slices.Equal(first, numbers)
			}
		}
		// The second argument selects reads.
		h.onWrites = s.isUsual(h, false)
		h.onReads = s.isUsual(h, true)
		// An oracle cannot declare a hint under the name of a built-in field, such as "key" or "node".
		if (h.onReads || h.onWrites) && !rule.IsBuiltin(name) && fitsYAMLKey(name) {
			hints = append(hints, h)
		}
	}
	return hints
}

// isUsual reports whether at least half of the completed reads have the hint h, or of the writes if reads is
// false. Operations with a name that never has the hint, such as delete, do not count.
func (s *suggester) isUsual(h *hint, reads bool) bool {
	// Both count completed operations, by the operation's name.
	withHint := make([]int, len(s.view.FName))
	total := make([]int, len(s.view.FName))
	var buffer [1]int64
	for op := range int32(s.view.N) {
		if s.view.Info[op] || s.isRead(op) != reads {
			continue
		}
		_, has := h.numbers(op, &buffer)
		if h.counterNames != nil {
			_, has = h.Object(op)
		}
		total[s.view.F[op]]++
		if has {
			withHint[s.view.F[op]]++
		}
	}
	have := 0
	eligible := 0
	for f, n := range withHint {
		if n > 0 {
			have += n
			eligible += total[f]
		}
	}
	return have > 0 && 2*have >= eligible
}

// maxEntries limits the number of operations times the number of entries in a vector clock. The rules of an
// oracle have the same limit.
const maxEntries = 1 << 25

// counterNamesOf returns the sorted names that occur in the values of an object hint. It returns nil if the hint
// cannot serve as a vector clock: it has no entries or too many, or a rule cannot name it.
func (s *suggester) counterNamesOf(h *hint) []string {
	names := map[string]bool{}
	for op := range int32(s.view.N) {
		entries, _ := h.Object(op)
		for name := range entries {
			names[name] = true
		}
	}
	if len(names)*s.view.N > maxEntries || !usableInRule(h.Name) {
		return nil
	}
	return slices.Sorted(maps.Keys(names))
}

// nestedHints finds the members of hints that are objects, so that they can be tried as hints of their own. It
// maps the name under which an oracle would declare each member to the name of its object. For the hint
// "header": {"revision": 7}, it maps "header_revision" to "header". To bound the work, it looks at the first
// 1,000 operations and takes at most 16 members.
func nestedHints(h *history.Raw) map[string]string {
	parentHint := map[string]string{}
	for i := range min(h.Len(), 1000) {
		// The other details are the operation's node and error.
		_, _, hints := h.Details(i)
		for _, hint := range hints {
			// none unless the value is an object
			members, _ := hint.Value.Members()
			for _, m := range members {
				if name, ok := m.Key.Str(); ok && len(parentHint) < 16 {
					parentHint[hint.Name+"_"+name] = hint.Name
				}
			}
		}
	}
	return parentHint
}
