package history

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"pinyon/internal/algo"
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
	fRequest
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
	fClient: {"client", aName}, fRequest: {"request", anyValue},
	fEvent: {"event", aString}, fTime: {"time", aTime},
	fNote: {"note", aString}, fFrom: {"from", aTime}, fTo: {"to", aTime}, fDetail: {"detail", anyValue},
}

func fieldNamed(name string) (field, bool) {
	for f := range fieldCount {
		if fieldTypes[f].name == name {
			return f, true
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
		setOf(fKey, fIn, fOut, fReturn, fHints, fID, fNode, fError, fClient, fRequest)}
	invokeLine = &shape{"an invoke event", setOf(fEvent, fID, fProcess, fF, fTime),
		setOf(fKey, fIn, fNode, fClient, fRequest)}
	completeLine = &shape{"a complete event", setOf(fEvent, fID, fTime, fOutcome), setOf(fOut, fHints, fNode, fError)}
	noteLine     = &shape{"a note", setOf(fNote, fFrom), setOf(fTo, fDetail)}
)

// record is one line after the header, with its fields read but not yet
// understood together.
type record struct {
	line   int
	shape  *shape
	seen   fieldSet
	starts [fieldCount]int32 // where each value starts in the line

	// The values, by slots.
	nums   [6]int64
	strs   [6]string
	vals   [7]Value
	nested [2]Literal // fIn and fOut, in place of vals, if they are arrays of arrays
	hints  []Hint
}

// slots gives each field an index among those of its Go type.
var slots = [fieldCount]uint8{
	fInvoke: 0, fReturn: 1, fID: 2, fTime: 3, fFrom: 4, fTo: 5,
	fF: 0, fOutcome: 1, fNode: 2, fError: 3, fEvent: 4, fNote: 5,
	fIn: 0, fOut: 1, fProcess: 2, fKey: 3, fClient: 4, fDetail: 5, fRequest: 6,
}

func (rec *record) at(f field) int     { return int(rec.starts[f]) }
func (rec *record) num(f field) int64  { return rec.nums[slots[f]] }
func (rec *record) str(f field) string { return rec.strs[slots[f]] }
func (rec *record) val(f field) Value  { return rec.vals[slots[f]] }

// seq is the record's position among the lines after the header.
func (rec *record) seq() int32 { return int32(rec.line - 2) }

// clone returns a copy that outlives the record's block.
func (rec *record) clone() *record {
	c := *rec
	for i, s := range c.strs {
		c.strs[i] = strings.Clone(s)
	}
	for i, h := range c.hints {
		c.hints[i].Name = strings.Clone(h.Name)
	}
	return &c
}

// store puts fIn or fOut into a column, as Values.set does.
func (rec *record) store(f field, c *Values, i, n, room int) {
	if l := rec.nested[slots[f]]; l != "" {
		c.setLiteral(i, n, room, l)
	} else {
		c.set(i, n, room, rec.val(f))
	}
}

// parse reads a line and checks everything that does not depend on other lines.
func (rec *record) parse(line string) error {
	strange, strangeAt := "", 0 // the first unknown field
	next, err := eachMember(line, skipSpace(line, 0), func(name string, nameAt, at int) (int, error) {
		f, known := fieldNamed(name)
		switch {
		case known && rec.has(f):
			return nameAt, syntax(nameAt, "duplicate field %q", name)
		case known:
			return rec.member(line, f, at)
		case strange == "":
			strange, strangeAt = name, nameAt
		}
		_, next, err := parseValue(line, at, 1)
		return next, err
	})
	if err = cmp.Or(err, atEnd(line, next)); err == nil {
		rec.shape, err = rec.findShape(strange, strangeAt)
	}
	return err
}

func (rec *record) has(f field) bool { return rec.seen.has(f) }

// member reads the value of a field.
func (rec *record) member(s string, f field, at int) (next int, err error) {
	rec.seen |= 1 << f
	rec.starts[f] = int32(at)
	switch name, slot := fieldTypes[f].name, slots[f]; fieldTypes[f].holds {
	case anInteger:
		rec.nums[slot], next, err = readInt(s, at, name)
	case aTime:
		rec.nums[slot], next, err = readTime(s, at, name)
	case aString:
		rec.strs[slot], next, err = readString(s, at, name)
	case hintObject:
		rec.hints, next, err = readHints(s, at)
	case aName:
		rec.vals[slot], next, err = parseValue(s, at, 1)
		if k := rec.vals[slot].Kind(); err == nil && k != KindInt && k != KindString {
			err = wrongType(at, name, "an int64 or a string", rec.vals[slot])
		}
	case anyValue:
		if (f == fIn || f == fOut) && strings.HasPrefix(s[at:], "[[") {
			if rec.nested[slot], next = plainArray(s, at); rec.nested[slot] != "" {
				break
			}
		}
		rec.vals[slot], next, err = parseValue(s, at, 1)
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
	return "", next, cmp.Or(err, wrongType(at, name, "a string", v))
}

// ParseHints reads a JSON object of hints, in order. Names are substrings of text.
func ParseHints(text string) ([]Hint, error) {
	hints, next, err := readHints(text, skipSpace(text, 0))
	return hints, cmp.Or(err, atEnd(text, next))
}

// readHints reads the object of hints, in order. Any value may stand there:
// Column.Unusable reports one that fits none of its types.
func readHints(s string, at int) (hints []Hint, next int, err error) {
	if at < len(s) && s[at] != '{' {
		v, next, err := parseValue(s, at, 1)
		return nil, next, cmp.Or(err, wrongType(at, "hints", "an object", v))
	}
	var names algo.Repeats
	next, err = eachMember(s, at, func(name string, nameAt, valueAt int) (int, error) {
		if names.Again(name) {
			return nameAt, syntax(nameAt, "duplicate hint %q", name)
		}
		v, next, err := parseValue(s, valueAt, 2)
		if hints == nil {
			hints = make([]Hint, 0, 2)
		}
		hints = append(hints, Hint{name, v})
		return next, err
	})
	return hints, next, err
}

// findShape says what sort of line rec is, and checks its fields.
func (rec *record) findShape(strange string, strangeAt int) (*shape, error) {
	sh := operationLine
	switch {
	case strange == "pinyon":
		return nil, syntax(strangeAt, "duplicate header; a file holds one history, with its header on line 1")
	case rec.has(fEvent) && rec.str(fEvent) == "invoke":
		sh = invokeLine
	case rec.has(fEvent) && rec.str(fEvent) == "complete":
		sh = completeLine
	case rec.has(fEvent):
		known := []string{"invoke", "complete"}
		return nil, syntax(rec.at(fEvent), "unknown event %q; %s", rec.str(fEvent), suggest(rec.str(fEvent), known))
	case rec.has(fNote):
		sh = noteLine
	}
	if strange != "" {
		known := (sh.needed | sh.fine).names()
		return nil, syntax(strangeAt, "unknown field %q on %s; %s", strange, sh.name, suggest(strange, known))
	}
	if wrong := rec.seen &^ (sh.needed | sh.fine); wrong != 0 {
		first := fieldCount
		for f := range fieldCount {
			if wrong.has(f) && (first == fieldCount || rec.at(f) < rec.at(first)) {
				first = f
			}
		}
		return nil, syntax(rec.at(first), "the field %q is not allowed on %s; valid fields: %s",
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
