package ingest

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
	In, Out     history.Value
	Key         history.Value // Absent: not a field of this format, or inside Value
	NoIn, NoOut bool
	*rareFields // nil: none of them
	*SaidFields // nil: none of them
}

// rareFields are apart because events are many.
type rareFields struct {
	Node, id, to, keyed, refused, Client history.Value
	Hints                                []history.Hint
	Malformed                            error // what is wrong with :value; only a client's counts
}

// ownField reads one of the keys above.
func (ev *Event) ownField(src *Source, e Entry) error {
	own := ev.Rare()
	flag, isFlag := e.Value.Bool()
	ok := true
	switch name := strings.TrimPrefix(e.Key, ownPrefix); name {
	case "process":
		ev.Process = e.Value
	case "client":
		own.Client, ok = e.Value, e.Value != history.Null
	case "in":
		own.In = e.Value
	case "out":
		own.Out = e.Value
	case "no-in":
		own.NoIn, ok = flag, isFlag
	case "no-out":
		own.NoOut, ok = flag, isFlag
	case "key":
		own.Key = e.Value
	case "keyed":
		own.keyed, ok = e.Value, isFlag
	case "refused":
		own.refused, ok = e.Value, isFlag
	case "node":
		own.Node, ok = e.Value, e.Value.Kind() == history.KindString
	case "id":
		own.id, ok = e.Value, e.Value.Kind() == history.KindInt
	case "to":
		n, isInt := e.Value.Int64()
		own.to, ok = e.Value, isInt && n <= history.MaxTime && n >= -history.MaxTime || e.Value == noEnd
	case "hints":
		own.Hints, ok = hintPairs(e.Value)
	default:
		return src.ErrorAt(e.At, "unknown key :%s", e.Key)
	}
	if !ok {
		return src.ErrorAt(e.At, ":%s cannot be %s", e.Key, OrNone(e.Src))
	}
	return nil
}

// noEnd is the :pinyon/to of a note without an end.
var noEnd = history.Keyword("never")

// Exact returns the event's own fields, to be set.
func (ev *Event) Exact() *ownFields {
	switch ev.Own {
	case nil:
		ev.Own = &ownFields{}
	case noInput, NoOutput:
		mine := *ev.Own
		ev.Own = &mine
	}
	return ev.Own
}

// SetInput bypasses the rules of Jepsen's :value. Absent means none.
func (ev *Event) SetInput(v history.Value) { ev.Exact().In, ev.Exact().NoIn = v, v == history.Absent }

// SetOutput is SetInput for the output.
func (ev *Event) SetOutput(v history.Value) {
	ev.Exact().Out, ev.Exact().NoOut = v, v == history.Absent
}

// noInput and NoOutput are the own fields of most calls and completions where a
// format says exactly what there was, and there was nothing.
var noInput, NoOutput = &ownFields{NoIn: true}, &ownFields{NoOut: true}

// Share lets the event have one of these in place of an equal one of its own.
func (ev *Event) Share() {
	switch *ev.Own {
	case *noInput:
		ev.Own = noInput
	case *NoOutput:
		ev.Own = NoOutput
	}
}

// Key is the event's key, where the format has a field for it.
func (ev *Event) Key() history.Value {
	if ev.Own == nil {
		return history.Absent
	}
	return ev.Own.Key
}

// Rare returns the event's own fields, the rare ones included, to be set.
func (ev *Event) Rare() *ownFields {
	own := ev.Exact()
	if own.rareFields == nil {
		own.rareFields = &rareFields{}
	}
	return own
}

// Seldom returns the rare fields, to be read.
func (ev *Event) Seldom() *rareFields {
	if ev.Own == nil || ev.Own.rareFields == nil {
		return &noRareFields
	}
	return ev.Own.rareFields
}

var noRareFields rareFields

// input is the input that a call names itself; else what the rules say.
func (own *ownFields) input(byRule history.Literal) history.Literal {
	switch {
	case own == nil:
		return byRule
	case own.NoIn:
		return ""
	}
	return cmp.Or(own.In.Literal(), byRule)
}

// output is the output that a completion names itself; else what the rules say.
func (own *ownFields) output(byRule history.Literal) history.Literal {
	switch {
	case own == nil:
		return byRule
	case own.NoOut:
		return ""
	}
	return cmp.Or(own.Out.Literal(), byRule)
}

// hintPairs reads [[name value] ...].
func hintPairs(v history.Value) ([]history.Hint, bool) {
	pairs, _ := v.Elems()
	var hints []history.Hint
	for _, p := range pairs {
		half := Split(p.Literal())
		if p.Kind() != history.KindArray || !half.ok || half.Key.Kind() != history.KindString {
			return nil, false
		}
		name, _ := half.Key.Value().Str()
		hints = SetHint(hints, name, half.Value.Value())
	}
	return hints, v.Kind() == history.KindArray && len(hints) == len(pairs)
}

// HeaderMark opens the comment that WriteEDN puts first. Behind it stand the
// clock that decides, times or lines, and a header of the native format.
const HeaderMark = "; pinyon-history "

// OwnHeader reads that comment, where the file opens with it. Times that decide
// are exact: -1 is one of them, and not Jepsen's way to say that there is none.
func OwnHeader(src *Source, o *Options, rep *Report) (history.Header, error) {
	rest, ok := strings.CutPrefix(src.Text, HeaderMark)
	if !ok {
		return history.Header{}, nil
	}
	clock, text, _ := strings.Cut(phrase.FirstLine(rest), " ")
	if clock != "times" && clock != "lines" {
		return history.Header{}, src.ErrorOn(1, "expected times or lines after %q, got %q", strings.TrimSpace(HeaderMark), clock)
	}
	src.Exact = true
	if clock == "times" && o.Order == "" {
		rep.Order = history.ByTime
	}
	text = strings.TrimRight(text, " \r")
	h, err := history.ReadNative(src.Path, strings.NewReader(text+"\n"))
	if malformed, ok := errors.AsType[*history.Error](err); ok {
		malformed.Col += strings.Index(src.Text, text) // it counted from the header on
	}
	if err != nil {
		return history.Header{}, err
	}
	return h.Header, nil
}
