package govalue

// This file prints the states, inputs and results of a user's model for explanations, where the model has no texts
// of its own. The output must be short, and the same in every run, so it has no addresses, and maps are sorted.
// The file also finds the name of an operation (its verb) in its input.

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/quote"
)

// Text formats x like %+v, but follows pointers, prints no addresses, and names
// the struct in an interface: push{job:3}.
func Text[T any](x T) string { return text(reflect.ValueOf(&x).Elem(), 0) }

// verbFields are the names, in lower case, of a field that names an operation.
var verbFields = []string{"op", "f", "kind", "verb", "method", "cmd", "command", "action", "operation", "type", "typ"}

// Verb names the operation with this input: by a field such as op or kind, by
// the input itself if it is a string, or else by its type.
func Verb(in any) string {
	name, _ := verbAndField(reflect.Indirect(reflect.ValueOf(in)))
	return name
}

// verbAndField returns the Verb of v, and the name of the field that it is from, or "". The verb is "call" if
// nothing names the operation.
func verbAndField(v reflect.Value) (name, from string) {
	if !v.IsValid() {
		return "call", ""
	}
	for _, f := range infoOf(v.Type()).fields {
		if !slices.Contains(verbFields, strings.ToLower(f.Name)) {
			continue
		}
		if f.Type.Kind() == reflect.String || f.Type.Implements(reflect.TypeFor[fmt.Stringer]()) {
			return text(fieldOf(v, f), 0), f.Name
		}
	}
	switch {
	case v.Kind() == reflect.String:
		return text(v, 0), ""
	// A predeclared or unnamed type says nothing about the operation.
	case v.Type().PkgPath() == "":
		return "call", ""
	}
	return shortName(v.Type()), ""
}

// Call formats an operation with its result, such as ack{job:3} = true. out is nil if the result is not known.
func Call[In, Out any](in In, out *Out) string {
	s := Text(in)
	v := reflect.Indirect(reflect.ValueOf(in))
	// Unless the input formats itself, put its verb in front of the other fields.
	if _, own := any(in).(fmt.Stringer); !own {
		if name, from := verbAndField(v); from != "" {
			s = name
			fields := appendFields(nil, v, func(f reflect.StructField) bool { return f.Name == from }, 0)
			if name == "" || len(fields) > 0 {
				s += "{" + string(fields) + "}"
			}
		}
	}
	if out == nil {
		return s
	}
	if result := Text(*out); result != "" && reflect.TypeFor[Out]().Size() > 0 {
		return s + " = " + result
	}
	return s
}

// maxTextDepth is the nesting beyond which a text shows only "...". It also ends a cycle.
const maxTextDepth = 8

// shortName is the name of a type without its package and its type arguments.
func shortName(t reflect.Type) string {
	name, _, _ := strings.Cut(t.Name(), "[")
	return name
}

// text formats v, which is nested in depth other values.
func text(v reflect.Value, depth int) string {
	buffer := textBuffers.Get().(*[]byte)
	defer textBuffers.Put(buffer)
	*buffer = appendText((*buffer)[:0], v, depth)
	return string(*buffer)
}

// textBuffers has the *[]byte in which text builds its results.
var textBuffers = sync.Pool{New: func() any { return new([]byte) }}

