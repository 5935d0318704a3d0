package importers

import (
	"cmp"
	"math"
	"strconv"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/reading"
)

// kind is the type of an event.
type kind uint8

const (
	evInvoke kind = iota
	evOK
	evFail
	evInfo
)

var kinds = map[string]kind{"invoke": evInvoke, "ok": evOK, "fail": evFail, "info": evInfo}

func (k kind) String() string { return [...]string{":invoke", ":ok", ":fail", ":info"}[k] }

func (k kind) outcome() history.Outcome {
	return [...]history.Outcome{history.Info, history.OK, history.Fail, history.Info}[k]
}

// event is one line of a log: something was invoked, completed or noted.
//
// Its fields stand by size: histories are long, and events are many.
type event struct {
	kind              kind
	hasTime, hasIndex bool
	line              int32
	process           history.Value   // Absent: the file does not say
	f                 string          // "": the file does not say
	value             history.Literal // "": none
	time, index       int64
	own               *ownFields
}

// saidFields are what most events do not say; apart because events are many.
type saidFields struct {
	err   string         // the text of :error
	extra []history.Hint // fields that are not Jepsen's own
	rule  any            // in a table: the *rule of a completion whose status is a refusal or a miss
}

// say returns these fields, to be set.
func (ev *event) say() *saidFields {
	own := ev.exact()
	if own.saidFields == nil {
		own.saidFields = &saidFields{}
	}
	return own.saidFields
}

// also keeps a field that is not Jepsen's own.
func (ev *event) also(name string, v history.Value) {
	said := ev.say()
	said.extra = append(said.extra, history.Hint{Name: name, Value: v})
}

// error is the text of :error, "" where there is none.
func (ev *event) error() string {
	if ev.own == nil || ev.own.saidFields == nil {
		return ""
	}
	return ev.own.err
}

// newEvent reads the fields of one operation map; at is where it starts.
// withKey makes :key the key of the operation instead of a hint.
func newEvent(src *source, es []entry, at int, withKey bool) (event, error) {
	ev := event{line: src.line(at)}
	typed := false
	for i := range es {
		e := &es[i]
		var err error
		switch e.key {
		case "type":
			if ev.kind, typed = kinds[e.name()]; !typed {
				err = src.errorAt(e.at, "unknown :type %s; expected invoke, ok, fail or info", e.src)
			}
		case "process":
			if e.value != history.Null && ev.process == history.Absent {
				ev.process = e.value // a name of our own outranks it
				if n, ok := e.whole(); ok && !src.exact {
					ev.process = history.Int(n) // 3.0 and "3" are process 3
				}
			}
		case "f":
			ev.f = e.name()
		case "value":
			ev.value = e.literal
		case "time":
			ev.time, ev.hasTime, err = ordinal(src, e)
		case "index":
			ev.index, ev.hasIndex, err = ordinal(src, e)
		case "error":
			if text := errorText(*e); text != "" {
				ev.say().err = text
			}
		case "key":
			if withKey {
				ev.exact().key = e.value
				break
			}
			fallthrough
		default:
			if strings.HasPrefix(e.key, ownPrefix) {
				err = ev.ownField(src, *e)
				break
			}
			ev.also(e.key, e.val())
		}
		if err != nil {
			return ev, err
		}
	}
	if !typed {
		return ev, src.errorAt(at, "an operation without :type")
	}
	return ev, nil
}

// fName is the name of an operation: a keyword without its colon.
func fName(v history.Value) string {
	if v == history.Null {
		return ""
	}
	return reading.Spelling(v)
}

// name is fName of the entry's value, from its source text where possible.
func (e *entry) name() string {
	switch {
	case e.src[0] == ':':
		return e.src[1:]
	case plainString(e.src, 0) != "":
		return e.src[1 : len(e.src)-1]
	}
	return fName(e.value)
}

// ordinal reads :time or :index; nil and -1 mean that there is none.
func ordinal(src *source, e *entry) (int64, bool, error) {
	n, ok := e.whole()
	switch {
	case e.value == history.Null:
		return 0, false, nil
	case !ok:
		return 0, false, src.errorAt(e.at, ":%s must be an integer, got %s", e.key, e.src)
	case n >= endless || n < -history.MaxTime:
		return 0, false, src.errorAt(e.at, ":%s %d is out of range", e.key, n)
	}
	return n, n != -1 || src.exact, nil
}

// whole returns the integer that the entry holds, however it was written: tools
// that know only floating-point numbers print 1200300.0 or "1200300".
func (e *entry) whole() (int64, bool) {
	n, ok := e.value.Int64()
	if k := e.value.Kind(); ok || k != history.KindDecimal && k != history.KindString {
		return n, ok
	}
	text := reading.Spelling(e.value)
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return n, true
	}
	f, err := strconv.ParseFloat(text, 64)
	return int64(f), err == nil && f == math.Trunc(f) && math.Abs(f) < 1<<62
}

// val returns the value of the entry, however it was read.
func (e *entry) val() history.Value {
	if e.literal != "" {
		return e.literal.Value()
	}
	return e.value
}

// lit is val as a Literal.
func (e *entry) lit() history.Literal { return cmp.Or(e.literal, e.value.Literal()) }

// errorText is what an :error says: a string without quotes, anything else as
// it was written.
func errorText(e entry) string {
	if e.value == history.Null {
		return ""
	}
	if s, ok := e.value.Str(); ok && e.value.Kind() == history.KindString {
		return s
	}
	return e.src
}

// who names the event's process, for messages.
func (ev *event) who() string {
	if ev.process == history.Absent {
		return "an unnamed process"
	}
	return "process " + ev.process.Label()
}

// eventList holds the events of a file in pieces, so that it grows without a
// copy of everything: histories are long, and events are many.
type eventList struct {
	pieces [][]event
	n      int32
}

// pieceBits says how many events a piece holds, as a power of two. A small
// history takes one small piece.
const pieceBits = 10

func (l *eventList) add(ev event) {
	at := int(l.n) >> pieceBits
	if at == len(l.pieces) {
		size := 0
		if at > 0 {
			size = 1 << pieceBits
		}
		l.pieces = append(l.pieces, make([]event, 0, size))
	}
	l.pieces[at] = append(l.pieces[at], ev)
	l.n++
}

// at returns event i, to be read or changed.
func (l *eventList) at(i int32) *event {
	return &l.pieces[i>>pieceBits][i&(1<<pieceBits-1)]
}

// reset empties the list and keeps its memory.
func (l *eventList) reset() {
	for i := range l.pieces {
		l.pieces[i] = l.pieces[i][:0]
	}
	l.n = 0
}

// endless is from where on a number means that an operation never returned:
// logs write the greatest integer, or what it leaves after a start.
const endless = 1 << 62
