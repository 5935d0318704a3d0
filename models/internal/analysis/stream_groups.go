package analysis

// This file checks the consumer groups of the analysis stream.
//
// The members of a group share their position in a partition, so together they must receive every record. If a member
// begins a run at offset 9 without asking for that offset, some member must have received every record below 9. The
// exception is a jump: an operation that moves the group's position by itself. After a seek to offset 9, or a poll that
// timed out and may have received anything, the gap is no violation. checkGroups applies this rule.

import (
	"cmp"
	"sort"

	"pinyon/internal/algo"
)

// jumps are the operations that may have moved a group past records that it did not
// receive, in the order of their calls: seeks, commits and pending polls.
type jumps []jump

// jump is one operation that may have moved a group's position.
type jump struct {
	op    int
	to    int64     // the offset to which it moved the group, or noOffset if that is not known
	soFar jumpBound // of this jump and all before it in the list
}

// jumpBound summarizes a set of jumps by how far they may have gone.
type jumpBound struct {
	to        int64       // the highest known target
	toUnknown lastReturns // the jumps whose target is not known
}

// add takes one more jump into account.
func (b *jumpBound) add(w when, op int, to int64) {
	b.to = max(b.to, to)
	if to == noOffset {
		b.toUnknown.add(w, op)
	}
}

// mayHaveSkipped reports whether the jumps may have gone past a record that the operation send wrote, and whose offset
// is at least offset. A jump to an unknown offset cannot skip a record that was sent after it returned.
func (b *jumpBound) mayHaveSkipped(w when, offset int64, send int) bool {
	return offset < b.to || !b.toUnknown.precede(w, send)
}

// with appends a jump by operation op to the offset to.
func (j jumps) with(w when, op int, to int64) jumps {
	next := jump{op: op, to: to}
	if n := len(j); n > 0 {
		next.soFar = j[n-1].soFar
	}
	next.soFar.add(w, op, to)
	return algo.AppendDoubling(j, next)
}

// until adds to bound the jumps that may have happened before op returned.
func (j jumps) until(w when, op int, bound *jumpBound) {
	// The first k jumps were called before op, and the last of them has their summary.
	k := sort.Search(len(j), func(k int) bool { return w.ByCall(op, j[k].op) < 0 })
	if k > 0 {
		soFar := j[k-1].soFar
		bound.to = max(bound.to, soFar.to)
		bound.toUnknown.addAll(w, &soFar.toUnknown)
	}
	// The next ones count if they overlap op.
	for ; k < len(j) && w.CallTime(j[k].op)-w.MaxSkew() <= w.ReturnTime(op); k++ {
		if !w.precedes(op, j[k].op) {
			bound.add(w, j[k].op, j[k].to)
		}
	}
}

// membership identifies the position of a group in a partition. A nil partition stands for all partitions, for jumps
// that do not say which they concern.
type membership struct {
	group     string
	partition *partition
	byCommit  bool // the jumps are commits, which are kept apart from those that move a consumer
}

// jump notes that operation i may have moved the groups of its consumer to the offset to in p.
func (s *streams) jump(i int, p *partition, to int64) {
	for _, group := range s.consumer(i).groups {
		m := membership{group: group, partition: p}
		s.jumps[m] = s.jumps[m].with(s.when, i, to)
	}
}

// jumpBoundAt returns how far a group may have jumped in p by the time that the operation poll returned.
func (s *streams) jumpBoundAt(p *partition, group string, poll int) jumpBound {
	r := s.moveBoundAt(p, group, poll)
	s.jumps[membership{group: group, partition: p, byCommit: true}].until(s.when, poll, &r)
	return r
}

// moveBoundAt is jumpBoundAt without the commits.
func (s *streams) moveBoundAt(p *partition, group string, poll int) (r jumpBound) {
	s.jumps[membership{group: group, partition: p}].until(s.when, poll, &r)
	s.jumps[membership{group: group}].until(s.when, poll, &r)
	return r
}

// resumes reports whether the run begins where its group left off, and it is known which group that is.
func (p *consumerRun) resumes() bool { return p.from == noOffset && len(p.groups) == 1 }

// runsByGroup returns the runs of p under each group that they may belong to.
func (p *partition) runsByGroup() map[string][]*consumerRun {
	runsOf := map[string][]*consumerRun{}
	for _, run := range p.runs {
		for _, group := range run.groups {
			runsOf[group] = append(runsOf[group], run)
		}
	}
	return runsOf
}

// checkGroups reports the records of p that a group has moved past without receiving them. Consumers without a
// group count as one group.
//
// withoutOffset are the committed records that have no offset and that no consumer received. Each lies below the
// slot above, at lowestOffset or higher, and at the highest right below the slot lastGap. reportUnreceived reports
// one as lost, and its message names next, a read that went past the record.
func (s *streams) checkGroups(p *partition, runsOf map[string][]*consumerRun, withoutOffset []*unreceived) {
	justBelow := map[int][]*unreceived{}
	for _, record := range withoutOffset {
		justBelow[record.lastGap] = append(justBelow[record.lastGap], record)
	}
	for _, group := range algo.SortedKeys(runsOf) {
		s.checkGroup(p, group, runsOf[group], justBelow)
	}
}

// checkGroup goes down the log from its end. It judges each record by the earliest poll with which the group resumed
// above it, since the fewest jumps can have happened by then. justBelow[at] has the records without an offset whose
// highest possible place is right below slot at.
func (s *streams) checkGroup(p *partition, group string, runs []*consumerRun, justBelow map[int][]*unreceived) {
	received := make([]bool, len(p.slots)) // by some member of the group
	var starts []observation               // the first read of each run that resumes, from the highest offset down
	for _, run := range runs {
		for _, k := range run.reads {
			received[p.index(p.reads[k].offset)] = true
		}
		if len(run.reads) > 0 && run.resumes() {
			starts = append(starts, p.reads[run.reads[0]])
		}
	}
	algo.SortStableFunc(starts, func(a, b observation) int { return cmp.Compare(b.offset, a.offset) })
	resumed := observation{op: noIndex} // of the starts above the current slot, the first to return
	var jumped jumpBound                // how far the group may have jumped by then
	lowestMissed := noIndex             // only this slot is reported
	var resumedAboveMissed observation
	for at := len(p.slots) - 1; at >= 0; at-- {
		write := p.slots[at].write
		if resumed.op != noIndex && !received[at] && write != noIndex &&
			!jumped.mayHaveSkipped(s.when, p.offsets[at], p.writes[write].op) {
			lowestMissed = at
			resumedAboveMissed = resumed
		}
		for ; len(starts) > 0 && starts[0].offset == p.offsets[at]; starts = starts[1:] {
			if resumed.op == noIndex || s.ReturnTime(starts[0].op) < s.ReturnTime(resumed.op) {
				resumed = starts[0]
				jumped = s.jumpBoundAt(p, group, resumed.op)
			}
		}
		for _, record := range justBelow[at] {
			if resumed.op != noIndex && !record.reported &&
				!jumped.mayHaveSkipped(s.when, record.lowestOffset, record.op) {
				// The message names a read that went past the record's upper neighbor.
				if record.lastGap == record.above {
					record.next = resumed
				}
				p.reportUnreceived(record)
			}
		}
	}
	if lowestMissed != noIndex {
		p.reportMissing(lowestMissed, resumedAboveMissed, resumedAboveMissed.op, group)
	}
}
