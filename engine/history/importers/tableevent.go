package importers

import (
	"cmp"
	"slices"

	"pinyon/engine/history"
)

// event reads a row that is an event.
func (r *tableReader) event(row *tableRow) error {
	c, err := r.get(row, "type")
	if err != nil {
		return err
	}
	ev := event{line: row.line}
	var op rawOp
	if ev.time, ev.hasTime, err = r.time(row, "time"); err != nil {
		return err
	}
	if !ev.hasTime && r.byTime() {
		return r.fail(cell{line: int(row.line)}, "time", "the event has no time")
	}
	if err := r.extras(row, &op); err != nil {
		return err
	}
	if op.Error != "" {
		ev.say().err = op.Error
	}
	own := ev.exact()
	if len(op.Hints) > 0 || op.Node != "" {
		ev.rare().hints = op.Hints
	}
	if op.Node != "" {
		own.node = history.String(op.Node)
	}
	what := r.m.outcomeWord(c.text, "start", "end")
	if what == "start" {
		ev.process, own.key, own.in, ev.f, err = r.common(row)
		own.noIn = own.in == history.Absent
		ev.share()
		if ev.process == history.Absent && err == nil {
			err = r.fail(cell{line: int(row.line)}, "process", "the row names no process")
		}
		if r.m.words["ok"] != nil {
			r.lastCall.set(ev.process, ev.f)
		}
		r.events.add(ev)
		return err
	}
	if ev.kind, err = r.completion(row, c, what); err != nil {
		return err
	}
	process, err := r.get(row, "process")
	if err != nil {
		return err
	}
	ev.process = process.process()
	f, err := r.name(row)
	if err != nil {
		return err
	}
	out, err := r.result(row, f)
	if err != nil {
		return err
	}
	own.out = r.output(f, out)
	if ev.kind == evOK {
		if err := r.checkStatus(row, cmp.Or(f, r.lastCall.get(ev.process)), own.out); err != nil {
			return err
		}
	}
	if status := cmp.Or(r.answerStatus(row), r.notFoundError(row, f)); status != "" {
		ev.say().status = status // what it means depends on the operation, which only the call need name
	}
	own.noOut = own.out == history.Absent
	if r.opts.Async {
		err = r.namesCall(row, &ev, f)
	}
	ev.share()
	r.events.add(ev)
	return err
}

// namesCall keeps what a completion repeats of its call, by which the two are paired.
func (r *tableReader) namesCall(row *tableRow, ev *event, f string) error {
	key, err := r.get(row, "key")
	if err != nil {
		return err
	}
	in, err := r.get(row, "in")
	ev.f, ev.own.key, ev.own.in = f, key.v, r.input(f, in)
	return err
}

// completion is the outcome of a row that ends an operation: its type's, or
// that of the column for it. what is the type's word.
func (r *tableReader) completion(row *tableRow, c cell, what string) (kind, error) {
	// Beside a column of outcomes, a type such as "done" says only that the call ended, unless the mapping says more.
	if what == "ok" && r.m.columns["outcome"] != nil && r.m.words["ok"] == nil {
		what = "end"
	}
	switch what {
	case "":
		return 0, r.fail(c, "type", "%s is not a known event type; map it with start=, end=, ok=, fail= or info=, or with skip= if the row is no event", orNone(c.text))
	case "end":
		k, _, err := r.outcome(row)
		return k, err
	}
	return kinds[what], nil
}

// byTime reports whether the times of the events order them.
func (r *tableReader) byTime() bool {
	return r.m.columns["time"] != nil && r.rep.Order == history.ByTime
}

// orderEvents puts the events into the order of their times, whatever the order
// of the rows. Those of one time touch, unless told otherwise (--ties); only the
// calls and returns of one process keep their turns.
func (r *tableReader) orderEvents() error {
	if r.byTime() && (r.clockError == 0 || !r.rowsInTurn()) {
		order, _ := orderByTime(int(r.events.n), func(i int32) int64 { return r.events.at(i).time })
		if !r.opts.Async {
			r.takeTurns(order)
		}
		if !slices.IsSorted(order) {
			sorted := eventList{}
			for _, i := range order {
				sorted.add(*r.events.at(i))
			}
			r.events = sorted
		}
	}
	if r.opts.Async {
		if err := separateCalls(r.src, &r.events, r.rep); err != nil {
			return err
		}
	}
	return r.pairEvents()
}

// rowsInTurn reports whether each process calls and returns in turn down the rows,
// with a clock that steps back by at most the clock error. Sorting such rows by
// time could pair the wrong ones.
func (r *tableReader) rowsInTurn() bool {
	type state struct {
		seen, open bool
		latest     int64
	}
	var states perProcess[state]
	for i := range r.events.n {
		ev := r.events.at(i)
		s, opens := states.get(ev.process), ev.kind == evInvoke
		if !s.seen {
			s.latest = ev.time
		}
		if opens == s.open || ev.time < s.latest-r.clockError {
			return false
		}
		states.set(ev.process, state{true, opens, max(s.latest, ev.time)})
	}
	return true
}

// mostTies is how far a call or return is looked for among the events of one time.
const mostTies = 1 << 12

// takeTurns lets each process call and return in turn, where events of one time
// stand in another order.
func (r *tableReader) takeTurns(order []int32) {
	var open perProcess[bool]
	for i := range order {
		ev := r.events.at(order[i])
		if opens := ev.kind == evInvoke; opens == open.get(ev.process) {
			for j := i + 1; j < len(order) && j < i+mostTies; j++ {
				other := r.events.at(order[j])
				if other.time != ev.time {
					break
				}
				if other.process == ev.process && (other.kind == evInvoke) != opens {
					late := order[j]
					copy(order[i+1:j+1], order[i:j])
					order[i], ev = late, other
					break
				}
			}
		}
		open.set(ev.process, ev.kind == evInvoke)
	}
}

// pairEvents gives completions the key of their call, which they need not repeat,
// and refuses times that were rounded away.
func (r *tableReader) pairEvents() error {
	var calls perProcess[int32]
	answered, still := 0, 0
	for i := range r.events.n {
		ev := r.events.at(i)
		if ev.kind == evInvoke {
			calls.set(ev.process, i+1)
			continue
		}
		at := calls.get(ev.process)
		if at == 0 {
			continue
		}
		call := r.events.at(at - 1)
		if key := call.key(); key != history.Absent {
			ev.exact().key = key
		}
		r.settleOutput(call, ev)
		if ev.kind != evInfo {
			if answered++; ev.time == call.time {
				still++
			}
		}
	}
	if !r.byTime() {
		return nil
	}
	return r.checkStill(answered, still)
}

// settleOutput interprets a status that is an answer, an output that is blank, or a cas that echoes its input. That
// takes the call, as a completion need not name its operation.
func (r *tableReader) settleOutput(call, done *event) {
	if said := done.own.saidFields; said != nil && said.status != "" {
		own := done.exact()
		if own.out == call.own.in {
			own.out = history.Absent // an echo of the input is no result
		}
		done.kind, own.out = r.applyStatus(call.f, said.status, done.line, done.kind, own.out)
		own.noOut = own.out == history.Absent
		return
	}
	out := done.own.out
	echo := r.m.oneColumn() && out != history.Absent && out == call.own.in
	switch operation := r.operationNamed(call.f); {
	case echo && (operation.kind.IsConditional() || operation.succeedsByEcho()):
		if done.kind == evOK {
			r.doubtEcho(out, done.line)
		}
		done.exact().out = history.True
	case operation.kind.ReturnsNoValue() && out == history.String(""):
		done.setOutput(history.Absent)
	}
}
