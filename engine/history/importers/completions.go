package importers

import (
	"cmp"
	"strings"

	"pinyon/engine/history"
)

// supplyCalls handles a file that has only completions: of transactions, which Elle
// accepts, or of registers, as checkers of causal consistency do. In a file with any
// invocation, a missing one remains an error.
func (b *builder) supplyCalls() {
	isTxn := func(ev *event) bool {
		client := ev.kind != evInfo || ev.f == "txn" || ev.process == history.Absent || ev.process.Kind() == history.KindInt
		return client && (ev.f == "txn" || steps(ev.value))
	}
	found := false
	for i := range b.events.n {
		ev := b.events.at(i)
		if ev.kind == evInvoke {
			return
		}
		_, updates := b.onRegister(ev)
		found = found || ev.kind == evOK && (isTxn(ev) || updates)
	}
	if !found {
		return
	}
	all := &eventList{}
	for i := range b.events.n {
		ev := b.events.at(i)
		if reads, updates := b.onRegister(ev); reads || updates || isTxn(ev) || ev.kind != evInfo && ev.value == "[]" {
			all.add(callOf(ev, reads && !isTxn(ev)))
		}
		all.add(*ev)
	}
	b.events = all
	b.lacksCalls()
}

// onRegister reports whether an event is a client's read or update of a register.
func (b *builder) onRegister(ev *event) (reads, updates bool) {
	if strings.Contains(strings.ToLower(ev.process.Label()), "nemesis") {
		return false, false
	}
	f := opName(ev.f)
	f = cmp.Or(b.src.ops[f], f)
	return f == "read" || f == "r" || f == "get", f == "write" || f == "w" || f == "put" || history.IsCas(f)
}

// callOf returns the call that a completion implies. It has the same value, which for
// a read is only the result; so a read is renamed to what the rules take for one.
func callOf(done *event, read bool) event {
	if read && !isGetter(done.f) {
		done.f = "read"
	}
	call := event{kind: evInvoke, line: done.line, process: done.process, f: done.f, value: done.value, time: done.time, hasTime: done.hasTime}
	if key := done.key(); key != history.Absent || read {
		own := call.exact()
		own.key, own.noIn = key, read
	}
	return call
}

// lacksCalls says what real time is in a file whose calls were supplied. Nothing shows
// which operations overlapped, so it has none, unless the user vouches for the order
// of the lines.
func (b *builder) lacksCalls() {
	if b.opts.Order == "file" {
		b.rep.warn("the file has no invocations; with --order file, each operation is assumed to start just before it completes")
		return
	}
	b.noClock, b.rep.Order = true, history.ByTime
	b.rep.warn("the file has no invocations, so it does not show real time; if no operations overlapped, use --order file")
}

// stopClock puts every operation at time 0; see history.View.NoRealTime. Notes come
// later, in their order, so that no fault seems to overlap an operation.
func (b *builder) stopClock() {
	for i := range b.events.n {
		ev := b.events.at(i)
		if ev.time = 0; b.clients.get(ev.process) == nil {
			ev.time = int64(i) + 1
		}
	}
}
