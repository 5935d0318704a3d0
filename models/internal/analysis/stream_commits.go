package analysis

// This file checks the offsets that the consumer groups of the analysis stream commit and read back.
//
// A query must not return less than the last commit before it, nor an offset that the group cannot have stored. Many
// clients also commit their position automatically, which a history does not show. So an offset that no recorded commit
// has is a violation only if the group's polls and seeks cannot have reached it either, and otherwise earns a notice.
//
// A commit may move a group past records that it has not received. That is the client's doing, not the store's, so it
// also earns only a notice.

import (
	"cmp"
	"math"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/models/internal/decode"
)

// commits are the offsets that a group stored and read back for one partition, in the order of the calls.
type commits struct {
	stored  []observation
	queried []observation // the offset is noOffset if the query found none
	// mayBeCommitted has, by offset, the commits of that offset that may have happened. Only their times matter,
	// so they are kept as jumps to an unknown offset.
	mayBeCommitted map[int64]jumps
}

// commitsOf returns the commits of the offset that a query returned which may have happened before it returned.
func (c *commits) commitsOf(w when, query observation) lastReturns {
	var found jumpBound
	c.mayBeCommitted[query.offset].until(w, query.op, &found)
	return found.toUnknown
}

// groupProgress is what the members of a group received from one partition.
type groupProgress struct {
	group    string
	polled   bool   // some member polled the partition
	received []bool // by slot
	polls    jumps  // for each record that was received, a jump to the offset after it
}

func (p *partition) progressOf(group string, runs []*consumerRun) *groupProgress {
	g := &groupProgress{group: group, polled: len(runs) > 0, received: make([]bool, len(p.slots))}
	var lastReads []observation // of each poll
	for _, run := range runs {
		for n, k := range run.reads {
			read := p.reads[k]
			g.received[p.index(read.offset)] = true
			if n+1 == len(run.reads) || p.reads[run.reads[n+1]].op != read.op {
				lastReads = append(lastReads, read)
			}
		}
	}
	algo.SortStableFunc(lastReads, func(a, b observation) int { return p.ByCall(a.op, b.op) })
	for _, read := range lastReads {
		g.polls = g.polls.with(p.when, read.op, read.offset+1)
	}
	return g
}

// checkCommits applies the rules of this file to p. It returns whether any query followed a commit.
func (s *streams) checkCommits(p *partition, runsOf map[string][]*consumerRun) (tested bool) {
	for _, group := range algo.SortedKeys(p.commits) {
		progress := p.progressOf(group, runsOf[group])
		s.noticeSkippingCommit(p, progress)
		tested = s.checkQueries(p, progress) || tested
	}
	return tested
}

// checkQueries judges the offsets that one group read back. It returns whether any query followed a commit.
func (s *streams) checkQueries(p *partition, g *groupProgress) (tested bool) {
	c := p.commits[g.group]
	stored := c.stored
	algo.SortStableFunc(stored, func(a, b observation) int {
		return cmp.Compare(p.ReturnTime(a.op), p.ReturnTime(b.op))
	})
	waiting := decode.GroupsOf(p.Clock, stored, func(commit observation) int { return p.Group(commit.op) })
	var last *observation // of the commits that precede the query, the last to be called
	noticed := false
	for _, query := range c.queried {
		for k, stored := range waiting {
			for ; len(stored) > 0 && p.precedes(stored[0].op, query.op); stored = stored[1:] {
				if last == nil || p.ByCall(last.op, stored[0].op) < 0 {
					last = &stored[0]
					tested = true
				}
			}
			waiting[k] = stored
		}
		followsCommit := last != nil && p.precedes(last.op, query.op)
		sources := c.commitsOf(p.when, query)
		switch {
		case followsCommit && query.offset < last.offset:
			if sources.precede(p.when, last.op) { // so last has overwritten them all
				p.report(true, "lost commit", []int{query.op, last.op}, "%s committed offset %s, but %s then returned %s",
					p.where(last.op), p.offsetText(last.offset), p.where(query.op), decode.Brief(query.value.Value()))
			}
		// Some stores answer 0 for a group that has committed nothing.
		case sources.n > 0, query.offset <= 0, s.hasOldData && !followsCommit, p.isOfAnotherGroup(g.group, query):
		case query.offset > s.furthestPosition(p, g, query.op):
			ops := []int{query.op}
			if followsCommit {
				ops = append(ops, last.op)
			}
			p.report(true, "unexpected offset", ops,
				"%s returned offset %s, which its group had neither committed nor reached by polling",
				p.where(query.op), p.offsetText(query.offset))
		case !noticed:
			noticed = true
			p.report(false, "unrecorded commit", []int{query.op}, "%s returned offset %s, which no commit in the "+
				"history had stored; that is right only if the consumers also commit automatically",
				p.where(query.op), p.offsetText(query.offset))
		}
	}
	return tested
}

// isOfAnotherGroup reports whether a client that named no group, such as an administrator's tool, read back an offset
// that some group may have committed, or the other way round.
func (p *partition) isOfAnotherGroup(group string, query observation) bool {
	for name, c := range p.commits {
		if (group == "" || name == "") && c.commitsOf(p.when, query).n > 0 {
			return true
		}
	}
	return false
}

// furthestPosition returns the highest offset that a member of the group g can have committed automatically by the
// time that the operation query returned, or noOffset if there is none.
func (s *streams) furthestPosition(p *partition, g *groupProgress, query int) int64 {
	reached := s.jumpBoundAt(p, g.group, query) // a member goes on from what the group has committed
	switch {
	case reached.toUnknown.n > 0:
		return math.MaxInt64
	case !g.polled && g.group == "" && len(p.runs) > 0: // it may be asking about the group of those runs
		return math.MaxInt64
	case !g.polled:
		return noOffset
	}
	g.polls.until(s.when, query, &reached)
	// A position may move on through offsets that hold no record.
	if next := p.index(reached.to); next < len(p.offsets) {
		return p.offsets[next]
	}
	if s.hasTransactions { // Kafka appends a marker after each
		return math.MaxInt64
	}
	return reached.to
}

// noticeSkippingCommit names the first commit that moved the group g past a record which it never received, and which
// no seek or pending poll accounts for.
func (s *streams) noticeSkippingCommit(p *partition, g *groupProgress) {
	at := 0
	for _, commit := range p.commits[g.group].stored {
		if s.h.Outcome(commit.op) != history.OK {
			continue
		}
		moved := s.moveBoundAt(p, g.group, commit.op)
		for ; at < len(p.slots) && p.offsets[at] < commit.offset; at++ {
			write := p.slots[at].write
			if g.received[at] || write == noIndex || moved.mayHaveSkipped(s.when, p.offsets[at], p.writes[write].op) {
				continue
			}
			p.report(false, "commit skips records", []int{commit.op, p.writes[write].op},
				"%s committed offset %s, but its group never received %s; a consumer that commits more than it has "+
					"received loses records", p.where(commit.op), p.offsetText(commit.offset), p.show(p.evidence(at)))
			return
		}
	}
}
