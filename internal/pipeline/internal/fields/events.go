package fields

// This file finds the unused fields of Jepsen's events. The importer has made hints of them.

import (
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/engine/history/importers"
	"pinyon/internal/algo"
	"pinyon/internal/reading"
)

// hintsInUse are the hints to which an importer or a model gives a meaning.
var hintsInUse = []string{
	"node", "host", "exception", "final", "seek-to-beginning", "offsets", "polled", "invoke_time", "return_time",
	history.RequestHint,
}

// OfEvents returns the fields of a Jepsen history, apart from the settled ones and those that only a completion gives.
func OfEvents(h *history.Raw, imported *importers.Report, settled []string) []*Field {
	ofCompletions := algo.Minus(algo.SortedKeys(imported.FieldsOfCompletions), []string{UsualKey})
	settled = slices.Concat(settled, hintsInUse, ofCompletions)
	found := fieldSet{}
	readsNameFields := false
	for op := range h.Len() {
		_, _, hints := h.Details(op)
		for _, hint := range hints {
			if isAmong(hint.Name, settled) {
				continue
			}
			readsNameFields = readsNameFields || strings.HasPrefix(hint.Name, importers.CallValue+".")
			eachNested(hint.Name, hint.Value, func(name string, v history.Value) {
				found.add(name, op, reading.Spelling(v))
			})
		}
	}
	for op := 0; readsNameFields && op < h.Len(); op++ {
		eachPart(importers.CallValue, h.In(op), func(name string, part history.Value) {
			if found[name] != nil {
				found.add(name, op, reading.Spelling(part))
			}
		})
	}
	for name, f := range found {
		f.isInCall = h.Header.ConvertedFrom == "" // a converted file does not say which event had a field
		if strings.HasPrefix(name, importers.CallValue+".") {
			f.input = importers.CallValue
		}
	}
	return found.unused(h, settled)
}

// UsualKeyOfEvents is like OfEvents, but looks only for the field UsualKey, which is much faster.
func UsualKeyOfEvents(h *history.Raw, settled []string) []*Field {
	found := fieldSet{}
	for op := range h.Len() {
		_, _, hints := h.Details(op)
		for _, hint := range hints {
			if hint.Name == UsualKey {
				found.add(UsualKey, op, reading.Spelling(hint.Value))
			}
		}
	}
	return found.unused(h, settled)
}

// InEvent returns the value that a field has for an operation of a Jepsen history, or Absent.
func InEvent(op *history.Op[history.Value, history.Value], field string) (value history.Value) {
	match := func(name string, v history.Value) {
		if name == field {
			value = v
		}
	}
	if strings.HasPrefix(field, importers.CallValue+".") {
		eachPart(importers.CallValue, op.In, match)
	}
	for _, hint := range op.Hints {
		if hint.Name == field {
			return hint.Value
		}
		if strings.HasPrefix(field, hint.Name+".") {
			eachNested(hint.Name, hint.Value, match)
		}
	}
	return value
}
