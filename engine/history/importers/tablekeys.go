package importers

// This file refuses tables whose key column holds a range or a pattern, such as "user/*" or "id > 3", where one
// operation covered many keys. Taken for the name of a single key, such a text would make the operation touch
// nothing that the others touch, and so would hide any bug in it. checkKeys runs after all rows have been read.

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
)

// rangeFields are the fields of a range, as the models' scans take it.
var rangeFields = []string{"from", "to", "prefix", "limit", "reverse", "where"}

// boundFields are the names that other programs give to the bounds of a range.
var boundFields = []string{"start", "end", "begin", "range_end", "min", "max", "gt", "gte", "lt", "lte"}

// conditionForm matches what SQL and programmers write for several keys: "id > 3", "1..9", "[1,9)", "between 1 and 9".
var conditionForm = lazyregexp.New(
	`(?i)^\w* ?(<|>|<=|>=) ?[^<>]+$|^\w+\.\.=?\w+$|\bbetween .+ and |\blike '|\bin ?\(` +
		`|^\[.*,.*\)$|^\(.*,.*\]$`)

// checkKeys returns an error if the key of some operation in h stands for several keys. A key that some operation
// creates or overwrites is a real key, unless it is written exactly like the range of a scan.
func (r *tableReader) checkKeys(h *history.Raw) error {
	var suspects []int // the first operation on each key that may be a range
	// stored says, for each suspect key, whether it is used by an operation that takes only single keys.
	stored := map[string]bool{}
	for i := range h.Len() {
		key := h.Key(i)
		if !mayBeRange(key) {
			continue
		}
		wasStored, seen := stored[key]
		if !seen {
			suspects = append(suspects, i)
		}
		stored[key] = wasStored || !takesRanges(h.F(i))
	}
	var keys []string // sorted; made only if there is a wildcard
	for _, i := range suspects {
		key := history.ParseLabel(h.Key(i))
		text, _ := key.Str()
		prefix := strings.TrimRight(text, "*%")
		standsForSeveral := false
		switch {
		case key.Kind() == history.KindObject && r.txns != nil:
			// In a log of statements an object is always a range, and its statement decides whether it may have one.
		case isRange(key):
			standsForSeveral = true
		// Some operation that takes only single keys uses it, so it is a real key.
		case stored[h.Key(i)]:
		// The key ends in a wildcard. It is a pattern if it matches another key of the history.
		case prefix != text:
			if keys == nil {
				keys = sortedKeyTexts(h)
			}
			standsForSeveral = hasOtherKey(keys, prefix, text)
		default:
			standsForSeveral = conditionForm().MatchString(text) || hasBounds(key)
		}
		if standsForSeveral {
			return r.fail(cell{line: int(h.Origins[i].Line)}, "key", "the key %s of this %s looks like a range, but "+
				"would be checked as one key; log a read of several keys as a scan with an input such as "+
				`{"prefix": "a/"}, a change as one row for each key, and a key of several columns as a list`,
				orNone(fName(key)), h.F(i))
		}
	}
	return nil
}

// mayBeRange is a quick filter on the text of a key. It returns false only if the key is certainly no range.
func mayBeRange(label string) bool {
	return strings.ContainsAny(label, "{*%<> ()") || strings.Contains(label, "..")
}

// takesRanges reports whether stores have a form of the operation f that covers several keys.
func takesRanges(f string) bool {
	switch f {
	case "read", "get", "select", "scan", "list", "keys",
		"update", "update-if", "delete", "delete-if", "del", "remove", "clear":
		return true
	}
	return false
}

// isRange reports whether a value is an object with no fields but those of a range.
func isRange(v history.Value) bool {
	members, isObject := v.Members()
	return isObject && !slices.ContainsFunc(members, func(m history.Member) bool {
		return !slices.Contains(rangeFields, fName(m.Key))
	})
}

// hasBounds reports whether a value is an object with a field that bounds a range.
func hasBounds(v history.Value) bool {
	members, _ := v.Members()
	return slices.ContainsFunc(members, func(m history.Member) bool {
		return slices.Contains(boundFields, fName(m.Key)) || fName(m.Key) == "prefix"
	})
}

// sortedKeyTexts returns the distinct keys of h as plain words, sorted.
func sortedKeyTexts(h *history.Raw) (texts []string) {
	seen := map[string]bool{"": true}
	for i := range h.Len() {
		if label := h.Key(i); !seen[label] {
			seen[label] = true
			texts = append(texts, fName(history.ParseLabel(label)))
		}
	}
	algo.SortFunc(texts, strings.Compare)
	return texts
}

// hasOtherKey reports whether one of the sorted keys, apart from the pattern itself, starts with its prefix.
func hasOtherKey(keys []string, prefix, pattern string) bool {
	at, _ := slices.BinarySearch(keys, prefix)
	if at < len(keys) && keys[at] == pattern {
		at++
	}
	return at < len(keys) && strings.HasPrefix(keys[at], prefix)
}
