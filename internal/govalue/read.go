package govalue

// This file reads the values of a history that another program wrote into the Go types of a user's model. Package
// gomodel calls it for the initial value, and for each input and result. Unlike decode.go, which expects the exact
// format of encode.go, it accepts ordinary JSON. For example, the operation "put" with the input ["k", 1] fills
// struct{Op, Key string; Value int} as {"put", "k", 1}.

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// Read stores x in *p. A struct's fields match by name or json tag, in upper or lower case, and may be omitted. An
// unknown field or a value of the wrong type is an error.
func (c *Codec) Read(x history.Value, p any) error {
	return catchWalkError(func() { c.read(x, reflect.ValueOf(p).Elem()) })
}

// ReadCall is Read for the input x of the operation named f. If *p is a string, or has a string field that names
// the operation, such as Op or Kind, that is set to f first. An input that is not an object fills the only other
// field, or, as an array, the other fields in order.
func (c *Codec) ReadCall(f string, x history.Value, p any) error {
	return catchWalkError(func() {
		v := reflect.ValueOf(p).Elem()
		if v.Kind() == reflect.String {
			v.SetString(f)
		}
		// The fields other than the name of the operation.
		var rest []reflect.Value
		if t := v.Type(); v.Kind() == reflect.Struct && t != valueType && t != timeType {
			// from is the name of the field that names the operation, or "".
			_, from := verbAndField(v)
			for _, sf := range infoOf(t).fields {
				if sf.Name == from && sf.Type.Kind() == reflect.String {
					fieldOf(v, sf).SetString(f)
				} else {
					rest = append(rest, fieldOf(v, sf))
				}
			}
		}
		elems, _ := x.Elems()
		_, object := x.Members()
		switch {
		case x == history.Absent:
		case len(rest) == 1 && !object && (x != history.Null || rest[0].Type() == valueType):
			c.read(x, rest[0])
		// Null means no arguments.
		case x == history.Null && v.Type() != valueType:
		case len(rest) > 1 && len(elems) == len(rest):
			for i := range rest {
				c.read(elems[i], rest[i])
			}
		default:
			c.read(x, v)
		}
	})
}

// read stores x in the variable v.
func (c *Codec) read(x history.Value, v reflect.Value) {
	t := v.Type()
	elems, list := x.Elems()
	members, object := x.Members()
	s, isString := x.Str()
	switch kind := v.Kind(); {
	case t == valueType, t == timeType && isString, x == history.Null && t.Size() == 0:
		c.decode(x, v)
	case kind == reflect.String && isString:
		v.SetString(s)
	case kind == reflect.Struct && object:
		for _, m := range members {
			c.read(m.Value, namedField(v, m.Key))
		}
	case kind == reflect.Slice && list:
		v.Set(reflect.MakeSlice(t, len(elems), len(elems)))
		fallthrough
	case kind == reflect.Array && list && len(elems) == v.Len():
		for i, e := range elems {
			c.read(e, v.Index(i))
		}
	case kind == reflect.Map && object:
		v.Set(reflect.MakeMap(t))
		for _, m := range members {
			key := reflect.New(t.Key()).Elem()
			elem := reflect.New(t.Elem()).Elem()
			if digits, ok := m.Key.Str(); ok && (key.CanInt() || key.CanUint()) {
				m.Key = history.ParseLabel(digits) // JSON has only string keys
			}
			c.read(m.Key, key)
			c.read(m.Value, elem)
			v.SetMapIndex(key, elem)
		}
	// nilable says that a value of the type can be nil. A pointer to such a type is left to readExactly.
	case kind == reflect.Pointer && x != history.Null && !nilable(t.Elem()):
		elem := reflect.New(t.Elem()).Elem()
		c.read(x, elem)
		// Equal contents get the same pointer, so that a model can compare them with ==.
		v.Set(c.pointerTo(c.encode(elem, 0), t))
	default:
		c.readExactly(x, v)
	}
}

// readExactly decodes x into v without leniency, except that a float may be written in any form, such as 1.0 for
// 1.
func (c *Codec) readExactly(x history.Value, v reflect.Value) {
	v.SetZero()
	err := c.Decode(x, v.Addr().Interface())
	switch {
	// FoldNumbers turns a decimal with an integral value into the integer.
	case err == nil, v.CanFloat() && c.encode(v, 0).FoldNumbers() == x.FoldNumbers():
	case v.Kind() == reflect.Interface:
		const format = "cannot read %.200s into the interface %v; use a concrete type or history.Value"
		panic(walkError{fmt.Errorf(format, x.Text(), v.Type())})
	default:
		panic(walkError{fmt.Errorf("cannot read %.200s as %v", x.Text(), v.Type())})
	}
}

// namedField returns the field of the struct v that the key of an object names. An exact name wins over a json
// tag, or a name in another case.
func namedField(v reflect.Value, key history.Value) reflect.Value {
	name, _ := key.Str()
	fields := infoOf(v.Type()).fields
	names := algo.Map(fields, func(f reflect.StructField) string { return f.Name })
	if i := slices.Index(names, name); i >= 0 {
		return fieldOf(v, fields[i])
	}
	for _, f := range fields {
		tag, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if tag != "" && strings.EqualFold(tag, name) || strings.EqualFold(f.Name, name) {
			return fieldOf(v, f)
		}
	}
	panic(walkError{fmt.Errorf("unknown field %s; %v has %s", key.Text(), v.Type(), strings.Join(names, ", "))})
}
