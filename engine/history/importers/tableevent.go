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
	switch r.m.outcomeOfType(c.text) {
	case "":
		return r.fail(c, "type", "%s is not a known event type; map it with start=, end=, ok=, fail= or info=, or with "+
			"skip= if the row is no event", orNone(c.text))
	case "start":
		err = r.invocation(row, &ev)
	default:
		err = r.completion(row, &ev)
	}
	ev.share()
	r.events.add(ev)
	return err
}

// invocation fills in the event of a row that starts an operation.
func (r *tableReader) invocation(row *tableRow, ev *event) (err error) {
	if ev.f, err = r.operationName(row); err != nil {
		return err
	}
	u := r.ruleOf(row, ev.f)
	ev.f = u.f
	if ev.process, ev.own.key, ev.own.in, err = r.call(row, u); err != nil {
		return err
	}
	r.doubtOmittedCells(row, nil)
	ev.own.noIn = ev.own.in == history.Absent
	if ev.process == history.Absent {
		return r.fail(cell{line: int(row.line)}, "process", "the row names no process")
	}
	if r.m.words["ok"] != nil {
		r.lastCall.set(ev.process, ev.f)
	}
	return nil
}

// completion fills in the event of a row that ends an operation.
func (r *tableReader) completion(row *tableRow, ev *event) error {
	process, err := r.get(row, "process")
	if err != nil {
		return err
	}
	ev.process = process.process()
	f, err := r.name(row)
	if err != nil {
		return err
	}
	if f == "" && r.m.endsByOperation() {
		r.warnOnce("nameless", r.rep.warnEitherWay, "line %d ends an operation without naming it, so the statuses and "+
			"results that are mapped for single operations do not apply to it; join each call with its end by pair=", row.line)
	}
	key, err := r.get(row, "key")
	if err != nil {
		return err
	}
	if r.opts.Async || key.process() != history.Absent {
		ev.own.key = key.v
	}
	u := r.ruleOf(row, f)
	if u.isUnmapped {
		return r.unmappedStatus(row)
	}
	ev.kind = u.outcome
	out, err := r.resultCell(row, u)
	if err != nil {
		return err
	}
	if u.saysNo() && !out.isFinal {
		// What such a status means depends on the operation, which only the call need name.
		ev.say().rule = u
		ev.setOutput(out.v)
	} else {
		r.raiseDoubt(row, u)
		ev.setOutput(r.output(u, out))
	}
	if ev.kind == evOK {
		if err := r.checkStatus(row, u, cmp.Or(f, r.lastCall.get(ev.process)), ev.own.out); err != nil {
			return err
		}
	}
	if r.opts.Async { // a completion is paired with its call by what it repeats of it
		in, err := r.get(row, "in")
		ev.f = u.f
		ev.own.in = r.input(u, in)
		return err
	}
	return nil
}

// endsByOperation reports whether the mapping has statuses, or columns for an outcome or an output, for one operation.
func (m *Mapping) endsByOperation() bool {
	for _, own := range m.ownNames {
		if own["out"] != "" || own["outcome"] != "" {
			return true
		}
	}
	return m.ownWords != nil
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
		if err := separateCalls(r.src.source, &r.events, r.rep); err != nil {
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
		r.takeKeyOfCall(call, ev)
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

// takeKeyOfCall gives a completion the key of its call. It warns if the completion has another, since it may then end
// a different call.
func (r *tableReader) takeKeyOfCall(call, done *event) {
	key, repeated := call.key(), done.key()
	if orNull(key) != history.Null && orNull(repeated) != history.Null && key.Label() != repeated.Label() {
		r.warnOnce("other key", r.rep.warnEitherWay, "line %d has the key %s, but is taken to end the call of its process "+
			"on line %d, which has the key %s; if a process makes several calls at once, join each with its end by pair=",
			done.line, orNone(repeated.Text()), call.line, orNone(key.Text()))
	}
	if key != repeated {
		done.exact().key = key
	}
}

// settleOutput interprets a status that is an answer, an output that is blank, or a cas that echoes its input. That
// takes the call, as a completion need not name its operation.
func (r *tableReader) settleOutput(call, done *event) {
	if said := done.own.saidFields; said != nil && said.rule != nil {
		kind := said.rule.(*rule).kind
		kind.f = call.f
		u := r.ruleFor(kind)
		out := cell{line: int(done.line)}
		if done.own.out != call.own.in { // an echo of the input is no result
			out = out.holding(done.own.out)
		}
		if u.doubt != nil {
			u.doubt(out)
		}
		if u.f != call.f {
			r.warnOnce("missing write", r.rep.warnEitherWay, "the %s that ends on line %d found its key missing, but as its "+
				"call is a row of its own, it may be checked as a success; map its status with refused.%s= or fail.%[3]s= "+
				"instead", call.f, done.line, kind.name)
		}
		done.kind = u.outcome
		done.setOutput(r.output(u, out))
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
