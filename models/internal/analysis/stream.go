package analysis

// This file defines the analysis stream, for partitioned logs such as Kafka's, and runs its checks. Offsets reveal the
// order of the records, so there is nothing to search for. "pinyon models stream" prints the rules.
//
// A "send" appends a record, and a "poll" receives records. A transaction sends several records atomically, and may
// poll. Consumers may form a group, which shares one position in each partition.
//
// stream_decode.go reads the history into one ledger for each partition, and divides what each consumer received into
// runs. judge then checks:
//
//   - that each partition is one sequence that agrees with real time (ledger.go);
//   - that transactions committed in some order (stream_txn.go);
//   - that no run goes back or leaves out a record (checkRuns, below);
//   - that no consumer group moved past a record (stream_groups.go);
//   - that a group reads back the offsets that it committed (stream_commits.go);
//   - that no acknowledged record stayed unseen although a consumer read to the end (stream_unseen.go).
//
// It also counts the records that were delivered, but are gone at the end (stream_durable.go).

import (
	"cmp"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/lostwrites"
	"pinyon/internal/traits"
	"pinyon/models/internal/decode"
)

// stream returns the definition of the analysis.
func stream() Analysis {
	return Analysis{
		Name: "stream",
		Doc: "A partitioned log such as Kafka's, whose offsets may start anywhere and have gaps. Each key is a " +
			"partition. Finds lost, duplicated, reordered, skipped and unseen records, aborted reads, records seen " +
			"before they were sent, and cycles of transactions. Reads Jepsen's and Maelstrom's kafka histories.",
		Initial: "The log starts empty. If it did not, use --init unknown.",
		Alias:   "kafka", FromUnknown: true,
		Traits: traits.Of{
			OldData:  []string{"unexpected record"},
			Updates:  []string{"send"},
			Workload: traits.Workload{Unique: true},
		},
		Ops:  decode.OpDocs(decodersOf(streamOps())),
		Text: streamText,
		Run: func(h *history.Raw, o decode.Options) (*Result, error) {
			s, err := scanStreams(h, o)
			if err != nil {
				return nil, err
			}
			// Fail if what was taken for an offset may be something else.
			err = cmp.Or(s.checkOneKindOfOffset(), s.checkRecordsAreNotLists(), s.checkOffsetsAreNotValues())
			if err != nil {
				return nil, err
			}
			result := s.judge()
			result.Guesses = decode.GuessStatuses(h, decodersOf(streamOps()), "send")
			return result, nil
		},
	}
}

// newStreams returns the state before the first operation of h. ids is nil unless its offsets are known to be ids.
func newStreams(h *history.Raw, ids *offsetIDs) *streams {
	s := &streams{
		scanner:       newScanner(h, "stream"),
		byName:        map[string]*partition{},
		byKey:         map[string]*partition{},
		consumers:     map[history.Value]*consumer{},
		jumps:         map[membership]jumps{},
		commitProofs:  map[int][]int{},
		sendsAndPolls: map[int]bool{},
	}
	s.ids = ids
	s.repeated = s.findRepeatedValues(decode.AsRecorded(h, "stream", decodersOf(streamOps())).Canonical)
	return s
}

// streams is the state of the analysis for one history.
type streams struct {
	scanner
	partitions []*partition // in the order of their first mention
	// byName finds a partition by its name without quotes. byKey is a cache of the same, by the exact spelling.
	byName, byKey     map[string]*partition
	consumers         map[history.Value]*consumer // by client
	acknowledgedSends lastReturns
	jumps             map[membership]jumps // by group and partition
	sendsAndPolls     map[int]bool         // the transactions that both send and poll
	hasTransactions   bool
	repeated          repeatedValues
	// singleRecords are the polls that returned one [offset, value], each with that pair as its value.
	singleRecords []observation
	// commitProofs has, for a pending transaction, the polls that received its records and so prove that it committed.
	commitProofs map[int][]int
}

// partition is the records of one partition, and what consumers did with them.
type partition struct {
	ledger
	runs    []*consumerRun
	commits map[string]*commits // by group
	// the last operation that part.Ops has counted, so that none counts twice
	lastOp int
	// pendingOffsets are the offsets that the sends of pending transactions were given.
	pendingOffsets []pendingOffset
	// lastPolled has, for each poll whose records were not recorded, the last offset that a hint says it received.
	lastPolled      []observation
	commitProofs    map[int][]int // the same map as streams.commitProofs
	reportedMissing map[int]bool  // the slots that already have a finding from reportMissing
}

// consumerRun is a period in which one consumer must receive the records of a partition in order, without gaps. A seek,
// a new assignment or a poll with an unknown result ends it.
type consumerRun struct {
	groups []string // those that its consumer may belong to
	op     int      // the operation that began it
	// from is the offset at which it starts. noOffset means where its group left off, or else at the beginning.
	from int64
	// mayRepeatStart says that the run may also receive the record just before from; see moveTo.
	mayRepeatStart bool
	reads          []int32 // what it received, in order, as indexes in ledger.reads
	emptyPolls     []int   // the polls since its last record, which found the end of the log
}

