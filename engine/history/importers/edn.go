package importers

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

// edn is a strict reader of EDN values. It covers what Clojure prints: all of
// the EDN grammar, ratios, hexadecimal integers (inside #object[...]) and the
// symbolic floats ##Inf, ##-Inf and ##NaN, which become symbols. Numbers are
// exact; 1.5M is the decimal 1.5 and 1N is the integer 1.
type edn struct {
	s     string
	at    int
	names map[string]history.Value // keywords and symbols seen: interning is the cost of reading

	es    []entry      // reused by entries
	keys  algo.Repeats // those of es
	buf   []byte       // reused by plainLiteral
	inMap bool         // see appendPlainMap
}

// maxDepth bounds nesting. Real histories nest four or five.
const maxDepth = 60

// entry is one entry of a map at the level of operations, with its place.
type entry struct {
	key   string // a keyword's name, a string, or the text of anything else
	value history.Value
	src   string // the value as it was written
	at    int

	literal history.Literal // in place of value: the :value of a Jepsen event, or see jsonRows.isLazy
}

func newEDN(text string) *edn {
	return &edn{s: text, names: map[string]history.Value{}}
}

// ParseEDN reads the one EDN value that text holds.
func ParseEDN(text string) (history.Value, error) {
	r := newEDN(text)
	v, err := r.value(0)
	if err == nil {
		err = r.skip(0)
	}
	if err == nil && r.at < len(r.s) {
		err = r.fail(r.at, "unexpected %s after the value", r.near())
	}
	if err != nil {
		return history.Absent, err
	}
	return v, nil
}

func (r *edn) fail(at int, format string, args ...any) error {
	return &history.SyntaxError{Offset: at, Msg: fmt.Sprintf(format, args...)}
}

// near quotes what stands at the current place, for messages.
func (r *edn) near() string {
	if r.at >= len(r.s) {
		return "end of file"
	}
	c, n := utf8.DecodeRuneInString(r.s[r.at:])
	if c == utf8.RuneError && n == 1 {
		return fmt.Sprintf("byte 0x%02x", r.s[r.at])
	}
	return fmt.Sprintf("%q", c)
}

func isSpace(c byte) bool {
	return c == ' ' || c == ',' || c >= '\t' && c <= '\r'
}

// skip passes white space, comments and discarded values.
func (r *edn) skip(depth int) error {
	for r.at < len(r.s) {
		switch c := r.s[r.at]; {
		case isSpace(c):
			r.at++
		case c == ';':
			r.at += len(phrase.FirstLine(r.s[r.at:]))
		case strings.HasPrefix(r.s[r.at:], "#_"):
			r.at += 2
			if _, err := r.value(depth + 1); err != nil {
				return err
			}
		default:
			return nil
		}
	}
	return nil
}

// value reads one value at the current place.
func (r *edn) value(depth int) (history.Value, error) {
	if depth > maxDepth {
		return history.Absent, r.fail(r.at, "values are nested deeper than %d", maxDepth)
	}
	if err := r.skip(depth); err != nil {
		return history.Absent, err
	}
	if r.at >= len(r.s) {
		return history.Absent, r.fail(r.at, "a value is missing at the end of the file")
	}
	switch c := r.s[r.at]; c {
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
		return history.Absent, r.fail(r.at, "%q has no opening bracket", r.s[r.at])
	}
	return r.atom()
}

// list reads values up to the closing byte, past an opening of n bytes.
func (r *edn) list(n int, closing byte, depth int, build func(...history.Value) history.Value) (history.Value, error) {
	start := r.at
	r.at += n
	elems := make([]history.Value, 0, 4)
	for {
		if err := r.skip(depth); err != nil {
			return history.Absent, err
		}
		switch {
		case r.at >= len(r.s):
			return history.Absent, r.fail(start, "unclosed %q", r.s[start:start+n])
		case r.s[r.at] == closing:
			r.at++
			return build(elems...), nil
		case strings.IndexByte("])}", r.s[r.at]) >= 0:
			return history.Absent, r.fail(r.at, "unexpected %s, expected %q", r.near(), closing)
		}
		v, err := r.value(depth + 1)
		if err != nil {
			return history.Absent, err
		}
		elems = append(elems, v)
	}
}

