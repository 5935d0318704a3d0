package analysis

// This file reads a history for the analysis stream. scan calls one handler of streamOps for each operation, in the
// order of the calls; i is always the index of that operation. The handlers add sends and received records to the
// ledgers of the partitions, and follow each consumer's position to divide its polls into runs.
//
// Whenever the history does not tell where a consumer stands, as after a poll that timed out, its runs end, and the
// next poll begins a new one. So an unknown outcome is never taken for a skipped record.
//
// An operation names its partition by its key, or has a map by partition as its input or output.

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
	"pinyon/models/internal/decode"
)

// Descriptions of valid values, for help and error messages.
const (
	recordsDoc = "[[offset, value], ...], one [offset, value], or such lists by partition"
	stepsDoc   = "a list of [send, partition, value] and [poll]"
)

// offsetFields are the names under which a record or the result of a send may have its offset.
var offsetFields = []string{"offset", "seq", "sequence"}

// streamOps returns the operations of stream, each with its handler. Jepsen's Kafka test records debug-topic-partitions
// for its own diagnostics.
func streamOps() []handler[*streams] {
	const offsets = "an offset, or offsets by partition"
	text := decode.InText
	return []handler[*streams]{
		{"send append produce publish xadd", text("a value"), text("its offset; optional"), (*streams).send},
		{"poll fetch consume read xread", text("the offset to start at, or offsets by partition; nothing to continue"),
			text(recordsDoc), (*streams).poll},
		{"get", text("an offset"), text("the value, or null"), (*streams).get},
		{"txn", text(stepsDoc),
			text("the same with [send, partition, [offset, value]] and [poll, records by partition]"), (*streams).txn},
		{"assign", decode.OpaqueSet.Or(history.Absent).Called("a list of partitions").Noting("optional"), noRefusal,
			(*streams).assign},
		{"subscribe join", groupShape, noRefusal, (*streams).subscribe},
		{"seek", text(offsets + "; nothing for an unknown one, such as the end"), noRefusal, (*streams).seek},
		{"commit commit-offsets", text(offsets), noRefusal, (*streams).commit},
		{"committed list-committed-offsets", unread,
			text("the group's committed offset or null, or offsets by partition"), (*streams).query},
		{"crash rebalance", unread, unread, (*streams).crash},
		{"debug-topic-partitions", text("ignored"), unread, func(*streams, int) error { return nil }},
	}
}

// noRefusal is the output of an operation of which only the success matters. It may be data, such as the new position.
var noRefusal = decode.Custom("nothing, or a result that is no refusal (record a call that had no effect as fail)",
	func(r decode.Recorded) (history.Value, bool) {
		repeatsName := r.Out == r.In && r.In.Kind() == history.KindString
		return history.Absent, r.Acknowledges() || repeatsName || !isRefusal(r.Out)
	}).Unlisted()

// refusalPattern matches the texts that report an error, such as REBALANCE_FAILED, UNKNOWN_MEMBER_ID or "ERR no group".
// Any constant of three or more words counts, as OFFSET_OUT_OF_RANGE does.
var refusalPattern = lazyregexp.New(`^(ERR|NOT|UNKNOWN|ILLEGAL|INVALID|UNSUPPORTED|CORRUPT|POLICY)[ _]|` +
	`^[A-Z]+(_[A-Z]+){2,}$|` +
	`(?i:(error|exception):|(failed|failure|error|exception|refused|rejected|denied)$)`)

// isRefusal reports whether a result definitely says that the call did not succeed. A number may be a position, and
// most texts and fields may be names or data.
func isRefusal(out history.Value) bool {
	if decode.IsInt(decode.Unquoted(out)) {
		return false
	}
	if _, isObject := out.Members(); isObject {
		status := decode.FieldOf(out, "status", "result")
		return !history.SaysNoError(decode.FieldOf(out, "error", "err")) || isRefusal(status) || decode.IsErrorStatus(status) ||
			decode.FieldOf(out, "ok", "success", "succeeded", "committed") == history.False
	}
	word := history.WordOf(out)
	text, _ := out.Str()
	return decode.Declines(out) || word == history.WordError || word == history.WordTimeout ||
		!history.SaysNoError(out) && refusalPattern().MatchString(text)
}

