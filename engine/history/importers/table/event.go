package table

import (
	"cmp"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/history/importers/internal/ingest"
)

// event reads a row that is an event.
func (r *tableReader) event(row *tableRow) error {
	c, err := r.get(row, "type")
	if err != nil {
		return err
	}
	ev := ingest.Event{Line: row.line}
	var op ingest.RawOp
	if ev.Time, ev.HasTime, err = r.time(row, "time"); err != nil {
		return err
	}
	if !ev.HasTime && r.byTime() {
		return r.fail(cell{line: int(row.line)}, "time", "the event has no time")
	}
	if err := r.extras(row, &op); err != nil {
		return err
	}
	if op.Error != "" {
		ev.Say().Err = op.Error
	}
	own := ev.Exact()
	if len(op.Hints) > 0 || op.Node != "" {
		ev.Rare().Hints = op.Hints
	}
	if op.Node != "" {
		own.Node = history.String(op.Node)
	}
	switch r.m.outcomeOfType(c.text) {
	case "":
		return r.fail(c, "type", "%s is not a known event type; map it with start=, end=, ok=, fail= or info=, or with "+
			"skip= if the row is no event", ingest.OrNone(c.text))
	case "start":
		err = r.invocation(row, &ev)
	default:
		err = r.completion(row, &ev)
	}
	ev.Share()
	r.events.Add(ev)
	return err
}

// invocation fills in the event of a row that starts an operation.
func (r *tableReader) invocation(row *tableRow, ev *ingest.Event) (err error) {
	if ev.F, err = r.operationName(row); err != nil {
		return err
	}
	u := r.ruleOf(row, ev.F)
	ev.F = u.f
	if ev.Process, ev.Own.Key, ev.Own.In, err = r.call(row, u); err != nil {
		return err
	}
	r.doubtOmittedCells(row, nil)
	ev.Own.NoIn = ev.Own.In == history.Absent
	if ev.Process == history.Absent {
		return r.fail(cell{line: int(row.line)}, "process", "the row names no process")
	}
	if r.m.words["ok"] != nil {
		r.lastCall.Set(ev.Process, ev.F)
	}
	return nil
}