func (r *edn) mapValue(depth int) (history.Value, error) {
	start := r.at
	var members []history.Member
	err := r.pairs(depth, func(keyAt int) (err error) {
		var m history.Member
		if m.Key, err = r.value(depth + 1); err != nil {
			return err
		}
		if err := r.toValue(depth, keyAt); err != nil {
			return err
		}
		m.Value, err = r.value(depth + 1)
		members = append(members, m)
		return err
	})
	if err != nil {
		return history.Absent, err
	}
	v, err := history.Object(members...)
	if err != nil {
		return history.Absent, r.fail(start, "duplicate key %s in the map that starts here", repeated(members))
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
func (r *edn) pairs(depth int, visit func(keyAt int) error) error {
	start := r.at
	r.at++
	for {
		if err := r.skip(depth); err != nil {
			return err
		}
		if r.at >= len(r.s) {
			return r.fail(start, "unclosed map")
		}
		if r.s[r.at] == '}' {
			r.at++
			return nil
		}
		if err := visit(r.at); err != nil {
			return err
		}
	}
}

// toValue moves from the end of a key to its value.
func (r *edn) toValue(depth, keyAt int) error {
	err := r.skip(depth)
	if err == nil && r.at < len(r.s) && r.s[r.at] == '}' {
		return r.fail(keyAt, "the map's last key has no value")
	}
	return err
}

// entries reads the map at the current place as the fields of an operation. They
// are valid until the next call.
func (r *edn) entries() ([]entry, error) {
	r.es = r.es[:0]
	r.keys = algo.Repeats{}
	err := r.pairs(0, r.entry)
	return r.es, err
}

func (r *edn) entry(keyAt int) (err error) {
	key, k := plainKeyword(r.s, keyAt), history.Absent
	if key != "" {
		r.at += 1 + len(key)
	} else if k, err = r.value(1); err != nil {
		return err
	} else {
		key = fName(k)
	}
	if err := r.toValue(0, keyAt); err != nil {
		return err
	}
	if r.keys.Again(key) {
		return r.fail(keyAt, "duplicate key %s in one operation", cmp.Or(k, history.Keyword(key)).Label())
	}
	r.es = append(r.es, entry{})
	e, valueAt := &r.es[len(r.es)-1], r.at
	if key == "value" {
		e.literal, err = r.literal(1)
	} else if n, end, ok := plainInt(r.s, r.at); ok {
		e.value, r.at = history.Int(n), end
	} else {
		e.value, err = r.value(1)
	}
	e.key, e.at, e.src = key, keyAt, r.s[valueAt:r.at]
	return err
}

// dispatch reads what starts with '#': a set, a symbolic float or a tagged
// literal.
func (r *edn) dispatch(depth int) (history.Value, error) {
	start := r.at
	switch rest := r.s[r.at+1:]; {
	case strings.HasPrefix(rest, "{"):
		return r.list(2, '}', depth, history.Set)
	case strings.HasPrefix(rest, "<"):
		return r.unreadable()
	case strings.HasPrefix(rest, ":"):
		return r.namespaced(depth)
	case strings.HasPrefix(rest, "#"):
		r.at += 2
		if name := r.token(); name == "Inf" || name == "-Inf" || name == "NaN" {
			return history.Symbol("##" + name), nil
		}
		return history.Absent, r.fail(start, "unknown symbolic value; expected ##Inf, ##-Inf or ##NaN")
	}
	name, err := r.tag()
	if err != nil {
		return history.Absent, err
	}
	v, err := r.value(depth + 1)
	if err != nil {
		return history.Absent, err
	}
	if text, ok := v.Str(); ok && name == jsonTag && v.Kind() == history.KindString {
		if v, err = history.ParseValue(text); err != nil {
			return history.Absent, r.fail(start, "#%s: %v", jsonTag, err)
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
func (r *edn) unreadable() (history.Value, error) {
	for i := r.at; i < len(r.s) && r.s[i] != '\n'; i++ {
		if r.s[i] == '>' && (i+1 == len(r.s) || delimiters[r.s[i+1]]) {
			text := r.s[r.at : i+1]
			if err := r.checkText(text, r.at); err != nil {
				return history.Absent, err
			}
			r.at = i + 1
			return history.String(text), nil
		}
	}
	return history.Absent, r.fail(r.at, "unreadable: unclosed '#<'")
}

// namespaced reads #:name{...}, a map whose keys share the namespace.
func (r *edn) namespaced(depth int) (history.Value, error) {
	start := r.at
	r.at += 2
	space := r.token()
	if err := r.checkText(space, start); err != nil {
		return history.Absent, err
	}
	if space == "" || r.at >= len(r.s) || r.s[r.at] != '{' {
		return history.Absent, r.fail(start, "expected a map after '#:' and a namespace")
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

// tag reads '#' and the name of a tag.
func (r *edn) tag() (string, error) {
	start := r.at
	r.at++
	name := r.token()
	if err := r.checkText(name, start); err != nil {
		return "", err
	}
	if name == "" || strings.IndexByte(`<"\`, name[0]) >= 0 || isDigit(name[0]) {
		return "", r.fail(start, "unreadable: '#' must be followed by '{', '_' or a tag")
	}
	return name, nil
}
