package importers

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
	src    *source
	opts   *Options
	rep    *Report
	events *eventList // the batch; after checkTimes each has a time: recorded, or its position if a client's is missing
	decisions
	evidence

	noClock bool             // the file shows no real time; see decideRealTime
	partial bool             // the batch is not the whole file; see buildStream
	base    int32            // the position of its first event in the file
	carried map[int32]*event // open calls of earlier batches, by position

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
	number perProcess[int32] // their places in list, and 1
	list   []client
}

// get returns what is known of a process, nil where it is no client.
func (c *clients) get(process history.Value) *client {
	n := c.number.get(process)
	if n == 0 {
		return nil
	}
	return &c.list[n-1]
}

// add makes a client of a process.
func (c *clients) add(process history.Value) {
	c.list = algo.AppendDoubling(c.list, client{open: -1, process: -1})
	c.number.set(process, int32(len(c.list)))
}

// client is what is known of one process while events are paired.
type client struct {
	open    int32 // its operation in flight, -1: none
	call    int32 // the position of the event that invoked it
	process int32 // its current number in the history
	retired int32 // the line of its Info, 0: none
	lives   int32 // names used: p, p#2, ...
}

// build makes a history of the events of a file.
func build(src *source, events *eventList, o *Options, rep *Report) (*history.Raw, error) {
	return newBuilder(src, events, o, rep).finish()
}

func newBuilder(src *source, events *eventList, o *Options, rep *Report) *builder {
	return &builder{src: src, opts: o, rep: rep, events: events, evidence: evidence{lastIndex: math.MinInt64},
		carried: map[int32]*event{}, bystanders: map[history.Value]bool{}}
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
	for i := range b.events.n {
		if err := b.src.interrupted(i); err != nil {
			return err
		}
		if err := b.add(i); err != nil {
			return err
		}
	}
	return nil
}

// finish adds the last batch and reports the decisions.
func (b *builder) finish() (*history.Raw, error) {
	if err := b.batch(); err != nil {
		return nil, err
	}
	b.src.ops = nil // applied
	b.rep.Timed, b.rep.Keyed = b.timed, b.keyed
	if b.anyTime && !b.timed {
		b.rep.warn("some events have no time, so all events are timed by their position in the file")
	}
	if b.identity != "" {
		b.rep.warn("%s", b.identity)
	}
	if b.versioned {
		b.rep.warn("values are [version value], as in Jepsen's test of etcd: the versions are hints for the oracle key-version")
	}
	if b.monotonic {
		b.reportMonotonic()
	}
	if b.ignoredZeroHint {
		b.rep.warn(":hint 0 was ignored on :info and :fail lines, where it means that the store returned no hint")
	}
	b.rep.warnRenamed()
	return b.h, nil
}

