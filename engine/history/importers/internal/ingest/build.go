package ingest

import (
	"cmp"
	"maps"
	"math"
	"strconv"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// builder pairs events into operations, in the order of the lines:
//
//  1. An invocation opens an operation of its process; a second one while it
//     is open is an error.
//  2. The next completion of that process closes it; one without an open
//     operation is an error.
//  3. After an Info the process is retired: what it does later belongs to a
//     process with a new name (p#2), because nothing orders it after the
//     operation that got no answer. It stays the same client, see
//     history.About.Clients. Strict refuses it instead.
//  4. What is still open at the end stays Info.
//  5. An :info line of a process that never invokes is a note; an :ok or
//     :fail line of one is a completion without invocation.
type builder struct {
	src    *Source
	opts   *Options
	rep    *Report
	events *EventList // the batch; after checkTimes each has a time: recorded, or its position if a client's is missing
	decisions
	evidence

	noClock bool             // the file shows no real time; see decideRealTime
	partial bool             // the batch is not the whole file; see BuildStream
	base    int32            // the position of its first event in the file
	carried map[int32]*Event // open calls of earlier batches, by position

	h          *history.Raw
	clients    clients
	bystanders map[history.Value]bool // processes that invoke nothing
	known      []history.Value        // processes, where there are no events
	names      map[history.Value]bool // of processes, those in the file included; nil until a new one is needed
}

// evidence is what the events so far say about how to read the file.
type evidence struct {
	lastIndex, lastTime      int64
	anyTime, timeMissing     bool // some event has a time; some client's has none
	shapes                   keyTally
	keyField                 bool          // some event has a field for its key
	saidKeyed                history.Value // :pinyon/keyed
	anyVersion, notVersioned bool          // for and against [version value]
	identity                 string        // the warning about an object's identity
	ignoredZeroHint          bool          // some :info or :fail event has the placeholder ":hint 0"
	monotonicEvidence        monotonicEvidence
}

// clients are the processes that invoke something, in the order of their first
// invocation.
type clients struct {
	number PerProcess[int32] // their places in list, and 1
	list   []client
}

// get returns what is known of a process, nil where it is no client.
func (c *clients) get(process history.Value) *client {
	n := c.number.Get(process)
	if n == 0 {
		return nil
	}
	return &c.list[n-1]
}

// add makes a client of a process.
func (c *clients) add(process history.Value) {
	c.list = algo.AppendDoubling(c.list, client{open: -1, process: -1})
	c.number.Set(process, int32(len(c.list)))
}

// client is what is known of one process while events are paired.
type client struct {
	open    int32 // its operation in flight, -1: none
	call    int32 // the position of the event that invoked it
	process int32 // its current number in the history
	retired int32 // the line of its Info, 0: none
	lives   int32 // names used: p, p#2, ...
}

// Build makes a history of the events of a file.
func Build(src *Source, events *EventList, o *Options, rep *Report) (*history.Raw, error) {
	return NewBuilder(src, events, o, rep).Finish()
}

// NewBuilder returns a builder of the events, for a reader that must call more than Build does.
func NewBuilder(src *Source, events *EventList, o *Options, rep *Report) *builder {
	return &builder{src: src, opts: o, rep: rep, events: events, evidence: evidence{lastIndex: math.MinInt64},
		carried: map[int32]*Event{}, bystanders: map[history.Value]bool{}}
}

// batch adds the current events to the history.
func (b *builder) batch() error {
	before := b.decisions
	if err := b.demoteNemeses(); err != nil {
		return err
	}
	b.src.renameEvents(b.events)
	for _, pass := range [...]func() error{b.pairAsync, b.findClients, b.checkIndexes, b.checkTimes, b.decideKeyed} {
		if err := pass(); err != nil {
			return err
		}
	}
	b.decideMonotonic()
	if b.base > 0 && b.decisions != before {
		return errNeedsWhole
	}
	for i := range b.events.N {
		if err := b.src.Interrupted(i); err != nil {
			return err
		}
		if err := b.add(i); err != nil {
			return err
		}
	}
	return nil
}

// Finish adds the last batch and reports the decisions.
func (b *builder) Finish() (*history.Raw, error) {
	if err := b.batch(); err != nil {
		return nil, err
	}
	b.src.Ops = nil // applied
	b.rep.Timed, b.rep.Keyed = b.timed, b.keyed
	if b.anyTime && !b.timed {
		b.rep.Warn("some events have no time, so all events are timed by their position in the file")
	}
	if b.identity != "" {
		b.rep.Warn("%s", b.identity)
	}
	if b.versioned {
		b.rep.Warn("values are [version value], as in Jepsen's test of etcd: the versions are hints for the oracle key-version")
	}
	if b.monotonic {
		b.reportMonotonic()
	}
	if b.ignoredZeroHint {
		b.rep.Warn(":hint 0 was ignored on :info and :fail lines, where it means that the store returned no hint")
	}
	b.rep.warnRenamed()
	return b.h, nil
}

// findClients tells clients from bystanders, and makes room for what they do.
func (b *builder) findClients() error {
	calls, notes := 0, 0
	for i := range b.events.N {
		ev := b.events.At(i)
		if ev.Kind != EvInvoke {
			continue
		}
		if calls++; b.clients.get(ev.Process) == nil {
			if err := b.checkNewProcess(ev.Process); err != nil {
				return err
			}
			b.clients.add(ev.Process)
		}
	}
	for i := range b.events.N {
		ev := b.events.At(i)
		if ev.Kind != EvInfo || b.clients.get(ev.Process) != nil {
			continue
		}
		if notes++; !b.bystanders[ev.Process] {
			if err := b.checkNewProcess(ev.Process); err != nil {
				return err
			}
			b.bystanders[ev.Process] = true
		}
	}
	if b.h == nil {
		b.h = history.NewRaw(b.estimateOperations(calls))
		b.h.Origins, b.h.Notes = make([]history.Origin, 0, b.estimateOperations(calls)), make([]history.Note, 0, b.estimateOperations(notes))
	}
	return nil
}

// checkIndexes refuses an :index that stands twice.
func (b *builder) checkIndexes() error {
	grows, last := true, b.lastIndex
	for i := range b.events.N {
		if ev := b.events.At(i); ev.hasIndex {
			grows, last, b.indexed = grows && ev.index > last, ev.index, true
		}
	}
	if b.indexed && b.h.Indexes == nil && cap(b.h.Origins) > 0 {
		b.h.Indexes = make([]int64, 0, cap(b.h.Origins))
	}
	if b.lastIndex = last; grows {
		return nil // the usual, and it needs no table
	}
	if b.partial {
		return errNeedsWhole
	}
	seen := map[int64]int32{}
	for i := range b.events.N {
		ev := b.events.At(i)
		if !ev.hasIndex {
			continue
		}
		if line, twice := seen[ev.index]; twice {
			return b.src.ErrorOn(ev.Line, "%s: duplicate :index %d on lines %d and %d", ev.Who(), ev.index, line, ev.Line)
		}
		seen[ev.index] = ev.Line
	}
	return nil
}

// checkTimes counts how often the times run backwards, and decides whether
// they can serve. Where one client event has no time, none is used: a mixture
// of nanoseconds and positions would mean nothing.
func (b *builder) checkTimes() error {
	if b.noClock {
		b.eraseTimes()
		return nil
	}
	if !b.anyTime {
		b.lastTime = b.earliestNoteTime()
	}
	for i := range b.events.N {
		ev := b.events.At(i)
		switch {
		case ev.HasTime:
			if b.anyTime && ev.Time < b.lastTime {
				if b.rep.Inversions++; b.rep.Inversions == 1 {
					b.rep.FirstInversion = ev.Line
				}
			}
			b.lastTime, b.anyTime = ev.Time, true
		case b.clients.get(ev.Process) != nil && b.rep.Order == history.ByTime:
			return b.src.ErrorOn(ev.Line, "ordered by time, but this event of %s has no :time", ev.Who())
		case b.clients.get(ev.Process) != nil:
			b.timeMissing = true
		}
		ev.Time = b.lastTime // a note without a time happened when the event above it did
	}
	if b.timed = b.anyTime && !b.timeMissing; b.timed {
		return nil
	}
	for i := range b.events.N {
		b.events.At(i).Time = int64(b.base + i)
	}
	return nil
}

// earliestNoteTime is the time of notes that precede every timed event: 0, or the
// first time of the file if that is a Unix time.
func (b *builder) earliestNoteTime() int64 {
	for i := range b.events.N {
		if ev := b.events.At(i); ev.HasTime && ev.Time > history.MaxTime {
			return ev.Time
		} else if ev.HasTime {
			break
		}
	}
	return 0
}

// index returns what reports call event i: its :index, or its position.
func (b *builder) index(i int32) int64 {
	if ev := b.events.At(i); ev.hasIndex {
		return ev.index
	}
	return int64(b.base + i)
}

func (b *builder) add(i int32) error {
	ev := b.events.At(i)
	c := b.clients.get(ev.Process)
	switch {
	case c == nil && ev.Kind == EvInfo, c != nil && c.open < 0 && ev.Kind == EvInfo && ev.Process == history.Absent:
		b.note(i)
		return nil
	// Some tests log their faults under the number of a client.
	case ev.Kind == EvInfo && c.open < 0 && b.opts.IsIgnored != nil && b.opts.IsIgnored(ev.F):
		b.rep.IgnoredEvents = algo.AppendNew(b.rep.IgnoredEvents, strings.Clone(ev.F))
		b.note(i)
		return nil
	case c == nil || ev.Kind != EvInvoke && c.open < 0:
		return b.src.ErrorOn(ev.Line, "%s completes %s (%s) without having invoked it", ev.Who(), orOp(ev.F), ev.Kind)
	case ev.Seldom().Malformed != nil:
		return ev.Seldom().Malformed
	case ev.Kind == EvInvoke:
		return b.invoke(i, c)
	}
	return b.complete(i, c)
}

func (b *builder) note(i int32) {
	ev := b.events.At(i)
	note := history.Note{Name: strings.Clone(ev.F), From: ev.Time, To: ev.Time, Detail: ev.Value.Value(), Line: int(ev.Line)}
	if to := ev.Seldom().to; to != history.Absent {
		note.To = history.Never
		if n, ok := to.Int64(); ok {
			note.To = n
		}
	}
	b.h.Notes = append(b.h.Notes, note.WithoutSecrets())
}

func (b *builder) invoke(i int32, c *client) error {
	ev := b.events.At(i)
	if c.open >= 0 {
		first := b.takeCall(c)
		return b.src.ErrorOn(ev.Line, "%s invokes %s while its %s of line %d is still in flight; %s", ev.Who(), orOp(ev.F), orOp(first.F), first.Line, b.src.asyncAdvice())
	}
	if err := b.name(ev, c); err != nil {
		return err
	}
	if client := ev.Seldom().Client; client != history.Absent {
		if err := b.h.SetClient(int(c.process), client); err != nil {
			return b.src.ErrorOn(ev.Line, "%v", err)
		}
	}
	op := RawOp{Process: int(c.process), F: ev.F, Invoke: ev.Time, Return: history.Never, Outcome: history.Info}
	if op.F == "" {
		if !MicroOps(ev.Value) && ev.Value != "[]" {
			return b.src.ErrorOn(ev.Line, "%s: an invocation without :f", ev.Who())
		}
		op.F = "txn" // Elle's files leave it out
	}
	value, err := b.unwrap(i, &op)
	if err != nil {
		return err
	}
	b.takeID(ev)
	b.keepFieldsOfRead(&op, value)
	b.extras(&op, ev)
	c.open, c.call = int32(b.h.Len()), b.base+i
	b.h.Add(&op)
	b.h.SetIn(int(c.open), ev.Own.input(b.src.inputOf(op.F, value)))
	b.h.Origins = append(b.h.Origins, history.Origin{Line: ev.Line, Seq: c.call, DoneSeq: -1})
	if b.indexed {
		b.h.Indexes = append(b.h.Indexes, b.index(i))
	}
	if b.monotonic {
		return b.monotonicCall(int(c.open), ev)
	}
	return nil
}

// takeID keeps the ids of a file that gives any; an operation without one has
// its position.
func (b *builder) takeID(ev *Event) {
	id := ev.Seldom().id
	given := id != history.Absent
	for n := len(b.h.IDs); (given || n > 0) && n <= b.h.Len(); n++ {
		b.h.IDs = append(b.h.IDs, int64(n))
	}
	if given {
		b.h.IDs[b.h.Len()], _ = id.Int64()
	}
}

func orOp(f string) string { return cmp.Or(f, "an operation") }

// name gives the client the process number for its next operation.
func (b *builder) name(ev *Event, c *client) error {
	var name history.Value
	switch {
	case ev.Process == history.Absent:
		// Nothing says which operations share a process, so none do.
		c.lives++
		name = b.nameless(c.lives)
	case c.lives == 0:
		c.lives = 1
		name = ev.Process
	case c.retired == 0:
		return nil
	case b.opts.Strict:
		return b.src.ErrorOn(ev.Line, "%s continues after its pending operation (line %d)", ev.Who(), c.retired)
	default:
		c.lives++
		name = b.fresh(ev.Process.Label(), c.lives)
		b.rep.Renamed = append(b.rep.Renamed, name.Label())
		b.h.Header.SplitAtTimeouts = true
		if err := b.h.SetClient(len(b.h.Processes), b.h.ClientOf(int(c.process))); err != nil {
			return err
		}
	}
	c.retired = 0
	c.process = int32(len(b.h.Processes))
	b.h.Processes = algo.AppendDoubling(b.h.Processes, name)
	return nil
}

// nameless returns a name for the nth operation that has no process: n itself,
// unless the file names others.
func (b *builder) nameless(n int32) history.Value {
	if b.nameAll(); len(b.names) == 1 {
		return history.Int(int64(n)) // a text takes many times as much
	}
	return b.fresh("op", n)
}

// fresh returns the name base#n, made longer until no process of the file has it.
func (b *builder) fresh(base string, n int32) history.Value {
	b.nameAll()
	number := "#" + strconv.Itoa(int(n))
	name := history.String(base + number)
	for b.names[name] {
		base += "'"
		name = history.String(base + number)
	}
	b.names[name] = true
	return name
}

// nameAll collects the names of the processes of the file, those of notes too, once.
func (b *builder) nameAll() {
	if b.names != nil {
		return
	}
	b.names = algo.Set(b.known)
	if b.events == nil {
		return
	}
	maps.Copy(b.names, b.bystanders)
	maps.Copy(b.names, algo.Set(b.h.Processes))
	for i := range b.events.N {
		b.names[b.events.At(i).Process] = true
	}
}

func (b *builder) complete(i int32, c *client) error {
	ev, call, at := b.events.At(i), b.takeCall(c), int(c.open)
	if ev.F != "" && call.F != "" && ev.F != call.F {
		return b.src.ErrorOn(ev.Line, "%s completes %s, but what it invoked on line %d is %s", ev.Who(), ev.F, call.Line, call.F)
	}
	origin := &b.h.Origins[at]
	origin.DoneLine, origin.DoneSeq = ev.Line, b.base+i
	if b.indexed {
		b.h.Indexes[at] = b.index(i)
	}
	c.open = -1
	b.h.Complete(at, ev.Kind.Outcome(), ev.Time)
	if ev.Own != nil || ev.Kind != EvOK {
		var op RawOp
		op.Node, op.Error, op.Hints = b.h.Details(at)
		b.extras(&op, ev)
		if ev.Kind != EvOK {
			KafkaHints(&op, call.Value, ev.Value, ev.Kind == EvInfo)
		}
		if op.Error == "" && ev.Kind != EvOK && ev.Value != call.Value && ev.Value.Kind() == history.KindKeyword {
			op.Error = b.src.Written(ev.Value) // :timed-out in place of the value
		}
		b.h.SetDetails(at, op.Node, op.Error, op.Hints)
	}
	switch ev.Kind {
	case EvOK:
		return b.result(at, call, ev)
	case EvFail:
		origin.Refused = ev.Value == call.Value && orNil(ev.Value) != history.NullLiteral && ev.ErrorText() == ""
		if said := ev.Seldom().refused; said != history.Absent {
			origin.Refused = said == history.True
		}
	case EvInfo:
		c.retired = ev.Line
	}
	return nil
}

// result stores the values of an operation that completed with :ok.
func (b *builder) result(at int, call, ev *Event) error {
	if b.monotonic {
		return b.monotonicResult(at, call, ev)
	}
	called, done, err := b.unwrapDone(ev, call)
	if err != nil {
		return err
	}
	out, keepsCall := b.src.resolve(b.h.F(at)).settle(called, done)
	if keepsCall {
		b.h.SetIn(at, call.Own.input(called))
	}
	if b.src.Names.Resolve(b.h.F(at)).repeatsAnswer(called, done) {
		b.h.SetIn(at, call.Own.input(""))
		out = done
	}
	b.h.SetOut(at, ev.Own.output(out))
	return nil
}
