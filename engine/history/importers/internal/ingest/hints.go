package ingest

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/reading"
	"pinyon/internal/redact"
)

// extras keeps what an event says beyond Jepsen's own fields: the error, the
// node, and every other field as a hint. The completion's override the
// invocation's. A field that anyHint does not keep is dropped and counted.
func (b *builder) extras(op *RawOp, ev *Event) {
	op.Error = cmp.Or(ev.ErrorText(), op.Error)
	if ev.Own != nil && ev.Own.SaidFields != nil {
		b.extraHints(op, ev)
	}
	own := ev.Seldom()
	op.Hints = LatestHints(append(op.Hints, own.Hints...))
	if own.Node != history.Absent {
		op.Node, _ = own.Node.Str()
	}
}

func (b *builder) extraHints(op *RawOp, ev *Event) {
	for _, e := range ev.Own.extra {
		// In a file that Pinyon wrote, every hint is real.
		if isPlaceholderHint(ev, e) && !b.src.Exact {
			b.ignoredZeroHint = b.ignoredZeroHint || ev.Kind != EvInvoke
			continue
		}
		if e.Name == "seek-to-beginning?" && e.Value == history.True { // of an assign in Jepsen's kafka workload
			e = history.Hint{Name: "seek-to-beginning", Value: history.Int(1)}
		}
		if name, isName := asName(e); isName && (ev.Kind == EvInvoke || slices.Contains(op.Hints, name)) {
			e = name
		}
		v := b.rep.KeepHint(op, e)
		if v != history.Absent && ev.Kind != EvInvoke {
			b.rep.noteFieldOfCompletion(op.Hints)
		}
		if v != history.Absent && namesNode(e) {
			op.Node = reading.Spelling(v)
		}
	}
}

// asName returns a field as text, if no hint can hold its value although it may name an object, as a UUID or a short
// list of names may.
func asName(field history.Hint) (_ history.Hint, isName bool) {
	if kind := field.Value.Kind(); kind != history.KindTag && kind != history.KindArray {
		return field, false
	}
	if _, isKept := anyHint(field); isKept || namesNode(field) || field.Name == "exception" {
		return field, false
	}
	const maxLength = 100
	text := field.Value.EDN()
	return history.Hint{Name: field.Name, Value: history.String(text)}, len(text) <= maxLength
}

// noteFieldOfCompletion records the name of the last hint, which a completion has given, unless the call had the same.
func (r *Report) noteFieldOfCompletion(hints []history.Hint) {
	last := len(hints) - 1
	if slices.Index(hints, hints[last]) < last || r.FieldsOfCompletions[hints[last].Name] {
		return
	}
	if r.FieldsOfCompletions == nil {
		r.FieldsOfCompletions = map[string]bool{}
	}
	r.FieldsOfCompletions[strings.Clone(hints[last].Name)] = true
}

// CallValue and a dot start the names of the hints that keepFieldsOfRead makes.
const CallValue = "value"

// keepFieldsOfRead makes hints of the fields in the value of a call, if its operation takes no input. One of them may
// name the object that is read.
func (b *builder) keepFieldsOfRead(op *RawOp, value history.Literal) {
	isObject := value.Kind() == history.KindObject || value.Kind() == history.KindMap
	if !isObject || !JepsenValues[b.src.Format] || b.src.Exact || b.src.inputOf(op.F, value) != "" {
		return
	}
	members, _ := value.Value().Members()
	for _, member := range members {
		if v, ok := hint(member.Value); ok {
			op.Hints = append(op.Hints, history.Hint{Name: CallValue + "." + FName(member.Key), Value: v})
		}
	}
}

// namesNode reports whether a field of an event says which node was asked.
func namesNode(field history.Hint) bool { return field.Name == "node" || field.Name == "host" }

