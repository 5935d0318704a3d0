package ingest

// This file handles logs that have completions but no calls. Elle, Jepsen's checker, accepts such logs of
// transactions, and checkers of causal consistency accept them for registers. The builder invents a call just before
// each completion. Such a log does not show which operations overlapped, so the history gets no real time.

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/opname"
)

// SupplyCalls inserts a call before each completion, if the file has no call at all, and has a successful
// transaction or update of a register. In a file with any call, a missing call remains an error.
func (b *builder) SupplyCalls() {
	isTxn := func(ev *Event) bool {
		// An info event may be a note, such as the start of a fault. Clients are numbered or unnamed.
		client := ev.Kind != EvInfo || ev.F == "txn" || ev.Process == history.Absent || ev.Process.Kind() == history.KindInt
		return client && (ev.F == "txn" || AreSteps(ev.Value))
	}
	found := false
	for i := range b.events.N {
		ev := b.events.At(i)
		if ev.Kind == EvInvoke {
			return
		}
		_, updates := b.onRegister(ev)
		found = found || ev.Kind == EvOK && (isTxn(ev) || updates)
	}
	if !found {
		return
	}
	all := &EventList{}
	for i := range b.events.N {
		ev := b.events.At(i)
		// The value [] is a transaction without steps.
		if reads, updates := b.onRegister(ev); reads || updates || isTxn(ev) || ev.Kind != EvInfo && ev.Value == "[]" {
			all.Add(callOf(ev, reads && !isTxn(ev)))
		}
		all.Add(*ev)
	}
	b.events = all
	b.decideRealTime()
}

// onRegister reports whether an event is a client's read or update of a register.
func (b *builder) onRegister(ev *Event) (reads, updates bool) {
	if strings.Contains(strings.ToLower(ev.Process.Label()), "nemesis") {
		return false, false
	}
	kind := b.src.resolve(cmp.Or(b.src.Renamed(b.src.Ops, ev.F), ev.F)).Kind
	return kind == opname.Read, kind == opname.Write || kind == opname.Cas
}

// callOf returns the call that the completion done implies. The call gets the same value, except that a read has
// no input. Any read but a get is renamed to "read" in both events.
func callOf(done *Event, read bool) Event {
	if read && done.F != "get" {
		done.F = "read"
	}
	call := Event{
		Kind:    EvInvoke,
		Line:    done.Line,
		Process: done.Process,
		F:       done.F,
		Value:   done.Value,
		Time:    done.Time,
		HasTime: done.HasTime,
	}
	if key := done.Key(); key != history.Absent || read {
		own := call.Exact()
		own.Key = key
		own.NoIn = read
	}
	return call
}

// decideRealTime decides what real time means in a file whose calls were invented. Nothing shows which operations
// overlapped, so there is no real time, unless the user vouches for the order of the lines with --order file.
func (b *builder) decideRealTime() {
	field := b.fieldThatMayBeATime()
	if field != "" {
		b.rep.WarnEitherWay("the file has no invocations, and its field %q is not read as a time; if it is one, write a line "+
			"for each call too, or name the fields of JSON with --map", field)
	}
	if b.opts.Order == "file" {
		b.rep.Warn("the file has no invocations; with --order file, each operation is assumed to start just before " +
			"it completes")
		return
	}
	// This makes the builder call eraseTimes. The erased times must then decide the order, and not the lines.
	b.noClock = true
	b.rep.Order = history.ByTime
	if field == "" {
		b.rep.Warn("the file has no invocations, so it does not show real time; if no operations overlapped, use --order file")
	}
}

// fieldThatMayBeATime returns the name of a field that Jepsen does not define, and that may hold a time, or else "".
func (b *builder) fieldThatMayBeATime() string {
	for i := range b.events.N {
		if ev := b.events.At(i); ev.Kind == EvOK && ev.Own != nil && ev.Own.SaidFields != nil {
			if at := slices.IndexFunc(ev.Own.extra, func(h history.Hint) bool { return MayBeATime(h.Value) }); at >= 0 {
				return ev.Own.extra[at].Name
			}
		}
	}
	return ""
}

// MayBeATime reports whether v has a digit anywhere, as numbers, dates and lists of them do.
func MayBeATime(v history.Value) bool { return strings.ContainsAny(FName(v), "0123456789") }

// eraseTimes puts every operation at time 0, which is how a history says that it has no real time
// (history.View.NoRealTime). Notes get later times, in their order, so that no fault seems to overlap an
// operation.
func (b *builder) eraseTimes() {
	for i := range b.events.N {
		ev := b.events.At(i)
		ev.Time = 0
		if b.clients.get(ev.Process) == nil {
			ev.Time = int64(i) + 1
		}
	}
}