// groupShape is the input of a subscribe. Its normal form is the name of the group, if it has one.
var groupShape = decode.Custom("a group's name, {group}, or a list of partitions",
	func(r decode.Recorded) (history.Value, bool) {
		if decode.HasFields(r.Out.Literal()) {
			group := decode.FieldIn(r.Out.Literal(), "group")
			return group.Value(), group != ""
		}
		if decode.IsList(r.Out) {
			return history.Absent, true
		}
		return r.Out, true
	}).Or(history.Absent).Noting("optional")

// consumer is the state of a client between its polls.
type consumer struct {
	// groups has the group that it belongs to, which is "" if it never named one. After a pending subscribe there are
	// several, since it may be in any of them.
	groups []string
	// subscribed says that the broker may reassign its partitions at any time, so a run lasts only for one poll.
	subscribed bool
	process    int // under which it made its last call
	setup      int // its last assign, subscribe or seek, or noIndex
	openRuns   map[*partition]*consumerRun
	assigned   map[*partition]bool // all partitions that it may poll; empty if they are not known
}

// consumer returns the state of the client that called operation i.
func (s *streams) consumer(i int) *consumer {
	c := getOrCreate(s.consumers, s.h.ClientOf(s.h.Process(i)))
	isNew := c.openRuns == nil
	if isNew {
		c.setup = noIndex
		c.groups = []string{""}
	}
	if isNew || c.process != s.h.Process(i) { // as a new process, it may have reconnected
		c.process = s.h.Process(i)
		c.openRuns = map[*partition]*consumerRun{}
	}
	return c
}

// beginRun lets operation i begin a run in p at the offset from, which may be noOffset.
func (c *consumer) beginRun(p *partition, i int, from int64) {
	if !c.assigned[p] {
		c.assigned = nil // the recorded assignment is evidently incomplete
	}
	c.openRuns[p] = &consumerRun{groups: c.groups, op: i, from: from}
	p.runs = append(p.runs, c.openRuns[p])
}

// partition returns the partition that key names, and counts operation i among its operations. key is an operation's
// key or a JSON text, so both 1 and "1" name the same partition.
func (s *streams) partition(i int, key string) *partition {
	p := s.byKey[key]
	if p == nil {
		name := history.ParseLabel(key)
		p = getOrCreate(s.byName, decode.NameIn(name.Literal()))
		if p.scanner == nil { // it has just been created
			s.initPartition(p, name.Label())
		}
		s.byKey[key] = p
	}
	if p.lastOp != i {
		p.lastOp = i
		p.part.Ops++
	}
	return p
}

// initPartition fills in a new partition, whose findings will have the given key.
func (s *streams) initPartition(p *partition, key string) {
	label := func(value history.Literal) string { return decode.Brief(value.Value()) }
	p.ledger = ledger{
		scanner:  &s.scanner,
		findings: &findings{part: ResultPart{Key: key}},
		wording:  wording{entry: "record", offset: "offset", sent: "sent", label: label},
	}
	p.lastOp = noIndex
	p.commits = map[string]*commits{}
	p.commitProofs = s.commitProofs
	// the slots that have been reported as missing, so that none is reported twice
	p.reportedMissing = map[int]bool{}
	s.partitions = append(s.partitions, p)
}

// byPartition calls take for each partition that l, the input or output of operation i, is about. If the operation has
// no key and l is a map, these are its entries. Otherwise all of l is about the operation's key. If take returns false,
// l is malformed, and want describes a valid value.
func (s *streams) byPartition(
	i int, l history.Literal, want string, take func(*partition, history.Literal) bool,
) error {
	ok := true
	if s.h.Key(i) != "" || !decode.HasFields(l) {
		ok = take(s.partition(i, s.h.Key(i)), l)
	} else {
		for key, value := range l.Members() {
			ok = ok && take(s.partition(i, string(key)), value)
		}
	}
	if !ok {
		return s.malformed(i, want, l)
	}
	return nil
}

