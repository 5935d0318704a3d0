package govalue

// This file has what all walks over a value share: cached facts about each type, such as whether it has slices or
// pointers and which fields hold its content; access to unexported fields; and the way in which a walk ends with
// an error.

import (
	"errors"
	"reflect"
	"sync"
	"time"

	"pinyon/engine/history"
)

// Parts is the set of indirections that a type contains. An indirection is a part for which == does not compare
// the content exactly, or an assignment does not copy it.
type Parts uint8

// The indirections. An interface may hold any.
const (
	Collections Parts = 1 << iota // slices and maps
	Pointers                      // also channels and functions
	Times                         // time.Time, for which == is too strict
	Slices                        // those of the Collections that append may write to
	Floats                        // for which == takes 0 for -0, and a NaN not for itself
)

// These types are immutable, so the pointers inside them do not count as indirections.
var (
	timeType  = reflect.TypeFor[time.Time]()
	valueType = reflect.TypeFor[history.Value]()
)

// persistent is implemented by a persistent collection, such as models.List. That is immutable and interned, so ==
// compares its content, and its pointers do not count either. Plain calls edit with a pointer to the content as an
// ordinary slice or map, and then stores what edit has left there.
type persistent interface{ Plain(edit func(content any)) }

// isPersistent reports whether t is a persistent collection. The test of its one field, a unique.Handle, rules out
// a struct that merely embeds such a collection.
func isPersistent(t reflect.Type) bool {
	return t.Kind() == reflect.Struct && t.NumField() == 1 && t.Field(0).Type.PkgPath() == "unique" &&
		reflect.PointerTo(t).Implements(reflect.TypeFor[persistent]())
}

// editContent calls edit with the content of the persistent collection in the variable v.
func editContent(v reflect.Value, edit func(content reflect.Value)) {
	v.Addr().Interface().(persistent).Plain(func(content any) { edit(reflect.ValueOf(content).Elem()) })
}

// contentOf returns the content of the persistent collection v.
func contentOf(v reflect.Value) (content reflect.Value) {
	own := reflect.New(v.Type()).Elem()
	own.Set(v)
	editContent(own, func(c reflect.Value) { content = c })
	return content
}

// PartsOf returns the indirections in T. It does not look at what a pointer leads to.
func PartsOf[T any]() Parts { return infoOf(reflect.TypeFor[T]()).parts }

// PartsOfType is PartsOf for the type t, which may be nil.
func PartsOfType(t reflect.Type) Parts {
	// The kinds before Float32 are the booleans and the integers. A short check is over sooner without the table of infoOf.
	if t == nil || t.Kind() < reflect.Float32 || t.Kind() == reflect.String {
		return 0
	}
	return infoOf(t).parts
}

// typeInfo is what the walks need to know about a type.
type typeInfo struct {
	parts      Parts
	persistent bool
	fields     []reflect.StructField // those of a struct that hold its content
	// times is the history.Times that the struct embeds, or nil. That field tells values apart, but is not shown
	// or saved, so it is not among fields.
	times *reflect.StructField
}

var typeInfos sync.Map // reflect.Type to *typeInfo

// infoOf returns the facts about t, which it computes on first use.
func infoOf(t reflect.Type) *typeInfo {
	if info, ok := typeInfos.Load(t); ok {
		return info.(*typeInfo)
	}
	info := &typeInfo{parts: partsOf(t, map[reflect.Type]bool{}), persistent: isPersistent(t)}
	if t.Kind() == reflect.Struct {
		// The unexported fields of a protocol buffer are caches.
		message := t.NumField() > 0 && t.Field(0).Type.Name() == "MessageState" &&
			t.Field(0).Type.PkgPath() == "google.golang.org/protobuf/internal/impl"
		for f := range t.Fields() {
			// timesType is history.Times, and not time.Time.
			if f.Anonymous && f.Type == timesType {
				info.times = &f
			} else if f.Name != "_" && (f.IsExported() || !message) {
				info.fields = append(info.fields, f)
			}
		}
	}
	typeInfos.Store(t, info)
	return info
}

// partsOf computes Parts. seen has the types that have been visited, which ends the recursion of a recursive type.
func partsOf(t reflect.Type, seen map[reflect.Type]bool) (p Parts) {
	if t == timeType {
		return Times
	}
	if seen[t] || t == valueType || isPersistent(t) {
		return 0
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Interface:
		return Collections | Pointers | Times | Slices | Floats
	case reflect.Float32, reflect.Float64, reflect.Complex64, reflect.Complex128:
		return Floats
	case reflect.Pointer, reflect.UnsafePointer, reflect.Chan, reflect.Func:
		return Pointers
	case reflect.Map:
		return Collections | partsOf(t.Key(), seen) | partsOf(t.Elem(), seen)
	case reflect.Slice:
		return Collections | Slices | partsOf(t.Elem(), seen)
	case reflect.Array:
		return partsOf(t.Elem(), seen)
	case reflect.Struct:
		for f := range t.Fields() {
			p |= partsOf(f.Type, seen)
		}
	}
	return p
}

// addressable returns v, or a copy of it, that can be addressed and set.
func addressable(v reflect.Value) reflect.Value {
	if v.CanAddr() {
		return v
	}
	c := reflect.New(v.Type()).Elem()
	c.Set(v)
	return c
}

// fieldOf returns a field of the struct v as a variable. It goes through the field's address, because reflection
// does not otherwise allow reading or setting an unexported field.
func fieldOf(v reflect.Value, f reflect.StructField) reflect.Value {
	return reflect.NewAt(f.Type, addressable(v).Field(f.Index[0]).Addr().UnsafePointer()).Elem()
}

// walkError is the panic that ends a walk over a value.
type walkError struct{ error }

// catchWalkError calls f, and returns the walkError with which it panics, if any. Other panics go on.
func catchWalkError(f func()) (err error) {
	defer func() {
		switch r := recover().(type) {
		case nil:
		case walkError:
			err = r.error
		default:
			panic(r)
		}
	}()
	f()
	return nil
}

// deeper returns depth+1, and ends a walk that is going around a cycle.
func deeper(depth int) int {
	if depth > 10_000 {
		panic(walkError{errors.New("the value is cyclic or nested too deeply")})
	}
	return depth + 1
}
