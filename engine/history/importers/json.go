package importers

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

// jsonRows reads JSON objects from a part of a source, as flat lists of fields. The decoder checks the grammar and
// finds the fields. Their names and values are then cut from the source, so that they need no copies.
type jsonRows struct {
	src       *source
	decoder   jsontext.Decoder
	from, end int // the part of the source that the decoder reads
	// isLazy leaves the objects and arrays in fields as entry.literal, for a caller that wants only parts of them.
	isLazy bool
	// isTable accepts what only tables have: the operators of MongoDB, and lines of text between the objects.
	isTable bool
	fields  []entry // of the last object; the next one reuses the list, so no caller may keep it
}

// jsonFrom returns a reader of the text from an offset on.
func (s *source) jsonFrom(from int) *jsonRows {
	r := &jsonRows{src: s}
	r.seek(from, len(s.text))
	return r
}

// seek starts anew, with the text between two offsets.
func (r *jsonRows) seek(from, end int) {
	r.from = from
	r.end = end
	r.decoder.Reset(strings.NewReader(r.src.text[from:end]))
}

// consumed returns the offset behind the last token that was read.
func (r *jsonRows) consumed() int { return r.from + int(r.decoder.InputOffset()) }

// at returns the offset of the next token, which in a list or an object may follow a separator.
func (r *jsonRows) at() int {
	between := " \t\r\n"
	if r.decoder.StackDepth() > 0 {
		between = " \t\r\n,:"
	}
	return r.end - len(strings.TrimLeft(r.src.text[r.consumed():r.end], between))
}

// nextIs reports whether the next token starts with a byte.
func (r *jsonRows) nextIs(c byte) bool {
	at := r.at()
	return at < r.end && r.src.text[at] == c
}

// nextText reads the next value or name, and returns it as it was written.
func (r *jsonRows) nextText() (text string, at int, err error) {
	value, err := r.decoder.ReadValue()
	at = r.consumed() - len(value)
	return r.src.text[at : at+len(value)], at, err
}

// locate turns an error of the decoder into one with a line and a column. Other errors, and nil, stay as they are.
func (r *jsonRows) locate(err error) error {
	syntax, ok := errors.AsType[*jsontext.SyntacticError](err)
	if !ok {
		return err
	}
	at := r.from + int(syntax.ByteOffset)
	if syntax.Err == jsontext.ErrDuplicateName {
		return r.src.errorAt(at, "duplicate field %q; remove or rename one of the two", syntax.JSONPointer.LastToken())
	}
	return r.src.errorAt(at, "malformed JSON: %v; correct it here, or in the program that wrote it", syntax.Err)
}