// KeepHint gives op a field as a hint, and returns the hint's value. It returns Absent if the field says nothing, or
// if anyHint does not keep it, and counts the latter as dropped. op may then have two hints of that name; see LatestHints.
func (r *Report) KeepHint(op *RawOp, field history.Hint) history.Value {
	if field.Name == "final?" { // of Maelstrom's last reads
		field.Name = "final"
	}
	switch {
	case OrNull(field.Value) == history.Null: // nil is how Clojure says that a field is absent
		return history.Absent
	// No hint holds a Boolean, but the mark of a final read is naturally written as one.
	case field.Name == "final" && field.Value == history.False:
		return history.Absent
	case field.Name == "final" && field.Value == history.True:
		field.Value = history.Int(1)
	}
	if text, isText := field.Value.Str(); isText && field.Name == "exception" { // Jepsen's second field for an error
		field.Value = history.String(redact.Recorded(text))
	}
	if text, isText := field.Value.Str(); isText && namesNode(field) {
		field.Value = history.String(redact.Node(text))
	}
	v, ok := anyHint(field)
	if !ok {
		r.Dropped[field.Name]++
		return history.Absent
	}
	op.Hints = append(op.Hints, history.Hint{Name: field.Name, Value: v})
	return v
}

// anyHint is like hint, but keeps two more kinds of value. One is a map, in which an oracle may look for its hints; see
// history.AdoptHints. The other is what the user may have meant as a hint, such as a decimal. If an oracle reads that
// field, the check can then say what is wrong with the value.
func anyHint(field history.Hint) (history.Value, bool) {
	if v, ok := hint(field.Value); ok {
		return v, true
	}
	if slices.Contains([]string{"exception", "node", "host"}, field.Name) {
		return history.Absent, false
	}
	k := field.Value.Kind()
	return field.Value, k == history.KindObject || k == history.KindMap || resemblesHint(field.Value)
}

// resemblesHint reports whether v is a number of any kind, a Boolean, or an array of such values and nulls.
func resemblesHint(v history.Value) bool {
	parts := []history.Value{v}
	if v.Kind() == history.KindArray {
		parts, _ = v.Elems()
	}
	return algo.All(parts, func(part history.Value) bool {
		return slices.Contains([]history.Kind{history.KindInt, history.KindBigInt, history.KindDecimal,
			history.KindRatio, history.KindBool, history.KindNull}, part.Kind())
	})
}

// SetHint returns hints with the value v for a name, in place of any earlier one.
func SetHint(hints []history.Hint, name string, v history.Value) []history.Hint {
	return LatestHints(append(hints, history.Hint{Name: name, Value: v}))
}

// LatestHints removes the hints whose name has come before, and gives each name its last value.
func LatestHints(hints []history.Hint) []history.Hint {
	if len(hints) < 2 {
		return hints
	}
	places := map[string]int32{}
	for _, hint := range hints {
		place, _ := algo.Number(places, hint.Name)
		hints[place] = hint
	}
	return hints[:len(places)]
}

// hint returns v in a form that a hint can hold: an int64, a string (keywords
// and symbols become strings), or an array or object of int64.
func hint(v history.Value) (history.Value, bool) {
	switch v.Kind() {
	case history.KindInt, history.KindString:
		return v, true
	case history.KindKeyword, history.KindSymbol:
		name, ok := v.Str()
		return history.String(name), ok
	case history.KindArray:
		elems, _ := v.Elems()
		if !slices.ContainsFunc(elems, func(e history.Value) bool { return e.Kind() != history.KindInt }) {
			return v, true
		}
	case history.KindObject, history.KindMap:
		return objectHint(v)
	}
	return history.Absent, false
}

// objectHint renames the members of an EDN map by strings, as JSON would.
func objectHint(v history.Value) (history.Value, bool) {
	members, _ := v.Members()
	for i, m := range members {
		if m.Value.Kind() != history.KindInt {
			return history.Absent, false
		}
		members[i].Key = history.String(FName(m.Key))
	}
	o, err := history.Object(members...)
	return o, err == nil && o.Kind() == history.KindObject
}
