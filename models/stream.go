package models

import (
	"cmp"
	"maps"
	"slices"
	"sort"

	"pinyon/engine/history"
	"pinyon/engine/spec"
)

// stream checks partitioned logs such as Kafka's. Offsets reveal the order, so
// there is nothing to search for. docs/STREAMS.md has the rules.
func stream() Analysis {
	return Analysis{
		Name: "stream",
		Doc: "A partitioned log such as Kafka's, whose offsets may start anywhere and have gaps. Each key is a partition. " +
			"Finds lost, duplicated, reordered, skipped and unseen records, aborted reads, and records seen before they were sent. " +
			"Reads Jepsen's and Maelstrom's kafka histories.",
		Initial: "unknown, if the log was not empty",
		Ops:     docsOf(streamOps()),
		Text:    streamText,
		Run: func(h *history.Raw, o Options) (*Result, error) {
			s := &streams{scanner: newScanner(h, "stream"), byName: map[string]*partition{}, byKey: map[string]*partition{},
				consumers: map[history.Value]*consumer{}, jumps: map[membership]bool{}, committed: map[int][]int{}}
			if err := scan(&s.scanner, o, s, streamOps()); err != nil {
				return nil, err
			}
			return s.judge(), nil
		},
	}
}

// streams is a history of sends and polls.
type streams struct {
	scanner
	partitions    []*partition
	byName, byKey map[string]*partition
	consumers     map[history.Value]*consumer // by client
	sends         lastReturns                 // the acknowledged ones
	// jumps: the group may have moved past records unobserved, by a seek or a
	// pending poll. A nil partition stands for all.
	jumps map[membership]bool
	// committed has, for pending transactions, polls that saw their sends.
	committed map[int][]int
}

type membership struct {
	group string
	*partition
}

type partition struct {
	ledger
	passes  []*pass
	commits map[string]*commits
	lastOp  int
}

// pass is a stretch in which one consumer must receive the records of a partition
// in order, without gaps.
type pass struct {
	group string
	op    int     // that began it
	from  int64   // noOffset: where its group left off, or else at the beginning
	reads []int32 // indexes into the ledger's
	empty int     // its last poll if that found the end of the log, else nobody
}

func (s *streams) judge() *Result {
	r := &Result{Kind: spec.Vacuous, Reason: "nothing was sent or received", Counts: s.counts}
	var ledgers []*ledger
	for _, p := range s.partitions {
		p.reconcile()
		s.checkTransactions(p)
		ledgers = append(ledgers, &p.ledger)
	}
	unread, example := 0, nobody
	for _, p := range s.partitions {
		missed := p.checkPasses()
		s.checkGroups(p, missed)
		for _, m := range s.checkUnseen(p, missed) {
			if unread++; example == nobody {
				example = m.op
			}
		}
		if !p.checkCommits() && len(p.reads) == 0 {
			p.settle(spec.Vacuous, "no poll returned a record")
		}
		if len(p.writes)+len(p.reads)+len(p.commits) > 0 {
			r.add(p.part, p.found)
		}
	}
	if unread > 0 && r.Kind == spec.Consistent {
		var f findings
		f.report(false, "unseen", []int{example}, "nobody polled %d of the acknowledged records, such as that of %s; to check them, end the test by polling until nothing is returned",
			unread, s.where(example))
		r.Findings = append(r.Findings, f.found...)
	}
	r.Counts.Keys, r.Support = len(r.Parts), s.support(ledgers)
	return r
}

// checkTransactions checks the order of the sends within an operation, and notes
// which pending operations have committed.
func (s *streams) checkTransactions(p *partition) {
	slotOf := slices.Repeat([]int32{nobody}, len(p.writes))
	for at, slot := range p.slots {
		if slot.write != nobody && !slot.guessed {
			slotOf[slot.write] = int32(at)
		}
	}
	lastOp, last := nobody, 0
	for k, w := range p.writes {
		at := int(slotOf[k])
		if at == nobody {
			continue
		}
		if s.h.Outcome(w.op) == history.Info {
			s.committed[w.op] = append(s.committed[w.op], p.witness(at).op)
		}
		if w.op == lastOp && at < last {
			a, b := p.witness(last), p.witness(at)
			p.report(true, "reordered records", []int{w.op, a.op, b.op}, "%s sent %s and then %s", s.where(w.op), p.show(a), p.show(b))
		}
		lastOp, last = w.op, at
	}
}

