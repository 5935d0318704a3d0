package reading

// This file has the meanings that select a part of a result. Many clients wrap what they read, as in ["a",true] or
// {"Some":"a"}.

import (
	"slices"
	"strconv"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// Path leads to a part of an array or an object. Each step is a dot and then a position, from 0, or the name of a
// field, as in .0 or .Ok.value.
type Path string

// EachElement is the step that applies the rest of a Path to every element of an array, as in .*.body.
const EachElement = "*"

// isPath reports whether a meaning is a Path.
func isPath(meaning string) bool {
	steps := strings.Split(meaning, ".")
	return len(steps) > 1 && steps[0] == "" && !slices.Contains(steps[1:], "")
}

// Part is an element of an array, or a field of an object.
type Part struct {
	Name  string // the position, or the name of the field
	Value history.Value
}

// IsCompound reports whether v is an array or an object.
func IsCompound(v history.Value) bool {
	return v.Kind() == history.KindObject || v.Kind() == history.KindMap || v.Kind() == history.KindArray
}

// Parts returns the elements of an array or the fields of an object, and nil for any other value.
func Parts(v history.Value) (parts []Part) {
	if v.Kind() == history.KindArray {
		elements, _ := v.Elems()
		for i, element := range elements {
			parts = append(parts, Part{Name: strconv.Itoa(i), Value: element})
		}
		return parts
	}
	fields, _ := v.Members()
	for _, field := range fields {
		parts = append(parts, Part{Name: Spelling(field.Key), Value: field.Value})
	}
	return parts
}

// Select returns the part of v to which p leads, or null if v has no such part.
func (p Path) Select(v history.Value) history.Value {
	return selectSteps(v, strings.Split(string(p), ".")[1:])
}

func selectSteps(v history.Value, steps []string) history.Value {
	for n, step := range steps {
		parts := Parts(v)
		if step == EachElement && v.Kind() == history.KindArray {
			selectRest := func(part Part) history.Value { return selectSteps(part.Value, steps[n+1:]) }
			return history.Array(algo.Map(parts, selectRest)...)
		}
		at := slices.IndexFunc(parts, func(part Part) bool { return part.Name == step })
		if at < 0 {
			return history.Null
		}
		v = parts[at].Value
	}
	return v
}

// IntegersOutside returns the integers in the array or object v as one text, without those at or below the path p. Such
// numbers may be versions or counts. With the path "", it returns all of them.
func IntegersOutside(v history.Value, p Path) string {
	var text strings.Builder
	var visit func(v history.Value, at Path)
	visit = func(v history.Value, at Path) {
		if at == p && p != "" {
			return
		}
		if v.Kind() == history.KindInt {
			text.WriteString(string(at) + "=" + v.Text() + " ")
		}
		for _, part := range Parts(v) {
			next := at + "." + Path(part.Name)
			if each := at + "." + EachElement; strings.HasPrefix(string(p), string(each)) {
				next = each
			}
			visit(part.Value, next)
		}
	}
	visit(v, "")
	return text.String()
}
