package govalue

// The checker returns to earlier states of a model, so a step must not change the state that it is given. But a Go
// assignment shares slices and maps. This file makes copies that share neither (Clone). It also makes an initial state
// whose maps are ready for use (Empty).

import (
	"reflect"
	"slices"
)

// Clone returns a copy of x that shares no slice or map with it. Each slice keeps its capacity, which may have a meaning,
// such as the bound of a queue. Pointers are kept as they are, since a model may compare them.
func Clone[T any](x T) T {
	unshare(reflect.ValueOf(&x).Elem(), true, 0)
	return x
}

// CloneClipped is like Clone, but neither reads nor keeps the spare capacity of slices. It suits a recorded value, which
// may be a small part of a buffer that is still in use.
func CloneClipped[T any](x T) T {
	unshare(reflect.ValueOf(&x).Elem(), false, 0)
	return x
}

// Unshare is Clone for the value in the variable v.
func Unshare(v reflect.Value) { unshare(v, true, 0) }

// IsShallow reports whether t has no pointers, and is made of slices and maps that hold no others, in structs at most.
func IsShallow(t reflect.Type) bool {
	switch {
	case HasPointers(t):
		return false
	case !HasCollections(t):
		return true
	case t.Kind() == reflect.Struct:
		return !slices.ContainsFunc(infoOf(t).fields, func(f reflect.StructField) bool { return !IsShallow(f.Type) })
	}
	return t.Kind() != reflect.Array && !HasCollections(t.Elem())
}

// CollectionsIn returns the variables that hold the slices and maps of the variable v, whose type IsShallow.
func CollectionsIn(v reflect.Value) (collections []reflect.Value) {
	if v.Kind() == reflect.Map || v.Kind() == reflect.Slice {
		return []reflect.Value{v}
	}
	for _, f := range infoOf(v.Type()).fields {
		if HasCollections(f.Type) {
			collections = append(collections, CollectionsIn(fieldOf(v, f))...)
		}
	}
	return collections
}

// HasCollections reports whether a value of type t may contain a slice or a map.
func HasCollections(t reflect.Type) bool { return infoOf(t).parts&Collections != 0 }

// HasPointers reports whether a value of type t may contain a pointer, a channel or a function.
func HasPointers(t reflect.Type) bool { return infoOf(t).parts&Pointers != 0 }

// unshare replaces the slices and maps in the variable v with copies.
func unshare(v reflect.Value, keepsCapacity bool, depth int) {
	depth = deeper(depth)
	switch t := v.Type(); v.Kind() {
	case reflect.Interface:
		// The content of an interface cannot be changed in place, so change a copy and put that back.
		if !v.IsNil() && HasCollections(v.Elem().Type()) {
			e := addressable(v.Elem())
			unshare(e, keepsCapacity, depth)
			v.Set(e)
		}
	case reflect.Struct:
		for _, f := range infoOf(t).fields {
			if HasCollections(f.Type) {
				unshare(fieldOf(v, f), keepsCapacity, depth)
			}
		}
	case reflect.Map:
		if v.IsNil() {
			return
		}
		if fast := fastMaps[t]; fast != nil {
			v.Set(reflect.ValueOf(fast.clone(v.Interface())))
		} else {
			m := reflect.MakeMapWithSize(t, v.Len())
			k := reflect.New(t.Key()).Elem()
			e := reflect.New(t.Elem()).Elem()
			for it := v.MapRange(); it.Next(); {
				k.SetIterKey(it)
				e.SetIterValue(it)
				unshare(e, keepsCapacity, depth)
				m.SetMapIndex(k, e)
			}
			v.Set(m)
		}
	case reflect.Slice:
		if v.IsNil() {
			return
		}
		length := v.Len()
		if keepsCapacity {
			v.SetLen(v.Cap()) // until the elements are copied
		}
		s := reflect.MakeSlice(t, v.Len(), v.Len())
		reflect.Copy(s, v)
		v.Set(s)
		unshareElements(v, keepsCapacity, depth)
		v.SetLen(length)
	case reflect.Array:
		unshareElements(v, keepsCapacity, depth)
	}
}

// unshareElements is unshare for the elements of the slice or array v.
func unshareElements(v reflect.Value, keepsCapacity bool, depth int) {
	if HasCollections(v.Type().Elem()) {
		for i := range v.Len() {
			unshare(v.Index(i), keepsCapacity, depth)
		}
	}
}

// Empty returns the zero T, but with empty maps in place of nil ones.
func Empty[T any]() (x T) {
	makeMaps(reflect.ValueOf(&x).Elem())
	return x
}

// makeMaps sets the variable v to an empty map if it is a map, and does the same for its fields if it is a struct.
func makeMaps(v reflect.Value) {
	if v.Kind() == reflect.Map {
		v.Set(reflect.MakeMap(v.Type()))
	}
	for _, f := range infoOf(v.Type()).fields {
		makeMaps(fieldOf(v, f))
	}
}