// checkPasses reports passes that go back or leave out records, and returns the
// slots that were reported as missing.
func (p *partition) checkPasses() (missed map[int]bool) {
	missed = map[int]bool{}
	type visit struct{ pass, op int32 }
	visits := make([]visit, len(p.slots))
	for n, pass := range p.passes {
		id, last := int32(n+1), mention{op: pass.op, offset: pass.from - 1}
		var gaps [][2]mention
		for k, read := range pass.reads {
			m := p.reads[read]
			at := p.index(m.offset)
			switch first := int(visits[at].op); {
			case visits[at].pass == id:
				p.report(true, "duplicated record", []int{m.op, first}, "%s received %s, which this consumer had received in %s", p.where(m.op), p.show(m), p.where(first))
			case m.offset <= last.offset:
				p.report(true, "reordered records", []int{m.op, last.op}, "%s received %s when this consumer was already past offset %d", p.where(m.op), p.show(m), last.offset)
			default:
				if at > 0 && p.offsets[at-1] > last.offset && (k > 0 || pass.from != noOffset) {
					gaps = append(gaps, [2]mention{last, m})
				}
				last = m
			}
			visits[at] = visit{id, int32(m.op)}
		}
		for _, gap := range gaps {
			if at := p.index(gap[0].offset + 1); visits[at].pass != id {
				p.reportMissing(missed, at, gap[1], gap[0].op, "")
			}
		}
	}
	return missed
}

// reportMissing reports a slot that a reader passed on its way from op to next.
func (p *partition) reportMissing(missed map[int]bool, at int, next mention, op int, group string) {
	if missed[at] {
		return
	}
	missed[at] = true
	if p.slots[at].read == nobody {
		m := p.witness(at)
		p.report(true, "lost record", []int{next.op, op, m.op}, "%s sent %s, but nobody received it, and %s went on to offset %d",
			p.where(m.op), p.show(m), p.where(next.op), next.offset)
		return
	}
	m, who := p.reads[p.slots[at].read], "this consumer"
	if group != "" {
		who = "group " + group
	}
	p.report(true, "skipped record", []int{next.op, op, m.op}, "%s went on to offset %d, but %s missed %s, which %s received",
		p.where(next.op), next.offset, who, p.show(m), p.where(m.op))
}

// resumes reports whether every record before the pass must have been received.
func (s *streams) resumes(p *partition, pass *pass) bool {
	return pass.from == noOffset && !s.jumps[membership{pass.group, p}] && !s.jumps[membership{pass.group, nil}]
}

// checkGroups reports the first record that a group has moved past without
// receiving it. Consumers without a group count as one group.
func (s *streams) checkGroups(p *partition, missed map[int]bool) {
	members := map[string][]*pass{}
	for _, pass := range p.passes {
		members[pass.group] = append(members[pass.group], pass)
	}
	for _, group := range slices.Sorted(maps.Keys(members)) {
		received, furthest := make([]bool, len(p.slots)), mention{offset: noOffset}
		for _, pass := range members[group] {
			for _, k := range pass.reads {
				received[p.index(p.reads[k].offset)] = true
			}
			if len(pass.reads) > 0 && s.resumes(p, pass) && p.reads[pass.reads[0]].offset > furthest.offset {
				furthest = p.reads[pass.reads[0]]
			}
		}
		for at := range p.index(furthest.offset) {
			if !received[at] && p.slots[at].write != nobody {
				p.reportMissing(missed, at, furthest, furthest.op, group)
				break
			}
		}
	}
}

