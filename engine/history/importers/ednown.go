package importers

import (
	"cmp"
	"errors"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/phrase"
)

// What WriteEDN cannot say with Jepsen's keys it says with keys of its own:
//
//	:pinyon/process  the process, where :process is a number given to a name
//	:pinyon/client   the client whose life the process is, where that is not the process
//	:pinyon/in       the input, where :value would be read as another
//	:pinyon/no-in    there is no input (true)
//	:pinyon/out      the output, where :value would be read as another
//	:pinyon/no-out   there is no output (true)
//	:pinyon/key      the key, where only some operations have one
//	:pinyon/keyed    whether values are [key value], on the first event
//	:pinyon/node     the node, where no hint :node says it
//	:pinyon/id       the id, where it is not the position
//	:pinyon/to       the end of a note, :never where it has none
//	:pinyon/refused  whether the store refused a failed cas
//	:pinyon/hints    [[name value] ...], hints that no key can name or hold
//
// Other tools take them for what they are: extra keys.
const ownPrefix = "pinyon/"

// ownFields are these keys of one event; Absent where the event lacks one.
// The readers of other formats use it too, where values must not go through
// the rules of Jepsen's :value.
type ownFields struct {
	in, out     history.Value
	key         history.Value // Absent: not a field of this format, or inside value
	noIn, noOut bool
	*rareFields // nil: none of them
	*saidFields // nil: none of them
}

// rareFields are apart because events are many.
type rareFields struct {
	node, id, to, keyed, refused, client history.Value
	hints                                []history.Hint
	malformed                            error // what is wrong with :value; only a client's counts
}

// ownField reads one of the keys above.
func (ev *event) ownField(src *source, e entry) error {
	own := ev.rare()
	flag, isFlag := e.value.Bool()
	ok := true
	switch name := strings.TrimPrefix(e.key, ownPrefix); name {
	case "process":
		ev.process = e.value
	case "client":
		own.client, ok = e.value, e.value != history.Null
	case "in":
		own.in = e.value
	case "out":
		own.out = e.value
	case "no-in":
		own.noIn, ok = flag, isFlag
	case "no-out":
		own.noOut, ok = flag, isFlag
	case "key":
		own.key = e.value
	case "keyed":
		own.keyed, ok = e.value, isFlag
	case "refused":
		own.refused, ok = e.value, isFlag
	case "node":
		own.node, ok = e.value, e.value.Kind() == history.KindString
	case "id":
		own.id, ok = e.value, e.value.Kind() == history.KindInt
	case "to":
		n, isInt := e.value.Int64()
		own.to, ok = e.value, isInt && n <= history.MaxTime && n >= -history.MaxTime || e.value == noEnd
	case "hints":
		own.hints, ok = hintPairs(e.value)
	default:
		return src.errorAt(e.at, "unknown key :%s", e.key)
	}
	if !ok {
		return src.errorAt(e.at, ":%s cannot be %s", e.key, orNone(e.src))
	}
	return nil
}

// noEnd is the :pinyon/to of a note without an end.
var noEnd = history.Keyword("never")

// exact returns the event's own fields, to be set.
func (ev *event) exact() *ownFields {
	switch ev.own {
	case nil:
		ev.own = &ownFields{}
	case noInput, noOutput:
		mine := *ev.own
		ev.own = &mine
	}
	return ev.own
}

// setInput and setOutput bypass the rules of Jepsen's :value. Absent means none.
func (ev *event) setInput(v history.Value) { ev.exact().in, ev.exact().noIn = v, v == history.Absent }
func (ev *event) setOutput(v history.Value) {
	ev.exact().out, ev.exact().noOut = v, v == history.Absent
}

// noInput and noOutput are the own fields of most calls and completions where a
// format says exactly what there was, and there was nothing.
var noInput, noOutput = &ownFields{noIn: true}, &ownFields{noOut: true}

// share lets the event have one of these in place of an equal one of its own.
func (ev *event) share() {
	switch *ev.own {
	case *noInput:
		ev.own = noInput
	case *noOutput:
		ev.own = noOutput
	}
}

// key is the event's key, where the format has a field for it.
func (ev *event) key() history.Value {
	if ev.own == nil {
		return history.Absent
	}
	return ev.own.key
}

// rare returns the event's own fields, the rare ones included, to be set.
func (ev *event) rare() *ownFields {
	own := ev.exact()
	if own.rareFields == nil {
		own.rareFields = &rareFields{}
	}
	return own
}

// seldom returns the rare fields, to be read.
func (ev *event) seldom() *rareFields {
	if ev.own == nil || ev.own.rareFields == nil {
		return &noRareFields
	}
	return ev.own.rareFields
}

var noRareFields rareFields

// input is the input that a call names itself; else what the rules say.
func (own *ownFields) input(byRule history.Literal) history.Literal {
	switch {
	case own == nil:
		return byRule
	case own.noIn:
		return ""
	}
	return cmp.Or(own.in.Literal(), byRule)
}

// output is the output that a completion names itself; else what the rules say.
func (own *ownFields) output(byRule history.Literal) history.Literal {
	switch {
	case own == nil:
		return byRule
	case own.noOut:
		return ""
	}
	return cmp.Or(own.out.Literal(), byRule)
}

// hintPairs reads [[name value] ...].
func hintPairs(v history.Value) ([]history.Hint, bool) {
	pairs, _ := v.Elems()
	var hints []history.Hint
	for _, p := range pairs {
		half := split(p.Literal())
		if p.Kind() != history.KindArray || !half.ok || half.key.Kind() != history.KindString {
			return nil, false
		}
		name, _ := half.key.Value().Str()
		hints = setHint(hints, name, half.value.Value())
	}
	return hints, v.Kind() == history.KindArray && len(hints) == len(pairs)
}

// headerMark opens the comment that WriteEDN puts first. Behind it stand the
// clock that decides, times or lines, and a header of the native format.
const headerMark = "; pinyon-history "

// ownHeader reads that comment, where the file opens with it. Times that decide
// are exact: -1 is one of them, and not Jepsen's way to say that there is none.
func ownHeader(src *source, o *Options, rep *Report) (history.Header, error) {
	rest, ok := strings.CutPrefix(src.text, headerMark)
	if !ok {
		return history.Header{}, nil
	}
	clock, text, _ := strings.Cut(phrase.FirstLine(rest), " ")
	if clock != "times" && clock != "lines" {
		return history.Header{}, src.errorOn(1, "expected times or lines after %q, got %q", strings.TrimSpace(headerMark), clock)
	}
	src.exact = true
	if clock == "times" && o.Order == "" {
		rep.Order = history.ByTime
	}
	text = strings.TrimRight(text, " \r")
	h, err := history.ReadNative(src.path, strings.NewReader(text+"\n"))
	if malformed, ok := errors.AsType[*history.Error](err); ok {
		malformed.Col += strings.Index(src.text, text) // it counted from the header on
	}
	if err != nil {
		return history.Header{}, err
	}
	return h.Header, nil
}
