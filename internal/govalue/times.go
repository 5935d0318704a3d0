package govalue

// A model that needs to know when an operation ran, as for a cache entry that expires, embeds history.Times in its
// input type. This file finds that field and sets it, for package spec, which prepares a user's model for the
// checker. The input may be the struct itself, or a pointer to it, or an interface that holds either.

import (
	"reflect"

	"pinyon/engine/history"
)

var timesType = reflect.TypeFor[history.Times]()

// MayHaveTimes reports whether SetTimes can succeed on some T.
func MayHaveTimes[T any]() bool { return mayHaveTimes(reflect.TypeFor[T]()) }

func mayHaveTimes(t reflect.Type) bool {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t.Kind() == reflect.Interface || infoOf(t).times != nil
}

// SetTimes sets the Times that the input *p embeds, and reports whether it has one. If the input is a pointer or
// an interface, it is replaced by one to a copy, so that the caller's original stays as it is.
func SetTimes(p any, times history.Times) bool { return setTimes(reflect.ValueOf(p).Elem(), times, 0) }

// setTimes is SetTimes for the variable v. depth counts the pointers and interfaces that have been followed, which
// are two at most.
func setTimes(v reflect.Value, times history.Times, depth int) bool {
	if kind := v.Kind(); kind != reflect.Pointer && kind != reflect.Interface {
		f := infoOf(v.Type()).times
		if f != nil {
			fieldOf(v, *f).Set(reflect.ValueOf(times))
		}
		return f != nil
	}
	if v.IsNil() || depth > 1 || !mayHaveTimes(v.Elem().Type()) {
		return false
	}
	// own points to a copy of what v points to or holds.
	own := reflect.New(v.Elem().Type())
	own.Elem().Set(v.Elem())
	if !setTimes(own.Elem(), times, depth+1) {
		return false
	}
	if v.Kind() == reflect.Interface {
		own = own.Elem()
	}
	v.Set(own)
	return true
}
