package analysis_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pinyon/engine/history"
	"pinyon/internal/testkit/effort"
	"pinyon/models"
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
	moves         []move
	claims        map[int]int // the offsets of pending writes, by index
	bare          bool        // most sends return no offset
}

// polled is a poll of one partition.
type polled struct {
	op, key, from int
	member        bool
	records       []sighting
}

// move says that a group may have moved to an offset, which may be unknown.
type move struct {
	op, key, to int
	member      bool
}

func (b *broker) send(i int, effect bool, keys int) {
	first, claimed := len(b.writes), []history.Value(nil)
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
		if b.oneIn(6) || b.bare && !b.oneIn(6) {
			w.offset = noOffset
		}
		if claimed = append(claimed, history.Int(int64(w.offset))); !b.ok(i) {
			b.claims[len(b.writes)], w.offset = w.offset, noOffset
		}
		b.writes = append(b.writes, w)
	}
	own := b.writes[first:]
	b.set(i, "txn", "", jsonList(own, func(w sighting) string { return fmt.Sprintf(`["send",%d,%d]`, w.key, w.value) }),
		jsonList(own, func(w sighting) string { return fmt.Sprintf(`["send",%d,[%d,%d]]`, w.key, w.offset, w.value) }))
	if w := own[0]; len(own) == 1 {
		b.set(i, "send", fmt.Sprint(w.key), fmt.Sprint(w.value), fmt.Sprint(w.offset))
		delete(b.claims, first)
	} else if !b.ok(i) {
		b.ops[i].Hints = []history.Hint{{Name: "offsets", Value: history.Array(claimed...)}}
	}
}

// owner is whose position a consumer uses in a partition.
func (b *broker) owner(i, key int) [2]int {
	if process := b.ops[i].Process; !b.member[process] {
		return [2]int{process, key}
	}
	return [2]int{nobody, key}
}

// seekToEnd records a seek that does not say where it went.
func (b *broker) seekToEnd(i int, effect bool, key int) {
	if b.set(i, "seek", fmt.Sprint(key), "", ""); effect {
		b.position[b.owner(i, key)] = b.end[key] + 1
	}
	if !b.failed(i) {
		b.moves = append(b.moves, move{i, key, noOffset, b.member[b.ops[i].Process]})
	}
}

func (b *broker) poll(i int, effect bool, key int) {
	who, in := b.owner(i, key), ""
	p := polled{op: i, key: key, from: noOffset, member: who[0] == nobody}
	if b.oneIn(6) {
		p.from = b.IntN(b.end[key] + 1)
		if in = fmt.Sprint(p.from); effect {
			b.position[who] = p.from
		}
	}
	if b.ops[i].Outcome == history.Info {
		b.moves = append(b.moves, move{i, key, noOffset, p.member})
	} else if b.ok(i) && p.from != noOffset {
		b.moves = append(b.moves, move{i, key, p.from, p.member})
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
		if !b.same(q.op, p.op) || q.key != p.key || b.failed(q.op) {
			continue
		}
		if someOf(b.moves, func(m move) bool {
			return b.same(m.op, p.op) && m.key == p.key && q.op < m.op && m.op < p.op && m.to == noOffset
		}) {
			break
		}
		p.from, p.records = q.from, slices.Concat(q.records, p.records)
	}
	return p
}

// proves reports whether a read shows that op committed, and then whether also says so.
func (b *broker) proves(op int, also func(read int) bool) bool {
	return someOf(b.writes, func(w sighting) bool {
		return w.op == op && someOf(b.reads, func(r sighting) bool { return r.shows(w) && also(r.op) })
	})
}

// doneBefore reports whether op had surely taken effect when other was called.
func (b *broker) doneBefore(op, other int) bool {
	if b.ok(op) {
		return b.before(op, other)
	}
	return b.proves(op, func(read int) bool { return b.before(read, other) })
}

// applyClaims gives their offsets to the writes of pending transactions that committed.
func (b *broker) applyClaims() {
	writes := slices.Clone(b.writes)
	for k, offset := range b.claims {
		if op := writes[k].op; !b.failed(op) && b.proves(op, func(int) bool { return true }) {
			writes[k].offset = offset
		}
	}
	b.writes = writes
}

// owes reports whether the group of a pass must have received, before the pass, the
// record that send wrote at an offset.
func (b *broker) owes(p polled, offset, send int) bool {
	first := p.op
	if len(p.records) > 0 {
		first = p.records[0].op
	}
	return p.from == noOffset && !someOf(b.moves, func(m move) bool {
		return m.key == p.key && m.member == p.member && !b.before(first, m.op) && (offset < m.to || m.to == noOffset && !b.before(m.op, send))
	})
}

// start is the offset from which a pass must have every record.
func (p polled) start() int {
	if p.from == noOffset && len(p.records) > 0 {
		return p.records[0].offset
	} else if p.from == noOffset {
		return endOffset
	}
	return p.from
}

// drains reports whether poll n found the end of the log after all sends and deliveries.
func (b *broker) drains(n int) bool {
	p := b.polls[n]
	return b.ok(p.op) && !p.member && len(p.records) == 0 &&
		!someOf(b.writes, func(w sighting) bool { return b.ok(w.op) && !b.before(w.op, p.op) }) &&
		!someOf(b.reads, func(r sighting) bool { return r.key == p.key && !b.before(r.op, p.op) })
}

