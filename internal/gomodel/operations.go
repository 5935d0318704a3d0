package gomodel

// This file reads the operations of a View into a user's Go types, for an oracle or a validity that is written in Go.

import (
	"cmp"
	"fmt"
	"reflect"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/govalue"
	"pinyon/internal/phrase"
)

// OperationReader fills a user's variables with the input, the output and the hints of operations.
type OperationReader struct {
	view  *history.View
	codec *govalue.Codec
	hints []hintField // by the index of the field
}

// hintField is a field of the user's struct of hints.
type hintField struct {
	name       string // of the hint
	isOptional bool
	column     *history.Column
}

// HintNames returns the names of the hints that a struct of type t takes. It fails if t is no such struct.
func HintNames(t reflect.Type) ([]string, error) {
	if t.Kind() != reflect.Struct {
		return nil, fmt.Errorf("the hints have the type %v, but must be a struct with a field for each hint", t)
	}
	var names []string
	for field := range t.Fields() {
		if !field.IsExported() {
			return nil, fmt.Errorf("the field %s of the hints %v must be exported", field.Name, t)
		}
		tag, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		names = append(names, cmp.Or(tag, strings.ToLower(field.Name)))
	}
	return names, nil
}

// NewOperationReader returns a reader for the operations of v, whose hints go into a struct of the given type.
func NewOperationReader(v *history.View, hints reflect.Type) (*OperationReader, error) {
	names, err := HintNames(hints)
	if err != nil {
		return nil, err
	}
	r := &OperationReader{view: v, codec: govalue.NewCodec()}
	for i, name := range names {
		isOptional := hints.Field(i).Type.Kind() == reflect.Pointer
		r.hints = append(r.hints, hintField{name: name, isOptional: isOptional, column: v.Hints[name]})
	}
	return r, nil
}

// HasHints reports whether op has every hint that is not optional, and at least one if the struct has any field.
func (r *OperationReader) HasHints(op int32) bool {
	hasAny := len(r.hints) == 0
	for _, field := range r.hints {
		if isRecorded(field.column, op) {
			hasAny = true
		} else if !field.isOptional {
			return false
		}
	}
	return hasAny
}

func isRecorded(column *history.Column, op int32) bool {
	_, isUnusable := column.Unusable(op)
	return isUnusable || column.Has(op)
}

// ReadHints stores the hints of op in the struct that p points to.
func (r *OperationReader) ReadHints(op int32, p any) error {
	hints := reflect.ValueOf(p).Elem()
	for i, field := range r.hints {
		variable := hints.Field(i)
		if n, isInt := field.column.Int(op); isInt && variable.CanInt() && !variable.OverflowInt(n) {
			variable.SetInt(n)
		} else if value := hintValue(field.column, op); value != history.Absent {
			// The pointer only says that the hint is optional. To the codec, one to a slice or a map would mean more.
			if field.isOptional {
				variable.Set(reflect.New(variable.Type().Elem()))
				variable = variable.Elem()
			}
			if err := r.codec.Read(value, variable.Addr().Interface()); err != nil {
				return &history.Error{Msg: fmt.Sprintf("%s: hint %s: %v", r.Describe(op), field.name, err)}
			}
		}
	}
	return nil
}

// hintValue returns the hint that op has in column, or Absent.
func hintValue(column *history.Column, op int32) history.Value {
	if text, ok := column.Str(op); ok {
		return history.String(text)
	}
	if n, ok := column.Int(op); ok {
		return history.Int(n)
	}
	if list, ok := column.List(op); ok {
		return history.Array(algo.Map(list, history.Int)...)
	}
	if object, ok := column.Object(op); ok {
		var members []history.Member
		for name, n := range object {
			members = append(members, history.Member{Key: history.String(name), Value: history.Int(n)})
		}
		value, _ := history.Object(members...) // it sorts the members, whose names differ
		return value
	}
	value, _ := column.Unusable(op)
	return value
}

// ReadValues stores the input and the output of op in *in and *out, and reports whether the output is known.
func (r *OperationReader) ReadValues(op int32, in, out any) (hasOutput bool, err error) {
	v := r.view
	var inErr, outErr error
	switch {
	case v.In != nil:
		inErr = r.readRecorded(v.In.At(int(op)), in, v.FName[v.F[op]])
		hasOutput = !v.Info[op] && v.Out.At(int(op)) != history.Absent
		if hasOutput {
			outErr = r.readRecorded(v.Out.At(int(op)), out, "")
		}
	case v.Typed != nil:
		typedIn, typedOut := v.Typed(v.Ops[op])
		inErr = assign(in, typedIn)
		hasOutput = !v.Info[op] && typedOut != nil
		if hasOutput {
			outErr = assign(out, typedOut)
		}
	default:
		return false, fmt.Errorf("%s: the model does not provide inputs and outputs", r.Describe(op))
	}
	if inErr != nil {
		return false, fmt.Errorf("%s: input: %w", r.Describe(op), inErr)
	}
	if outErr != nil {
		return false, fmt.Errorf("%s: output: %w", r.Describe(op), outErr)
	}
	return hasOutput, nil
}

// readRecorded decodes a recorded value into *p. name is that of the operation if the value is its input, and else "".
func (r *OperationReader) readRecorded(value history.Value, p any, name string) error {
	if variable, isAny := p.(*any); isAny {
		*variable = value
		return nil
	}
	// ReadCall would fill a plain string with the name, which is right only for an operation without an argument.
	if _, isString := p.(*string); name == "" || isString && value != history.Absent && value != history.Null {
		return r.codec.Read(value, p)
	}
	return r.codec.ReadCall(name, value, p)
}

// assign sets *to to *from.
func assign(to, from any) error {
	variable, value := reflect.ValueOf(to).Elem(), reflect.ValueOf(from).Elem()
	if !value.Type().AssignableTo(variable.Type()) {
		return fmt.Errorf("the history has the type %v, but the function takes %v", value.Type(), variable.Type())
	}
	variable.Set(value)
	return nil
}

// Describe names op in an error.
func (r *OperationReader) Describe(op int32) string {
	v := r.view
	text := fmt.Sprintf("%s by process %s", cmp.Or(v.FName[v.F[op]], "the operation"), v.ProcessName[v.Process[op]])
	if hints := r.HintText(op); hints != "" {
		text += " with " + hints
	}
	return fmt.Sprintf("%s (index %d of the history)", text, v.Ops[op])
}

// HintText returns the hints that op has of those in the struct, such as "epoch=1 slot=7".
func (r *OperationReader) HintText(op int32) string {
	var texts []string
	for _, field := range r.hints {
		if value := hintValue(field.column, op); value != history.Absent {
			texts = append(texts, fmt.Sprintf("%s=%.80s", field.name, phrase.Printable(value.Text())))
		}
	}
	return strings.Join(texts, " ")
}