// isStreamSteps reports whether l is the steps of a transaction, such as [["send", 1, "a"], ["poll"]]. Jepsen records
// single sends and polls in that form too.
func isStreamSteps(l history.Literal) bool {
	c := l.Cursor()
	if !strings.HasPrefix(string(l), "[[") {
		return false
	}
	c.Enter()
	c.Enter()
	f, _ := c.Name()
	return f == "send" || f == "poll"
}

// send handles an operation that appends one record.
func (s *streams) send(i int) error {
	in := s.h.InLiteral(i)
	switch {
	case isStreamSteps(in):
		return s.txn(i)
	case in == "":
		return s.malformed(i, "a value as input", in)
	}
	offset, err := s.offsetOfSend(i, in)
	s.write(s.h.Key(i), observation{op: i, offset: offset, value: in})
	return err
}

// offsetOfSend returns the offset that the send i was given for the value in, or noOffset.
func (s *streams) offsetOfSend(i int, in history.Literal) (int64, error) {
	out := s.h.OutLiteral(i)
	if out == in && (s.repeated.inSendOutputs || out.Kind() != history.KindInt) {
		return noOffset, nil
	}
	if offset, ok := s.offsetIn(i, out); ok {
		return offset, nil
	}
	given := cmp.Or(sentOffset(in, out), decode.FieldIn(out, offsetFields...))
	if offset, ok := s.offsetIn(i, given); ok {
		return offset, nil
	}
	if given == history.NullLiteral && !decode.HasFields(out) || isUnknownOffset(given) {
		return noOffset, nil
	}
	return s.position(i, offsetFields...)
}

// write adds a send to the partition that key names, and returns that partition.
func (s *streams) write(key string, send observation) *partition {
	p := s.partition(send.op, key)
	p.writes = algo.AppendDoubling(p.writes, send)
	if s.h.Outcome(send.op) == history.OK {
		s.acknowledgedSends.add(s.when, send.op)
	}
	return p
}

// txn handles a transaction. It reads the steps from the output, which has their results, or from the input if the
// output has no steps.
func (s *streams) txn(i int) error {
	steps := s.h.OutLiteral(i)
	// called has the sends of the input. matchSend finds the one that a step repeats, and takes it out of called.left.
	called := sendsOf(s.h.InLiteral(i))
	if steps.Kind() != history.KindArray {
		// The output must then be a mere acknowledgement or an offset.
		if _, err := s.position(i, offsetFields...); err != nil {
			return s.malformed(i, "the completed steps as output", steps)
		}
		steps = s.h.InLiteral(i)
	}
	c := steps.Cursor()
	if !c.Enter() {
		return s.malformed(i, stepsDoc, steps)
	}
	// A client whose commit timed out may still have recorded the offset of each send, in a hint.
	hintedOffsets := s.pendingHint(i, "offsets").Cursor()
	hintedOffsets.Enter()
	var sends, polls bool
	for c.More() {
		if !c.Enter() {
			return s.malformed(i, stepsDoc, steps)
		}
		verb, _ := c.Name()
		first := c.Literal()  // the partition of a send, or the records of a poll
		second := c.Literal() // the value of a send, with or without its offset
		atEnd := !c.More()
		switch {
		case atEnd && verb == "send" && second != "":
			send, wasCalled := called.matchSend(&s.scanner, i, first, second)
			if !wasCalled {
				return s.malformed(i, "only the sends of the call in its answer", steps)
			}
			p := s.write(string(first), send)
			if offset, known := s.offsetIn(i, hintedOffsets.Literal()); known {
				// The offset counts only if the transaction turns out to have committed.
				p.pendingOffsets = append(p.pendingOffsets, pendingOffset{write: len(p.writes) - 1, offset: offset})
			}
			sends = true
		case atEnd && verb == "poll" && second == "":
			if s.h.Outcome(i) == history.Fail {
				s.endRuns(i, nil) // after an abort, some clients rewind and some do not
			}
			if err := s.receive(i, first, s.returned(i) && first != ""); err != nil {
				return err
			}
			polls = true
		default:
			return s.malformed(i, stepsDoc, steps)
		}
	}
	if len(called.left) > 0 {
		return s.malformed(i, "every send of the call in its answer", steps)
	}
	s.hasTransactions = true
	if sends && polls {
		s.sendsAndPolls[i] = true
	}
	return nil
}

