package importers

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
func (s *source) pairsByProcess() bool { return s.format == "violin" || s.format == "chaos" }

// asyncAdvice ends the error message about a process that has two calls in flight.
func (s *source) asyncAdvice() string {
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
	return separateCalls(b.src, b.events, b.rep)
}

// asyncLog is a list of events while its calls are paired. Events are identified by their indexes in the list.
type asyncLog struct {
	*eventList
	src *source
	// call is, for a completion, the index of its call. It is -1 for a call, and for a completion that has none.
	call []int32
	// start is, by event, the index at which the event counts as having happened. That is its own index, except
	// for a call that cannot be told from an earlier one.
	start []int32
	async map[history.Value]bool // by process: it has several calls in flight at some point
	// firstAmbiguousLine is the line of the first completion that fits several calls, or 0.
	firstAmbiguousLine int32
}

// separateCalls rewrites events so that no process has two calls in flight.
func separateCalls(src *source, events *eventList, rep *Report) error {
	l := &asyncLog{
		eventList: events,
		src:       src,
		call:      make([]int32, events.n),
		start:     make([]int32, events.n),
		async:     map[history.Value]bool{},
	}
	first, err := l.pair()
	if err != nil || first == nil {
		return err
	}
	rep.warn("%s has several calls in flight; such calls count as separate processes of one client, without session "+
		"order between them", first.who())
	if l.firstAmbiguousLine > 0 {
		rep.warn("some completions fit several calls in flight, first on line %d; "+
			"all those calls are taken to start with the earliest one, which may hide a violation; "+
			"give each call and its completion an id", l.firstAmbiguousLine)
	}
	*events = l.separated()
	return nil
}

// pair fills in call, start and async. It returns the first call that overlaps another call of its process, or
// nil.
func (l *asyncLog) pair() (first *event, err error) {
	open := map[history.Value][]int32{}
	for i := range l.n {
		ev := l.at(i)
		l.call[i] = -1
		l.start[i] = i
		calls := open[ev.process]
		switch {
		// An event that names no process is left to the builder.
		case ev.process == history.Absent:
		case ev.kind == evInvoke && len(calls) == maxInFlight:
			return nil, l.src.errorOn(ev.line, "%s has more than %d calls in flight; give each its own process",
				ev.who(), maxInFlight)
		case ev.kind == evInvoke:
			open[ev.process] = append(calls, i)
			l.async[ev.process] = l.async[ev.process] || len(calls) > 0
			if first == nil && len(calls) > 0 {
				first = ev
			}
		case len(calls) > 0:
			if l.call[i], err = l.findCall(ev, calls); err != nil {
				return nil, err
			}
			open[ev.process] = slices.DeleteFunc(calls, func(c int32) bool { return c == l.call[i] })
		}
		if err := l.src.interrupted(i); err != nil {
			return nil, err
		}
	}
	return first, nil
}

// findCall returns the call that the completion done belongs to, among the open calls of its process. It narrows
// the candidates by one field after another, skipping a field that no candidate matches. If several remain, they
// must be alike, and the earliest is chosen.
func (l *asyncLog) findCall(done *event, calls []int32) (int32, error) {
	id := done.id()
	key := done.key()
	value := done.callValue()
	// Only these values repeat that of the call. A result may equal the input of another call by chance.
	isRepeated := opname.KindOf(done.f).Stores() || value.Kind() == history.KindArray || isMap(value.Literal())
	for _, fits := range [...]func(call *event) bool{
		func(call *event) bool { return call.f == done.f },
		func(call *event) bool { return id != history.Absent && call.id() == id },
		func(call *event) bool { return key != history.Absent && call.key() == key },
		func(call *event) bool {
			called := call.callValue()
			return isRepeated && value != history.Absent && called != history.Null && fillsInNulls(called, value)
		},
	} {
		if len(calls) == 1 {
			break
		}
		if kept := slices.DeleteFunc(slices.Clone(calls), func(c int32) bool { return !fits(l.at(c)) }); len(kept) > 0 {
			calls = kept
		}
	}
	a := l.at(calls[0])
	for _, c := range calls[1:] {
		if b := l.at(c); a.f != b.f || a.key() != b.key() || a.callValue() != b.callValue() {
			return 0, l.src.errorOn(done.line, "%s completes one of its calls on lines %d and %d, but does not say "+
				"which; repeat the operation and its value, or give both events an id", done.who(), a.line, b.line)
		}
		l.start[c] = min(l.start[c], l.start[calls[0]])
		note(&l.firstAmbiguousLine, done.line)
	}
	return calls[0], nil
}

// callValue returns the input of a call, or the field that a completion has in the same place. That is own.in if
// the format has a separate field for inputs, and otherwise the event's one value.
func (ev *event) callValue() history.Value {
	if ev.own != nil && ev.own.in != history.Absent {
		return ev.own.in
	}
	return ev.value.Value()
}

var stripSeparators = strings.NewReplacer("-", "", "_", "")

// id returns the extra field or hint that names a request, such as id, op-id or msg_id.
func (ev *event) id() history.Value {
	// Without hints, look among the fields that the format does not define.
	fields := ev.seldom().hints
	if fields == nil && ev.own != nil && ev.own.saidFields != nil {
		fields = ev.own.extra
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
func (l *asyncLog) separated() (list eventList) {
	order := algo.Identity(int(l.n))
	namesInFile := map[history.Value]bool{}
	for i := range l.n {
		namesInFile[l.at(i).process] = true
	}
	algo.Sort32StableFunc(order, func(a, b int32) int { return cmp.Compare(l.start[a], l.start[b]) })
	// By client: idle lists its processes without a call in flight, and used counts all its processes. By call:
	// process is the process that the call was given.
	idle := map[history.Value][]history.Value{}
	used := map[history.Value]int{}
	process := map[int32]history.Value{}
	for _, i := range order {
		ev := *l.at(i)
		switch client := ev.process; {
		case !l.async[client]:
		case ev.kind == evInvoke:
			if n := len(idle[client]); n > 0 {
				ev.process = idle[client][n-1]
				idle[client] = idle[client][:n-1]
			} else {
				// The first process keeps the client's name. Later ones are client/2, client/3 and so on,
				// with apostrophes added until the name differs from all processes in the file.
				used[client]++
				name := client.Label() + "/" + strconv.Itoa(used[client])
				for ; used[client] > 1 && namesInFile[ev.process]; name += "'" {
					ev.process = history.String(name)
				}
			}
			// The call takes the time at which it counts as made, and records the client that its process belongs
			// to.
			own := ev.rare()
			process[i] = ev.process
			ev.time = l.at(l.start[i]).time
			own.client = cmp.Or(own.client, client)
		case l.call[i] >= 0:
			ev.process = process[l.call[i]]
			if ev.kind != evInfo { // a process whose call stays pending is never reused
				idle[client] = append(idle[client], ev.process)
			}
		}
		list.add(ev)
	}
	return list
}
