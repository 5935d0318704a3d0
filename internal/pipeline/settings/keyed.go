package settings

// This file reads and writes the value of --keyed.

import (
	"slices"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/logtext"
	"pinyon/internal/phrase"
)

// KeyedByField is the value of --keyed that makes the field "key" of Jepsen's events the key of their operation.
const KeyedByField = "field"

const (
	beforeFields = KeyedByField + ":"
	besidePairs  = "yes+"
)

// Keyed says where Jepsen's events have their keys.
type Keyed struct {
	Pairs  string   // whether the values are [key value]: yes, no, auto or ""
	Fields []string // the fields that are the key, or with pairs its further parts
}

// ParseKeyed reads a value such as yes, field, field:tenant+shelf or yes+field:tenant. An invalid one ends up in Pairs.
func ParseKeyed(text string) Keyed {
	if text == KeyedByField {
		return Keyed{Pairs: "no", Fields: []string{"key"}}
	}
	rest, hasPairs := strings.CutPrefix(text, besidePairs)
	list, hasFields := strings.CutPrefix(rest, beforeFields)
	fields := algo.Map(logtext.SplitEscaped(list, '+'), logtext.Unescape)
	switch {
	case !hasFields || slices.Contains(fields, ""):
		return Keyed{Pairs: text}
	case hasPairs:
		return Keyed{Pairs: "yes", Fields: fields}
	}
	return Keyed{Pairs: "no", Fields: fields}
}

// NamesFields reports whether text is a valid value of --keyed that takes the keys from fields.
func NamesFields(text string) bool { return ParseKeyed(text).Fields != nil }

// String is the inverse of ParseKeyed.
func (k Keyed) String() string {
	fields := beforeFields + phrase.Join(k.Fields, "+", logtext.Escape)
	switch {
	case k.Fields == nil:
		return k.Pairs
	case k.Pairs == "yes":
		return besidePairs + fields
	case slices.Equal(k.Fields, []string{"key"}):
		return KeyedByField
	}
	return fields
}
