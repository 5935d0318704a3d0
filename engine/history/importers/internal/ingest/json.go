package ingest

import (
	"cmp"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/phrase"
)

// JSONRows reads JSON objects from a part of a source, as flat lists of fields. The decoder checks the grammar and
// finds the fields. Their names and values are then cut from the source, so that they need no copies.
type JSONRows struct {
	Src       *Source
	decoder   jsontext.Decoder
	from, End int // the part of the source that the decoder reads
	// IsLazy leaves the objects and arrays in fields as Entry.Literal, for a caller that wants only parts of them.
	IsLazy bool
	// IsTable accepts what only tables have: the operators of MongoDB, and lines of text between the objects.
	IsTable bool
	fields  []Entry // of the last object; the next one reuses the list, so no caller may keep it
}

// JSONFrom returns a reader of the text from an offset on.
func (s *Source) JSONFrom(from int) *JSONRows {
	r := &JSONRows{Src: s}
	r.Seek(from, len(s.Text))
	return r
}

// Seek starts anew, with the text between two offsets.
func (r *JSONRows) Seek(from, end int) {
	r.from = from
	r.End = end
	r.decoder.Reset(strings.NewReader(r.Src.Text[from:end]))
}

// consumed returns the offset behind the last token that was read.
func (r *JSONRows) consumed() int { return r.from + int(r.decoder.InputOffset()) }

// At returns the offset of the next token, which in a list or an object may follow a separator.
func (r *JSONRows) At() int {
	between := " \t\r\n"
	if r.decoder.StackDepth() > 0 {
		between = " \t\r\n,:"
	}
	return r.End - len(strings.TrimLeft(r.Src.Text[r.consumed():r.End], between))
}

// NextIs reports whether the next token starts with a byte.
func (r *JSONRows) NextIs(c byte) bool {
	at := r.At()
	return at < r.End && r.Src.Text[at] == c
}

// nextText reads the next value or name, and returns it as it was written.
func (r *JSONRows) nextText() (text string, at int, err error) {
	value, err := r.decoder.ReadValue()
	at = r.consumed() - len(value)
	return r.Src.Text[at : at+len(value)], at, err
}

// locate turns an error of the decoder into one with a line and a column. Other errors, and nil, stay as they are.
func (r *JSONRows) locate(err error) error {
	syntax, ok := errors.AsType[*jsontext.SyntacticError](err)
	if !ok {
		return err
	}
	at := r.from + int(syntax.ByteOffset)
	if syntax.Err == jsontext.ErrDuplicateName {
		return r.Src.ErrorAt(at, "duplicate field %q; remove or rename one of the two", syntax.JSONPointer.LastToken())
	}
	return r.Src.ErrorAt(at, "malformed JSON: %v; correct it here, or in the program that wrote it", syntax.Err)
}

// enclosed reads a list or an object, calling item, which must consume one element or field, until the closing bracket.
func (r *JSONRows) enclosed(closing jsontext.Kind, item func() error) error {
	_, err := r.decoder.ReadToken()
	for err == nil && r.decoder.PeekKind() != closing {
		err = item()
	}
	if err == nil {
		_, err = r.decoder.ReadToken()
	}
	return err
}

