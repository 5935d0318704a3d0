package decode

// This file has the helpers that pick fields and names out of recorded values. FieldOf and BareName work on parsed
// values. The others work on JSON text, for callers whose values are too long to parse, such as the analyses. That text
// can also encode the keywords and maps of Jepsen's EDN. A "map" is an object of Jepsen's EDN, whose keys need not be
// strings.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/opname"
	"pinyon/internal/reading"
)

// FieldOf returns the first of the named fields that the object v has and that is not null, or Absent. The names must
// be in lower case without punctuation: "clientid" also finds client_id and clientId.
func FieldOf(v history.Value, names ...string) history.Value {
	fields, _ := v.Members()
	for _, name := range names {
		for _, m := range fields {
			if key, _ := m.Key.Str(); opname.Squeeze(key) == name && m.Value != history.Null {
				return m.Value
			}
		}
	}
	return history.Absent
}

// FieldIn returns the field of an object or map that has one of the names, or "".
func FieldIn(l history.Literal, names ...string) history.Literal {
	for key, value := range l.Members() {
		if slices.Contains(names, NameIn(key)) {
			return value
		}
	}
	return ""
}

// OnlyFields reports whether l is an object or map with no fields but these.
func OnlyFields(l history.Literal, names ...string) bool {
	for key := range l.Members() {
		if !slices.Contains(names, NameIn(key)) {
			return false
		}
	}
	return HasFields(l)
}

// HasFields reports whether l is an object or a map.
func HasFields(l history.Literal) bool {
	kind := l.Kind()
	return kind == history.KindObject || kind == history.KindMap
}

// NameIn returns a string or keyword without its quotes or colon, and any other value as it is. So 1 and "1", or :a and
// "a", are the same name. They must be, because JSON can write the key of an object only as a string.
func NameIn(l history.Literal) string {
	c := l.Cursor()
	// it reads a string, a keyword or a symbol
	if name, ok := c.Name(); ok {
		return name
	}
	return string(l)
}

// IsBlank reports whether l is missing or null.
func IsBlank(l history.Literal) bool { return l == "" || l == history.NullLiteral }

// BareName is NameIn for a parsed value.
func BareName(v history.Value) string { return reading.Spelling(v) }
