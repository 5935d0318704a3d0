package history

import (
	"fmt"
	"strconv"
	"strings"
)

// field is one of the fields that lines of the native format have.
type field uint8

const (
	fProcess field = iota
	fF
	fKey
	fIn
	fOut
	fInvoke
	fReturn
	fOutcome
	fHints
	fID
	fNode
	fError
	fClient
	fEvent
	fTime
	fNote
	fFrom
	fTo
	fDetail
	fieldCount
)

// holds says what type of value a field takes.
type holds uint8

const (
	anyValue holds = iota
	anInteger
	aTime // see readTime
	aString
	aName // an integer or a string
	hintObject
)

var fieldTypes = [fieldCount]struct {
	name string
	holds
}{
	fProcess: {"process", aName}, fF: {"f", aString}, fKey: {"key", anyValue},
	fIn: {"in", anyValue}, fOut: {"out", anyValue},
	fInvoke: {"invoke", aTime}, fReturn: {"return", aTime}, fOutcome: {"outcome", aString},
	fHints: {"hints", hintObject}, fID: {"id", anInteger}, fNode: {"node", aString}, fError: {"error", aString},
	fClient: {"client", aName},
	fEvent:  {"event", aString}, fTime: {"time", aTime},
	fNote: {"note", aString}, fFrom: {"from", aTime}, fTo: {"to", aTime}, fDetail: {"detail", anyValue},
}

// fieldsBySize are the fields by the length of their names, few of each.
var fieldsBySize = func() (by [9][]field) {
	for f := range fieldCount {
		n := len(fieldTypes[f].name)
		by[n] = append(by[n], f)
	}
	return by
}()

// fieldNamed finds a field; a table of names would be asked eight times a line.
func fieldNamed(name string) (field, bool) {
	if len(name) < len(fieldsBySize) {
		for _, f := range fieldsBySize[len(name)] {
			if fieldTypes[f].name == name {
				return f, true
			}
		}
	}
	return 0, false
}

// fieldSet is a set of fields.
type fieldSet uint32

func setOf(fs ...field) (s fieldSet) {
	for _, f := range fs {
		s |= 1 << f
	}
	return s
}

func (s fieldSet) has(f field) bool { return s>>f&1 == 1 }

func (s fieldSet) names() (names []string) {
	for f := range fieldCount {
		if s.has(f) {
			names = append(names, fieldTypes[f].name)
		}
	}
	return names
}

// shape is a sort of line: the fields that it must and may have.
type shape struct {
	name         string
	needed, fine fieldSet
}

var (
	operationLine = &shape{"an operation", setOf(fProcess, fF, fInvoke, fOutcome),
		setOf(fKey, fIn, fOut, fReturn, fHints, fID, fNode, fError, fClient)}
	invokeLine   = &shape{"an invoke event", setOf(fEvent, fID, fProcess, fF, fTime), setOf(fKey, fIn, fNode, fClient)}
	completeLine = &shape{"a complete event", setOf(fEvent, fID, fTime, fOutcome), setOf(fOut, fHints, fNode, fError)}
	noteLine     = &shape{"a note", setOf(fNote, fFrom), setOf(fTo, fDetail)}
)

// record is one line after the header, with its fields read but not yet
// understood together.
type record struct {
	line  int
	seq   int32
	seen  fieldSet
	at    [fieldCount]int // where each value starts in the line
	num   [fieldCount]int64
	str   [fieldCount]string
	val   [fieldCount]Value
	hints []Hint

	strange   string // the first unknown field
	strangeAt int
}

func (rec *record) has(f field) bool { return rec.seen.has(f) }

// member reads one member of the line; it is a visitor of eachMember.
func (rec *record) member(s, name string, nameAt, at int, intern func(string) string) (next int, err error) {
	f, known := fieldNamed(name)
	if !known {
		if rec.strange == "" {
			rec.strange, rec.strangeAt = name, nameAt
		}
		_, next, err = parseValue(s, at, 1)
		return next, err
	}
	if rec.has(f) {
		return nameAt, syntax(nameAt, "duplicate field %q", name)
	}
	rec.seen |= setOf(f)
	rec.at[f] = at
	switch fieldTypes[f].holds {
	case anInteger:
		rec.num[f], next, err = readInt(s, at, name)
	case aTime:
		rec.num[f], next, err = readTime(s, at, name)
	case aString:
		var str string
		if str, next, err = readString(s, at, name); err == nil {
			rec.str[f] = intern(str)
		}
	case hintObject:
		rec.hints, next, err = readHints(s, at, intern)
	case aName:
		rec.val[f], next, err = parseValue(s, at, 1)
		if k := rec.val[f].Kind(); err == nil && k != KindInt && k != KindString {
			err = wrongType(at, name, "an int64 or a string", rec.val[f])
		}
	case anyValue:
		rec.val[f], next, err = parseValue(s, at, 1)
	}
	return next, err
}

