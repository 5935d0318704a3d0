package spec

import (
	"fmt"
	"reflect"
	"sync"
	"sync/atomic"
)

// failed is deferred around calls of a user's functions: it turns a panic into
// an error about operation *cur.
func (e *erased) failed(cur *int32, err *error) {
	if r := recover(); r != nil {
		*err = fmt.Errorf("%w %s: op %d: %v", errModel, e.model.name, e.whole.Ops[*cur], r)
	}
}

// mayPanic reports whether values of a type that is comparable may still turn
// out not to be, since an interface is in it.
func mayPanic(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Interface:
		return true
	case reflect.Array:
		return mayPanic(t.Elem())
	case reflect.Struct:
		for i := range t.NumField() {
			if mayPanic(t.Field(i).Type) {
				return true
			}
		}
	}
	return false
}

// classes are the operations that step alike, found out one by one as somebody asks.
type classes struct {
	once  sync.Once
	of    []atomic.Int32  // by position in the whole View: the first of the class that was asked for, plus one; 0: not asked yet
	mutex sync.Mutex      // guards what follows
	first map[class]int32 // nil: calls cannot be compared, and each is a class of its own

	dynamic bool // an interface in a call may hold a slice or map
}

// class is all that a step may depend on beside the state.
type class struct {
	in, out   any
	has, read bool
}

// firstOf returns the first operation with the same call as i.
func (k *classes) firstOf(what class, i int32) int32 {
	if k.dynamic && !reflect.ValueOf(what).Comparable() {
		return i
	}
	if first, ok := k.first[what]; ok {
		return first
	}
	k.first[what] = i
	return i
}

// classOf is the class of operation i of the whole View. lent is as for at.
func (e *erased) classOf(i int32, lent *call) int32 {
	k := &e.classes
	k.once.Do(func() {
		k.of = make([]atomic.Int32, e.whole.N)
		if e.from.in.Comparable() && e.from.out.Comparable() {
			k.first = map[class]int32{}
			k.dynamic = mayPanic(e.from.in) || mayPanic(e.from.out)
		}
	})
	if c := k.of[i].Load(); c > 0 {
		return c - 1
	}
	k.mutex.Lock()
	defer k.mutex.Unlock()
	c := i
	if k.first != nil {
		op := e.at(i, lent)
		what := class{has: op.out != nil, read: e.whole.Read != nil && e.whole.Read[i]}
		what.in, what.out = e.from.copies(op)
		c = k.firstOf(what, i)
	}
	k.of[i].Store(c + 1)
	return c
}
