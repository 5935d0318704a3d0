package scope

// This file is where explanations get the inputs and outputs of operations. They must see the values as the model
// decoded them: to a queue, the output "empty" is null, and not an element.

import (
	"pinyon/consistency/anomaly/internal/wording"
	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/phrase"
)

// HasValues reports whether Input and Output are available. They are not in a history of Go types.
func (sc *Scope) HasValues() bool { return sc.View.In != nil }

// Values returns the input and the output of x in their normal forms. Either is Absent if there is none. A subject
// without normal forms is that of an analysis, or was recorded from Go values, which have only one spelling.
func (sc *Scope) Values(x int32) (in, out history.Value) {
	if sc.Subject.NormalForms != nil {
		return sc.Subject.NormalForms(x)
	}
	return sc.View.In.At(int(x)), sc.View.Out.At(int(x))
}

// Input is the first result of Values.
func (sc *Scope) Input(x int32) history.Value {
	in, _ := sc.Values(x)
	return in
}

// Output is the second result of Values.
func (sc *Scope) Output(x int32) history.Value {
	_, out := sc.Values(x)
	return out
}

// IsWrite reports whether x is an update that a client asked for. A read may be an update too, as when a miss shows
// that a cache has evicted its entry, but it makes no new version.
func (sc *Scope) IsWrite(x int32) bool {
	return sc.IsUpdate(x) && (sc.Subject.Asks == nil || !sc.Subject.Asks(x))
}

// Is reports whether the model calls operation x by this verb.
func (sc *Scope) Is(x int32, verb string) bool {
	return sc.Subject.Verb != nil && sc.Subject.Verb(x) == verb
}

// Seen is the value that x found: its result, or the value that a
// compare-and-set expected. It is Absent in a typed history.
func (sc *Scope) Seen(x int32) history.Value {
	if !sc.HasValues() {
		return history.Absent
	}
	in, out := sc.Values(x)
	if sc.Registers == nil {
		return out
	}
	// The result may be a mere answer, such as true or a count of rows, so ask the model first.
	if value, ok := sc.Registers.ComparedWith(x); ok {
		return value
	}
	switch pair, _ := in.Elems(); {
	case sc.Is(x, "delete"), history.IsConditional(sc.View.FName[sc.View.F[x]]) && !history.IsCas(sc.View.FName[sc.View.F[x]]):
		return history.Null // a delete and a put-if-absent ask whether the value is absent
	case sc.Is(x, "exists"), sc.Is(x, "replace"):
		return history.Null // and so do these
	case len(pair) == 2 && !sc.Is(x, "swap") && !sc.Is(x, "get-or-put"):
		return pair[0]
	case in != history.Absent && sc.Is(x, "cas") && !history.IsConditional(sc.View.FName[sc.View.F[x]]):
		return in // compare-and-delete
	}
	return out
}

// TextOf returns the text of position x of s. It has no result if the operation is pending or in flight.
func TextOf(s *spec.Subject, x int32, inFlight bool) string {
	if (inFlight || s.View.Info[x]) && s.CallText != nil {
		return s.CallText(x)
	}
	return s.ShownText(x)
}

// Atoms lists the numbers, strings and names in a value.
func Atoms(v history.Value) (list []history.Value) {
	elems, isList := v.Elems()
	members, isObject := v.Members()
	for _, m := range members {
		elems = append(elems, m.Value)
	}
	for _, elem := range elems {
		list = append(list, Atoms(elem)...)
	}
	if _, isBool := v.Bool(); isList || isObject || isBool || v == history.Null || v == history.Absent {
		return list
	}
	return []history.Value{v}
}

// Client names the client of x for a sentence.
func (sc *Scope) Client(x int32) string {
	return wording.Clip(wording.Client(sc.View.ProcessName[sc.View.Process[x]]), wording.MaxQuoted)
}

// Gap is the time from the return of a to the call of b, with a space after it;
// "" if the recorded times do not show one.
func (sc *Scope) Gap(a, b int32) string {
	if v := sc.View; !v.Untimed && !v.Info[a] && v.Invoke[b] > v.Return[a] {
		return phrase.Duration(v.Invoke[b]-v.Return[a]) + " "
	}
	return ""
}

// ChangesState reports whether x may change the model's state. That includes reads if the state is only what is
// known of the object so far (Subject.Learns).
func (sc *Scope) ChangesState(x int32) bool { return sc.IsUpdate(x) || sc.Subject.Learns }
