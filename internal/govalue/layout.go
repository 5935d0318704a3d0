package govalue

// This file describes where the bytes and the references of a type lie in memory. The walks of fingerprint.go and
// deep_copy.go may run at every step of a model, and are many times faster with a layout than with reflection.

import (
	"reflect"
	"slices"
	"strings"
	"sync"
)

// A layout describes the values of one type.
type layout struct {
	typ  reflect.Type
	size uintptr
	// plain has the ranges of bytes that stand for themselves: numbers, and addresses. It leaves out padding.
	plain []byteRange
	// parts has what needs more than a look at its bytes, such as a pointer whose target belongs to the value.
	parts []part
}

type byteRange struct{ offset, size uintptr }

// A part is a string, pointer, slice, array, map, interface or channel within a value. Its kind is Struct for a sync.Map,
// and for the types of coordinators.
type part struct {
	offset    uintptr
	kind      reflect.Kind
	typ       reflect.Type
	key, elem *layout // nil if the kind has none
}

// isAllPlain reports whether every byte of such a value stands for itself, so that many can be read as one block.
func (l *layout) isAllPlain() bool {
	return len(l.parts) == 0 && len(l.plain) == 1 && l.plain[0].size == l.size
}

var layouts sync.Map // reflect.Type to *layout

// layoutOf returns the layout of t, which it computes on first use.
func layoutOf(t reflect.Type) *layout {
	if l, ok := layouts.Load(t); ok {
		return l.(*layout)
	}
	l := layoutBuilder{}.layoutOf(t)
	layouts.Store(t, l)
	return l
}

// A layoutBuilder has the layouts that have been begun, which ends the recursion of a recursive type.
type layoutBuilder map[reflect.Type]*layout

func (b layoutBuilder) layoutOf(t reflect.Type) *layout {
	if b[t] == nil {
		b[t] = &layout{typ: t, size: t.Size()}
		b.add(b[t], t, 0)
	}
	return b[t]
}

// add adds to l a field of type t, which starts at offset.
func (b layoutBuilder) add(l *layout, t reflect.Type, offset uintptr) {
	p := part{offset: offset, kind: t.Kind(), typ: t}
	switch kind := t.Kind(); {
	case t.Size() == 0:
	case isOpaque(t), kind == reflect.Pointer && isOpaque(t.Elem()) && !isAssignedWhole(t.Elem()):
		l.addPlain(offset, t.Size())
	case t == syncMapType, slices.Contains(coordinators, t):
		l.parts = append(l.parts, p)
	case t.PkgPath() == "sync/atomic" && strings.HasPrefix(t.Name(), "Pointer["):
		b.add(l, t.Field(0).Type.Elem(), offset) // an atomic.Pointer[T] is stored as a *T, and its first field is a [0]*T
	case kind == reflect.Struct:
		for _, f := range infoOf(t).fields {
			b.add(l, f.Type, offset+f.Offset)
		}
	case kind == reflect.String, kind == reflect.Interface, kind == reflect.Chan:
		l.parts = append(l.parts, p)
	case kind == reflect.Pointer, kind == reflect.Slice, kind == reflect.Array, kind == reflect.Map:
		p.elem = b.layoutOf(t.Elem())
		if kind == reflect.Map {
			p.key = b.layoutOf(t.Key())
		}
		l.parts = append(l.parts, p)
	default:
		l.addPlain(offset, t.Size())
	}
}

// addPlain adds a range to l.plain, and joins it with the previous one if they touch.
func (l *layout) addPlain(offset, size uintptr) {
	if last := len(l.plain) - 1; last >= 0 && l.plain[last].offset+l.plain[last].size == offset {
		l.plain[last].size += size
		return
	}
	l.plain = append(l.plain, byteRange{offset, size})
}

var syncMapType = reflect.TypeFor[sync.Map]()

// coordinators are the types that goroutines change to take turns or to reuse memory. They hold no data, so a fingerprint
// leaves them out, and a copy gets new ones. Otherwise a step that only reads under a lock would seem to modify its state.
var coordinators = []reflect.Type{reflect.TypeFor[sync.Mutex](), reflect.TypeFor[sync.RWMutex](), reflect.TypeFor[sync.Pool]()}

// isAssignedWhole reports whether the opaque type t is used as a value, which a step can overwrite through a pointer.
func isAssignedWhole(t reflect.Type) bool {
	return t == timeType || t == valueType || t.PkgPath() == "unique" || isPersistent(t)
}

// isOpaque reports whether t is a struct whose pointers no walk should follow.
func isOpaque(t reflect.Type) bool {
	return t.Kind() == reflect.Struct && slices.Contains(opaquePackages, t.PkgPath())
}

// opaquePackages have structs that hold no data of a model's state. Their pointers lead to values that never change, such
// as errors and recorded values, or to caches and resources that the whole program shares.
var opaquePackages = []string{
	"context", "errors", "fmt", "log", "log/slog", "os", "reflect", "regexp", "testing", "time", "unique",
	module + "/models", module + "/engine/history",
}

// module is Pinyon's module path. It is looked up and not spelled out, since a release has a different one.
var module = strings.TrimSuffix(reflect.TypeFor[layout]().PkgPath(), "/internal/govalue")
