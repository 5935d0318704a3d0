package ingest

import (
	"cmp"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// EDN is a strict reader of EDN values. It covers what Clojure prints: all of
// the EDN grammar, ratios, hexadecimal integers (inside #object[...]) and the
// symbolic floats ##Inf, ##-Inf and ##NaN, which become symbols. Numbers are
// exact; 1.5M is the decimal 1.5 and 1N is the integer 1.
type EDN struct {
	S     string
	At    int
	names map[string]history.Value // keywords and symbols seen: interning is the cost of reading

	es    []Entry      // reused by Entries
	keys  algo.Repeats // those of es
	buf   []byte       // reused by PlainLiteral
	inMap bool         // see appendPlainMap
}

// MaxDepth bounds nesting. Real histories nest four or five.
const MaxDepth = 60

// Entry is one entry of a map at the level of operations, with its place.
type Entry struct {
	Key   string // a keyword's name, a string, or the text of anything else
	Value history.Value
	Src   string // the value as it was written
	At    int

	Literal history.Literal // in place of Value: the :value of a Jepsen event, or see JSONRows.IsLazy
}

// NewEDN returns a reader at the start of text.
func NewEDN(text string) *EDN {
	return &EDN{S: text, names: map[string]history.Value{}}
}

// ParseEDN reads the one EDN value that text holds.
func ParseEDN(text string) (history.Value, error) {
	r := NewEDN(text)
	v, err := r.Value(0)
	if err == nil {
		err = r.Skip(0)
	}
	if err == nil && r.At < len(r.S) {
		err = r.Fail(r.At, "unexpected %s after the value", r.Near())
	}
	if err != nil {
		return history.Absent, err
	}
	return v, nil
}

// Fail returns a *history.SyntaxError about the text at an offset.
func (r *EDN) Fail(at int, format string, args ...any) error {
	return &history.SyntaxError{Offset: at, Msg: fmt.Sprintf(format, args...)}
}

// Near quotes what stands at the current place, for messages.
func (r *EDN) Near() string {
	if r.At >= len(r.S) {
		return "end of file"
	}
	c, n := utf8.DecodeRuneInString(r.S[r.At:])
	if c == utf8.RuneError && n == 1 {
		return fmt.Sprintf("byte 0x%02x", r.S[r.At])
	}
	return fmt.Sprintf("%q", c)
}

func isSpace(c byte) bool {
	return c == ' ' || c == ',' || c >= '\t' && c <= '\r'
}

// Skip passes white space, comments and discarded values.
func (r *EDN) Skip(depth int) error {
	for r.At < len(r.S) {
		switch c := r.S[r.At]; {
		case isSpace(c):
			r.At++
		case c == ';':
			r.At += len(phrase.FirstLine(r.S[r.At:]))
		case strings.HasPrefix(r.S[r.At:], "#_"):
			r.At += 2
			if _, err := r.Value(depth + 1); err != nil {
				return err
			}
		default:
			return nil
		}
	}
	return nil
}

// Value reads one value at the current place.
func (r *EDN) Value(depth int) (history.Value, error) {
	if depth > MaxDepth {
		return history.Absent, r.Fail(r.At, "values are nested deeper than %d", MaxDepth)
	}
	if err := r.Skip(depth); err != nil {
		return history.Absent, err
	}
	if r.At >= len(r.S) {
		return history.Absent, r.Fail(r.At, "a value is missing at the end of the file")
	}
	switch c := r.S[r.At]; c {
	case '[':
		return r.list(1, ']', depth, history.Array)
	case '(':
		return r.list(1, ')', depth, history.Array)
	case '{':
		return r.mapValue(depth)
	case '#':
		return r.dispatch(depth)
	case '"':
		s, err := r.str()
		return history.String(s), err
	case '\\':
		return r.char()
	case ']', ')', '}':
		return history.Absent, r.Fail(r.At, "%q has no opening bracket", r.S[r.At])
	}
	return r.atom()
}

// list reads values up to the closing byte, past an opening of n bytes.
func (r *EDN) list(n int, closing byte, depth int, build func(...history.Value) history.Value) (history.Value, error) {
	start := r.At
	r.At += n
	elems := make([]history.Value, 0, 4)
	for {
		if err := r.Skip(depth); err != nil {
			return history.Absent, err
		}
		switch {
		case r.At >= len(r.S):
			return history.Absent, r.Fail(start, "unclosed %q", r.S[start:start+n])
		case r.S[r.At] == closing:
			r.At++
			return build(elems...), nil
		case strings.IndexByte("])}", r.S[r.At]) >= 0:
			return history.Absent, r.Fail(r.At, "unexpected %s, expected %q", r.Near(), closing)
		}
		v, err := r.Value(depth + 1)
		if err != nil {
			return history.Absent, err
		}
		elems = append(elems, v)
	}
}

func (r *EDN) mapValue(depth int) (history.Value, error) {
	start := r.At
	var members []history.Member
	err := r.pairs(depth, func(keyAt int) (err error) {
		var m history.Member
		if m.Key, err = r.Value(depth + 1); err != nil {
			return err
		}
		if err := r.toValue(depth, keyAt); err != nil {
			return err
		}
		m.Value, err = r.Value(depth + 1)
		members = append(members, m)
		return err
	})
	if err != nil {
		return history.Absent, err
	}
	v, err := history.Object(members...)
	if err != nil {
		return history.Absent, r.Fail(start, "duplicate key %s in the map that starts here", repeated(members))
	}
	return v, nil
}

// repeated names the first key that stands twice.
func repeated(members []history.Member) string {
	seen := map[history.Value]bool{}
	for _, m := range members {
		if seen[m.Key] {
			return m.Key.Label()
		}
		seen[m.Key] = true
	}
	return ""
}

// pairs reads the map at the current place. visit reads each key and its value.
func (r *EDN) pairs(depth int, visit func(keyAt int) error) error {
	start := r.At
	r.At++
	for {
		if err := r.Skip(depth); err != nil {
			return err
		}
		if r.At >= len(r.S) {
			return r.Fail(start, "unclosed map")
		}
		if r.S[r.At] == '}' {
			r.At++
			return nil
		}
		if err := visit(r.At); err != nil {
			return err
		}
	}
}

// toValue moves from the end of a key to its value.
func (r *EDN) toValue(depth, keyAt int) error {
	err := r.Skip(depth)
	if err == nil && r.At < len(r.S) && r.S[r.At] == '}' {
		return r.Fail(keyAt, "the map's last key has no value")
	}
	return err
}

// Entries reads the map at the current place as the fields of an operation. They
// are valid until the next call.
func (r *EDN) Entries() ([]Entry, error) {
	r.es = r.es[:0]
	r.keys = algo.Repeats{}
	err := r.pairs(0, r.entry)
	return r.es, err
}

func (r *EDN) entry(keyAt int) (err error) {
	key, k := plainKeyword(r.S, keyAt), history.Absent
	if key != "" {
		r.At += 1 + len(key)
	} else if k, err = r.Value(1); err != nil {
		return err
	} else {
		key = FName(k)
	}
	if err := r.toValue(0, keyAt); err != nil {
		return err
	}
	if r.keys.Again(key) {
		return r.Fail(keyAt, "duplicate key %s in one operation", cmp.Or(k, history.Keyword(key)).Label())
	}
	r.es = append(r.es, Entry{})
	e, valueAt := &r.es[len(r.es)-1], r.At
	if key == "value" {
		e.Literal, err = r.Literal(1)
	} else if n, end, ok := PlainInt(r.S, r.At); ok {
		e.Value, r.At = history.Int(n), end
	} else {
		e.Value, err = r.Value(1)
	}
	e.Key, e.At, e.Src = key, keyAt, r.S[valueAt:r.At]
	return err
}

// dispatch reads what starts with '#': a set, a symbolic float or a tagged
// literal.
func (r *EDN) dispatch(depth int) (history.Value, error) {
	start := r.At
	switch rest := r.S[r.At+1:]; {
	case strings.HasPrefix(rest, "{"):
		return r.list(2, '}', depth, history.Set)
	case strings.HasPrefix(rest, "<"):
		return r.unreadable()
	case strings.HasPrefix(rest, ":"):
		return r.namespaced(depth)
	case strings.HasPrefix(rest, "#"):
		r.At += 2
		if name := r.token(); name == "Inf" || name == "-Inf" || name == "NaN" {
			return history.Symbol("##" + name), nil
		}
		return history.Absent, r.Fail(start, "unknown symbolic value; expected ##Inf, ##-Inf or ##NaN")
	}
	name, err := r.Tag()
	if err != nil {
		return history.Absent, err
	}
	v, err := r.Value(depth + 1)
	if err != nil {
		return history.Absent, err
	}
	if text, ok := v.Str(); ok && name == jsonTag && v.Kind() == history.KindString {
		if v, err = history.ParseValue(text); err != nil {
			return history.Absent, r.Fail(start, "#%s: %v", jsonTag, err)
		}
		return v, nil
	}
	return history.Tag(name, normalTagged(name, v)), nil
}

// normalTagged gives an instant or a UUID the spelling that Clojure prints, since EDN compares them by what they name.
func normalTagged(tag string, v history.Value) history.Value {
	text, _ := v.Str()
	switch {
	case v.Kind() != history.KindString:
	case tag == "uuid":
		return history.String(strings.ToLower(text))
	case tag == "inst":
		// A timestamp may stop after any field. The missing ones have their lowest values.
		const lowest = "0000-01-01T00:00:00"
		local, zone := text, "Z"
		if at := strings.LastIndexAny(text, "Z+-"); at >= len("0000-01-01") || at > 0 && text[at] != '-' {
			local, zone = text[:at], text[at:]
		}
		instant, err := time.Parse(time.RFC3339Nano, local+lowest[min(len(local), len(lowest)):]+zone)
		if err != nil {
			break
		}
		layout := "2006-01-02T15:04:05.000"
		if instant.Nanosecond()%1e6 != 0 {
			layout += "000000"
		}
		return history.String(instant.UTC().Format(layout) + "-00:00")
	}
	return v
}

// unreadable reads #<...>, how Clojure printed objects before 1.7, as a text. It
// may hold any character, so it ends before the next delimiter.
func (r *EDN) unreadable() (history.Value, error) {
	for i := r.At; i < len(r.S) && r.S[i] != '\n'; i++ {
		if r.S[i] == '>' && (i+1 == len(r.S) || delimiters[r.S[i+1]]) {
			text := r.S[r.At : i+1]
			if err := r.checkText(text, r.At); err != nil {
				return history.Absent, err
			}
			r.At = i + 1
			return history.String(text), nil
		}
	}
	return history.Absent, r.Fail(r.At, "unreadable: unclosed '#<'")
}

// namespaced reads #:name{...}, a map whose keys share the namespace.
func (r *EDN) namespaced(depth int) (history.Value, error) {
	start := r.At
	r.At += 2
	space := r.token()
	if err := r.checkText(space, start); err != nil {
		return history.Absent, err
	}
	if space == "" || r.At >= len(r.S) || r.S[r.At] != '{' {
		return history.Absent, r.Fail(start, "expected a map after '#:' and a namespace")
	}
	v, err := r.mapValue(depth)
	members, _ := v.Members()
	for i, m := range members {
		if name, ok := m.Key.Str(); ok && m.Key.Kind() == history.KindKeyword && !strings.Contains(name, "/") {
			members[i].Key = history.Keyword(space + "/" + name)
		}
	}
	if err == nil {
		v, err = history.Object(members...)
	}
	return v, err
}

// Tag reads '#' and the name of a tag.
func (r *EDN) Tag() (string, error) {
	start := r.At
	r.At++
	name := r.token()
	if err := r.checkText(name, start); err != nil {
		return "", err
	}
	if name == "" || strings.IndexByte(`<"\`, name[0]) >= 0 || IsDigit(name[0]) {
		return "", r.Fail(start, "unreadable: '#' must be followed by '{', '_' or a tag")
	}
	return name, nil
}
