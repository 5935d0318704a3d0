package importers

import (
	"cmp"
	"encoding/json"
	"errors"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
	"pinyon/internal/phrase"
)

// jsonRows reads the JSON objects that stand one after another in a text, as
// flat lists of fields. Only the outermost level is read here, for the places
// of its fields; the values go to history.ParseValue, which is strict.
type jsonRows struct {
	src *source
	at  int
	end int // where the text to read ends
	// isLazy leaves the objects and arrays in fields as entry.literal, for a caller that wants only parts of them.
	isLazy bool
	fields []entry // of the last object; the next one reuses the list, so no caller may keep it

	// skipsValues leaves all values unparsed. A field then has only its key, and its value as src, which starts at at.
	skipsValues bool
}

func jsonSpace(c byte) bool { return c == ' ' || c == '\t' || c == '\r' || c == '\n' }

func (r *jsonRows) skip() {
	for r.at < r.end && jsonSpace(r.src.text[r.at]) {
		r.at++
	}
}

// next passes white space and returns the byte there, 0 at the end.
func (r *jsonRows) next() byte {
	r.skip()
	if r.at >= r.end {
		return 0
	}
	return r.src.text[r.at]
}

// object reads the object at the current place.
func (r *jsonRows) object() ([]entry, error) {
	start := r.at
	if r.next() != '{' {
		return nil, r.src.errorAt(r.at, "expected a JSON object")
	}
	r.at++
	if r.fields == nil {
		r.fields = make([]entry, 0, 8)
	}
	es := r.fields[:0]
	var keys algo.Repeats
	for c := r.next(); c != '}'; c = r.next() {
		if len(es) > 0 {
			if c != ',' {
				return nil, r.unclosed(start, "expected ',' or '}'")
			}
			r.at++
			r.skip()
		}
		e, err := r.field(start)
		if err != nil {
			return nil, err
		}
		if keys.Again(e.key) {
			return nil, r.src.errorAt(e.at, "duplicate field %q", e.key)
		}
		es = append(es, e)
	}
	r.at++
	r.fields = es // it may have grown
	return es, nil
}

func (r *jsonRows) unclosed(start int, expected string) error {
	if r.at >= r.end {
		return r.src.errorAt(start, "unclosed object")
	}
	return r.src.errorAt(r.at, "%s", expected)
}

// field reads "name": value.
func (r *jsonRows) field(start int) (e entry, err error) {
	e.at = r.at
	if r.next() != '"' {
		return e, r.unclosed(start, "expected a quoted field name")
	}
	if quoted := plainString(r.src.text[:r.end], r.at); quoted != "" {
		e.key, r.at = quoted[1:len(quoted)-1], r.at+len(quoted)
	} else if name, _, err := nextJSON(r, history.ParseValue); err != nil {
		return e, err
	} else {
		e.key, _ = name.Str()
	}
	if r.next() != ':' {
		return e, r.unclosed(start, "expected ':'")
	}
	r.at++
	c := r.next()
	if r.skipsValues {
		e.at = r.at
		r.at = r.extent()
		e.src = r.src.text[e.at:r.at]
		return e, nil
	}
	if r.isLazy && (c == '{' || c == '[') {
		e.src = r.src.text[r.at:r.extent()]
		if literal, err := history.ParseLiteral(e.src); err == nil { // otherwise parseField may yet accept it
			e.literal = literal
			r.at += len(e.src)
			return e, nil
		}
	}
	if e.key == "value" && r.src.format == "elle-json" {
		e.literal, e.src, err = nextJSON(r, history.ParseLiteral)
	} else {
		e.value, e.src, err = nextJSON(r, r.src.parseField)
	}
	return e, err
}

// parseField is history.ParseValue, except that a table may have the operators of MongoDB, such as {"$inc": {"n": 1}}.
// They look like Pinyon's own special values. Such a field is kept as a text, which a path can still lead into.
func (s *source) parseField(text string) (history.Value, error) {
	v, err := history.ParseValue(text)
	if err != nil && s.isTable && operatorField().MatchString(text) && json.Valid([]byte(text)) {
		return history.String(text), nil
	}
	return v, err
}

