package spec

// This file copies a result of Model.Apply before it is kept, because the model may use its memory again for the next.

import "reflect"

// detach gives the addressable value v its own copy of each slice in it. It reports false if v may still share memory
// with the model, by way of a pointer, a map or an unexported slice.
func detach(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Pointer, reflect.UnsafePointer, reflect.Map, reflect.Chan, reflect.Func:
		return v.IsNil()
	case reflect.Slice, reflect.Interface:
		return v.IsNil() || v.CanSet() && detachTarget(v)
	case reflect.Array:
		return detachEach(v.Len(), v.Index)
	case reflect.Struct:
		return detachEach(v.NumField(), v.Field)
	}
	return true
}

// detachTarget is detach for a slice or an interface that is not nil, and can be set.
func detachTarget(v reflect.Value) bool {
	if v.Kind() == reflect.Slice {
		v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
		return detachEach(v.Len(), v.Index)
	}
	target := reflect.New(v.Elem().Type()).Elem()
	target.Set(v.Elem())
	isDetached := detach(target)
	v.Set(target)
	return isDetached
}

func detachEach(count int, part func(int) reflect.Value) bool {
	for i := range count {
		if !detach(part(i)) {
			return false
		}
	}
	return true
}
