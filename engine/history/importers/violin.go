package importers

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
	"pinyon/internal/opname"
)

// violinOps are the names of the operations, by model, in lower case. Harnesses
// of java.util.concurrent call them add and remove in both.
var violinOps = map[string]map[string]string{
	"queue": {"add": "enqueue", "put": "enqueue", "enq": "enqueue", "enqueue": "enqueue",
		"remove": "dequeue", "rem": "dequeue", "rmv": "dequeue", "get": "dequeue", "deq": "dequeue", "dequeue": "dequeue"},
	"stack": {"add": "push", "put": "push", "push": "push", "remove": "pop", "rem": "pop", "rmv": "pop", "get": "pop", "pop": "pop"},
}

// violinNames are the names that violinOps gives.
var violinNames = []string{"", "enqueue", "dequeue", "push", "pop"}

// namesNothing reports whether the result of a removal says "there was nothing", unless the log itself adds such a
// value. Of the numbers, only -1 does.
func namesNothing(text string) bool {
	if text == "" || ingest.IsDigit(text[0]) || text[0] == '-' {
		return text == "-1"
	}
	word := history.WordOfText(text)
	return word == history.WordNull || word == history.WordEmpty || word == history.WordNotFound
}

// violin reads a log of calls and returns:
//
//	# @object atomic-queue
//	[1] call add(7)
//	[1] return
//	[2] call remove
//	[2] return empty
//
// LiMo writes the same with or without brackets ("call push 7"), and what was
// removed behind the return or in the call ("call pop(7)"); a removal that names
// nothing at all found nothing.
type violin struct {
	src    *ingest.Source
	model  string
	added  map[string]bool
	called ingest.PerProcess[uint8]        // the operation in flight of each process, in violinNames
	taken  map[history.Value]history.Value // what the removals in flight say that they remove
	events ingest.EventList
	seen   violinSpellings
}

// violinSpellings are the lines that first show how a log spells things; 0: none.
type violinSpellings struct {
	bare  int32 // a removal that names nothing, where there may have been something
	empty int32 // a return of "empty", or another name of nothing
	value int32 // a removal that names a value
	space int32 // a call without brackets around its value, as only LiMo writes it
	add   int32 // an element was added
}

// readViolin reads violin's and LiMo's queue and stack logs. The number in
// brackets is the process; most logs use a new one for each operation.
func readViolin(src *ingest.Source, o *Options, rep *Report) (*history.Raw, error) {
	v := &violin{src: src, added: map[string]bool{}, taken: map[history.Value]history.Value{}}
	if err := src.Lines(v.scan); err != nil {
		return nil, err
	}
	if v.model == "" {
		return nil, src.ErrorOn(1, "no line \"# @object atomic-queue\" or \"# @object atomic-stack\" says what the object is")
	}
	if err := src.Lines(v.line); err != nil {
		return nil, err
	}
	if err := v.ambiguous(); err != nil {
		return nil, err
	}
	h, err := ingest.Build(src, &v.events, o, rep)
	if err == nil {
		h.Header.Model = v.model
	}
	return h, err
}

// ambiguous refuses a log in which a removal that names nothing may mean two
// things: that there was nothing, or that the answer was not recorded.
func (v *violin) ambiguous() error {
	s := v.seen
	switch {
	case s.bare == 0 || s.empty == 0 && (s.value > 0 || s.space > 0):
		return nil
	case s.empty > 0:
		return v.src.ErrorOn(s.bare, "this removal returned nothing, but line %d reports an empty collection explicitly: write either \"return empty\" or what was removed", s.empty)
	}
	return v.src.ErrorOn(s.bare, "this removal returned nothing, and none in the file names a value: write \"return empty\" if there was nothing, or what was removed")
}

// cutCall splits "push(7)", "push 7", "pop()" and "pop"; ok is false where only
// one bracket stands.
func cutCall(text string) (name, arg string, spaced, ok bool) {
	end := strings.IndexAny(text, "( \t")
	if end < 0 {
		return strings.ToLower(text), "", false, true
	}
	name, arg = strings.ToLower(text[:end]), strings.TrimSpace(text[end:])
	inner, open := strings.CutPrefix(arg, "(")
	inner, closed := strings.CutSuffix(inner, ")")
	return name, strings.TrimSpace(inner), !open, open == closed
}

