package models

import (
	"fmt"
	"slices"
	"strconv"
	"testing"

	"pinyon/engine/history"
)

// broker simulates a log of two partitions and records what its clients see.
type broker struct {
	*trace
	log           [2][]sighting
	end           [2]int
	position      map[[2]int]int // by process, or nobody for the group, and partition
	member        map[int]bool
	repeats       bool // values are not unique
	writes, reads []sighting
	polls         []polled
}

// polled is a poll of one partition.
type polled struct {
	op, key, from int
	member        bool
	records       []sighting
}

func (b *broker) send(i int, effect bool, keys int) {
	first := len(b.writes)
	for range 1 + b.IntN(2) {
		w := sighting{i, b.IntN(keys), 0, len(b.writes)}
		b.end[w.key] += 1 + b.IntN(2)
		if w.offset = b.end[w.key]; b.bug(25) {
			w.offset = max(0, w.offset-1-b.IntN(3))
		}
		if b.repeats {
			w.value = b.IntN(2)
		}
		if effect && !b.bug(15) {
			b.log[w.key] = append(b.log[w.key], w)
		}
		if !b.ok(i) || b.oneIn(6) {
			w.offset = noOffset
		}
		b.writes = append(b.writes, w)
	}
	own := b.writes[first:]
	b.set(i, "txn", "", jsonList(own, func(w sighting) string { return fmt.Sprintf(`["send",%d,%d]`, w.key, w.value) }),
		jsonList(own, func(w sighting) string { return fmt.Sprintf(`["send",%d,[%d,%d]]`, w.key, w.offset, w.value) }))
	if w := own[0]; len(own) == 1 {
		b.set(i, "send", fmt.Sprint(w.key), fmt.Sprint(w.value), fmt.Sprint(w.offset))
	}
}

func (b *broker) poll(i int, effect bool, key int) {
	who, in := [2]int{b.ops[i].Process, key}, ""
	p := polled{op: i, key: key, from: noOffset, member: b.member[who[0]]}
	if p.member {
		who[0] = nobody
	}
	if b.oneIn(6) {
		p.from = b.IntN(b.end[key] + 1)
		b.position[who], in = p.from, fmt.Sprint(p.from)
	}
	for _, r := range b.log[key] {
		if effect && r.offset >= b.position[who] && len(p.records) < 3 {
			if r.op, b.position[who] = i, r.offset+1; b.bug(40) {
				r.offset, r.value = r.offset+b.IntN(2), b.IntN(6)
			}
			p.records = append(p.records, r)
		}
	}
	if p.records = garble(b.trace, p.records); !b.ok(i) {
		p.records = nil
	}
	b.polls, b.reads = append(b.polls, p), append(b.reads, p.records...)
	b.set(i, "poll", fmt.Sprint(key), in, jsonList(p.records, func(r sighting) string { return fmt.Sprintf("[%d,%d]", r.offset, r.value) }))
}

// passUpTo joins poll n with the earlier ones that it continues.
func (b *broker) passUpTo(n int) polled {
	p := b.polls[n]
	for k := n - 1; k >= 0 && p.from == noOffset && !p.member; k-- {
		q := b.polls[k]
		if !b.same(q.op, p.op) || q.key != p.key {
			continue
		}
		if !b.ok(q.op) || someOf(b.ops[q.op:p.op], func(op rawOp) bool { return op.F == "subscribe" && op.Process == b.ops[p.op].Process }) {
			break
		}
		p.from, p.records = q.from, slices.Concat(q.records, p.records)
	}
	return p
}