// drained returns the passes that read the most of the log up to its end, after all
// sends and deliveries, and the offset from which they did.
func (s *streams) drained(p *partition) (best []*pass, from int64) {
	last := s.sends
	for _, m := range p.reads {
		last.add(s.when, m.op)
	}
	from = endOffset
	for _, pass := range p.passes {
		start := pass.from
		switch {
		case s.resumes(p, pass):
			start = 0
		case start == noOffset && len(pass.reads) > 0:
			start = p.reads[pass.reads[0]].offset
		}
		if pass.empty != nobody && last.precede(s.when, pass.empty) && start != noOffset && start <= from {
			if start < from {
				best, from = nil, start
			}
			best = append(best, pass)
		}
	}
	return best, from
}

// checkUnseen reports committed records that nobody received although the log was
// drained, and returns those for which it was not.
func (s *streams) checkUnseen(p *partition, missed map[int]bool) (unread []mention) {
	drains, from := s.drained(p)
	for _, w := range p.writes {
		if s.committed[w.op] == nil && s.h.Outcome(w.op) != history.OK || w.offset == noOffset && p.loose[w.value].seen {
			continue
		}
		at := p.index(w.offset)
		switch {
		case w.offset != noOffset && (p.slots[at].read != nobody || missed[at]):
		case max(w.offset, 0) >= from && s.h.Outcome(w.op) == history.OK:
			s.reportUnseen(p, missed, drains[0], w)
		case from > 0 || !s.torn(p, drains, w):
			unread = append(unread, w)
		}
	}
	return unread
}

// torn reports an unseen send of a pending transaction that had committed before
// the log was drained.
func (s *streams) torn(p *partition, drains []*pass, w mention) bool {
	for _, poll := range s.committed[w.op] {
		for _, pass := range drains {
			if s.precedes(poll, pass.empty) {
				p.report(true, "torn transaction", []int{pass.empty, w.op, poll}, "%s received a record of %s, but nobody received its record %s, and %s found the end of the log",
					s.where(poll), s.where(w.op), p.show(w), s.where(pass.empty))
				return true
			}
		}
	}
	return false
}

func (s *streams) reportUnseen(p *partition, missed map[int]bool, pass *pass, w mention) {
	next := sort.Search(len(pass.reads), func(k int) bool { return p.reads[pass.reads[k]].offset >= w.offset })
	if w.offset != noOffset && next < len(pass.reads) {
		m := p.reads[pass.reads[next]]
		p.reportMissing(missed, p.index(w.offset), m, m.op, "")
		return
	}
	p.report(true, "unseen record", []int{pass.empty, w.op}, "%s sent %s, but nobody received it, and %s found the end of the log after the last send",
		s.where(w.op), p.show(w), s.where(pass.empty))
}

// commits are the offsets that a group stored and read back for one partition.
type commits struct{ stored, queried []mention }

// checkCommits reports queries that returned less than the last commit before
// them, unless that offset may have been committed since. It reports whether any
// query followed a commit.
func (p *partition) checkCommits() (tested bool) {
	for _, group := range slices.Sorted(maps.Keys(p.commits)) {
		stored, latest := p.commits[group].stored, map[int64]int{}
		slices.SortStableFunc(stored, func(a, b mention) int { return cmp.Compare(p.ret(a.op), p.ret(b.op)) })
		for _, c := range stored {
			latest[c.offset] = c.op
		}
		var last *mention
		for _, q := range p.commits[group].queried {
			for ; len(stored) > 0 && p.precedes(stored[0].op, q.op); stored = stored[1:] {
				if last == nil || p.byCall(last.op, stored[0].op) < 0 {
					last, tested = &stored[0], true
				}
			}
			if op, ok := latest[q.offset]; last != nil && q.offset < last.offset && p.precedes(last.op, q.op) && (!ok || p.precedes(op, last.op)) {
				p.report(true, "lost commit", []int{q.op, last.op}, "%s committed offset %d, but %s then returned %s",
					p.where(last.op), last.offset, p.where(q.op), got(q.value.Value()))
			}
		}
	}
	return tested
}