// hint returns the hint of operation i that has the given name, or "".
func (s *streams) hint(i int, name string) history.Literal {
	_, _, hints := s.h.Details(i)
	if k := slices.IndexFunc(hints, func(h history.Hint) bool { return h.Name == name }); k >= 0 {
		return hints[k].Value.Literal()
	}
	return ""
}

// pendingHint is like hint, but returns "" unless operation i is pending.
func (s *streams) pendingHint(i int, name string) history.Literal {
	if s.h.Outcome(i) != history.Info {
		return ""
	}
	return s.hint(i, name)
}

// poll handles an operation that receives records. Its input, if any, says at which offsets it starts.
func (s *streams) poll(i int) error {
	in := s.h.InLiteral(i)
	out := s.h.OutLiteral(i)
	if isStreamSteps(in) || isStreamSteps(out) {
		return s.txn(i)
	}
	if in == `"$"` && s.h.Outcome(i) != history.Fail { // Redis starts at the end of the stream
		s.losePosition(i, nil)
	}
	// With ">", Redis continues where the group left off.
	if !decode.IsBlank(in) && in != `"$"` && in != `">"` && !s.repeated.inPollInputs {
		if s.h.Key(i) == "" && s.h.Outcome(i) != history.Fail {
			clear(s.consumer(i).openRuns) // it polls only the partitions that it names
		}
		named, err := s.moveTo(i, in)
		if err != nil || !s.returned(i) {
			s.losePosition(i, named)
			return err
		}
	}
	return s.receive(i, out, s.returned(i))
}

// receive adds the records that the poll i returned, out, to the runs of its consumer. known is false if the result of
// the poll is not known.
func (s *streams) receive(i int, out history.Literal, known bool) error {
	c := s.consumer(i)
	if !known {
		s.losePosition(i, nil)
		return nil
	}
	if c.setup != noIndex {
		s.setup[i] = c.setup
	}
	empty := true         // no partition had a record
	var polled *partition // the only partition, if the operation has a key
	take := func(p *partition, records history.Literal) bool {
		if c.openRuns[p] == nil {
			c.beginRun(p, i, noOffset)
		}
		// a single record in place of a list
		if isOneRecord(records) {
			if !decode.HasFields(records) {
				// A bare pair may also be a list of two values. That is checked at the end.
				s.singleRecords = append(s.singleRecords, observation{op: i, value: records})
			}
			records = "[" + records + "]"
		}
		polled = p
		empty = empty && (decode.IsBlank(records) || records == "[]")
		return decode.IsBlank(records) || p.deliver(i, c.openRuns[p], records)
	}
	var err error
	if !isOneRecord(out) {
		err = s.byPartition(i, out, recordsDoc, take)
	} else if !take(s.partition(i, cmp.Or(s.h.Key(i), string(decode.FieldIn(out, "partition")))), out) {
		err = s.malformed(i, recordsDoc, out)
	}
	switch {
	case c.subscribed:
		clear(c.openRuns)
	case empty && s.h.Key(i) != "":
		c.openRuns[polled].emptyPolls = append(c.openRuns[polled].emptyPolls, i)
	case empty:
		for _, run := range c.openRuns {
			run.emptyPolls = append(run.emptyPolls, i)
		}
	}
	return err
}

