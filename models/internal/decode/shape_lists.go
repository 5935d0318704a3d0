package decode

// This file has the shapes of lists, whose elements all have one shape, and of tuples, whose parts each have their own.

import (
	"fmt"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// part returns the call for reading one part of r.Out. A part is never a Jepsen completion or a repeated input.
func (r Recorded) part(v history.Value) Recorded { return Recorded{Out: v, unused: r.unused} }

// ListOf returns the shape of an array of elements. Null is the empty list, as Go writes an empty slice.
func ListOf(element Shape) Shape { return listOf(element, false) }

// SetOf is ListOf for elements whose order means nothing. It also accepts a set of Jepsen's EDN.
func SetOf(element Shape) Shape { return listOf(element, true) }

var emptyList = history.Array()

func listOf(element Shape, unordered bool) Shape {
	return Shape{form: "a list of " + element.form, read: func(r Recorded) (history.Value, *mismatch) {
		kind := r.Out.Kind()
		if kind == history.KindNull {
			return emptyList, nil
		}
		if kind != history.KindArray && (kind != history.KindSet || !unordered) {
			return history.Absent, doesNotFit
		}
		return readElements(r, func(int) *Shape { return &element })
	}}
}

// OpaqueList is ListOf(Anything), and OpaqueSet is SetOf(Anything). They do not take the list apart, which is slow for
// the long results of reads.
var (
	OpaqueList = Custom("a list", func(r Recorded) (history.Value, bool) {
		return r.Out, r.Out.Kind() == history.KindArray
	})
	OpaqueSet = Custom("an array or set of the elements", func(r Recorded) (history.Value, bool) {
		if r.Out == history.Null {
			return emptyList, true
		}
		return r.Out, IsList(r.Out)
	})
)

// Tuple returns the shape of an array with exactly these parts, such as [from, to]. The names are for messages.
func Tuple(parts ...Field) Shape {
	form := "[" + strings.Join(algo.Map(parts, func(f Field) string { return f.name }), ", ") + "]"
	return Shape{form: form, read: func(r Recorded) (history.Value, *mismatch) {
		if r.Out.Kind() != history.KindArray || countElements(r.Out) != len(parts) {
			return history.Absent, doesNotFit
		}
		return readElements(r, func(i int) *Shape { return &parts[i].shape })
	}}
}

// Parts is Tuple for parts that may also be recorded as the fields of an object. The normal form is always the array.
func Parts(parts ...Field) Shape {
	tuple := Tuple(parts...)
	record := Record(parts...)
	asTuple := record.Then(func(normal history.Value) history.Value { return history.Array(record.Fields(normal)...) })
	return OneOf(tuple, asTuple).Called(tuple.form)
}

// countElements returns the length of an array.
func countElements(array history.Value) (n int) {
	c := array.Literal().Cursor()
	for c.Enter(); c.More(); n++ {
		c.Literal()
	}
	return n
}

// readElements reads each element of the list r.Out by its shape, and returns the list of their normal forms. An
// element that says nothing becomes null, so that the others keep their positions.
func readElements(r Recorded, shapeAt func(i int) *Shape) (history.Value, *mismatch) {
	elements, _ := r.Out.Elems()
	changed := false
	for i, element := range elements {
		shape := shapeAt(i)
		normal, problem := shape.read(r.part(element))
		if problem != nil {
			return history.Absent, problem.within(fmt.Sprintf("[%d]", i), *shape, element)
		}
		if normal == history.Absent {
			normal = history.Null
		}
		changed = changed || normal != element
		elements[i] = normal
	}
	if !changed {
		return r.Out, nil // this saves interning the list again
	}
	return history.Array(elements...), nil
}

// Pair returns the two parts of the normal form of a Tuple.
func Pair(tuple history.Value) (first, second history.Value) {
	c := tuple.Literal().Cursor()
	c.Enter()
	first = c.Value()
	return first, c.Value()
}
