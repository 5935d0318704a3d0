package spec

// This file copies the inputs and results of Model.Apply that a machine keeps. A model may use the memory of a result
// again for the next one, and may tell apart two pointers whose targets are equal.

import "reflect"

// maxCopiedParts limits the size of a value. For a larger one, the copy could cost more than the calls that it saves.
const maxCopiedParts = 128

// detach gives the addressable value v its own copy of each slice in it. It reports false if v is large, or may still
// share memory with the model, by way of a pointer, a map or an unexported slice.
func detach(v reflect.Value) bool {
	c := copier{partsLeft: maxCopiedParts}
	return c.detach(v)
}

type copier struct{ partsLeft int }

func (c *copier) detach(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Pointer, reflect.UnsafePointer, reflect.Map, reflect.Chan, reflect.Func:
		return v.IsNil()
	case reflect.Slice, reflect.Interface:
		return v.IsNil() || v.CanSet() && c.detachTarget(v)
	case reflect.Array:
		return c.detachEach(v.Len(), v.Index)
	case reflect.Struct:
		return c.detachEach(v.NumField(), v.Field)
	}
	return true
}

// detachTarget is detach for a slice or an interface that is not nil, and can be set.
func (c *copier) detachTarget(v reflect.Value) bool {
	if v.Kind() == reflect.Interface {
		target := reflect.New(v.Elem().Type()).Elem()
		target.Set(v.Elem())
		isDetached := c.detach(target)
		v.Set(target)
		return isDetached
	}
	if v.Len() > c.partsLeft {
		return false
	}
	v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
	return c.detachEach(v.Len(), v.Index)
}

func (c *copier) detachEach(count int, part func(int) reflect.Value) bool {
	c.partsLeft -= count
	for i := range count {
		if c.partsLeft < 0 || !c.detach(part(i)) {
			return false
		}
	}
	return true
}
