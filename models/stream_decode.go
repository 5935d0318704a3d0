package models

import (
	"cmp"
	"slices"
	"strings"

	"pinyon/engine/history"
)

const (
	recordsDoc = "[[offset, value], ...], or such lists by partition"
	stepsDoc   = "a list of [send, partition, value] and [poll]"
)

var offsetFields = []string{"offset", "seq", "sequence"}

func streamOps() []handler[*streams] {
	return []handler[*streams]{
		{OpDoc{F: "send", Aliases: []string{"append", "produce", "publish"}, In: "a value", Out: "its offset; optional"}, (*streams).send},
		{OpDoc{F: "poll", Aliases: []string{"fetch", "consume", "read"}, In: "the offset to start at, or offsets by partition; nothing to continue", Out: recordsDoc}, (*streams).poll},
		{OpDoc{F: "get", In: "an offset", Out: "the value, or null"}, (*streams).get},
		{OpDoc{F: "txn", In: stepsDoc, Out: "the same with [send, partition, [offset, value]] and [poll, records by partition]"}, (*streams).txn},
		{OpDoc{F: "assign", In: "a list of partitions; optional"}, (*streams).assign},
		{OpDoc{F: "subscribe", Aliases: []string{"join"}, In: "a group's name, {group}, or a list of partitions; optional"}, (*streams).subscribe},
		{OpDoc{F: "seek", In: "an offset, or offsets by partition; nothing for an unknown one, such as the end"}, (*streams).seek},
		{OpDoc{F: "commit", Aliases: []string{"commit-offsets"}, In: "an offset, or offsets by partition"}, (*streams).commit},
		{OpDoc{F: "committed", Aliases: []string{"list-committed-offsets"}, Out: "the group's committed offset or null, or offsets by partition"}, (*streams).query},
		{OpDoc{F: "crash", Aliases: []string{"rebalance"}}, func(s *streams, i int) error { clear(s.consumer(i).open); return nil }},
		{OpDoc{F: "debug-topic-partitions", In: "ignored"}, func(*streams, int) error { return nil }},
	}
}

// consumer is the state of a client between its polls.
type consumer struct {
	group   string
	shared  bool // its partitions may be reassigned at any time
	process int
	setup   int // its last assign, subscribe or seek
	open    map[*partition]*pass
}

func (s *streams) consumer(i int) *consumer {
	c := obtain(s.consumers, s.h.ClientOf(s.h.Process(i)))
	if c.open == nil {
		c.setup = nobody
	}
	if c.open == nil || c.process != s.h.Process(i) { // it may have reconnected
		c.process, c.open = s.h.Process(i), map[*partition]*pass{}
	}
	return c
}

func (c *consumer) begin(p *partition, i int, from int64) {
	c.open[p] = &pass{group: c.group, op: i, from: from, empty: nobody}
	p.passes = append(p.passes, c.open[p])
}

// partition returns the partition with a key, which is a label or a literal, and
// counts operation i for it.
func (s *streams) partition(i int, key string) *partition {
	p := s.byKey[key]
	if p == nil {
		v := history.ParseLabel(key)
		if p = obtain(s.byName, nameIn(v.Literal())); p.scanner == nil {
			p.ledger = ledger{scanner: &s.scanner, findings: &findings{part: ResultPart{Key: v.Label()}},
				terms: terms{"record", "offset", "sent", func(l history.Literal) string { return got(l.Value()) }}}
			p.lastOp, p.commits, s.partitions = nobody, map[string]*commits{}, append(s.partitions, p)
		}
		s.byKey[key] = p
	}
	if p.lastOp != i {
		p.lastOp = i
		p.part.Ops++
	}
	return p
}

// byPartition calls take for each entry of a map, or else for the operation's key.
func (s *streams) byPartition(i int, l history.Literal, want string, take func(*partition, history.Literal) bool) error {
	ok := true
	if s.h.Key(i) != "" || !hasFields(l) {
		ok = take(s.partition(i, s.h.Key(i)), l)
	} else {
		for key, value := range l.Members() {
			ok = ok && take(s.partition(i, string(key)), value)
		}
	}
	if !ok {
		return s.invalid(i, want, l)
	}
	return nil
}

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