// judge runs all checks, once the history has been read.
func (s *streams) judge() *Result {
	r := &Result{Kind: spec.Vacuous, Reason: "nothing was sent or received", Counts: s.counts}
	r.Losses = map[string]lostwrites.Losses{}
	var ledgers []*ledger
	s.reconcileAll()
	s.checkCycles()
	// unread has the sends of acknowledged records that no consumer got far enough to receive.
	unread := map[*partition][]observation{}
	for _, p := range s.partitions {
		ledgers = append(ledgers, &p.ledger)
		// slotOf has the slot of each write, by its index in p.writes.
		slotOf := p.slotsOfWrites()
		// a transaction's sends must get increasing offsets
		p.checkSteps(slotOf)
		p.checkRuns()
		// withoutOffset has the possible positions of the records that have no offset and that no consumer received.
		withoutOffset := p.boundUnreceived(slotOf)
		runsOf := p.runsByGroup()
		s.checkGroups(p, runsOf, withoutOffset)
		unread[p] = s.checkUnseen(p, withoutOffset)
		r.Losses[p.part.Key] = s.losses(p, slotOf)
		// whether any query of a group's offset followed a commit
		commitsTested := s.checkCommits(p, runsOf)
		if !commitsTested && len(p.reads) == 0 {
			p.settle(spec.Vacuous, "no poll returned a record")
		}
		if len(p.writes)+len(p.reads)+len(p.commits) > 0 {
			r.add(p.part, p.found)
		}
	}
	for _, p := range s.partitions {
		if r.Kind != spec.Vacuous && p.part.Kind != spec.Violation {
			r.Findings = append(r.Findings, p.findingsOfUnread(unread[p])...)
		}
	}
	mentionRetention(r)
	r.Counts.Keys = len(r.Parts)
	// adds to a finding's operations those that they depend on, for its explanation
	r.Support = s.support(ledgers)
	return r
}

// mentionRetention adds a notice to r if a record is missing. A store that is set to drop old records gives the same
// history as one that loses them.
func mentionRetention(r *Result) {
	isMissing := func(f Finding) bool {
		return slices.Contains([]string{"lost record", "skipped record", "unseen record", "torn transaction"}, f.Name)
	}
	if at := slices.IndexFunc(r.Findings, isMissing); at >= 0 {
		r.Findings = append(r.Findings, Finding{
			Name: "retention", Key: r.Findings[at].Key, Ops: r.Findings[at].Ops,
			Text: "a record also looks lost if the store dropped it on purpose, for its age or size, or by compaction. " +
				"Pinyon assumes that the store keeps every record, so turn off retention and compaction for the test",
		})
	}
}

// checkRuns reports the runs that receive a record twice, go back, or leave out a record.
func (p *partition) checkRuns() {
	// lastReceipt has, by slot, the last run that received it (counted from 1), and the poll with which it did.
	type receivedBy struct{ run, op int32 }
	lastReceipt := make([]receivedBy, len(p.slots))
	type gap struct{ from, to observation } // consecutive reads of a run, with a known offset between them
	for n, run := range p.runs {
		id := int32(n + 1)
		furthest := observation{op: run.op, offset: run.from - 1}
		var gaps []gap
		for k, index := range run.reads {
			read := p.reads[index]
			at := p.index(read.offset)
			switch {
			case lastReceipt[at].run == id:
				earlier := int(lastReceipt[at].op)
				p.report(true, "duplicated record", []int{read.op, earlier},
					"%s received %s, which this consumer had received in %s",
					p.where(read.op), p.show(read), p.where(earlier))
			case read.offset <= furthest.offset:
				p.report(true, "reordered records", []int{read.op, furthest.op},
					"%s received %s when this consumer was already past offset %s",
					p.where(read.op), p.show(read), p.offsetText(furthest.offset))
			default:
				// A run that names no starting offset may begin anywhere; checkGroups looks at where it does.
				if at > 0 && p.offsets[at-1] > furthest.offset && (k > 0 || run.from != noOffset) {
					gaps = append(gaps, gap{from: furthest, to: read})
				}
				furthest = read
			}
			lastReceipt[at] = receivedBy{run: id, op: int32(read.op)}
		}
		for _, g := range gaps {
			// If the run received the record later, that was reported as a reordering.
			if at := p.index(g.from.offset + 1); lastReceipt[at].run != id {
				p.reportMissing(at, g.to, g.from.op, "")
			}
		}
	}
}

// reportMissing reports that a consumer, or the named group, did not receive slot at on its way from the operation
// previous to the read next. The record is "lost" if no consumer at all received it, and otherwise "skipped".
func (p *partition) reportMissing(at int, next observation, previous int, group string) {
	if p.reportedMissing[at] {
		return
	}
	p.reportedMissing[at] = true
	if p.slots[at].read == noIndex {
		send := p.evidence(at)
		// If the send is of a pending transaction, add the poll that shows that it committed, and a clause that
		// says so.
		ops, proof := p.withCommitProof(send.op, next.op, previous, send.op)
		p.report(true, "lost record", ops, "%s sent %s, but nobody received it, and %s went on to offset %s%s",
			p.where(send.op), p.show(send), p.where(next.op), p.offsetText(next.offset), proof)
		return
	}
	read := p.reads[p.slots[at].read]
	who := "this consumer"
	if group != "" {
		who = "group " + group
	}
	p.report(true, "skipped record", []int{next.op, previous, read.op},
		"%s went on to offset %s, but %s missed %s, which %s received",
		p.where(next.op), p.offsetText(next.offset), who, p.show(read), p.where(read.op))
}