func wrongType(at int, name, expected string, got Value) error {
	if got.Kind() == KindBigInt {
		return syntax(at, "%q must be %s, got %s, which is out of range", name, expected, got.Text())
	}
	return syntax(at, "%q must be %s, got %s", name, expected, got.Kind())
}

// readInt reads an int64 without making a Value of it: histories are mostly
// times, and nearly all of them differ.
func readInt(s string, at int, name string) (n int64, next int, err error) {
	if n, next, ok := shortInt(s, at); ok {
		return n, next, nil
	}
	v, next, err := parseValue(s, at, 1)
	if err != nil {
		return 0, next, err
	}
	n, ok := v.Int64()
	if !ok {
		return 0, at, wrongType(at, name, "an int64", v)
	}
	return n, next, nil
}

// readTime reads nanoseconds. A time too large for a float64 to hold exactly may
// be quoted, which is how JavaScript and protobuf write Unix nanoseconds.
func readTime(s string, at int, name string) (t int64, next int, err error) {
	if at < len(s) && s[at] == '"' {
		text, next, _ := unquote(s, at)
		if t, err := strconv.ParseInt(text, 10, 64); err == nil && t >= 1<<53 {
			return t, next, nil
		}
	}
	if t, next, err = readInt(s, at, name); err == nil && t < -MaxTime {
		err = syntax(at, "%q is %d, %s", name, t, outOfRange)
	}
	return t, next, err
}

func readString(s string, at int, name string) (string, int, error) {
	if at < len(s) && s[at] == '"' {
		return unquote(s, at)
	}
	v, next, err := parseValue(s, at, 1)
	if err == nil {
		err = wrongType(at, name, "a string", v)
	}
	return "", next, err
}

// readHints reads the object of hints, in order. Any value may stand there:
// one that no hint can hold counts as missing later.
func readHints(s string, at int, intern func(string) string) (hints []Hint, next int, err error) {
	if at < len(s) && s[at] != '{' {
		v, next, err := parseValue(s, at, 1)
		if err == nil {
			err = wrongType(at, "hints", "an object", v)
		}
		return nil, next, err
	}
	var names repeats
	next, err = eachMember(s, at, func(name string, nameAt, valueAt int) (int, error) {
		if names.again(name) {
			return nameAt, syntax(nameAt, "duplicate hint %q", name)
		}
		v, next, err := parseValue(s, valueAt, 2)
		if hints == nil {
			hints = make([]Hint, 0, 2)
		}
		hints = append(hints, Hint{intern(name), v})
		return next, err
	})
	return hints, next, err
}

// shape says what sort of line rec is, and checks its fields.
func (rec *record) shape() (*shape, error) {
	sh := operationLine
	switch {
	case rec.strange == "pinyon":
		return nil, syntax(rec.strangeAt, "duplicate header; a file holds one history, with its header on line 1")
	case rec.has(fEvent) && rec.str[fEvent] == "invoke":
		sh = invokeLine
	case rec.has(fEvent) && rec.str[fEvent] == "complete":
		sh = completeLine
	case rec.has(fEvent):
		known := []string{"invoke", "complete"}
		return nil, syntax(rec.at[fEvent], "unknown event %q; %s", rec.str[fEvent], suggest(rec.str[fEvent], known))
	case rec.has(fNote):
		sh = noteLine
	}
	if rec.strange != "" {
		known := (sh.needed | sh.fine).names()
		return nil, syntax(rec.strangeAt, "unknown field %q on %s; %s", rec.strange, sh.name, suggest(rec.strange, known))
	}
	if wrong := rec.seen &^ (sh.needed | sh.fine); wrong != 0 {
		first := fieldCount
		for f := range fieldCount {
			if wrong.has(f) && (first == fieldCount || rec.at[f] < rec.at[first]) {
				first = f
			}
		}
		return nil, syntax(rec.at[first], "the field %q is not allowed on %s; valid fields: %s",
			fieldTypes[first].name, sh.name, strings.Join((sh.needed|sh.fine).names(), ", "))
	}
	if missing := sh.needed &^ rec.seen; missing != 0 {
		return nil, syntax(0, "%s missing from %s", quotedList(missing.names()), sh.name)
	}
	return sh, nil
}

// quotedList writes `the field "a" is` or `the fields "a", "b" are`.
func quotedList(names []string) string {
	if len(names) == 1 {
		return fmt.Sprintf("the field %q is", names[0])
	}
	return `the fields "` + strings.Join(names, `", "`) + `" are`
}
