package govalue

// The checker must recognize a state that it has seen before, and compare a result with the expected one, but ==
// does not work on slices and maps. This file turns any value into a key: a string of bytes that can be compared
// and hashed. Each part of a key shows where it ends, so different values of one type never give the same bytes.
//
// AppendKey is strict, for states: it tells apart whatever a model can, and compares pointers by address. AppendDeepKey
// is as strict, but follows pointers. Content is lenient, for results, and follows pointers too.

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"math"
	"reflect"
	"slices"
	"time"
	"unsafe"
)

// AppendKey appends bytes that two values of type T share only if they are
// interchangeable: == extended to maps, and to slices with their capacities. The bytes hold addresses, so
// they are valid only while x is reachable.
func AppendKey[T any](b []byte, x T) []byte {
	return AppendKeyOf(b, reflect.ValueOf(&x).Elem())
}

// AppendKeyWithoutCapacities is like AppendKey, but leaves out the capacities of slices.
func AppendKeyWithoutCapacities[T any](b []byte, x T) []byte {
	return keyWriter{omitsCapacities: true}.append(b, reflect.ValueOf(&x).Elem(), 0)
}

// AppendKeyOf is AppendKey for the value in the variable v.
func AppendKeyOf(b []byte, v reflect.Value) []byte { return keyWriter{}.append(b, v, 0) }

// AppendDeepKey is like AppendKey, but has the targets of pointers in place of their addresses. It reports false if x is
// cyclic or very large.
func AppendDeepKey(b []byte, x any) (_ []byte, ok bool) {
	err := catchWalkError(func() { b = keyWriter{isDeep: true}.append(b, reflect.ValueOf(&x).Elem(), 0) })
	return b, err == nil
}

// maxDeepKey is about the greatest length of a key of AppendDeepKey. Without a limit, a value whose pointers share their
// targets could have a key of exponential length.
const maxDeepKey = 1 << 18

// Content is a key that follows pointers, takes a nil slice or map for an empty
// one, a time for its instant, and every NaN for the same value. It is nil for a cyclic value.
func Content[T any](x T) (b []byte) {
	_ = catchWalkError(func() { b = keyWriter{byContent: true}.append([]byte{}, reflect.ValueOf(&x).Elem(), 0) })
	return b
}

// Equal reports whether a and b have the same Content.
func Equal[T any](a, b T) bool {
	if plainlyDiffer(reflect.ValueOf(&a).Elem(), reflect.ValueOf(&b).Elem(), maxPlainDepth) {
		return false
	}
	x := Content(a)
	y := Content(b)
	if x != nil && y != nil {
		return bytes.Equal(x, y)
	}
	// A cyclic value has no Content.
	return reflect.DeepEqual(a, b)
}

// maxPlainDepth is how deep plainlyDiffer looks, since a value may be cyclic.
const maxPlainDepth = 5

// plainlyDiffer reports whether two values of one type differ in a number, a string or a length. Most results that a
// search compares do, and this finds that without making their keys.
func plainlyDiffer(a, b reflect.Value, depth int) bool {
	switch kind := a.Kind(); {
	case a.CanInt():
		return a.Int() != b.Int()
	case a.CanUint():
		return a.Uint() != b.Uint()
	case a.CanFloat():
		return cmp.Compare(a.Float(), b.Float()) != 0 // which, unlike ==, takes two NaNs for equal
	case kind == reflect.String:
		return a.String() != b.String()
	case kind == reflect.Map:
		return a.Len() != b.Len()
	case depth == 0:
	case kind == reflect.Interface && !a.IsNil() && !b.IsNil():
		return a.Elem().Type() != b.Elem().Type() || plainlyDiffer(a.Elem(), b.Elem(), depth-1)
	case kind == reflect.Slice, kind == reflect.Array:
		differ := a.Len() != b.Len()
		for i := 0; !differ && i < a.Len(); i++ {
			differ = plainlyDiffer(a.Index(i), b.Index(i), depth-1)
		}
		return differ
	case kind == reflect.Struct && a.Type() != timeType:
		for _, f := range infoOf(a.Type()).fields {
			if plainlyDiffer(a.FieldByIndex(f.Index), b.FieldByIndex(f.Index), depth-1) {
				return true
			}
		}
	}
	return false
}

