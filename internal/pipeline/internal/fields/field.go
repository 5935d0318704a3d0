package fields

// This file holds the values of a field in a compact form, since a table may have millions of rows and dozens of columns.

import (
	"slices"
	"strconv"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/logtext"
	"pinyon/internal/reading"
)

// Field is a field or a column that the check has not used.
type Field struct {
	Name string // a path such as request.tenant, if it is nested

	// values has the value in each row. rowsOf returns the rows of an operation, and is nil if each has its own index.
	values []code
	rowsOf func(op int32) []int32
	// isStatus says of the first few values whether each is a word such as OK, 404 or false.
	isStatus map[code]bool
	// isInCall says that the call has the field, so that the store cannot have chosen its value.
	isInCall bool
	// input is the name of the value that the field is a part of, if other operations take that value as their input.
	input string
}

// code stands for a value. It is positive for a whole number that is not negative, and such codes are in the order of
// their numbers. Any other value has a negative hash.
type code int64

const blank code = 0

func codeOf(text string) code {
	if text == "" || text == "null" || text == "-" {
		return blank
	}
	const maxDigits = 18
	if len(text) <= maxDigits && strings.Trim(text, "0123456789") == "" {
		n, _ := strconv.ParseInt(text, 10, 64)
		return code(n + 1)
	}
	// This is FNV-1a. Unlike the hashes of package maphash, it is the same in every run.
	hash := uint64(14695981039346656037)
	for i := range len(text) {
		hash = (hash ^ uint64(text[i])) * 1099511628211
	}
	return code(hash | 1<<63)
}

// set records the text of the field in a row.
func (f *Field) set(row int, text string) {
	value := codeOf(text)
	for len(f.values) <= row {
		f.values = algo.AppendDoubling(f.values, blank)
	}
	f.values[row] = value
	const maxStatuses = 32
	if f.isStatus == nil {
		f.isStatus = map[code]bool{}
	}
	if len(f.isStatus) == maxStatuses {
		return
	}
	if _, isKnown := f.isStatus[value]; !isKnown {
		f.isStatus[value] = isStatus(text)
	}
}

// isStatus reports whether a text says how a call ended. 0 and 1 do not count, since they often number objects.
func isStatus(text string) bool {
	word := history.WordOfText(text)
	return word != history.WordOther && text != "0" && text != "1"
}

// of returns the value for an operation, which is the first that any of its rows has.
func (f *Field) of(op int) code {
	rows := []int32{int32(op)}
	if f.rowsOf != nil {
		rows = f.rowsOf(int32(op))
	}
	for _, row := range rows {
		if int(row) < len(f.values) && f.values[row] != blank {
			return f.values[row]
		}
	}
	return blank
}

// fieldSet has fields by their names.
type fieldSet map[string]*Field

const (
	// maxFields limits the fields of a log. If it has more, their names are data.
	maxFields = 256
	// maxParts limits the parts of one value for the same reason, and maxDepth how deeply they are nested.
	maxParts = 24
	maxDepth = 3
)

// add records the text of a field in a row. It returns the field, or nil if there are too many.
func (s fieldSet) add(name string, row int, text string) *Field {
	f := s[name]
	if f == nil && len(s) == maxFields {
		return nil
	}
	if f == nil {
		f = &Field{Name: strings.Clone(name)}
		s[f.Name] = f
	}
	f.set(row, text)
	return f
}

// eachPart calls visit with the parts of an object or a list, and their names after the prefix.
func eachPart(prefix string, v history.Value, visit func(name string, part history.Value)) {
	if !reading.IsCompound(v) {
		return
	}
	if parts := logtext.Parts(v); len(parts) <= maxParts {
		for _, part := range parts {
			visit(prefix+"."+part.Name, part.Value)
		}
	}
}

// eachNested calls visit with v or, if that is an object, with the fields that are nested in it.
func eachNested(name string, v history.Value, visit func(name string, v history.Value)) {
	isObject := v.Kind() == history.KindObject || v.Kind() == history.KindMap
	if !isObject || strings.Count(name, ".") >= maxDepth {
		visit(name, v)
		return
	}
	eachPart(name, v, func(name string, part history.Value) { eachNested(name, part, visit) })
}

// isAmong reports whether a field is one of the named ones, or is nested in one.
func isAmong(field string, names []string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		isNested := len(field) > len(name) && field[len(name)] == '.'
		return strings.EqualFold(field, name) || isNested && strings.EqualFold(field[:len(name)], name)
	})
}

// unused returns the fields that are not among the settled ones, in the order of their names. A part of an input counts
// only if some call of h has lost it.
func (s fieldSet) unused(h *history.Raw, settled []string) (list []*Field) {
	for _, name := range algo.SortedKeys(s) {
		f := s[name]
		if !isAmong(name, settled) && (f.input == "" || s.isDropped(f, h)) {
			list = append(list, f)
		}
	}
	return list
}

// isDropped reports whether a call has the field f in its value, but its operation has no input. That is how a read
// names its object if writes have the object's name inside their value.
func (s fieldSet) isDropped(f *Field, h *history.Raw) bool {
	for op := range h.Len() {
		hasInput := h.InLiteral(op) != "" && h.InLiteral(op) != history.NullLiteral
		if !hasInput && h.Outcome(op) == history.OK && f.of(op) != blank && !s.repeatsResult(f.input, h, op) {
			return true
		}
	}
	return false
}

// repeatsResult reports whether the value of a call has every part of its result. Some tools fill that in afterwards.
func (s fieldSet) repeatsResult(input string, h *history.Raw, op int) bool {
	repeats := reading.IsCompound(h.Out(op))
	eachPart(input, h.Out(op), func(name string, part history.Value) {
		inCall := blank
		if f := s[name]; f != nil {
			inCall = f.of(op)
		}
		repeats = repeats && inCall == codeOf(reading.Spelling(part))
	})
	return repeats
}
