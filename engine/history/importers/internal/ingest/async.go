package ingest

// This file pairs calls with completions for asynchronous clients (Options.Async), where one process has several
// calls in flight. It rewrites the list of events before the builder sees it, so that each concurrent call has a
// process of its own, as history.SplitAsync does for whole operations.
//
// A completion is matched with its call by the fields that it repeats: the name of the operation, a request id,
// the key and the value. Calls that are alike, such as two reads of one key, cannot be told apart. All of them
// count as called when the first was, so that no pairing is ruled out.

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/opname"
)

// maxInFlight bounds the calls of one process among which a completion is looked for.
const maxInFlight = 1 << 10

// pairsByProcess reports whether the completions of the format repeat nothing of their calls, so that only the
// process can link the two. violin and chaos are the log formats of two testing tools with those names.
func (s *Source) pairsByProcess() bool { return s.Format == "violin" || s.Format == "chaos" }

// asyncAdvice ends the error message about a process that has two calls in flight.
func (s *Source) asyncAdvice() string {
	if s.pairsByProcess() {
		return "the answers of this format do not name their calls, so even with --async each concurrent call needs " +
			"its own process"
	}
	return "if the client is asynchronous, use --async; calls that overlap then have no session order"
}

// pairAsync separates the concurrent calls of each process, if Options.Async is set. That needs all events of the
// file at once, so it returns errNeedsWhole if the builder has only a batch of them.
func (b *builder) pairAsync() error {
	switch {
	case !b.opts.Async || b.src.pairsByProcess():
		return nil
	case b.partial:
		return errNeedsWhole
	}
	return SeparateCalls(b.src, b.events, b.rep)
}

// asyncLog is a list of events while its calls are paired. Events are identified by their indexes in the list.
type asyncLog struct {
	*EventList
	src *Source
	// call is, for a completion, the index of its call. It is -1 for a call, and for a completion that has none.
	call []int32
	// start is, by event, the index at which the event counts as having happened. That is its own index, except
	// for a call that cannot be told from an earlier one.
	start []int32
	async map[history.Value]bool // by process: it has several calls in flight at some point
	// firstAmbiguousLine is the line of the first completion that fits several calls, or 0.
	firstAmbiguousLine int32
}

// SeparateCalls rewrites events so that no process has two calls in flight.
func SeparateCalls(src *Source, events *EventList, rep *Report) error {
	l := &asyncLog{
		EventList: events,
		src:       src,
		call:      make([]int32, events.N),
		start:     make([]int32, events.N),
		async:     map[history.Value]bool{},
	}
	first, err := l.pair()
	if err != nil || first == nil {
		return err
	}
	rep.Warn("%s has several calls in flight; such calls count as separate processes of one client, without session "+
		"order between them", first.Who())
	if l.firstAmbiguousLine > 0 {
		rep.Warn("some completions fit several calls in flight, first on line %d; "+
			"all those calls are taken to start with the earliest one, which may hide a violation; "+
			"give each call and its completion an id", l.firstAmbiguousLine)
	}
	*events = l.separated()
	return nil
}

// pair fills in call, start and async. It returns the first call that overlaps another call of its process, or
// nil.
func (l *asyncLog) pair() (first *Event, err error) {
	open := map[history.Value][]int32{}
	for i := range l.N {
		ev := l.At(i)
		l.call[i] = -1
		l.start[i] = i
		calls := open[ev.Process]
		switch {
		// An event that names no process is left to the builder.
		case ev.Process == history.Absent:
		case ev.Kind == EvInvoke && len(calls) == maxInFlight:
			return nil, l.src.ErrorOn(ev.Line, "%s has more than %d calls in flight; give each its own process",
				ev.Who(), maxInFlight)
		case ev.Kind == EvInvoke:
			open[ev.Process] = append(calls, i)
			l.async[ev.Process] = l.async[ev.Process] || len(calls) > 0
			if first == nil && len(calls) > 0 {
				first = ev
			}
		case len(calls) > 0:
			if l.call[i], err = l.findCall(ev, calls); err != nil {
				return nil, err
			}
			open[ev.Process] = slices.DeleteFunc(calls, func(c int32) bool { return c == l.call[i] })
		}
		if err := l.src.Interrupted(i); err != nil {
			return nil, err
		}
	}
	return first, nil
}