// members reads the next object. visit gets the name of each field and the offset of that name, and must consume the value.
func (r *JSONRows) members(visit func(name string, at int) error) error {
	start := r.At()
	if !r.NextIs('{') {
		return r.Src.ErrorAt(start, "expected a JSON object")
	}
	err := r.enclosed('}', func() error {
		quoted, at, err := r.nextText()
		if err != nil {
			return err
		}
		name := quoted[1 : len(quoted)-1]
		if strings.Contains(name, `\`) {
			unquoted, _ := jsontext.AppendUnquote(nil, quoted) // the decoder has checked the escapes
			name = string(unquoted)
		}
		return visit(name, at)
	})
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return r.Src.ErrorAt(start, "unclosed object; if the file was cut off, complete the object or remove it")
	}
	return r.locate(err)
}

// Object reads the next object.
func (r *JSONRows) Object() ([]Entry, error) {
	r.fields = r.fields[:0]
	err := r.members(func(name string, nameAt int) error {
		text, at, err := r.nextText()
		if err != nil {
			return err
		}
		r.fields = append(r.fields, Entry{Key: name, Src: text, At: nameAt})
		err = r.parse(&r.fields[len(r.fields)-1])
		if syntax, ok := errors.AsType[*history.SyntaxError](err); ok {
			at += syntax.Offset
		}
		if err != nil {
			return r.Src.ErrorAt(at, "%v", err)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return r.fields, nil
}

// parse fills in the value or the literal of a field. Valid JSON may still be no value, as is {"$kw": 1}.
func (r *JSONRows) parse(e *Entry) (err error) {
	isEventValue := e.Key == "value" && r.Src.Format == "elle-json"
	if isEventValue || r.IsLazy && (e.Src[0] == '{' || e.Src[0] == '[') {
		e.Literal, err = history.ParseLiteral(e.Src)
		if err == nil || isEventValue {
			return err
		}
	}
	e.Value, err = history.ParseValue(e.Src)
	// A table may have the operators of MongoDB, such as {"$inc": {"n": 1}}, which look like Pinyon's own special
	// values. Such a field is kept as a text, which a path can still lead into.
	if err != nil && r.IsTable && operatorField().MatchString(e.Src) {
		e.Value = history.String(e.Src)
		return nil
	}
	return err
}

var operatorField = lazyregexp.New(`"\$(set" *: *\{|` +
	`(setOnInsert|inc|unset|push|addToSet|eq|exists|oid|date|number\w+|timestamp)")`)

// Objects calls visit with each JSON object of the source: one after another,
// or the elements of one array.
func (s *Source) Objects(visit func(es []Entry, at int) error) error {
	return s.JSONFrom(0).Objects(visit)
}

// Objects calls visit with the fields and the offset of each object that is left: one after another, or the elements
// of one array.
func (r *JSONRows) Objects(visit func(es []Entry, at int) error) (err error) {
	s := r.Src
	count := int32(0)
	element := func() error {
		if err := s.Interrupted(count); err != nil {
			return err
		}
		count++
		start := r.At()
		es, err := r.Object()
		if err != nil {
			return err
		}
		return visit(es, start)
	}
	if r.NextIs('[') && (!r.IsTable || JSONStart().MatchString(s.Text)) {
		return cmp.Or(r.List("operations", element), r.ExpectEnd())
	}
	for err == nil && r.At() < r.End {
		if !r.IsTable || r.NextIs('{') {
			err = element()
			continue
		}
		// In a log that is read as a table, a line of text is a row without cells, unless it may be damaged JSON.
		at := r.At()
		line := phrase.FirstLine(s.Text[at:])
		braces := strings.Count(line, "{")
		if braces != strings.Count(line, "}") || braces > 0 && strings.Contains(line, `":`) {
			return s.ErrorAt(at, "expected a JSON object; if the line is no operation, remove it")
		}
		err = visit(nil, at)
		r.Seek(at+len(line), r.End)
	}
	return err
}

// List calls element, which must consume one element, for each element of the next JSON array. of names the elements in
// error messages.
func (r *JSONRows) List(of string, element func() error) error {
	if !r.NextIs('[') {
		return r.Src.ErrorAt(r.At(), "expected a list of %s", of)
	}
	return r.locate(r.enclosed(']', func() error {
		if r.decoder.PeekKind() == jsontext.KindInvalid {
			return r.Src.ErrorAt(r.At(), "expected ',' or ']' in the list of %s", of)
		}
		return element()
	}))
}

// ExpectEnd returns an error if anything but white space is left.
func (r *JSONRows) ExpectEnd() error {
	if at := r.At(); at < r.End {
		return r.Src.ErrorAt(at, "unexpected text after the end of the history")
	}
	return nil
}

// ErrEnough ends the reading of rows early.
var ErrEnough = fmt.Errorf("enough was read")

// JSONStart matches a text that is empty, or starts with a JSON object or array. A line such as "[INFO] ready" is neither.
var JSONStart = lazyregexp.New(`^\s*(?:$|\{|\[\s*(?:$|[{\[\]"]))`)

// Enter narrows the cursor from an object to the value at a path in it. It returns the names of the fields that it
// passes over.
func (r *JSONRows) Enter(path []string) (others []string, err error) {
	for _, wanted := range path {
		start := r.At()
		if !r.NextIs('{') {
			return nil, r.Src.ErrorAt(start, "expected a JSON object, because the mapping has rows=")
		}
		var names []string
		var from, end int // of the wanted value
		err := r.members(func(name string, _ int) error {
			at := r.At()
			err := r.decoder.SkipValue()
			if name == wanted {
				from, end = at, r.consumed()
			} else {
				names = append(names, name)
			}
			return err
		})
		if err := cmp.Or(err, r.ExpectEnd()); err != nil {
			return nil, err
		}
		if end == 0 {
			return nil, r.Src.ErrorAt(start, "there is no field %q with the operations%s", wanted,
				Likely(wanted, names, "the fields are "))
		}
		r.Seek(from, end)
		others = append(others, names...)
	}
	if !r.NextIs('[') {
		return nil, r.Src.ErrorAt(r.At(), "expected a list of operations in %s", strings.Join(path, "."))
	}
	return others, nil
}