// scan finds the object, and which names of nothing are added as values.
func (v *violin) scan(text string, line int32, _ int) error {
	text = strings.TrimSpace(text)
	if object, ok := strings.CutPrefix(strings.TrimSpace(strings.TrimPrefix(text, "#")), "@object"); ok && text[0] == '#' {
		object = strings.TrimSpace(object)
		model := map[string]string{"atomic-queue": "queue", "atomic-stack": "stack"}[object]
		if model == "" || v.model != "" && v.model != model {
			return v.src.ErrorOn(line, "unknown or duplicate object %q; expected atomic-queue or atomic-stack", object)
		}
		v.model = model
		return nil
	}
	if _, call, ok := strings.Cut(text, "] call "); ok {
		name, arg, _, _ := cutCall(strings.TrimSpace(call))
		if namesNothing(arg) && opname.KindOf(cmp.Or(violinOps["queue"][name], violinOps["stack"][name])).Stores() {
			v.added[arg] = true
		}
	}
	return nil
}

func (v *violin) line(text string, line int32, _ int) error {
	text = strings.TrimSpace(text)
	if text == "" || text[0] == '#' {
		return nil
	}
	if !utf8.ValidString(text) {
		return v.src.ErrorOn(line, "the line is not valid UTF-8")
	}
	id, rest, ok := strings.Cut(strings.TrimPrefix(text, "["), "]")
	n, err := strconv.ParseInt(strings.TrimSpace(id), 10, 64)
	if text == "crash" {
		return v.src.ErrorOn(line, "crash events are not supported: linearizability does not define what survives a crash")
	}
	if text[0] != '[' || !ok || err != nil {
		return v.src.ErrorOn(line, "expected [number] call or [number] return")
	}
	ev := ingest.Event{Process: history.Int(n), Line: line}
	verb, arg, _ := strings.Cut(strings.TrimSpace(rest), " ")
	arg = strings.TrimSpace(arg)
	switch verb {
	case "call":
		err = v.call(&ev, arg)
	case "return":
		err = v.ret(&ev, arg)
	default:
		err = v.src.ErrorOn(line, "expected call or return after [%s], got %q", id, verb)
	}
	v.events.Add(ev)
	return err
}

func (v *violin) call(ev *ingest.Event, text string) error {
	name, arg, spaced, ok := cutCall(text)
	f := violinOps[v.model][name]
	if f == "" {
		return v.src.ErrorOn(ev.Line, "%s: unknown operation %q of a %s", ev.Who(), name, v.model)
	}
	if !ok || opname.KindOf(f).Stores() && arg == "" {
		return v.src.ErrorOn(ev.Line, "%s: %q has the wrong arguments: an operation that adds takes one value", ev.Who(), text)
	}
	ev.Kind, ev.F = ingest.EvInvoke, f
	if spaced {
		ingest.NoteLine(&v.seen.space, ev.Line)
	}
	switch {
	case opname.KindOf(f).Stores():
		ev.Value = violinValue(arg).Literal()
		ingest.NoteLine(&v.seen.add, ev.Line)
	case arg != "":
		v.taken[ev.Process] = v.removed(arg, ev.Line)
	}
	v.called.Set(ev.Process, uint8(slices.Index(violinNames, f)))
	return nil
}

// removed is what a removal says it removed, null where that is a name of nothing.
func (v *violin) removed(text string, line int32) history.Value {
	if namesNothing(text) && !v.added[text] {
		ingest.NoteLine(&v.seen.empty, line)
		return history.Null
	}
	ingest.NoteLine(&v.seen.value, line)
	return violinValue(text)
}

func (v *violin) ret(ev *ingest.Event, text string) error {
	ev.Kind, ev.F = ingest.EvOK, violinNames[v.called.Get(ev.Process)]
	v.called.Set(ev.Process, 0)
	taken, isNamed := v.taken[ev.Process]
	delete(v.taken, ev.Process)
	switch {
	case opname.KindOf(ev.F).Stores() && (text == "" || text == "true" || text == "ok"):
		ev.Own = ingest.NoOutput
	case opname.KindOf(ev.F).Stores():
		return v.src.ErrorOn(ev.Line, "%s: %s returns nothing, got %q", ev.Who(), ev.F, text)
	case ev.F == "":
		// build says that nothing was called
	case text != "":
		ev.Value = v.removed(text, ev.Line).Literal()
		if isNamed && taken.Literal() != ev.Value {
			return v.src.ErrorOn(ev.Line, "%s: the call of this %s names %s, and it returned %s", ev.Who(), ev.F, taken.Label(), ingest.Label(ev.Value))
		}
	case isNamed:
		ev.Value = taken.Literal()
	default:
		if ev.Value = history.NullLiteral; v.seen.add > 0 {
			ingest.NoteLine(&v.seen.bare, ev.Line)
		}
	}
	return nil
}

// violinValue is an integer where it reads as one, and a string otherwise.
func violinValue(text string) history.Value {
	if n, ok := signed(text); ok {
		return n
	}
	return history.String(text)
}

func signed(text string) (history.Value, bool) {
	if digits, neg := strings.CutPrefix(text, "-"); neg {
		return ingest.Integer("-", digits)
	}
	return ingest.Integer("", text)
}