// deliver adds a list of records that the poll i returned to the partition and to a run. Each record is [offset, value]
// or an object. It returns false if the list is malformed.
func (p *partition) deliver(i int, run *consumerRun, records history.Literal) bool {
	c := records.Cursor()
	ok := c.Enter()
	for ok && c.More() {
		read := observation{op: i}
		if c.Enter() {
			read.offset, ok = p.offsetIn(i, c.Literal())
			read.value = c.Literal()
			ok = ok && !c.More()
		} else {
			record := c.Literal()
			read.offset, ok = p.offsetIn(i, decode.FieldIn(record, offsetFields...))
			read.value = decode.FieldIn(record, "value", "msg", "data")
		}
		ok = ok && read.value != ""
		if run.mayRepeatStart && len(run.reads) == 0 && read.offset == run.from-1 {
			run.from = read.offset
		}
		run.emptyPolls = run.emptyPolls[:0]
		run.reads = append(run.reads, int32(len(p.reads)))
		p.reads = algo.AppendDoubling(p.reads, read)
	}
	return ok
}

// endRuns ends the runs of operation i's consumer in the given partitions. If partitions is nil, it takes all that the
// operation may concern. It returns the partitions, or a single nil partition if they may be any.
func (s *streams) endRuns(i int, partitions []*partition) []*partition {
	c := s.consumer(i)
	switch {
	case partitions != nil:
	case s.h.Key(i) != "":
		partitions = []*partition{s.partition(i, s.h.Key(i))}
	case len(c.assigned) > 0:
		partitions = slices.Collect(maps.Keys(c.assigned))
	default:
		clear(c.openRuns)
		return []*partition{nil}
	}
	for _, p := range partitions {
		delete(c.openRuns, p)
	}
	return partitions
}

// losePosition handles a poll or seek that does not tell where it left its consumer; partitions is as for endRuns. The
// operation counts as a jump to an unknown offset, unless its hint "polled" gives the last offset that it received in
// each partition. An operation that failed did nothing, unless that hint shows that it received records.
func (s *streams) losePosition(i int, partitions []*partition) {
	polled := s.hint(i, "polled")
	if s.h.Outcome(i) == history.Fail {
		if decode.HasFields(polled) {
			s.endRuns(i, partitions)
		}
		return
	}
	partitions = s.endRuns(i, partitions)
	if !decode.HasFields(polled) {
		for _, p := range partitions {
			s.jump(i, p, noOffset)
		}
	}
	for key, last := range polled.Members() {
		if offset, ok := s.offsetIn(i, last); ok {
			p := s.partition(i, string(key))
			// lastPolled stands in for the records, which the history lacks, in the search for cycles of
			// transactions.
			p.lastPolled = append(p.lastPolled, observation{op: i, offset: offset})
			s.jump(i, p, offset+1)
		}
	}
}

// crash handles a restart or a rebalance, after which the consumer may go on from another position.
func (s *streams) crash(i int) error {
	if s.h.Outcome(i) != history.Fail {
		clear(s.consumer(i).openRuns)
	}
	return nil
}

// get handles a read of one offset. It belongs to no run.
func (s *streams) get(i int) error {
	offset, ok := s.offsetIn(i, s.h.InLiteral(i))
	if !ok {
		return s.malformed(i, "a non-negative offset as input", s.h.InLiteral(i))
	}
	p := s.partition(i, s.h.Key(i))
	if value := s.h.OutLiteral(i); !decode.IsBlank(value) {
		p.reads = append(p.reads, observation{op: i, offset: offset, value: value})
	}
	return nil
}

// assign handles an operation that gives its consumer a fixed list of partitions, and begins a run in each.
func (s *streams) assign(i int) error {
	c := s.consumer(i)
	if s.h.Outcome(i) == history.Fail {
		return nil
	}
	clear(c.openRuns)
	c.assigned = nil
	if s.h.Outcome(i) == history.Info {
		return nil
	}
	c.subscribed = false
	c.setup = i
	from := int64(noOffset)
	if s.hint(i, "seek-to-beginning") == "1" {
		from = 0
	}
	keys, _ := s.input.Elems()
	c.assigned = map[*partition]bool{}
	for _, key := range keys {
		p := s.partition(i, key.Text())
		c.assigned[p] = true
		c.beginRun(p, i, from)
	}
	return nil
}