// findCall returns the call that the completion done belongs to, among the open calls of its process. It narrows
// the candidates by one field after another, skipping a field that no candidate matches. If several remain, they
// must be alike, and the earliest is chosen.
func (l *asyncLog) findCall(done *Event, calls []int32) (int32, error) {
	id := done.id()
	key := done.Key()
	value := done.callValue()
	// Only these values repeat that of the call. A result may equal the input of another call by chance.
	isRepeated := opname.KindOf(done.F).Stores() || value.Kind() == history.KindArray || isMap(value.Literal())
	for _, fits := range [...]func(call *Event) bool{
		func(call *Event) bool { return call.F == done.F },
		func(call *Event) bool { return id != history.Absent && call.id() == id },
		func(call *Event) bool { return key != history.Absent && call.Key() == key },
		func(call *Event) bool {
			called := call.callValue()
			return isRepeated && value != history.Absent && called != history.Null && fillsInNulls(called, value)
		},
	} {
		if len(calls) == 1 {
			break
		}
		if kept := slices.DeleteFunc(slices.Clone(calls), func(c int32) bool { return !fits(l.At(c)) }); len(kept) > 0 {
			calls = kept
		}
	}
	a := l.At(calls[0])
	for _, c := range calls[1:] {
		if b := l.At(c); a.F != b.F || a.Key() != b.Key() || a.callValue() != b.callValue() {
			return 0, l.src.ErrorOn(done.Line, "%s completes one of its calls on lines %d and %d, but does not say "+
				"which; repeat the operation and its value, or give both events an id", done.Who(), a.Line, b.Line)
		}
		l.start[c] = min(l.start[c], l.start[calls[0]])
		NoteLine(&l.firstAmbiguousLine, done.Line)
	}
	return calls[0], nil
}

// callValue returns the input of a call, or the field that a completion has in the same place. That is own.in if
// the format has a separate field for inputs, and otherwise the event's one value.
func (ev *Event) callValue() history.Value {
	if ev.Own != nil && ev.Own.In != history.Absent {
		return ev.Own.In
	}
	return ev.Value.Value()
}

var stripSeparators = strings.NewReplacer("-", "", "_", "")

// id returns the extra field or hint that names a request, such as id, op-id or msg_id.
func (ev *Event) id() history.Value {
	// Without hints, look among the fields that the format does not define.
	fields := ev.Seldom().Hints
	if fields == nil && ev.Own != nil && ev.Own.SaidFields != nil {
		fields = ev.Own.extra
	}
	for _, h := range fields {
		switch strings.ToLower(stripSeparators.Replace(h.Name)) {
		case "id", "opid", "callid", "requestid", "reqid", "msgid", "correlationid":
			return h.Value
		}
	}
	return history.Absent
}

// fillsInNulls reports whether the value done equals the value call, except that it may have results where call
// has nulls. For example, ["r", 1, 5] fills in ["r", 1, null].
func fillsInNulls(call, done history.Value) bool {
	if call == done || call == history.Null {
		return true
	}
	a, _ := call.Elems()
	b, _ := done.Elems()
	return len(a) > 0 && slices.EqualFunc(a, b, fillsInNulls)
}

// separated returns the events in the order of start, with each concurrent call and its completion moved to a
// process that has no other call in flight.
func (l *asyncLog) separated() (list EventList) {
	order := algo.Identity(int(l.N))
	namesInFile := map[history.Value]bool{}
	for i := range l.N {
		namesInFile[l.At(i).Process] = true
	}
	algo.Sort32StableFunc(order, func(a, b int32) int { return cmp.Compare(l.start[a], l.start[b]) })
	// By client: idle lists its processes without a call in flight, and used counts all its processes. By call:
	// process is the process that the call was given.
	idle := map[history.Value][]history.Value{}
	used := map[history.Value]int{}
	process := map[int32]history.Value{}
	for _, i := range order {
		ev := *l.At(i)
		switch client := ev.Process; {
		case !l.async[client]:
		case ev.Kind == EvInvoke:
			if n := len(idle[client]); n > 0 {
				ev.Process = idle[client][n-1]
				idle[client] = idle[client][:n-1]
			} else {
				// The first process keeps the client's name. Later ones are client/2, client/3 and so on,
				// with apostrophes added until the name differs from all processes in the file.
				used[client]++
				name := client.Label() + "/" + strconv.Itoa(used[client])
				for ; used[client] > 1 && namesInFile[ev.Process]; name += "'" {
					ev.Process = history.String(name)
				}
			}
			// The call takes the time at which it counts as made, and records the client that its process belongs
			// to.
			own := ev.Rare()
			process[i] = ev.Process
			ev.Time = l.At(l.start[i]).Time
			own.Client = cmp.Or(own.Client, client)
		case l.call[i] >= 0:
			ev.Process = process[l.call[i]]
			if ev.Kind != EvInfo { // a process whose call stays pending is never reused
				idle[client] = append(idle[client], ev.Process)
			}
		}
		list.Add(ev)
	}
	return list
}