// keyWriter writes keys: those of Content if byContent is set, those of AppendDeepKey if isDeep is, and otherwise those of
// AppendKey.
type keyWriter struct{ byContent, isDeep, omitsCapacities bool }

// append appends the key of v to b.
func (k keyWriter) append(b []byte, v reflect.Value, depth int) []byte {
	switch {
	case v.CanInt():
		return binary.AppendVarint(b, v.Int())
	case v.CanUint():
		return binary.AppendUvarint(b, v.Uint())
	case v.CanFloat():
		return k.float(b, v.Float())
	case v.CanComplex():
		return k.float(k.float(b, real(v.Complex())), imag(v.Complex()))
	}
	depth = deeper(depth)
	if k.isDeep && len(b) > maxDeepKey {
		panic(walkError{errors.New("the value is too large")})
	}
	switch v.Kind() {
	case reflect.Bool:
		return appendBool(b, v.Bool())
	case reflect.String:
		return appendString(b, v.String())
	case reflect.Slice, reflect.Array, reflect.Map:
		return k.collection(b, v, depth)
	case reflect.Struct:
		if k.byContent && v.Type() == timeType {
			return v.Interface().(time.Time).UTC().AppendFormat(b, time.RFC3339Nano)
		}
		info := infoOf(v.Type())
		v = addressable(v)
		// A persistent collection is interned, so its address stands for its content.
		k.byContent = k.byContent && !info.persistent
		k.isDeep = k.isDeep && !info.persistent && v.Type() != timeType
		for _, f := range info.fields {
			b = k.append(b, fieldOf(v, f), depth)
		}
		if info.times != nil {
			b = k.append(b, fieldOf(v, *info.times), depth)
		}
		return b
	}
	// What is left is a pointer, an interface, a channel or a function.
	b = appendBool(b, v.IsNil())
	switch {
	case v.IsNil():
		return b
	// The address of the type's descriptor stands for the dynamic type.
	case v.Kind() == reflect.Interface:
		return k.append(appendAddress(b, reflect.ValueOf(v.Elem().Type()).UnsafePointer()), v.Elem(), depth)
	case v.Kind() == reflect.Pointer && (k.byContent || k.isDeep):
		return k.append(b, v.Elem(), depth)
	}
	// Not v.UnsafePointer, which is the same for all closures of one function.
	return appendAddress(b, *(*unsafe.Pointer)(addressable(v).Addr().UnsafePointer()))
}

// collection appends the key of a slice, an array or a map.
func (k keyWriter) collection(b []byte, v reflect.Value, depth int) []byte {
	b = appendBool(b, !k.byContent && v.Kind() != reflect.Array && v.IsNil())
	b = binary.AppendUvarint(b, uint64(v.Len()))
	if v.Kind() == reflect.Slice && !k.byContent && !k.omitsCapacities {
		b = binary.AppendUvarint(b, uint64(v.Cap()))
	}
	if v.Kind() != reflect.Map {
		for i := range v.Len() {
			b = k.append(b, v.Index(i), depth)
		}
		return b
	}
	if fast := fastMaps[v.Type()]; fast != nil {
		return fast.appendKey(b, v.Interface())
	}
	// A map has no order, so write the bytes of each entry, and sort those.
	key := reflect.New(v.Type().Key()).Elem()
	value := reflect.New(v.Type().Elem()).Elem()
	entries := make([][]byte, 0, v.Len())
	all := make([]byte, 0, 16*v.Len())
	for it := v.MapRange(); it.Next(); {
		key.SetIterKey(it)
		value.SetIterValue(it)
		from := len(all)
		all = k.append(k.append(all, key, depth), value, depth)
		entries = append(entries, all[from:])
	}
	slices.SortFunc(entries, bytes.Compare)
	for _, entry := range entries {
		b = append(b, entry...)
	}
	return b
}

func (k keyWriter) float(b []byte, f float64) []byte {
	if k.byContent && f == 0 {
		// -0 equals 0, but has other bits.
		f = 0
	}
	if k.byContent && math.IsNaN(f) {
		// The bits of a NaN depend on how it was computed.
		f = math.NaN()
	}
	return binary.AppendUvarint(b, math.Float64bits(f))
}

func appendAddress(b []byte, p unsafe.Pointer) []byte {
	return binary.AppendUvarint(b, uint64(uintptr(p)))
}

func appendBool(b []byte, set bool) []byte {
	if set {
		return append(b, 1)
	}
	return append(b, 0)
}
