package importers

import "pinyon/engine/history"

// supplyCalls handles a file of transactions that has only completions, which Elle
// accepts. In a file with any invocation, a missing one remains an error.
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
		found = found || ev.kind == evOK && isTxn(ev)
	}
	if !found {
		return
	}
	all := &eventList{}
	for i := range b.events.n {
		ev := b.events.at(i)
		if isTxn(ev) || ev.kind != evInfo && ev.value == "[]" {
			all.add(event{kind: evInvoke, line: ev.line, process: ev.process, f: ev.f, value: ev.value, time: ev.time, hasTime: ev.hasTime})
		}
		all.add(*ev)
	}
	b.events = all
	b.lacksCalls()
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
