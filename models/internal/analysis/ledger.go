package analysis

// This file rebuilds a numbered sequence from a history, and checks that there is one. The analysis stream uses it for
// the records of a partition, and watch for the changes of a key.
//
// The caller fills in the writes and the reads, and calls reconcile. That makes a slot for every offset that some
// operation mentions, and then:
//
//   - puts each write that was told its offset, and each read, into its slot. Two values in one slot are a violation.
//   - matches each slot that was only read with a write of that value that has no offset, such as one that timed out. A
//     slot for which no such write is left is a violation.
//   - checks that the offsets agree with real time.
//
// For example, "send a" returns offset 4, "send b" times out, and a poll returns a at 4, b at 7 and b at 9. Slot 7 is
// matched with the second send. None is left for slot 9, so b was duplicated.
//
// Matching the earliest write with the lowest slot is the choice that best fits real time, so a violation does not
// depend on it. The cost is O(n log n) for n observations.

import (
	"fmt"
	"math"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// ledger is one numbered sequence, as far as its writers were told and its readers saw. It is one partition of a log,
// numbered by offsets, or the changes of one key, numbered by revisions. The code says "offset" for both. A variable
// named at is an index into both offsets and slots.
type ledger struct {
	*scanner
	*findings
	wording
	writes []observation // in the order of their calls
	reads  []observation
	// firstLeased is the first write that attached the key to a lease, or nil. From then on the lease may expire, so a
	// deletion needs no write.
	firstLeased *int
	// firstRecorded is the lowest offset that a write in the history is known to have, or 0 if there is none. An entry
	// above it cannot be left over from before the recording.
	firstRecorded int64

	// The rest is set by reconcile.

	offsets   []int64 // all that are known, ascending
	slots     []slot  // by index in offsets
	lastIndex int     // the last result of index
	// withoutOffset has, by value, the writes that did not fail and were told no offset.
	withoutOffset map[history.Literal]*offsetlessWrites
}

// wording has the words in which the findings of a ledger are written.
type wording struct {
	entry  string // "record" or "event"
	offset string // "offset" or "revision"
	sent   string // "sent" or "written"
	// writes a value
	label func(value history.Literal) string
}

const (
	noOffset  = -1            // the offset is not known
	endOffset = math.MaxInt64 // above every real offset
	noIndex   = -1            // in place of the index of an operation, a slot, a write or a read
	// tombstone is the value of a deletion.
	tombstone history.Literal = ""
)

// observation says that an operation wrote or read a value at an offset.
type observation struct {
	op     int
	offset int64
	value  history.Literal
}

// slot is what is known of one offset.
type slot struct {
	write int32 // index in ledger.writes, or noIndex
	read  int32 // index in ledger.reads of the read that returned first, or noIndex
	// guessed says that write was matched by its value, and that another write of that value may be the real one.
	guessed bool
}

// offsetlessWrites are the writes of one value that did not fail and were told no offset.
type offsetlessWrites struct {
	writes []int32 // indexes in ledger.writes, in the order of the calls
	used   int     // how many of them have been matched with a slot
	seen   bool    // some slot may belong to one of them
}

// reconcile fills the slots, and reports whatever contradicts a single sequence.
func (l *ledger) reconcile() {
	l.collectOffsets()
	l.placeWrites()
	for k, read := range l.reads {
		at := l.index(read.offset)
		if !l.checkAgrees(at, read) {
			continue
		}
		s := &l.slots[at]
		if s.read == noIndex || l.ReturnTime(read.op) < l.ReturnTime(l.reads[s.read].op) {
			s.read = int32(k)
		}
	}
	l.reportUnexplained(l.matchWritesWithoutOffset())
	l.checkTimes()
}

// collectOffsets makes an empty slot for every offset that a write or a read mentions. It takes the writes first,
// because most reads then add nothing that would have to be sorted.
func (l *ledger) collectOffsets() {
	for _, list := range [][]observation{l.writes, l.reads} {
		var more []int64
		for _, m := range list {
			if at := l.index(m.offset); m.offset != noOffset && (at == len(l.offsets) || l.offsets[at] != m.offset) {
				more = algo.AppendDoubling(more, m.offset)
			}
		}
		l.offsets = append(l.offsets, more...)
		algo.Sort64(l.offsets)
		l.offsets = slices.Compact(l.offsets)
	}
	l.slots = slices.Repeat([]slot{{write: noIndex, read: noIndex}}, len(l.offsets))
}

// index returns the index of the first known offset that is not below offset.
func (l *ledger) index(offset int64) int {
	l.budget.Check()
	// Callers mostly ask for one offset after the other, so try the next before searching.
	l.lastIndex++
	if l.lastIndex >= len(l.offsets) || l.offsets[l.lastIndex] != offset {
		l.lastIndex, _ = slices.BinarySearch(l.offsets, offset)
	}
	return l.lastIndex
}

// placeWrites puts each write that has an offset into its slot, and collects the others in withoutOffset.
func (l *ledger) placeWrites() {
	l.withoutOffset = map[history.Literal]*offsetlessWrites{}
	for k, m := range l.writes {
		if m.offset == noOffset {
			if l.h.Outcome(m.op) != history.Fail {
				c := getOrCreate(l.withoutOffset, m.value)
				c.writes = append(c.writes, int32(k))
			}
		} else if at := l.index(m.offset); l.checkAgrees(at, m) && l.slots[at].write == noIndex {
			l.slots[at].write = int32(k) // a retry that was deduplicated gets the same offset
		}
	}
}

// getOrCreate returns m[key], which it creates if necessary.
func getOrCreate[K comparable, V any](m map[K]*V, key K) *V {
	v := m[key]
	if v == nil {
		v = new(V)
		m[key] = v
	}
	return v
}

// evidence returns the observation that shows what slot at holds: the write if that was told the offset, and otherwise
// the first read.
func (l *ledger) evidence(at int) observation {
	s := l.slots[at]
	if s.write != noIndex && l.writes[s.write].offset != noOffset {
		return l.writes[s.write]
	}
	return l.reads[s.read]
}

// checkAgrees returns whether m has the value that slot at is already known to hold, if any. If not, it adds a finding.
func (l *ledger) checkAgrees(at int, m observation) bool {
	if s := l.slots[at]; s.write == noIndex && s.read == noIndex {
		return true
	}
	first := l.evidence(at)
	if first.value != m.value {
		l.report(true, "inconsistent "+l.offset+"s", []int{m.op, first.op}, "%s has %s, but %s has %s there",
			l.where(first.op), l.show(first), l.where(m.op), l.label(m.value))
	}
	return first.value == m.value
}

// show describes an observation for a message, as in "7 at offset 3".
func (l *ledger) show(m observation) string {
	if m.offset == noOffset {
		return l.label(m.value)
	}
	return fmt.Sprintf("%s at %s %s", l.label(m.value), l.offset, l.offsetText(m.offset))
}

// matchWritesWithoutOffset gives each slot that has no write the earliest unused write of its value that has no offset.
// It returns the slots for which none is left.
func (l *ledger) matchWritesWithoutOffset() (unexplained []int) {
	// If the store was not empty, the slots below the first known write may be from before the recording.
	mayBeOld := l.hasOldData
	for at := range l.slots {
		s := &l.slots[at]
		value := l.evidence(at).value
		mayBeOld = mayBeOld && s.write == noIndex && (l.firstRecorded == 0 || l.offsets[at] <= l.firstRecorded)
		if s.write != noIndex || value == tombstone && l.mayExpire(l.evidence(at).op) {
			continue
		}
		switch c := l.withoutOffset[value]; {
		case mayBeOld && c != nil:
			c.seen = true
		case mayBeOld:
		case c != nil && c.used < len(c.writes):
			// The match is certain only for a value's first write, if any second one was called after the read.
			s.guessed = c.used > 0 || len(c.writes) > 1 && !l.precedesFrom(l.reads[s.read].op, l.writes[c.writes[1]].op)
			s.write = c.writes[c.used]
			c.used++
			c.seen = true
		default:
			unexplained = append(unexplained, at)
		}
	}
	return unexplained
}

// mayExpire reports whether a lease on the key may have expired, and so deleted it, before op returned.
func (l *ledger) mayExpire(op int) bool {
	return l.firstLeased != nil && !l.precedesFrom(op, *l.firstLeased)
}

// reportUnexplained reports the slots that were read, but that no write accounts for. It names each finding after where
// else the value occurs.
func (l *ledger) reportUnexplained(slots []int) {
	if len(slots) == 0 {
		return
	}
	type origin struct {
		failed *observation // a write of the value that failed
		placed *observation // the value in another slot, which has a write
	}
	origins := map[history.Literal]*origin{}
	for _, at := range slots {
		getOrCreate(origins, l.evidence(at).value)
	}
	for k := range l.writes {
		if write := &l.writes[k]; origins[write.value] != nil && l.h.Outcome(write.op) == history.Fail {
			origins[write.value].failed = write
		}
	}
	for at := range l.slots {
		if o := origins[l.evidence(at).value]; o != nil && l.slots[at].write != noIndex {
			o.placed = new(l.evidence(at))
		}
	}
	for _, at := range slots {
		read := l.evidence(at)
		received := l.where(read.op) + " received " + l.show(read)
		switch o := origins[read.value]; {
		case o.failed != nil:
			l.report(true, "aborted read", []int{read.op, o.failed.op},
				"%s, but it was %s by %s, which failed", received, l.sent, l.where(o.failed.op))
		case o.placed != nil:
			l.report(true, "duplicated "+l.entry, []int{read.op, o.placed.op},
				"%s, but %s has it at %s %s, and it was not %s again",
				received, l.where(o.placed.op), l.offset, l.offsetText(o.placed.offset), l.sent)
		default:
			l.report(true, "unexpected "+l.entry, []int{read.op}, "%s, which was never %s", received, l.sent)
		}
	}
}

// checkTimes reports an entry that was read before its own write was called, and an entry that was acknowledged or read
// before the write of a lower offset was called.
func (l *ledger) checkTimes() {
	lowerWrites := horizon{when: l.when} // of the slots so far, each tagged with its slot
	lowerWrites.isGuess = func(at int) bool { return l.slots[at].guessed }
	for at, s := range l.slots {
		if s.write == noIndex {
			continue
		}
		writer := l.writes[s.write].op
		reported := !s.guessed && l.reportIfReordered(&lowerWrites, at, writer)
		if !reported && s.read != noIndex {
			switch read := l.reads[s.read]; {
			case l.precedes(read.op, writer) && (!s.guessed || l.precedesFrom(read.op, writer)):
				l.report(true, l.entry+" seen before it was "+l.sent, []int{read.op, writer},
					"%s received %s before it was %s by %s", l.where(read.op), l.show(read), l.sent, l.where(writer))
				continue
			case read.op == writer && !s.guessed:
				l.report(true, "uncommitted read", []int{writer},
					"%s received its own %s before it committed", l.where(writer), l.show(read))
			default:
				l.reportIfReordered(&lowerWrites, at, read.op)
			}
		}
		// A guessed write is safe here: it is the earliest possible, so the real one was called no sooner.
		lowerWrites.add(writer, at)
	}
}

// reportIfReordered adds a finding, and returns true, if op, which wrote or read slot at, precedes the write of a lower
// slot.
func (l *ledger) reportIfReordered(lowerWrites *horizon, at, op int) bool {
	lowerSlot, found := lowerWrites.after(op)
	if !found {
		return false
	}
	high := l.evidence(at)
	low := l.evidence(lowerSlot)
	lateWriter := l.writes[l.slots[lowerSlot].write].op
	l.report(true, "reordered "+l.entry+"s", []int{lateWriter, op, high.op, low.op},
		"%s existed when %s returned; %s was %s later, by %s, but has %s %s",
		l.show(high), l.where(op), l.label(low.value), l.sent, l.where(lateWriter), l.offset,
		l.offsetText(low.offset))
	return true
}

// addSources appends to sources[op], for each operation op that read from the ledger, the operations that wrote what it
// read.
func (l *ledger) addSources(sources map[int][]int) {
	for _, m := range l.reads {
		if s := l.slots[l.index(m.offset)]; s.write != noIndex {
			sources[m.op] = append(sources[m.op], l.writes[s.write].op)
		}
	}
}
