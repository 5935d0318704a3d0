package models

import (
	"math"
	"strconv"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// LogIn is an input of log.
type LogIn struct {
	F     string
	Elem  history.Value // of append
	Index int64         // of the others, from 0
}

// LogOut is an output of log: Value of append (the index) and get (the entry,
// or null), List of read.
type LogOut struct {
	Value history.Value
	List  List[history.Value]
}

// LogAppend adds v at the end; its answer is the index that v got.
func LogAppend(v history.Value) LogIn { return LogIn{F: "append", Elem: v} }

// LogState is a log: what was not trimmed, and the position of the first.
type LogState struct {
	entries Run
	first   int64
}

// Log is a list of entries that grows at its end, with positions from 0, and
// starts with the given entries.
func Log(initial ...history.Value) spec.Model[LogState, LogIn, LogOut] {
	first := LogState{entries: RunOf(initial...)}
	return spec.Model[LogState, LogIn, LogOut]{
		Name: "log", Family: traits.List,
		Init:      func() LogState { return first },
		Step:      logStep,
		Container: containerOf(spec.ByIndex, len(initial), logAccess),
		States: func() spec.States[LogState] {
			return newByHash(
				func(s LogState) uint64 { return s.entries.hash()*base + uint64(s.first) },
				func(a, b LogState) bool { return a.first == b.first && sameRun(a.entries, b.entries) })
		},
		ReadOnly: func(in LogIn, _ *LogOut) bool {
			return in.F == "get" || in.F == "read" || in.F == "trim" && in.Index <= 0
		},
		Text: logText,
		Describe: func(s LogState) string {
			text := listed("[", s.entries.n, s.entries.words(), " ", "]")
			if s.first > 0 {
				text += " from " + strconv.FormatInt(s.first, 10)
			}
			return text
		},

		Refusable: func(in LogIn, out *LogOut) bool { return out != nil && in.F != "trim" },
		Why:       logWhy,
	}
}

// nextPosition is the position that the next entry gets.
func (s LogState) nextPosition() int64 { return s.first + int64(s.entries.n) }

// trim returns s without the entries below index.
func (s LogState) trim(index int64) LogState {
	index = min(max(index, s.first), s.nextPosition())
	return LogState{s.entries.drop(int(index - s.first)), index}
}

func (s LogState) get(index int64) history.Value {
	if index < s.first || index >= s.nextPosition() {
		return history.Null
	}
	return s.entries.At(int(index - s.first))
}

func logStep(s LogState, in LogIn, out *LogOut) (next LogState, ok bool) {
	switch in.F {
	case "append":
		ok = out == nil || out.Value == history.Int(s.nextPosition())
		return LogState{s.entries.push(in.Elem), s.first}, ok
	case "get":
		return s, out == nil || out.Value == s.get(in.Index)
	case "read":
		if out == nil {
			return s, true
		}
		tail := s.trim(in.Index).entries
		return s, sameRun(tail, Run{out.List, out.List.Len()})
	case "trim":
		return s.trim(in.Index), true
	}
	panic(noSuch("log", in.F))
}

// logAccess knows nothing of trims that forget something: a log with one is
// left to the search.
func logAccess(in LogIn, out *LogOut) spec.Access {
	at := spec.Access{Kind: spec.AccessNothing, Index: max(0, in.Index)}
	switch {
	case in.F == "append":
		at = spec.Access{Kind: spec.AccessAdd, Value: in.Elem, Index: -1}
		if out != nil {
			i, ok := out.Value.Int64()
			if at.Index = i; !ok || i < 0 {
				at.Kind = spec.AccessOther // no answer that an append gives
			}
		}
		if in.Elem == history.Null {
			at.Kind = spec.AccessOther // a get of it looks like one beyond the end
		}
	case in.F == "trim" && in.Index > 0:
		at.Kind = spec.AccessOther
	case in.F == "trim" || out == nil:
	case in.F == "read":
		at.Kind, at.List = spec.AccessList, List[any](out.List).Slice()
	case in.F == "get" && in.Index < 0:
		at.Kind = spec.AccessOther
	case in.F == "get" && out.Value == history.Null:
		at.Kind = spec.AccessEmpty
	case in.F == "get":
		at.Kind, at.Value = spec.AccessPeek, out.Value
	}
	return at
}

func logText(in LogIn, out *LogOut) string {
	at := strconv.FormatInt(in.Index, 10)
	switch {
	case in.F == "append" && out == nil:
		return "append " + in.Elem.Label() // many logs do not answer
	case in.F == "append":
		return "append " + in.Elem.Label() + " = " + out.Value.Label()
	case in.F == "get" && out != nil:
		return answered("get "+at, &out.Value, "null")
	case in.F == "trim":
		return "trim " + at
	case out == nil:
		return answered(in.F+" "+at, nil, "")
	}
	return "read " + at + " = " + listed("[", out.List.Len(), Run{out.List, out.List.Len()}.words(), " ", "]")
}

func logOps() []decode.Operation[LogIn, LogOut] {
	position := decode.Position.Where("a non-negative position", func(n history.Value) bool {
		return decode.Int64(n) < math.MaxInt64
	})
	at := func(f string) func(history.Value) (LogIn, string) {
		return decode.From(func(n history.Value) LogIn { return LogIn{F: f, Index: decode.Int64(n)} })
	}
	appendedAt := decode.Custom("the entry's position, or nothing", func(r decode.Recorded) (history.Value, bool) {
		if r.Out != r.In { // a string may just repeat the entry
			r.Out = decode.Unquoted(r.Out)
		}
		if _, isInt := r.Out.Int64(); isInt && !r.Repeats() {
			return r.Out, true
		}
		return history.Absent, r.Acknowledges()
	})
	value := decode.To(func(v history.Value) LogOut { return LogOut{Value: v} })
	return []decode.Operation[LogIn, LogOut]{{
		OpDoc: OpDoc{F: "append", Aliases: []string{"add", "push", "produce", "publish"}},
		Takes: decode.Anything.Called("an entry"), Input: decode.From(LogAppend),
		Returns: appendedAt, Output: value, Completion: decode.CompletionMayEcho,
	}, {
		OpDoc: OpDoc{F: "get"},
		Takes: position, Input: at("get"),
		Returns: decode.Anything.Called("an entry").Noting("null beyond the end and below a trim"), Output: value,
	}, {
		OpDoc: OpDoc{F: "read", Aliases: []string{"read-from", "scan"}},
		Takes: position, Input: at("read"),
		Returns: decode.OpaqueList.Called("an array of the entries").Noting("all from that position on, except trimmed ones"),
		Output: decode.To(func(entries history.Value) LogOut {
			elems, _ := entries.Elems()
			return LogOut{List: listOfRead(elems)}
		}),
	}, {
		OpDoc: OpDoc{F: "trim"},
		Takes: position.Noting("earlier entries are discarded"), Input: at("trim"), Returns: decode.Done,
	}}
}

func logEntry() Entry {
	return entry(Entry{
		Name:    "log",
		Doc:     "An append-only list; positions start at 0. For offsets that start elsewhere or have gaps, use stream.",
		Initial: "The log starts empty. To change that, give --init an array of entries.",
		Traits:  traits.Of{Family: traits.List, Unsuited: MisnumberedLog, Workload: traits.Workload{Positions: true}},
	}, logOps(), func(initial history.Value) (m spec.Model[LogState, LogIn, LogOut], err error) {
		elems, err := elementsOf(initial)
		return Log(elems...), err
	})
}