// appendText appends the result of text to b. An HTML report formats thousands of values, so their parts are not made
// into strings of their own.
func appendText(b []byte, v reflect.Value, depth int) []byte {
	depth++
	if depth > maxTextDepth {
		return append(b, "..."...)
	}
	// The commonest values need none of the questions below.
	switch v.Type() {
	case reflect.TypeFor[int](), reflect.TypeFor[int32](), reflect.TypeFor[int64]():
		return strconv.AppendInt(b, v.Int(), 10)
	case reflect.TypeFor[uint8](), reflect.TypeFor[uint32](), reflect.TypeFor[uint64]():
		return strconv.AppendUint(b, v.Uint(), 10)
	case reflect.TypeFor[bool]():
		return strconv.AppendBool(b, v.Bool())
	case reflect.TypeFor[string]():
		return append(b, stringText(v.String())...)
	}
	if s, ok := ownText(v); ok {
		return append(b, s...)
	}
	if infoOf(v.Type()).persistent {
		v = contentOf(v)
	}
	switch v.Kind() {
	case reflect.Interface:
		return appendWithTypeName(b, v.Elem(), depth)
	case reflect.Pointer:
		return appendText(b, v.Elem(), depth)
	case reflect.Struct:
		b = appendFields(append(b, '{'), v, nil, depth)
		return append(b, '}')
	case reflect.String:
		return append(b, stringText(v.String())...)
	case reflect.Slice, reflect.Array:
		if isBytes(v.Type()) {
			return quote.Append(b, string(v.Bytes()))
		}
		b = append(b, '[')
		for i := range v.Len() {
			if i > 0 {
				b = append(b, ' ')
			}
			b = appendText(b, v.Index(i), depth)
		}
		return append(b, ']')
	case reflect.Map:
		entries := make([]string, 0, v.Len())
		for it := v.MapRange(); it.Next(); {
			// The spare capacity of b serves as scratch space.
			entry := append(appendText(b[len(b):], it.Key(), depth), ':')
			entries = append(entries, string(appendText(entry, it.Value(), depth)))
		}
		b = append(append(b, '{'), strings.Join(algo.Sorted(entries), " ")...)
		return append(b, '}')
	case reflect.Chan, reflect.Func, reflect.UnsafePointer:
		return append(b, v.Kind().String()...)
	}
	return fmt.Append(b, v)
}

// appendWithTypeName is appendText for the value in an interface. Its type often says which operation this is, so the
// name of the type is shown: push{job:3}, pop, or celsius(20).
func appendWithTypeName(b []byte, v reflect.Value, depth int) []byte {
	start := len(b)
	b = appendText(b, v, depth)
	e := reflect.Indirect(v)
	switch {
	case e.Kind() == reflect.Struct && bytes.HasPrefix(b[start:], []byte("{")):
		if bytes.HasPrefix(b[start:], []byte("{}")) {
			b = append(b[:start], b[start+len("{}"):]...)
		}
		return slices.Insert(b, start, []byte(shortName(e.Type()))...)
	case e.IsValid() && e.Type().PkgPath() != "":
		return append(slices.Insert(b, start, []byte(shortName(e.Type())+"(")...), ')')
	}
	return b
}

func isBytes(t reflect.Type) bool {
	return t.Kind() == reflect.Slice && t.Elem() == reflect.TypeFor[byte]()
}

// ownText formats nil and the values that format themselves.
func ownText(v reflect.Value) (string, bool) {
	if k := v.Kind(); (k == reflect.Interface || k == reflect.Pointer) && v.IsNil() {
		return "nil", true
	}
	// This spares most values the copy that Interface makes.
	if v.Kind() != reflect.Interface && v.Type().NumMethod() == 0 {
		return "", false
	}
	switch x := v.Interface().(type) {
	case history.Value:
		return x.Label(), true
	case time.Time:
		return x.UTC().Format(time.RFC3339Nano), true
	case error, fmt.Stringer:
		return fmt.Sprint(x), true
	}
	return "", false
}

// stringText formats a string as a recorded value is shown, which needs quotes only where it could be misread.
func stringText(s string) string {
	if !utf8.ValidString(s) || s == "nil" {
		return quote.Text(s)
	}
	// A recorded value of more than 8 bytes is entered in a global table, which is slow. For a string of simple
	// characters, the first 8 bytes and the spaces decide whether it gets quotes.
	const short = 8
	needsEscape := func(r rune) bool { return r < ' ' || r > '~' || r == '"' || r == '\\' }
	switch {
	case len(s) <= short || strings.ContainsFunc(s, needsEscape):
		return history.String(s).Label()
	case strings.Contains(s, " ") || history.String(s[:short]).Label() != s[:short]:
		return `"` + s + `"`
	}
	return s
}

// appendFields appends "field:value ..." for the struct v, without the fields that omit selects. omit may be nil.
func appendFields(b []byte, v reflect.Value, omit func(reflect.StructField) bool, depth int) []byte {
	start := len(b)
	for _, f := range infoOf(v.Type()).fields {
		if omit != nil && omit(f) {
			continue
		}
		if len(b) > start {
			b = append(b, ' ')
		}
		b = append(append(b, f.Name...), ':')
		value := v.Field(f.Index[0])
		if !f.IsExported() { // fieldOf is slower
			v = addressable(v) // or fieldOf would copy it for each unexported field
			value = fieldOf(v, f)
		}
		b = appendText(b, value, depth)
	}
	return b
}