func (s *streams) send(i int) error {
	in := s.h.InLiteral(i)
	switch {
	case isStreamSteps(in):
		return s.txn(i)
	case in == "":
		return s.invalid(i, "a value as input", in)
	}
	offset, err := s.position(i, offsetFields...)
	s.write(s.h.Key(i), mention{i, offset, in})
	return err
}

func (s *streams) write(key string, m mention) {
	p := s.partition(m.op, key)
	p.writes = append(doubled(p.writes), m)
	if s.h.Outcome(m.op) == history.OK {
		s.sends.add(s.when, m.op)
	}
}

func (s *streams) txn(i int) error {
	steps := s.h.OutLiteral(i)
	completed := steps.Kind() == history.KindArray
	if !completed {
		if _, err := s.position(i, offsetFields...); err != nil {
			return s.invalid(i, "the completed steps as output", steps)
		}
		steps = s.h.InLiteral(i)
	}
	c := steps.Cursor()
	for ok := c.Enter(); !ok || c.More(); {
		ok = ok && c.Enter()
		f, _ := c.Name()
		first, second := c.Literal(), c.Literal()
		switch ok = ok && !c.More(); {
		case ok && f == "send" && second != "":
			s.write(string(first), s.sentStep(i, second))
		case ok && f == "poll" && second == "":
			if err := s.receive(i, first, s.returned(i) && first != ""); err != nil {
				return err
			}
		default:
			return s.invalid(i, stepsDoc, steps)
		}
	}
	return nil
}

// sentStep decodes a value, or [offset, value] where the offset may be null.
func (s *streams) sentStep(i int, l history.Literal) mention {
	if c := l.Cursor(); c.Enter() {
		first, value := c.Literal(), c.Literal()
		offset, known := offsetOf(first)
		if value != "" && !c.More() && (known || isBlank(first) || first == "-1") {
			if !known || s.h.Outcome(i) != history.OK {
				offset = noOffset
			}
			return mention{i, offset, value}
		}
	}
	return mention{i, noOffset, l}
}

func (s *streams) poll(i int) error {
	in, out := s.h.InLiteral(i), s.h.OutLiteral(i)
	if isStreamSteps(in) || isStreamSteps(out) {
		return s.txn(i)
	}
	if !isBlank(in) {
		if s.h.Key(i) == "" {
			clear(s.consumer(i).open) // it polls only the partitions that it names
		}
		if err := s.moveTo(i, in); err != nil {
			return err
		}
	}
	return s.receive(i, out, s.returned(i))
}

// receive adds the result of a poll to the consumer's passes.
func (s *streams) receive(i int, out history.Literal, known bool) error {
	c := s.consumer(i)
	if !known {
		s.losePosition(i)
		return nil
	}
	if c.setup != nobody {
		s.setup[i] = c.setup
	}
	empty := true
	var own *partition // the only one that was polled
	err := s.byPartition(i, out, recordsDoc, func(p *partition, records history.Literal) bool {
		if c.open[p] == nil {
			c.begin(p, i, noOffset)
		}
		own, empty = p, empty && (isBlank(records) || records == "[]")
		return isBlank(records) || p.deliver(i, c.open[p], records)
	})
	switch {
	case c.shared:
		clear(c.open)
	case empty && s.h.Key(i) != "":
		c.open[own].empty = i
	case empty:
		for _, pass := range c.open {
			pass.empty = i
		}
	}
	return err
}

func (p *partition) deliver(i int, to *pass, records history.Literal) bool {
	c := records.Cursor()
	ok := c.Enter()
	for ok && c.More() {
		m := mention{op: i}
		if c.Enter() {
			m.offset, ok = offsetOf(c.Literal())
			m.value = c.Literal()
			ok = ok && !c.More()
		} else {
			record := c.Literal()
			m.offset, ok = offsetOf(fieldIn(record, offsetFields...))
			m.value = fieldIn(record, "value", "msg", "data")
		}
		ok = ok && m.value != ""
		to.empty, to.reads, p.reads = nobody, append(to.reads, int32(len(p.reads))), append(doubled(p.reads), m)
	}
	return ok
}