// enclosed reads a list or an object, calling item, which must consume one element or field, until the closing bracket.
func (r *jsonRows) enclosed(closing jsontext.Kind, item func() error) error {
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
func (r *jsonRows) members(visit func(name string, at int) error) error {
	start := r.at()
	if !r.nextIs('{') {
		return r.src.errorAt(start, "expected a JSON object")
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
		return r.src.errorAt(start, "unclosed object; if the file was cut off, complete the object or remove it")
	}
	return r.locate(err)
}

// object reads the next object.
func (r *jsonRows) object() ([]entry, error) {
	r.fields = r.fields[:0]
	err := r.members(func(name string, nameAt int) error {
		text, at, err := r.nextText()
		if err != nil {
			return err
		}
		r.fields = append(r.fields, entry{key: name, src: text, at: nameAt})
		err = r.parse(&r.fields[len(r.fields)-1])
		if syntax, ok := errors.AsType[*history.SyntaxError](err); ok {
			at += syntax.Offset
		}
		if err != nil {
			return r.src.errorAt(at, "%v", err)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return r.fields, nil
}

// parse fills in the value or the literal of a field. Valid JSON may still be no value, as is {"$kw": 1}.
func (r *jsonRows) parse(e *entry) (err error) {
	isEventValue := e.key == "value" && r.src.format == "elle-json"
	if isEventValue || r.isLazy && (e.src[0] == '{' || e.src[0] == '[') {
		e.literal, err = history.ParseLiteral(e.src)
		if err == nil || isEventValue {
			return err
		}
	}
	e.value, err = history.ParseValue(e.src)
	// A table may have the operators of MongoDB, such as {"$inc": {"n": 1}}, which look like Pinyon's own special
	// values. Such a field is kept as a text, which a path can still lead into.
	if err != nil && r.isTable && operatorField().MatchString(e.src) {
		e.value = history.String(e.src)
		return nil
	}
	return err
}

var operatorField = lazyregexp.New(`"\$(set" *: *\{|` +
	`(setOnInsert|inc|unset|push|addToSet|eq|exists|oid|date|number\w+|timestamp)")`)

// objects calls visit with each JSON object of the source: one after another,
// or the elements of one array.
func (s *source) objects(visit func(es []entry, at int) error) error {
	return s.jsonFrom(0).objects(visit)
}

func (r *jsonRows) objects(visit func(es []entry, at int) error) (err error) {
	s := r.src
	count := int32(0)
	element := func() error {
		if err := s.interrupted(count); err != nil {
			return err
		}
		count++
		start := r.at()
		es, err := r.object()
		if err != nil {
			return err
		}
		return visit(es, start)
	}
	if r.nextIs('[') && (!r.isTable || jsonStart().MatchString(s.text)) {
		return cmp.Or(r.list("operations", element), r.expectEnd())
	}
	for err == nil && r.at() < r.end {
		if !r.isTable || r.nextIs('{') {
			err = element()
			continue
		}
		// In a log that is read as a table, a line of text is a row without cells, unless it may be damaged JSON.
		at := r.at()
		line := phrase.FirstLine(s.text[at:])
		braces := strings.Count(line, "{")
		if braces != strings.Count(line, "}") || braces > 0 && strings.Contains(line, `":`) {
			return s.errorAt(at, "expected a JSON object; if the line is no operation, remove it")
		}
		err = visit(nil, at)
		r.seek(at+len(line), r.end)
	}
	return err
}

// list calls element, which must consume one element, for each element of the next JSON array. of names the elements in
// error messages.
func (r *jsonRows) list(of string, element func() error) error {
	if !r.nextIs('[') {
		return r.src.errorAt(r.at(), "expected a list of %s", of)
	}
	return r.locate(r.enclosed(']', func() error {
		if r.decoder.PeekKind() == jsontext.KindInvalid {
			return r.src.errorAt(r.at(), "expected ',' or ']' in the list of %s", of)
		}
		return element()
	}))
}

func (r *jsonRows) expectEnd() error {
	if at := r.at(); at < r.end {
		return r.src.errorAt(at, "unexpected text after the end of the history")
	}
	return nil
}

// errEnough ends the reading of rows early.
var errEnough = fmt.Errorf("enough was read")

// jsonStart matches a text that is empty, or starts with a JSON object or array. A line such as "[INFO] ready" is neither.
var jsonStart = lazyregexp.New(`^\s*(?:$|\{|\[\s*(?:$|[{\[\]"]))`)

// enter narrows the cursor from an object to the value at a path in it. It returns the names of the fields that it
// passes over.
func (r *jsonRows) enter(path []string) (others []string, err error) {
	for _, wanted := range path {
		start := r.at()
		if !r.nextIs('{') {
			return nil, r.src.errorAt(start, "expected a JSON object, because the mapping has rows=")
		}
		var names []string
		var from, end int // of the wanted value
		err := r.members(func(name string, _ int) error {
			at := r.at()
			err := r.decoder.SkipValue()
			if name == wanted {
				from, end = at, r.consumed()
			} else {
				names = append(names, name)
			}
			return err
		})
		if err := cmp.Or(err, r.expectEnd()); err != nil {
			return nil, err
		}
		if end == 0 {
			return nil, r.src.errorAt(start, "there is no field %q with the operations%s", wanted,
				likely(wanted, names, "the fields are "))
		}
		r.seek(from, end)
		others = append(others, names...)
	}
	if !r.nextIs('[') {
		return nil, r.src.errorAt(r.at(), "expected a list of operations in %s", strings.Join(path, "."))
	}
	return others, nil
}
