package ingest

import (
	"cmp"
	"math"
	"strconv"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/reading"
)

// Kind is the type of an event.
type Kind uint8

// An event is a call or a completion. EvInfo is also the kind of a note.
const (
	EvInvoke Kind = iota
	EvOK
	EvFail
	EvInfo
)

// Kinds has the types of events by their names in Jepsen.
var Kinds = map[string]Kind{"invoke": EvInvoke, "ok": EvOK, "fail": EvFail, "info": EvInfo}

func (k Kind) String() string { return [...]string{":invoke", ":ok", ":fail", ":info"}[k] }

// Outcome returns the outcome of an operation whose last event is of this kind.
func (k Kind) Outcome() history.Outcome {
	return [...]history.Outcome{history.Info, history.OK, history.Fail, history.Info}[k]
}

// Event is one line of a log: something was invoked, completed or noted.
//
// Its fields stand by size: histories are long, and events are many.
type Event struct {
	Kind              Kind
	HasTime, hasIndex bool
	Line              int32
	Process           history.Value   // Absent: the file does not say
	F                 string          // "": the file does not say
	Value             history.Literal // "": none
	Time, index       int64
	Own               *ownFields
}

// SaidFields are what most events do not say; apart because events are many.
type SaidFields struct {
	Err   string         // the text of :error
	extra []history.Hint // fields that are not Jepsen's own
	Rule  any            // in a table: the *rule of a completion whose status is a refusal or a miss
}

// Say returns these fields, to be set.
func (ev *Event) Say() *SaidFields {
	own := ev.Exact()
	if own.SaidFields == nil {
		own.SaidFields = &SaidFields{}
	}
	return own.SaidFields
}

// Also keeps a field that is not Jepsen's own.
func (ev *Event) Also(name string, v history.Value) {
	said := ev.Say()
	said.extra = append(said.extra, history.Hint{Name: name, Value: v})
}

// ErrorText is the text of :error, "" where there is none.
func (ev *Event) ErrorText() string {
	if ev.Own == nil || ev.Own.SaidFields == nil {
		return ""
	}
	return ev.Own.Err
}

// NewEvent reads the fields of one operation map; at is where it starts.
// withKey makes :key the key of the operation instead of a hint.
func NewEvent(src *Source, es []Entry, at int, withKey bool) (Event, error) {
	ev := Event{Line: src.Line(at)}
	typed := false
	for i := range es {
		e := &es[i]
		var err error
		switch e.Key {
		case "type":
			if ev.Kind, typed = Kinds[e.Name()]; !typed {
				err = src.ErrorAt(e.At, "unknown :type %s; expected invoke, ok, fail or info", e.Src)
			}
		case "process":
			if e.Value != history.Null && ev.Process == history.Absent {
				ev.Process = e.Value // a name of our own outranks it
				if n, ok := e.Whole(); ok && !src.Exact {
					ev.Process = history.Int(n) // 3.0 and "3" are process 3
				}
			}
		case "f":
			ev.F = e.Name()
		case "value":
			ev.Value = e.Literal
		case "time":
			ev.Time, ev.HasTime, err = ordinal(src, e)
		case "index":
			ev.index, ev.hasIndex, err = ordinal(src, e)
		case "error":
			if text := errorText(*e); text != "" {
				ev.Say().Err = text
			}
		case "key":
			if withKey {
				ev.Exact().Key = e.Value
				break
			}
			fallthrough
		default:
			if strings.HasPrefix(e.Key, ownPrefix) {
				err = ev.ownField(src, *e)
				break
			}
			ev.Also(e.Key, e.Val())
		}
		if err != nil {
			return ev, err
		}
	}
	if !typed {
		return ev, src.ErrorAt(at, "an operation without :type")
	}
	return ev, nil
}

// FName is the name of an operation: a keyword without its colon.
func FName(v history.Value) string {
	if v == history.Null {
		return ""
	}
	return reading.Spelling(v)
}

// Name is FName of the entry's value, from its source text where possible.
func (e *Entry) Name() string {
	switch {
	case e.Src[0] == ':':
		return e.Src[1:]
	case plainString(e.Src, 0) != "":
		return e.Src[1 : len(e.Src)-1]
	}
	return FName(e.Value)
}

// ordinal reads :time or :index; nil and -1 mean that there is none.
func ordinal(src *Source, e *Entry) (int64, bool, error) {
	n, ok := e.Whole()
	switch {
	case e.Value == history.Null:
		return 0, false, nil
	case !ok:
		return 0, false, src.ErrorAt(e.At, ":%s must be an integer, got %s", e.Key, e.Src)
	case n >= Endless || n < -history.MaxTime:
		return 0, false, src.ErrorAt(e.At, ":%s %d is out of range", e.Key, n)
	}
	return n, n != -1 || src.Exact, nil
}

// Whole returns the integer that the entry holds, however it was written: tools
// that know only floating-point numbers print 1200300.0 or "1200300".
func (e *Entry) Whole() (int64, bool) {
	n, ok := e.Value.Int64()
	if k := e.Value.Kind(); ok || k != history.KindDecimal && k != history.KindString {
		return n, ok
	}
	text := reading.Spelling(e.Value)
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return n, true
	}
	f, err := strconv.ParseFloat(text, 64)
	return int64(f), err == nil && f == math.Trunc(f) && math.Abs(f) < 1<<62
}

// Val returns the value of the entry, however it was read.
func (e *Entry) Val() history.Value {
	if e.Literal != "" {
		return e.Literal.Value()
	}
	return e.Value
}

// Lit is val as a Literal.
func (e *Entry) Lit() history.Literal { return cmp.Or(e.Literal, e.Value.Literal()) }

// errorText is what an :error says: a string without quotes, anything else as
// it was written.
func errorText(e Entry) string {
	if e.Value == history.Null {
		return ""
	}
	if s, ok := e.Value.Str(); ok && e.Value.Kind() == history.KindString {
		return s
	}
	return e.Src
}

// Who names the event's process, for messages.
func (ev *Event) Who() string {
	if ev.Process == history.Absent {
		return "an unnamed process"
	}
	return "process " + ev.Process.Label()
}

// EventList holds the events of a file in pieces, so that it grows without a
// copy of everything: histories are long, and events are many.
type EventList struct {
	pieces [][]Event
	N      int32
}

// pieceBits says how many events a piece holds, as a power of two. A small
// history takes one small piece.
const pieceBits = 10

// Add appends an event.
func (l *EventList) Add(ev Event) {
	at := int(l.N) >> pieceBits
	if at == len(l.pieces) {
		size := 0
		if at > 0 {
			size = 1 << pieceBits
		}
		l.pieces = append(l.pieces, make([]Event, 0, size))
	}
	l.pieces[at] = append(l.pieces[at], ev)
	l.N++
}

// At returns event i, to be read or changed.
func (l *EventList) At(i int32) *Event {
	return &l.pieces[i>>pieceBits][i&(1<<pieceBits-1)]
}

// reset empties the list and keeps its memory.
func (l *EventList) reset() {
	for i := range l.pieces {
		l.pieces[i] = l.pieces[i][:0]
	}
	l.N = 0
}

// Endless is from where on a number means that an operation never returned:
// logs write the greatest integer, or what it leaves after a start.
const Endless = 1 << 62
