package govalue

// A nondeterministic step often builds its next states as append(s, a) and append(s, b). If s has spare capacity, both
// write to the same element, and the first state is lost. This file notices that, and gets the states that were meant.

import (
	"reflect"
	"slices"
	"unsafe"

	"pinyon/internal/algo"
)

// Branches returns steps(Clone(state)). If several results have appended to the same array, it takes the step again on a
// copy without spare capacity, so that each append makes an array of its own.
func Branches[S any](state S, steps func(S) []S) []S {
	own := Clone(state)
	spare := firstSpareElements(own)
	results := steps(own)
	for _, element := range spare {
		sharers := algo.Filter(algo.Identity(len(results)), func(i int32) bool { return hasElement(results[i], element) })
		if len(sharers) < 2 {
			continue
		}
		// The result that appended last was right. If the new results lack it, then the step depends on the capacity,
		// and they say nothing about state. If they have all, then none was lost, and the first have the true capacities.
		apart := stepsWithoutSpareCapacity(state, steps)
		isInBoth := func(i int32) bool { return Equal(apart[i], results[i]) }
		if len(apart) == len(results) && slices.ContainsFunc(sharers, isInBoth) && !Equal(apart, results) {
			return apart
		}
		break
	}
	return results
}

// stepsWithoutSpareCapacity returns nil if the step panics, since the model need not expect such a state.
func stepsWithoutSpareCapacity[S any](state S, steps func(S) []S) []S {
	defer func() { _ = recover() }()
	return steps(CloneClipped(state))
}

// HasSpareCapacity reports whether an append to some slice in x would write to memory that x shares with its copies by
// assignment. It does not follow pointers.
func HasSpareCapacity(x any) bool {
	return x != nil && HasCollections(reflect.TypeOf(x)) && len(firstSpareElements(x)) > 0
}

// firstSpareElements returns the addresses to which appends to the slices in x would write.
func firstSpareElements(x any) (spare []unsafe.Pointer) {
	eachSlice(reflect.ValueOf(x), 0, func(s reflect.Value) {
		if s.Len() < s.Cap() {
			spare = append(spare, s.Slice(0, s.Cap()).Index(s.Len()).Addr().UnsafePointer())
		}
	})
	return spare
}

// hasElement reports whether some slice in x has the element with this address.
func hasElement(x any, element unsafe.Pointer) (isFound bool) {
	eachSlice(reflect.ValueOf(x), 0, func(s reflect.Value) {
		size := uintptr(s.Len()) * s.Type().Elem().Size()
		isFound = isFound || s.Pointer() <= uintptr(element) && uintptr(element) < s.Pointer()+size
	})
	return isFound
}

// eachSlice calls visit for every slice in v that is not behind a pointer.
func eachSlice(v reflect.Value, depth int, visit func(reflect.Value)) {
	depth = deeper(depth)
	switch v.Kind() {
	case reflect.Interface:
		eachSlice(v.Elem(), depth, visit)
	case reflect.Struct:
		for _, f := range infoOf(v.Type()).fields {
			if HasCollections(f.Type) {
				eachSlice(v.Field(f.Index[0]), depth, visit)
			}
		}
	case reflect.Slice, reflect.Array, reflect.Map:
		if v.Kind() == reflect.Slice {
			visit(v)
		}
		if HasCollections(v.Type().Elem()) {
			for _, elem := range v.Seq2() {
				eachSlice(elem, depth, visit)
			}
		}
	}
}
