package govalue

// This file turns a Go value into a recorded value, so that the history of a Go test can be saved to a file.
// Nothing may be lost, since decode.go must give back an equal value. So, unlike encoding/json, it writes
// unexported fields, and the types in interfaces:
//
//   - Numbers, booleans and strings are themselves. A []byte is a string, and a time is its RFC 3339 text. A
//     string that is not valid UTF-8 is {"hex": digits}.
//   - A slice or array is an array. A struct is an object by field name, and a map is an object by key.
//   - A pointer is its content, and nil is null.
//   - An interface is {name of its dynamic type: value}.

import (
	"encoding/hex"
	"fmt"
	"math"
	"reflect"
	"strconv"
	"time"
	"unicode/utf8"

	"pinyon/engine/history"
)

// A Codec converts Go values to recorded values and back. Go cannot find a type
// by its name, so an interface decodes only to a basic type or to one that the
// Codec has encoded. Likewise a pointer decodes to one with the same content
// that it has met, if any, which keeps sentinel errors comparable.
type Codec struct {
	types    map[string]reflect.Type      // the dynamic types of interfaces that have been met, by name
	pointers map[pointerKey]reflect.Value // the pointers that have been met
	isPlain  bool                         // see Plain
}

// pointerKey identifies a pointer by its type and its encoded content.
type pointerKey struct {
	typ     reflect.Type
	content history.Value
}

// NewCodec returns a Codec that knows the basic types.
func NewCodec() *Codec {
	c := &Codec{types: map[string]reflect.Type{}, pointers: map[pointerKey]reflect.Value{}}
	for _, x := range []any{false, "", 0, int32(0), int64(0), uint(0), uint32(0), uint64(0), 0.0, []byte{}, struct{}{}} {
		c.registerType(reflect.TypeOf(x))
	}
	return c
}

// registerType remembers t for decoding, and returns its name.
func (c *Codec) registerType(t reflect.Type) string {
	if old, ok := c.types[t.String()]; ok && old != t {
		panic(walkError{fmt.Errorf("two types are named %v", t)})
	}
	c.types[t.String()] = t
	return t.String()
}

// Encode returns the recorded value of *p.
func (c *Codec) Encode(p any) (v history.Value, err error) {
	err = catchWalkError(func() { v = c.encode(reflect.ValueOf(p).Elem(), 0) })
	return v, err
}

// Plain returns x as a program in another language would record it, which is the form that Codec.Read takes. Unlike
// Encode, it leaves out the types in interfaces, makes the keys of a map strings, and makes a whole float an integer.
func Plain(x any) (history.Value, error) {
	c := Codec{isPlain: true}
	return c.Encode(&x)
}

func (c *Codec) encode(v reflect.Value, depth int) history.Value {
	t := v.Type()
	depth = deeper(depth)
	switch {
	case t == valueType && v.IsZero():
		return encodedAbsent
	case t == valueType:
		return v.Interface().(history.Value)
	case t == timeType:
		return history.String(v.Interface().(time.Time).UTC().Format(time.RFC3339Nano))
	case infoOf(t).persistent:
		return c.encode(contentOf(v), depth)
	case v.CanInt():
		return history.Int(v.Int())
	case v.CanUint():
		return must(history.Number(strconv.FormatUint(v.Uint(), 10)))
	case c.isPlain && v.CanFloat() && v.Float() == math.Trunc(v.Float()) && math.Abs(v.Float()) < 1<<63:
		return history.Int(int64(v.Float()))
	case v.CanFloat():
		return history.ParseLabel(strconv.FormatFloat(v.Float(), 'g', -1, t.Bits())) // NaN and Inf are strings
	case nilable(t) && v.IsNil():
		return history.Null
	case isBytes(t):
		return encodeString(string(v.Bytes()))
	case c.isPlain && (v.Kind() == reflect.Interface || v.Kind() == reflect.Pointer):
		return c.encode(v.Elem(), depth)
	}
	var members []history.Member
	switch v.Kind() {
	case reflect.Bool:
		return history.Bool(v.Bool())
	case reflect.String:
		return encodeString(v.String())
	case reflect.Slice, reflect.Array:
		elems := make([]history.Value, v.Len())
		for i := range elems {
			elems[i] = c.encode(v.Index(i), depth)
		}
		return history.Array(elems...)
	case reflect.Pointer:
		content := c.encode(v.Elem(), depth)
		// A pointer to nil must differ from a nil pointer, so wrap its content in an array.
		if nilable(t.Elem()) {
			content = history.Array(content)
		}
		c.pointers[pointerKey{typ: t, content: content}] = reflect.ValueOf(v.Interface())
		return content
	case reflect.Interface:
		members = append(members, member(c.registerType(v.Elem().Type()), c.encode(v.Elem(), depth)))
	case reflect.Struct:
		for _, f := range infoOf(t).fields {
			members = append(members, member(f.Name, c.encode(fieldOf(v, f), depth)))
		}
	case reflect.Map:
		for it := v.MapRange(); it.Next(); {
			key := c.encode(it.Key(), depth)
			if c.isPlain && key.Kind() != history.KindString {
				key = history.String(key.Label())
			}
			members = append(members, history.Member{Key: key, Value: c.encode(it.Value(), depth)})
		}
	default:
		panic(walkError{fmt.Errorf("cannot encode a value of type %v", t)})
	}
	return must(history.Object(members...))
}

// encodedAbsent stands for history.Absent, the zero history.Value, which cannot be an element of another recorded
// value. It is a symbol, a kind of recorded value that no Go string encodes to.
var encodedAbsent = history.Symbol("absent")

func nilable(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Pointer, reflect.Interface, reflect.Slice, reflect.Map, reflect.Chan, reflect.Func:
		return true
	}
	return false
}

// encodeString writes a string that is not valid UTF-8 in hexadecimal, because JSON would replace its invalid
// bytes.
func encodeString(s string) history.Value {
	if utf8.ValidString(s) {
		return history.String(s)
	}
	return must(history.Object(member("hex", history.String(hex.EncodeToString([]byte(s))))))
}

func member(name string, v history.Value) history.Member {
	return history.Member{Key: history.String(name), Value: v}
}

// must returns x, or ends the walk with err.
func must[T any](x T, err error) T {
	if err != nil {
		panic(walkError{err})
	}
	return x
}