// losePosition ends the passes that operation i may have moved. Even an aborted
// transaction does not rewind a Kafka consumer.
func (s *streams) losePosition(i int) {
	c := s.consumer(i)
	var p *partition
	if key := s.h.Key(i); key != "" {
		p = s.partition(i, key)
		delete(c.open, p)
	} else {
		clear(c.open)
	}
	if s.h.Outcome(i) != history.Fail {
		s.jumps[membership{c.group, p}] = true
	}
}

func (s *streams) get(i int) error {
	offset, ok := offsetOf(s.h.InLiteral(i))
	if !ok {
		return s.invalid(i, "a non-negative offset as input", s.h.InLiteral(i))
	}
	if p, value := s.partition(i, s.h.Key(i)), s.h.OutLiteral(i); !isBlank(value) {
		p.reads = append(p.reads, mention{i, offset, value})
	}
	return nil
}

func (s *streams) assign(i int) error {
	c, op := s.consumer(i), s.h.Op(i)
	if clear(c.open); op.Outcome != history.OK {
		return nil
	}
	c.shared, c.setup = false, i
	from := int64(noOffset)
	if slices.Contains(op.Hints, history.Hint{Name: "seek-to-beginning", Value: history.Int(1)}) {
		from = 0
	}
	keys, ok := op.In.Elems()
	if !ok && !isNil(op.In) {
		return s.invalid(i, "a list of partitions as input", op.In.Literal())
	}
	for _, key := range keys {
		c.begin(s.partition(i, key.Text()), i, from)
	}
	return nil
}

func (s *streams) subscribe(i int) error {
	c, in := s.consumer(i), s.h.InLiteral(i)
	if clear(c.open); s.h.Outcome(i) == history.Fail {
		return nil
	}
	c.shared, c.setup = true, i
	if _, list := in.Value().Elems(); !list && !isBlank(in) {
		if hasFields(in) && fieldIn(in, "group") == "" {
			return s.invalid(i, "a group's name, {group} or a list of partitions as input", in)
		}
		c.group = nameIn(cmp.Or(fieldIn(in, "group"), in))
	}
	return nil
}

func (s *streams) seek(i int) error {
	s.consumer(i).setup = i
	if in := s.h.InLiteral(i); !isBlank(in) && s.h.Outcome(i) == history.OK {
		return s.moveTo(i, in)
	}
	s.losePosition(i)
	return nil
}

const offsetsWant = "a non-negative offset, or offsets by partition"

func (s *streams) moveTo(i int, offsets history.Literal) error {
	c := s.consumer(i)
	return s.byPartition(i, offsets, offsetsWant, func(p *partition, l history.Literal) bool {
		from, ok := offsetOf(l)
		if c.begin(p, i, from); from > 0 {
			s.jumps[membership{c.group, p}] = true
		}
		return ok
	})
}

func (s *streams) commit(i int) error {
	return s.byPartition(i, s.h.InLiteral(i), offsetsWant, func(p *partition, l history.Literal) bool {
		offset, ok := offsetOf(l)
		if c := obtain(p.commits, s.consumer(i).group); s.h.Outcome(i) != history.Fail {
			c.stored = append(c.stored, mention{i, offset, l})
		}
		return ok
	})
}

func (s *streams) query(i int) error {
	if !s.returned(i) {
		return nil
	}
	return s.byPartition(i, s.h.OutLiteral(i), offsetsWant, func(p *partition, l history.Literal) bool {
		offset, ok := offsetOf(l)
		if !ok {
			offset = noOffset
		}
		c := obtain(p.commits, s.consumer(i).group)
		c.queried = append(c.queried, mention{i, offset, l})
		return ok || isBlank(l) || l == "-1"
	})
}