// subscribe handles an operation that leaves the choice of partitions to the broker, and may name a group.
func (s *streams) subscribe(i int) error {
	c := s.consumer(i)
	if s.h.Outcome(i) == history.Fail {
		return nil
	}
	clear(c.openRuns)
	c.subscribed = true
	c.setup = i
	c.assigned = nil
	if s.input == history.Absent {
		return nil
	}
	if group := decode.BareName(s.input); s.h.Outcome(i) == history.OK {
		c.groups = []string{group}
	} else if !slices.Contains(c.groups, group) {
		c.groups = append(slices.Clip(c.groups), group)
	}
	return nil
}

// seek handles an operation that moves its consumer to the offsets in its input, or to unknown ones.
func (s *streams) seek(i int) error {
	in := s.h.InLiteral(i)
	if s.h.Outcome(i) == history.Fail {
		return nil
	}
	s.consumer(i).setup = i
	if decode.IsBlank(in) {
		s.losePosition(i, nil)
		return nil
	}
	named, err := s.moveTo(i, in)
	if s.h.Outcome(i) == history.Info {
		s.endRuns(i, named)
	}
	return err
}

// offsetsWant describes the input of a seek or a commit, for error messages.
const offsetsWant = "a non-negative offset, or offsets by partition"

// moveTo begins runs for the consumer of operation i at the given offsets. It returns the partitions that offsets
// names.
func (s *streams) moveTo(i int, offsets history.Literal) (named []*partition, err error) {
	err = s.byPartition(i, offsets, offsetsWant, func(p *partition, l history.Literal) bool {
		from, ok := s.offsetIn(i, l)
		// XREAD of Redis starts after the given id, and XRANGE at it. So the record with that id may come, but need not.
		isID := s.isID(l)
		if isID {
			from++
		}
		named = append(named, p)
		if ok && s.h.Outcome(i) != history.Fail {
			s.consumer(i).beginRun(p, i, from)
			s.consumer(i).openRuns[p].mayRepeatStart = isID
			s.jump(i, p, from)
		}
		return ok
	})
	return named, err
}

// commit handles an operation that stores the position of its consumer's group.
func (s *streams) commit(i int) error {
	groups := s.consumer(i).groups
	return s.byPartition(i, s.h.InLiteral(i), offsetsWant, func(p *partition, l history.Literal) bool {
		offset, ok := s.offsetIn(i, l)
		if !ok || s.h.Outcome(i) == history.Fail {
			return ok
		}
		for _, group := range groups {
			m := membership{group: group, partition: p, byCommit: true}
			s.jumps[m] = s.jumps[m].with(s.when, i, offset)
			c := getOrCreate(p.commits, group)
			if c.mayBeCommitted == nil {
				c.mayBeCommitted = map[int64]jumps{}
			}
			// This list of jumps only keeps the times of the commits of one offset, so they have no target.
			c.mayBeCommitted[offset] = c.mayBeCommitted[offset].with(s.when, i, noOffset)
			if len(groups) == 1 { // otherwise it is not known for which group it counts
				c.stored = append(c.stored, observation{op: i, offset: offset, value: l})
			}
		}
		return true
	})
}

// query handles an operation that reads back the stored position of its consumer's group.
func (s *streams) query(i int) error {
	groups := s.consumer(i).groups
	if !s.returned(i) || len(groups) > 1 {
		return nil
	}
	return s.byPartition(i, s.h.OutLiteral(i), offsetsWant, func(p *partition, l history.Literal) bool {
		offset, ok := s.offsetIn(i, l)
		if !ok {
			offset = noOffset
		}
		c := getOrCreate(p.commits, groups[0])
		c.queried = append(c.queried, observation{op: i, offset: offset, value: l})
		return ok || decode.IsBlank(l) || isUnknownOffset(l)
	})
}

// isUnknownOffset reports whether l is Kafka's word for no offset.
func isUnknownOffset(l history.Literal) bool { return decode.NameIn(l) == "-1" }