// completion fills in the event of a row that ends an operation.
func (r *tableReader) completion(row *tableRow, ev *ingest.Event) error {
	process, err := r.get(row, "process")
	if err != nil {
		return err
	}
	ev.Process = process.process()
	f, err := r.name(row)
	if err != nil {
		return err
	}
	if f == "" && r.m.endsByOperation() {
		r.warnOnce("nameless", r.rep.WarnEitherWay, "line %d ends an operation without naming it, so the statuses and "+
			"results that are mapped for single operations do not apply to it; join each call with its end by pair=", row.line)
	}
	key, err := r.get(row, "key")
	if err != nil {
		return err
	}
	if r.opts.Async || key.process() != history.Absent {
		ev.Own.Key = key.v
	}
	u := r.ruleOf(row, f)
	if u.isUnmapped {
		return r.unmappedStatus(row)
	}
	ev.Kind = u.outcome
	out, err := r.resultCell(row, u)
	if err != nil {
		return err
	}
	if u.saysNo() && !out.isFinal {
		// What such a status means depends on the operation, which only the call need name.
		ev.Say().Rule = u
		ev.SetOutput(out.v)
	} else {
		r.raiseDoubt(row, u)
		ev.SetOutput(r.output(u, out))
	}
	if ev.Kind == ingest.EvOK {
		if err := r.checkStatus(row, u, cmp.Or(f, r.lastCall.Get(ev.Process)), ev.Own.Out); err != nil {
			return err
		}
	}
	if r.opts.Async { // a completion is paired with its call by what it repeats of it
		in, err := r.get(row, "in")
		ev.F = u.f
		ev.Own.In = r.input(u, in)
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
		order, _ := orderByTime(int(r.events.N), func(i int32) int64 { return r.events.At(i).Time })
		if !r.opts.Async {
			r.takeTurns(order)
		}
		if !slices.IsSorted(order) {
			sorted := ingest.EventList{}
			for _, i := range order {
				sorted.Add(*r.events.At(i))
			}
			r.events = sorted
		}
	}
	if r.opts.Async {
		if err := ingest.SeparateCalls(r.src.Source, &r.events, r.rep); err != nil {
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
	var states ingest.PerProcess[state]
	for i := range r.events.N {
		ev := r.events.At(i)
		s, opens := states.Get(ev.Process), ev.Kind == ingest.EvInvoke
		if !s.seen {
			s.latest = ev.Time
		}
		if opens == s.open || ev.Time < s.latest-r.clockError {
			return false
		}
		states.Set(ev.Process, state{true, opens, max(s.latest, ev.Time)})
	}
	return true
}

// mostTies is how far a call or return is looked for among the events of one time.
const mostTies = 1 << 12

// takeTurns lets each process call and return in turn, where events of one time
// stand in another order.
func (r *tableReader) takeTurns(order []int32) {
	var open ingest.PerProcess[bool]
	for i := range order {
		ev := r.events.At(order[i])
		if opens := ev.Kind == ingest.EvInvoke; opens == open.Get(ev.Process) {
			for j := i + 1; j < len(order) && j < i+mostTies; j++ {
				other := r.events.At(order[j])
				if other.Time != ev.Time {
					break
				}
				if other.Process == ev.Process && (other.Kind == ingest.EvInvoke) != opens {
					late := order[j]
					copy(order[i+1:j+1], order[i:j])
					order[i], ev = late, other
					break
				}
			}
		}
		open.Set(ev.Process, ev.Kind == ingest.EvInvoke)
	}
}

// pairEvents gives completions the key of their call, which they need not repeat,
// and refuses times that were rounded away.
func (r *tableReader) pairEvents() error {
	var calls ingest.PerProcess[int32]
	answered, still := 0, 0
	for i := range r.events.N {
		ev := r.events.At(i)
		if ev.Kind == ingest.EvInvoke {
			calls.Set(ev.Process, i+1)
			continue
		}
		at := calls.Get(ev.Process)
		if at == 0 {
			continue
		}
		call := r.events.At(at - 1)
		r.takeKeyOfCall(call, ev)
		r.settleOutput(call, ev)
		if ev.Kind != ingest.EvInfo {
			if answered++; ev.Time == call.Time {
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
func (r *tableReader) takeKeyOfCall(call, done *ingest.Event) {
	key, repeated := call.Key(), done.Key()
	if ingest.OrNull(key) != history.Null && ingest.OrNull(repeated) != history.Null &&
		key.Label() != repeated.Label() {
		r.warnOnce("other key", r.rep.WarnEitherWay, "line %d has the key %s, but is taken to end the call of its process "+
			"on line %d, which has the key %s; if a process makes several calls at once, join each with its end by pair=",
			done.Line, ingest.OrNone(repeated.Text()), call.Line, ingest.OrNone(key.Text()))
	}
	if key != repeated {
		done.Exact().Key = key
	}
}

// settleOutput interprets a status that is an answer, an output that is blank, or a cas that echoes its input. That
// takes the call, as a completion need not name its operation.
func (r *tableReader) settleOutput(call, done *ingest.Event) {
	if said := done.Own.SaidFields; said != nil && said.Rule != nil {
		kind := said.Rule.(*rule).kind
		kind.f = call.F
		u := r.ruleFor(kind)
		out := cell{line: int(done.Line)}
		if done.Own.Out != call.Own.In { // an echo of the input is no result
			out = out.holding(done.Own.Out)
		}
		if u.doubt != nil {
			u.doubt(out)
		}
		if u.f != call.F {
			r.warnOnce("missing write", r.rep.WarnEitherWay, "the %s that ends on line %d found its key missing, but as its "+
				"call is a row of its own, it may be checked as a success; map its status with refused.%s= or fail.%[3]s= "+
				"instead", call.F, done.Line, kind.name)
		}
		done.Kind = u.outcome
		done.SetOutput(r.output(u, out))
		return
	}
	out := done.Own.Out
	echo := r.m.oneColumn() && out != history.Absent && out == call.Own.In
	switch operation := r.operationNamed(call.F); {
	case echo && (operation.Kind.IsConditional() || operation.SucceedsByEcho()):
		if done.Kind == ingest.EvOK {
			r.doubtEcho(out, done.Line)
		}
		done.Exact().Out = history.True
	case operation.Kind.ReturnsNoValue() && out == history.String(""):
		done.SetOutput(history.Absent)
	}
}
