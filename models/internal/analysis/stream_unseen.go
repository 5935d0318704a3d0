package analysis

// This file is the part of the analysis stream that looks for committed records that no consumer received. Such a
// record is no violation by itself, since the test may have stopped polling too early. It is one in two cases:
//
//   - Consumers went through every place where it can be (boundUnreceived). This is for records without an offset;
//     checkRuns finds those with one.
//   - A consumer read to the end of the log after the last send (checkUnseen).
//
// A record without an offset lies in a gap between the known offsets. Gap g is the offsets between the slots g-1 and g;
// the last gap is above all slots. For example, with slots at the offsets 3, 6 and 7, gap 1 is 4 and 5, and gap 2 is
// empty. A record that was sent after the one at 3 and before the one at 7 can only be in gap 1. If a run received 3
// and then 6, that record is lost.

import (
	"cmp"
	"maps"
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// unreceived is a committed record that no consumer received.
type unreceived struct {
	observation // its send
	// The record lies between the slots below and above, so in one of the gaps below+1 to above. below is noIndex (-1)
	// and above is len(slots) if there is no such slot.
	below, above int
	lowestOffset int64       // the lowest at which it can still be
	lastGap      int         // the highest gap in which it can still be
	next         observation // a read that went past the record; its op is noIndex if there is none
	reported     bool
}

// gapStart returns the first offset of gap g.
func (p *partition) gapStart(g int) int64 {
	if g == 0 {
		return 0
	}
	return p.offsets[g-1] + 1
}

// boundUnreceived works out where each committed record can be that has no offset and that no consumer received. It
// reports those for which no gap is left, and returns the others. slotOf has the slot of each of p.writes, or noIndex.
func (p *partition) boundUnreceived(slotOf []int32) (possible []*unreceived) {
	// indexes in p.writes
	var writes []int
	var ops []int // their operations, and those that show that they committed
	for k, send := range p.writes {
		// firstProof is the first operation that shows that the send took effect: the send itself if it was
		// acknowledged, or else a poll that received another record of its transaction.
		if send.offset == noOffset && p.firstProof(send.op) != noIndex && p.isUnreceived(send) {
			writes = append(writes, k)
			ops = append(ops, send.op, p.firstProof(send.op))
		}
	}
	if writes == nil {
		return nil
	}
	// Both real time and the other sends of its own transaction bound a record. below[op] is the last slot that
	// existed when op was called, and above[op] the first that was written after op returned.
	below, above := p.neighbors(ops, len(p.slots), func(at int) ledgerSlot {
		return ledgerSlot{ledger: &p.ledger, at: at}
	})
	earlierSend := p.nearestSiblings(slotOf, 0, 1)
	laterSend := p.nearestSiblings(slotOf, len(p.writes)-1, -1)
	crossedBy, open := p.crossings()
	for _, k := range writes {
		record := &unreceived{observation: p.writes[k], below: int(earlierSend[k]), above: len(p.slots)}
		if at, ok := below[record.op]; ok {
			record.below = max(record.below, at)
		}
		if at, ok := above[p.firstProof(record.op)]; ok {
			record.above = at
		}
		if laterSend[k] != noIndex {
			record.above = min(record.above, int(laterSend[k]))
		}
		if record.above < len(p.slots) {
			record.next = observation{op: crossedBy[record.above], offset: p.offsets[record.above]}
		}
		// open is sorted, so open[first:end] are the gaps that are left for the record.
		first, _ := slices.BinarySearch(open, record.below+1)
		end, _ := slices.BinarySearch(open, record.above+1)
		if first >= end {
			p.reportUnreceived(record)
			continue
		}
		record.lowestOffset = p.gapStart(open[first])
		record.lastGap = open[end-1]
		possible = append(possible, record)
	}
	return possible
}

// nearestSiblings walks p.writes from the index first, forward if step is 1 and backward if it is -1. For each write it
// returns the last slot that the walk has seen among the writes of the same transaction, or noIndex.
func (p *partition) nearestSiblings(slotOf []int32, first, step int) []int32 {
	nearest := slices.Repeat([]int32{noIndex}, len(slotOf))
	for k := first + step; k >= 0 && k < len(slotOf); k += step {
		if p.writes[k].op != p.writes[k-step].op {
			continue
		}
		nearest[k] = slotOf[k-step]
		if nearest[k] == noIndex {
			nearest[k] = nearest[k-step]
		}
	}
	return nearest
}

// crossings returns, by gap, a poll that went through the whole gap and so shows that it holds no record, or noIndex.
// It also returns the open gaps, in ascending order: those that have room and that no poll went through.
func (p *partition) crossings() (crossedBy, open []int) {
	n := len(p.slots)
	crossedBy = slices.Repeat([]int{noIndex}, n)
	for _, run := range p.runs {
		from := run.from
		for _, k := range run.reads {
			read := p.reads[k]
			if g := p.index(read.offset); from != noOffset && from <= p.gapStart(g) && crossedBy[g] == noIndex {
				crossedBy[g] = read.op
			}
			from = read.offset + 1
		}
	}
	for g := range n {
		if crossedBy[g] == noIndex && p.gapStart(g) < p.offsets[g] {
			open = append(open, g)
		}
	}
	return crossedBy, append(open, n) // the gap above all slots is always open
}

// reportUnreceived reports a record without an offset as lost. It must have a slot above it.
func (p *partition) reportUnreceived(record *unreceived) {
	record.reported = true
	above := p.evidence(record.above)
	ops := []int{record.op, above.op, p.writes[p.slots[record.above].write].op}
	place := "before " + p.show(above)
	if record.below != noIndex {
		below := p.evidence(record.below)
		ops = append(ops, below.op)
		place = "after " + p.show(below) + " and " + place
	}
	reason := "no offset is left for it"
	if next := record.next; next.op != noIndex {
		ops = slices.Insert(ops, 0, next.op)
		reason = p.where(next.op) + " went on to offset " + p.offsetText(next.offset)
	}
	// withCommitProof adds, for a pending transaction, the poll that shows that it committed, and a clause that
	// says so.
	ops, proof := p.withCommitProof(record.op, ops...)
	p.report(true, "lost record", ops, "%s sent %s %s, but nobody received it, and %s%s",
		p.where(record.op), p.show(record.observation), place, reason, proof)
}

// coverage says which records a run must have seen, given that it read to the end of the log.
type coverage struct {
	from int64 // the run itself read everything from this offset on
	// resumes says that the run began where its group left off. The group has then also read everything below from,
	// except what the jumps in jumped may have skipped.
	resumes bool
	jumped  jumpBound
	process int // of its consumer; it matters for which operations its polls are known to follow
}

// finalRun is a run that found the end of the log after all acknowledged sends and all deliveries.
type finalRun struct {
	covers coverage
	run    *consumerRun
}

// finalRuns returns the final runs of p, those that start lowest first. Of several with the same coverage it keeps only
// the last.
func (s *streams) finalRuns(p *partition) (all []finalRun) {
	everything := s.acknowledgedSends // a copy of that lastReturns, which the polls then join
	for _, read := range p.reads {
		everything.add(s.when, read.op)
	}
	indexOf := map[coverage]int{} // in all
	for _, run := range p.runs {
		k := slices.IndexFunc(run.emptyPolls, func(poll int) bool { return everything.precede(s.when, poll) })
		if k < 0 {
			continue
		}
		covers := coverage{from: run.from, resumes: run.resumes(), process: s.h.Process(run.emptyPolls[k])}
		first := observation{op: run.emptyPolls[k], offset: endOffset} // a run without records began at the end
		if len(run.reads) > 0 {
			first = p.reads[run.reads[0]]
		}
		if covers.from == noOffset {
			covers.from = first.offset
		}
		if covers.resumes {
			covers.jumped = s.jumpBoundAt(p, run.groups[0], first.op)
		}
		if k, ok := indexOf[covers]; ok {
			all[k].run = run
		} else {
			indexOf[covers] = len(all)
			all = append(all, finalRun{covers: covers, run: run})
		}
	}
	algo.SortStableFunc(all, func(a, b finalRun) int { return cmp.Compare(a.covers.from, b.covers.from) })
	return all
}

// checkUnseen reports the committed records that no consumer received although a final run covers them. It returns the
// sends of those that no final run covers. withoutOffset is the result of boundUnreceived.
func (s *streams) checkUnseen(p *partition, withoutOffset []*unreceived) (unchecked []observation) {
	finals := s.finalRuns(p)
	check := func(record *unreceived) {
		for _, final := range finals {
			covered := record.lowestOffset >= final.covers.from ||
				final.covers.resumes && !final.covers.jumped.mayHaveSkipped(s.when, record.lowestOffset, record.op)
			if covered && p.reportUnseen(final.run, record.observation) {
				return
			}
		}
		unchecked = append(unchecked, record.observation)
	}
	for _, send := range p.writes {
		if send.offset == noOffset {
			continue
		}
		if at := p.index(send.offset); p.slots[at].read == noIndex && !p.reportedMissing[at] {
			check(&unreceived{observation: send, lowestOffset: send.offset})
		}
	}
	for _, record := range withoutOffset {
		if !record.reported {
			check(record)
		}
	}
	return unchecked
}

// findingsOfUnread describes the records that checkUnseen could not check. They may be lost, so they make a pass
// vacuous. The exception is a record that every consumer skipped on purpose, by asking for a later offset.
func (p *partition) findingsOfUnread(sends []observation) []Finding {
	askedFor := map[int]int64{} // by process, the greatest offset at which it began to read
	for _, run := range p.runs {
		process := p.h.Process(run.op)
		askedFor[process] = max(askedFor[process], run.from)
	}
	var skippedBelow int64
	if len(askedFor) > 0 {
		skippedBelow = slices.Min(slices.Collect(maps.Values(askedFor)))
	}
	expected := algo.Filter(sends, func(send observation) bool {
		return send.offset == noOffset || send.offset >= skippedBelow
	})
	f := findings{part: p.part}
	switch {
	case len(expected) > 0:
		f.reportUnchecked("unseen", "nobody received some acknowledged records", expected[0].op,
			"nobody received %s of one partition, such as that of %s, which may be lost or only unread. To tell, end "+
				"the test by polling each partition until a poll is empty, with a consumer that has not called subscribe",
			phrase.Count(len(expected), "acknowledged record"), p.where(expected[0].op))
	case len(sends) > 0:
		f.report(false, "unseen", []int{sends[0].op}, "nobody polled %s, such as that of %s, because consumers asked "+
			"for later offsets", phrase.Count(len(sends), "acknowledged record"), p.where(sends[0].op))
	}
	return f.found
}

// reportUnseen reports a record that a final run should have received. It reports nothing, and returns false, if the
// record is of a pending transaction that may have committed only after the run's last poll.
func (p *partition) reportUnseen(run *consumerRun, send observation) bool {
	next := sort.Search(len(run.reads), func(k int) bool { return p.reads[run.reads[k]].offset >= send.offset })
	if send.offset != noOffset && next < len(run.reads) { // the run received a later record
		read := p.reads[run.reads[next]]
		p.reportMissing(p.index(send.offset), read, read.op, "")
		return true
	}
	lastPoll := run.emptyPolls[len(run.emptyPolls)-1]
	if p.h.Outcome(send.op) == history.OK {
		p.report(true, "unseen record", []int{lastPoll, send.op},
			"%s sent %s, but nobody received it, and %s found the end of the log after the last send",
			p.where(send.op), p.show(send), p.where(lastPoll))
		return true
	}
	for _, poll := range p.commitProofs[send.op] {
		if p.precedes(poll, lastPoll) {
			p.report(true, "torn transaction", []int{lastPoll, send.op, poll},
				"%s received a record of %s, but nobody received its record %s, and %s found the end of the log",
				p.where(poll), p.where(send.op), p.show(send), p.where(lastPoll))
			return true
		}
	}
	return false
}