// pollIsValid checks poll n against everything else.
func (b *broker) pollIsValid(n int, known []sighting) bool {
	p := b.passUpTo(n)
	peer := func(q polled) bool { return q.key == p.key && q.member == p.member }
	resumes := p.from == noOffset && !someOf(b.polls, func(q polled) bool { return peer(q) && (q.from > 0 || b.ops[q.op].Outcome == history.Info) })
	if p.from == noOffset && len(p.records) > 0 {
		p.from = p.records[0].offset
	}
	next := p.from
	for _, r := range p.records {
		if r.offset < next || someOf(known, func(s sighting) bool {
			group := someOf(b.polls, func(q polled) bool { return peer(q) && hasOffset(q.records, s) })
			return s.key == p.key && s.offset < r.offset && (s.offset >= next || resumes && !group)
		}) {
			return false
		}
		next = r.offset + 1
	}
	if p.member || len(b.polls[n].records) > 0 ||
		someOf(b.writes, func(w sighting) bool { return b.ok(w.op) && !b.before(w.op, p.op) }) ||
		someOf(b.reads, func(r sighting) bool { return r.key == p.key && !b.before(r.op, p.op) }) {
		return true // it need not have found the end
	}
	return !someOf(b.writes, func(w sighting) bool {
		committed := b.ok(w.op) || someOf(b.writes, func(x sighting) bool {
			return x.op == w.op && someOf(b.reads, func(r sighting) bool { return r.shows(x) && b.before(r.op, p.op) })
		})
		return committed && w.key == p.key && (resumes || p.from != noOffset && max(w.offset, 0) >= p.from) &&
			!someOf(b.reads, func(r sighting) bool { return r.shows(w) })
	})
}

func (s sighting) shows(w sighting) bool {
	return s.key == w.key && s.value == w.value && (w.offset == noOffset || w.offset == s.offset)
}

func runBroker(t *trace, repeats bool) *broker {
	b := &broker{trace: t, repeats: repeats, end: [2]int{0, 5}, position: map[[2]int]int{}, member: map[int]bool{}}
	keys := 1 + t.IntN(2)
	for n := range 10 {
		switch i, effect := t.next(); {
		case t.IntN(7) > n:
			b.send(i, effect, keys)
		case t.oneIn(8):
			b.member[t.ops[i].Process] = b.member[t.ops[i].Process] || !t.failed(i)
			t.set(i, "subscribe", "", "g", "")
		default:
			b.poll(i, effect, t.IntN(keys))
		}
	}
	return b
}

// Values that repeat may hide a violation, but must never cause one.
func TestStreamWithRepeatedValues(t *testing.T) {
	compareScan(t, stream(), func(t *trace) bool {
		t.inexact = true
		return !runBroker(t, true).corrupt
	})
}

func TestStreamReference(t *testing.T) {
	compareScan(t, stream(), func(t *trace) bool {
		b := runBroker(t, false)
		known := knownOffsets(b.writes, b.reads)
		for n, p := range b.polls {
			if t.ok(p.op) && !b.pollIsValid(n, known) {
				return false
			}
		}
		return t.oneSequence(b.writes, b.reads, known, nil)
	})
}

// BenchmarkStream checks a million records, of which 1% were not acknowledged.
func BenchmarkStream(b *testing.B) {
	h := history.NewRaw(0)
	add := func(op rawOp) {
		op.Invoke, op.Return = int64(2*h.Len()), int64(2*h.Len()+1)
		h.Add(&op)
	}
	for batch := range 10000 {
		key, records := strconv.Itoa(batch%8), make([]int, 100)
		for k := range records {
			n := batch*100 + k
			records[k] = n
			add(rawOp{Process: 1 + batch, F: "send", Key: key, In: history.Int(int64(n)), Out: history.Int(int64(2 * n)), Outcome: history.Outcome(k/99) * history.Info})
		}
		add(rawOp{F: "poll", Key: key, Out: history.ParseLabel(jsonList(records, func(n int) string { return fmt.Sprintf("[%d,%d]", 2*n, n) }))})
	}
	for b.Loop() {
		if r, err := stream().Run(h, Options{}); err != nil || len(r.Findings) > 0 {
			b.Fatal(r, err)
		}
	}
}