// pollIsValid checks poll n against the records whose offsets are known.
func (b *broker) pollIsValid(n int, known []sighting) bool {
	p := b.passUpTo(n)
	next := p.start()
	for _, r := range p.records {
		if r.offset < next || someOf(known, func(s sighting) bool {
			group := someOf(b.polls, func(q polled) bool { return q.key == p.key && q.member == p.member && hasOffset(q.records, s) })
			return s.key == p.key && s.offset < r.offset && (s.offset >= next ||
				!group && someOf(b.writes, func(w sighting) bool { return s.shows(w) && b.owes(p, s.offset, w.op) }))
		}) {
			return false
		}
		next = r.offset + 1
	}
	return !b.drains(n) || !someOf(b.writes, func(w sighting) bool {
		return w.key == p.key && w.offset != noOffset && b.doneBefore(w.op, p.op) && (w.offset >= p.start() || b.owes(p, w.offset, w.op)) &&
			!someOf(b.reads, func(r sighting) bool { return r.shows(w) })
	})
}

// hasNoPlace tries every offset for a committed write that has none, and that nobody saw.
func (b *broker) hasNoPlace(w sighting, known []sighting) bool {
	if w.offset != noOffset || !b.ok(w.op) && !b.proves(w.op, func(int) bool { return true }) || someOf(b.reads, func(r sighting) bool { return r.shows(w) }) {
		return false
	}
	for offset := range 100 {
		misplaced := someOf(known, func(s sighting) bool {
			x := b.writes[max(0, slices.IndexFunc(b.writes, s.shows))]
			under := b.before(x.op, w.op) || x.op == w.op && x.value < w.value || someOf(b.reads, func(r sighting) bool { return r.shows(s) && b.before(r.op, w.op) })
			over := b.doneBefore(w.op, x.op) || x.op == w.op && x.value > w.value
			return s.key == w.key && (offset == s.offset || under && offset < s.offset || over && offset > s.offset)
		})
		for n := 0; n < len(b.polls) && !misplaced; n++ {
			if p := b.passUpTo(n); p.key == w.key && b.ok(p.op) && (offset >= p.start() || b.owes(p, offset, w.op)) {
				misplaced = someOf(p.records, func(r sighting) bool { return r.offset > offset }) || b.drains(n) && b.doneBefore(w.op, p.op)
			}
		}
		if !misplaced {
			return false
		}
	}
	// The analysis does not combine what a jump leaves out with what other passes read.
	b.inexact = len(b.moves) > 0
	return true
}

func (s sighting) shows(w sighting) bool {
	return s.key == w.key && s.value == w.value && (w.offset == noOffset || w.offset == s.offset)
}

func runBroker(t *trace, repeats bool) *broker {
	b := &broker{trace: t, repeats: repeats, end: [2]int{0, 5}, position: map[[2]int]int{}, member: map[int]bool{}, claims: map[int]int{}, bare: t.oneIn(3)}
	keys := 1 + t.IntN(2)
	for n := range 10 {
		switch i, effect := t.next(); {
		case t.IntN(7) > n:
			b.send(i, effect, keys)
		case t.oneIn(8):
			b.member[t.ops[i].Process] = b.member[t.ops[i].Process] || !t.failed(i)
			t.set(i, "subscribe", "", "g", "")
		case t.oneIn(12):
			b.seekToEnd(i, effect, t.IntN(keys))
		default:
			b.poll(i, effect, t.IntN(keys))
		}
	}
	return b
}

// Values that repeat may hide a violation, but must never cause one.
func TestStreamWithRepeatedValues(t *testing.T) {
	effort.Slow(t)
	compareScan(t, stream(), func(t *trace) bool {
		t.inexact = true
		return !runBroker(t, true).corrupt
	})
}

func TestStreamReference(t *testing.T) {
	effort.Slow(t)
	compareScan(t, stream(), func(t *trace) bool {
		b := runBroker(t, false)
		b.applyClaims()
		known := knownOffsets(b.writes, b.reads)
		for n, p := range b.polls {
			if t.ok(p.op) && !b.pollIsValid(n, known) {
				return false
			}
		}
		return t.oneSequence(b.writes, b.reads, known, nil) && !someOf(b.writes, func(w sighting) bool { return b.hasNoPlace(w, known) })
	})
}

// Transactions that all overlap are valid if they can commit in some order, each after
// those whose records it received.
func TestStreamCycleReference(t *testing.T) {
	compareScan(t, stream(), func(t *trace) bool {
		n := 2 + t.IntN(5)
		received := make([][]int, n)
		for i := range n {
			var polled []string
			for from := range n {
				if from != i && t.oneIn(n) {
					received[i], polled = append(received[i], from), append(polled, fmt.Sprintf(`"%d":[[0,7]]`, from))
				}
			}
			t.ops = append(t.ops, rawOp{Process: i, Invoke: int64(i), Return: 10})
			t.set(i, "txn", "", fmt.Sprintf(`[["poll"],["send",%d,7]]`, i), fmt.Sprintf(`[["poll",{%s}],["send",%d,[0,7]]]`, strings.Join(polled, ","), i))
		}
		committed := make([]bool, n)
		for range n {
			for i := range n {
				committed[i] = !someOf(received[i], func(from int) bool { return !committed[from] })
			}
		}
		t.corrupt = slices.Contains(committed, false)
		return !t.corrupt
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
		if r, err := stream().Run(h, models.Options{}); err != nil || len(r.Findings) > 0 {
			b.Fatal(r, err)
		}
	}
}