var operatorField = lazyregexp.New(`"\$(set" *: *\{|` +
	`(setOnInsert|inc|unset|push|addToSet|eq|exists|oid|date|number\w+|timestamp)")`)

// nextJSON parses the value at the current place and returns its text too.
func nextJSON[V any](r *jsonRows, parse func(string) (V, error)) (V, string, error) {
	from := r.at
	text := r.src.text[from:r.extent()]
	v, err := parse(text)
	if err != nil {
		if syntax, ok := errors.AsType[*history.SyntaxError](err); ok {
			from += syntax.Offset
		}
		return v, "", r.src.errorAt(from, "%v", err)
	}
	r.at += len(text)
	return v, text, nil
}

// extent returns where the value at the current place ends, as far as quotes
// and brackets tell.
func (r *jsonRows) extent() int {
	depth, quoted := 0, false
	for i := r.at; i < r.end; i++ {
		switch c := r.src.text[i]; {
		case quoted && c == '\\':
			i++
		case c == '"':
			quoted = !quoted
			if !quoted && depth == 0 {
				return i + 1
			}
		case quoted:
		case c == '{' || c == '[':
			depth++
		case c == '}' || c == ']':
			if depth--; depth < 0 {
				return i
			}
			if depth == 0 {
				return i + 1
			}
		case depth == 0 && (c == ',' || c == ':' || jsonSpace(c)):
			return i
		}
	}
	return r.end
}

// objects calls visit with each JSON object of the source: one after another,
// or the elements of one array.
func (s *source) objects(visit func(es []entry, at int) error) error {
	return (&jsonRows{src: s, end: len(s.text)}).objects(visit)
}

// lazyObjects is objects with jsonRows.isLazy.
func (s *source) lazyObjects(visit func(es []entry, at int) error) error {
	return (&jsonRows{src: s, end: len(s.text), isLazy: true}).objects(visit)
}

func (r *jsonRows) objects(visit func(es []entry, at int) error) (err error) {
	s := r.src
	if s.layout.rowsAt != nil {
		if s.besideRows, err = r.enter(s.layout.rowsAt); err != nil {
			return err
		}
	}
	count := int32(0)
	element := func() error {
		if err := s.interrupted(count); err != nil {
			return err
		}
		count++
		start := r.at
		es, err := r.object()
		if err != nil {
			return err
		}
		return visit(es, start)
	}
	mayHaveText := s.isTable && s.layout.rowsAt == nil
	if r.next() == '[' && (!mayHaveText || jsonStart().MatchString(s.text)) {
		return cmp.Or(r.list("operations", element), r.expectEnd())
	}
	for err == nil && r.next() != 0 {
		if !mayHaveText || r.next() == '{' {
			err = element()
			continue
		}
		// In a log that is read as a table, a line of text is a row without cells, unless it may be damaged JSON.
		line := phrase.FirstLine(s.text[r.at:])
		braces := strings.Count(line, "{")
		if braces != strings.Count(line, "}") || braces > 0 && strings.Contains(line, `":`) {
			return s.errorAt(r.at, "expected a JSON object; if the line is no operation, remove it")
		}
		err = visit(nil, r.at)
		r.at += len(line)
	}
	return err
}

// list calls element, which must consume one element, for each element of the JSON array at the current offset. of
// names the elements in error messages.
func (r *jsonRows) list(of string, element func() error) error {
	if r.next() != '[' {
		return r.src.errorAt(r.at, "expected a list of %s", of)
	}
	r.at++
	for first := true; r.next() != ']'; first = false {
		if !first {
			if r.next() != ',' {
				return r.src.errorAt(r.at, "expected ',' or ']' in the list of %s", of)
			}
			r.at++
			r.skip()
		}
		if err := element(); err != nil {
			return err
		}
	}
	r.at++
	return nil
}

func (r *jsonRows) expectEnd() error {
	if r.next() != 0 {
		return r.src.errorAt(r.at, "unexpected text after the end of the history")
	}
	return nil
}
