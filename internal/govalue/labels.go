package govalue

// This file writes the label of an operation, which is like its Call but without the fields that say nothing. A Go
// model usually has one struct for the inputs of all its operations, of which each uses a few fields.

import (
	"fmt"
	"reflect"
)

// Labeler writes the labels of the operations of one history. Its zero value knows no operation.
//
// It leaves out a field of an input or a result that is nil, or an empty string, slice or map. 0 and false may well
// mean something, so it leaves those out only if many operations of the same name never had another value there. As in
// a Go literal, a field that is not shown is zero or empty, so a label hides no other difference between operations.
type Labeler struct {
	uses map[structOfVerb]*fieldUse
}

// structOfVerb is the input or the result of the operations with one name.
type structOfVerb struct {
	verb     string
	typ      reflect.Type
	isResult bool
}

// fieldUse says which fields of such a struct were ever set.
type fieldUse struct {
	count int
	isSet []bool // by index of the field
}

// minCallsToOmitZeros is how many operations must leave a field at zero before it counts as unused.
const minCallsToOmitZeros = 10

// Add notes an operation, with the arguments of Label. It must not be called concurrently with any method.
func (l *Labeler) Add(name string, in, out any) {
	verb, _, _ := labelVerb(name, in)
	l.note(verb, in, false)
	l.note(verb, out, true)
}

func (l *Labeler) note(verb string, p any, isResult bool) {
	v, isStruct := plainStruct(p)
	if !isStruct {
		return
	}
	key := structOfVerb{verb, v.Type(), isResult}
	use := l.uses[key]
	if use == nil {
		if l.uses == nil {
			l.uses = map[structOfVerb]*fieldUse{}
		}
		use = &fieldUse{isSet: make([]bool, v.NumField())}
		l.uses[key] = use
	}
	use.count++
	for i := range use.isSet {
		use.isSet[i] = use.isSet[i] || !v.Field(i).IsZero()
	}
}

// Label returns the label of an operation, such as balance{account:ann} = 0. in points to its input, and out to its
// result, or is nil. name is used if the input does not name the operation, and may be "". Label returns "" unless the
// input is a struct without a String method.
func (l *Labeler) Label(name string, in, out any) string {
	verb, verbField, isStruct := labelVerb(name, in)
	if !isStruct {
		return ""
	}
	input, _ := plainStruct(in)
	label := verb
	if fields := l.fields(input, verb, verbField, false); fields != "" || verb == "" {
		label += "{" + fields + "}"
	}
	if out == nil || reflect.TypeOf(out).Elem().Size() == 0 {
		return label
	}
	// In an interface, the name of the type is a part of the result.
	if result, isStruct := plainStruct(out); isStruct && reflect.TypeOf(out).Elem().Kind() != reflect.Interface {
		return label + " = {" + l.fields(result, verb, "", true) + "}"
	}
	if result := text(reflect.ValueOf(out).Elem(), 0); result != "" {
		return label + " = " + result
	}
	return label
}

// labelVerb returns the name with which the label of an input begins, and the field that it is from, if any.
func labelVerb(name string, in any) (verb, field string, isStruct bool) {
	input, isStruct := plainStruct(in)
	if !isStruct {
		return "", "", false
	}
	verb, field = verbAndField(input)
	// The type in an interface names the operation, but a type that all operations share does not.
	if field == "" && reflect.TypeOf(in).Elem().Kind() != reflect.Interface && name != "" {
		verb = name
	}
	return verb, field, true
}

// plainStruct returns the struct to which p leads through pointers and interfaces, unless it has a text of its own.
func plainStruct(p any) (v reflect.Value, isStruct bool) {
	if p == nil {
		return v, false
	}
	v = reflect.ValueOf(p).Elem()
	for range maxTextDepth {
		switch v.Interface().(type) {
		case nil, error, fmt.Stringer:
			return v, false
		}
		if kind := v.Kind(); kind != reflect.Pointer && kind != reflect.Interface || v.IsNil() {
			break
		}
		v = v.Elem()
	}
	return v, v.Kind() == reflect.Struct && v.Type() != valueType && !infoOf(v.Type()).persistent
}

// fields formats those fields of the struct v that say something.
func (l *Labeler) fields(v reflect.Value, verb, verbField string, isResult bool) string {
	use := l.uses[structOfVerb{verb, v.Type(), isResult}]
	return string(appendFields(nil, v, func(f reflect.StructField) bool {
		value := v.Field(f.Index[0])
		isUnused := use != nil && use.count >= minCallsToOmitZeros && !use.isSet[f.Index[0]]
		return f.Name == verbField || isEmpty(value) || isUnused && value.IsZero()
	}, 0))
}

func isEmpty(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.String, reflect.Slice, reflect.Map:
		return v.Len() == 0
	case reflect.Pointer, reflect.Interface:
		return v.IsNil()
	}
	return false
}