// findClients tells clients from bystanders, and makes room for what they do.
func (b *builder) findClients() error {
	calls, notes := 0, 0
	for i := range b.events.n {
		ev := b.events.at(i)
		if ev.kind != evInvoke {
			continue
		}
		if calls++; b.clients.get(ev.process) == nil {
			if err := b.checkNewProcess(ev.process); err != nil {
				return err
			}
			b.clients.add(ev.process)
		}
	}
	for i := range b.events.n {
		ev := b.events.at(i)
		if ev.kind != evInfo || b.clients.get(ev.process) != nil {
			continue
		}
		if notes++; !b.bystanders[ev.process] {
			if err := b.checkNewProcess(ev.process); err != nil {
				return err
			}
			b.bystanders[ev.process] = true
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
	for i := range b.events.n {
		if ev := b.events.at(i); ev.hasIndex {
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
	for i := range b.events.n {
		ev := b.events.at(i)
		if !ev.hasIndex {
			continue
		}
		if line, twice := seen[ev.index]; twice {
			return b.src.errorOn(ev.line, "%s: duplicate :index %d on lines %d and %d", ev.who(), ev.index, line, ev.line)
		}
		seen[ev.index] = ev.line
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
	for i := range b.events.n {
		ev := b.events.at(i)
		switch {
		case ev.hasTime:
			if b.anyTime && ev.time < b.lastTime {
				if b.rep.Inversions++; b.rep.Inversions == 1 {
					b.rep.FirstInversion = ev.line
				}
			}
			b.lastTime, b.anyTime = ev.time, true
		case b.clients.get(ev.process) != nil && b.rep.Order == history.ByTime:
			return b.src.errorOn(ev.line, "ordered by time, but this event of %s has no :time", ev.who())
		case b.clients.get(ev.process) != nil:
			b.timeMissing = true
		}
		ev.time = b.lastTime // a note without a time happened when the event above it did
	}
	if b.timed = b.anyTime && !b.timeMissing; b.timed {
		return nil
	}
	for i := range b.events.n {
		b.events.at(i).time = int64(b.base + i)
	}
	return nil
}

// earliestNoteTime is the time of notes that precede every timed event: 0, or the
// first time of the file if that is a Unix time.
func (b *builder) earliestNoteTime() int64 {
	for i := range b.events.n {
		if ev := b.events.at(i); ev.hasTime && ev.time > history.MaxTime {
			return ev.time
		} else if ev.hasTime {
			break
		}
	}
	return 0
}

// index returns what reports call event i: its :index, or its position.
func (b *builder) index(i int32) int64 {
	if ev := b.events.at(i); ev.hasIndex {
		return ev.index
	}
	return int64(b.base + i)
}

func (b *builder) add(i int32) error {
	ev := b.events.at(i)
	c := b.clients.get(ev.process)
	switch {
	case c == nil && ev.kind == evInfo, c != nil && c.open < 0 && ev.kind == evInfo && ev.process == history.Absent:
		b.note(i)
		return nil
	// Some tests log their faults under the number of a client.
	case ev.kind == evInfo && c.open < 0 && b.opts.IsIgnored != nil && b.opts.IsIgnored(ev.f):
		b.rep.IgnoredEvents = algo.AppendNew(b.rep.IgnoredEvents, strings.Clone(ev.f))
		b.note(i)
		return nil
	case c == nil || ev.kind != evInvoke && c.open < 0:
		return b.src.errorOn(ev.line, "%s completes %s (%s) without having invoked it", ev.who(), orOp(ev.f), ev.kind)
	case ev.seldom().malformed != nil:
		return ev.seldom().malformed
	case ev.kind == evInvoke:
		return b.invoke(i, c)
	}
	return b.complete(i, c)
}

func (b *builder) note(i int32) {
	ev := b.events.at(i)
	note := history.Note{Name: strings.Clone(ev.f), From: ev.time, To: ev.time, Detail: ev.value.Value(), Line: int(ev.line)}
	if to := ev.seldom().to; to != history.Absent {
		note.To = history.Never
		if n, ok := to.Int64(); ok {
			note.To = n
		}
	}
	b.h.Notes = append(b.h.Notes, note.WithoutSecrets())
}

func (b *builder) invoke(i int32, c *client) error {
	ev := b.events.at(i)
	if c.open >= 0 {
		first := b.takeCall(c)
		return b.src.errorOn(ev.line, "%s invokes %s while its %s of line %d is still in flight; %s", ev.who(), orOp(ev.f), orOp(first.f), first.line, b.src.asyncAdvice())
	}
	if err := b.name(ev, c); err != nil {
		return err
	}
	if client := ev.seldom().client; client != history.Absent {
		if err := b.h.SetClient(int(c.process), client); err != nil {
			return b.src.errorOn(ev.line, "%v", err)
		}
	}
	op := rawOp{Process: int(c.process), F: ev.f, Invoke: ev.time, Return: history.Never, Outcome: history.Info}
	if op.F == "" {
		if !microOps(ev.value) && ev.value != "[]" {
			return b.src.errorOn(ev.line, "%s: an invocation without :f", ev.who())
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
	b.h.SetIn(int(c.open), ev.own.input(b.src.inputOf(op.F, value)))
	b.h.Origins = append(b.h.Origins, history.Origin{Line: ev.line, Seq: c.call, DoneSeq: -1})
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
func (b *builder) takeID(ev *event) {
	id := ev.seldom().id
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
func (b *builder) name(ev *event, c *client) error {
	var name history.Value
	switch {
	case ev.process == history.Absent:
		// Nothing says which operations share a process, so none do.
		c.lives++
		name = b.nameless(c.lives)
	case c.lives == 0:
		c.lives = 1
		name = ev.process
	case c.retired == 0:
		return nil
	case b.opts.Strict:
		return b.src.errorOn(ev.line, "%s continues after its pending operation (line %d)", ev.who(), c.retired)
	default:
		c.lives++
		name = b.fresh(ev.process.Label(), c.lives)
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
	for i := range b.events.n {
		b.names[b.events.at(i).process] = true
	}
}

func (b *builder) complete(i int32, c *client) error {
	ev, call, at := b.events.at(i), b.takeCall(c), int(c.open)
	if ev.f != "" && call.f != "" && ev.f != call.f {
		return b.src.errorOn(ev.line, "%s completes %s, but what it invoked on line %d is %s", ev.who(), ev.f, call.line, call.f)
	}
	origin := &b.h.Origins[at]
	origin.DoneLine, origin.DoneSeq = ev.line, b.base+i
	if b.indexed {
		b.h.Indexes[at] = b.index(i)
	}
	c.open = -1
	b.h.Complete(at, ev.kind.outcome(), ev.time)
	if ev.own != nil || ev.kind != evOK {
		var op rawOp
		op.Node, op.Error, op.Hints = b.h.Details(at)
		b.extras(&op, ev)
		if ev.kind != evOK {
			kafkaHints(&op, call.value, ev.value, ev.kind == evInfo)
		}
		if op.Error == "" && ev.kind != evOK && ev.value != call.value && ev.value.Kind() == history.KindKeyword {
			op.Error = b.src.written(ev.value) // :timed-out in place of the value
		}
		b.h.SetDetails(at, op.Node, op.Error, op.Hints)
	}
	switch ev.kind {
	case evOK:
		return b.result(at, call, ev)
	case evFail:
		origin.Refused = ev.value == call.value && orNil(ev.value) != history.NullLiteral && ev.error() == ""
		if said := ev.seldom().refused; said != history.Absent {
			origin.Refused = said == history.True
		}
	case evInfo:
		c.retired = ev.line
	}
	return nil
}

// result stores the values of an operation that completed with :ok.
func (b *builder) result(at int, call, ev *event) error {
	if b.monotonic {
		return b.monotonicResult(at, call, ev)
	}
	called, done, err := b.unwrapDone(ev, call)
	if err != nil {
		return err
	}
	out, keepsCall := b.src.resolve(b.h.F(at)).settle(called, done)
	if keepsCall {
		b.h.SetIn(at, call.own.input(called))
	}
	if b.src.names.resolve(b.h.F(at)).repeatsAnswer(called, done) {
		b.h.SetIn(at, call.own.input(""))
		out = done
	}
	b.h.SetOut(at, ev.own.output(out))
	return nil
}
