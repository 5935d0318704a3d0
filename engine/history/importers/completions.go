package importers

import "pinyon/engine/history"

// supplyCalls handles a file of transactions that has only completions, which Elle
// accepts: each transaction is invoked just before it completes. In a file with any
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
	b.rep.warn("the file has no invocations, so each transaction is assumed to start just before it completes; if they overlapped, ignore the real-time levels")
}
