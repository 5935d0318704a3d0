package analysis

// This file has the rules of the analysis stream for transactions, which send several records atomically and may also
// poll.
//
//   - If a consumer received one record of a pending transaction, the transaction committed, so its other records must
//     exist too (reconcileAll).
//   - A transaction's sends to one partition must get increasing offsets (checkSteps).
//   - A transaction can receive only committed records, so no two can have received each other's (checkCycles).

import (
	"fmt"
	"slices"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// pendingOffset is the offset that a send of a pending transaction was given. It holds only if the transaction
// committed.
type pendingOffset struct {
	write  int // index in ledger.writes
	offset int64
}

// reconcileAll fills and checks the ledgers of all partitions. The first round shows which pending transactions
// committed. A partition in which such a transaction has pending offsets is then reconciled again, with those.
func (s *streams) reconcileAll() {
	for _, p := range s.partitions {
		p.reconcile()
		for at := range p.slots {
			here := ledgerSlot{ledger: &p.ledger, at: at}
			if writer := here.writer(); writer != noIndex && s.h.Outcome(writer) == history.Info {
				s.commitProofs[writer] = append(s.commitProofs[writer], here.reader())
			}
		}
	}
	for _, p := range s.partitions {
		again := false
		for _, pending := range p.pendingOffsets {
			if send := &p.writes[pending.write]; s.commitProofs[send.op] != nil {
				send.offset = pending.offset
				again = true
			}
		}
		if again {
			// Drop the findings of the first round, but keep the partition's key and its number of operations.
			*p.findings = findings{part: ResultPart{Key: p.part.Key, Ops: p.part.Ops}}
			p.reconcile()
		}
	}
}

// firstProof returns the first operation whose return shows that the sends of op took effect: op itself if it was
// acknowledged, or else a poll that received one of its records. It returns noIndex if there is none.
func (p *partition) firstProof(op int) int {
	if p.h.Outcome(op) == history.OK {
		return op
	}
	if polls := p.commitProofs[op]; polls != nil {
		return slices.MinFunc(polls, p.ByReturn)
	}
	return noIndex
}

// withCommitProof completes a finding about a send of op, whose operations are ops. If op is a pending transaction that
// is known to have committed, it adds the poll that shows this, and returns a clause for the message. Otherwise it
// returns ops and "".
func (p *partition) withCommitProof(op int, ops ...int) ([]int, string) {
	poll := p.firstProof(op)
	if poll == op || poll == noIndex {
		return ops, ""
	}
	return append(ops, poll),
		fmt.Sprintf("; %s committed, since %s received another of its records", p.where(op), p.where(poll))
}

// checkSteps reports a transaction whose sends to p got offsets in another order. slotOf has the slot of each of
// p.writes, or noIndex.
func (p *partition) checkSteps(slotOf []int32) {
	previousOp := noIndex
	previousSlot := 0
	for k, send := range p.writes {
		at := int(slotOf[k])
		if at == noIndex {
			continue
		}
		if send.op == previousOp && at < previousSlot {
			first := p.evidence(previousSlot)
			second := p.evidence(at)
			p.report(true, "reordered records", []int{send.op, first.op, second.op},
				"%s sent %s and then %s", p.where(send.op), p.show(first), p.show(second))
		}
		previousOp = send.op
		previousSlot = at
	}
}

// receipt says that one transaction received a record that another sent, and so committed after it.
type receipt struct {
	observation // its op is the receiver
	in          *partition
	sender      int
}

// receipts lists the receipts between transactions that both send and poll. No others can be part of a cycle.
func (s *streams) receipts() (all []receipt) {
	for _, p := range s.partitions {
		// lastPolled has the polls whose records were not recorded, but whose hint gives the last offset that they
		// received.
		for _, reads := range [][]observation{p.reads, p.lastPolled} {
			for _, read := range reads {
				if !s.sendsAndPolls[read.op] {
					continue
				}
				at := p.index(read.offset)
				if at == len(p.slots) || p.offsets[at] != read.offset {
					continue
				}
				sender := ledgerSlot{ledger: &p.ledger, at: at}.writer()
				if s.sendsAndPolls[sender] && sender != read.op {
					read.value = p.evidence(at).value // lastPolled has only offsets
					all = algo.AppendDoubling(all, receipt{observation: read, in: p, sender: sender})
				}
			}
		}
	}
	return all
}

// checkCycles reports cycles of transactions in which each received a record of the next, so that none can have been
// the first to commit. Adya calls this anomaly G1c. It is a topological sort: repeatedly remove a transaction whose
// senders have all been removed. What remains is in a cycle, or depends on one. That takes linear time.
func (s *streams) checkCycles() {
	if len(s.sendsAndPolls) < 2 {
		return
	}
	all := s.receipts()
	waitsFor := make([]int32, s.h.Len())    // by transaction, its receipts from senders that have not been removed
	receivers := make([][]int32, s.h.Len()) // by sender
	for _, r := range all {
		waitsFor[r.op]++
		receivers[r.sender] = append(receivers[r.sender], int32(r.op))
	}
	var removable []int32
	for op, n := range waitsFor {
		if n == 0 && receivers[op] != nil {
			removable = append(removable, int32(op))
		}
	}
	for ; len(removable) > 0; removable = removable[1:] {
		for _, op := range receivers[removable[0]] {
			waitsFor[op]--
			if waitsFor[op] == 0 {
				removable = append(removable, op)
			}
		}
	}
	// Each remaining transaction has a remaining sender, so going from receiver to sender leads into a cycle.
	all = slices.DeleteFunc(all, func(r receipt) bool { return waitsFor[r.sender] == 0 })
	blockedBy := map[int]receipt{} // one such receipt for each remaining transaction
	for _, r := range all {
		blockedBy[r.op] = r
	}
	visitedIn := map[int]int{} // by transaction, the number of the walk that first reached it, from 1
	for n, r := range all {
		walk := n + 1
		op := r.op
		for ; visitedIn[op] == 0; op = blockedBy[op].sender {
			visitedIn[op] = walk
		}
		if visitedIn[op] == walk { // the walk ran into itself, not into an earlier one
			s.reportCycle(blockedBy, op)
		}
	}
}

// reportCycle reports the cycle that leads from the transaction first through the senders in blockedBy.
func (s *streams) reportCycle(blockedBy map[int]receipt, first int) {
	var ops []int
	var steps []string
	for op := first; len(ops) == 0 || op != first; op = blockedBy[op].sender {
		r := blockedBy[op]
		ops = append(ops, op)
		steps = append(steps,
			fmt.Sprintf("%s received %s from %s", s.where(op), r.in.show(r.observation), s.where(r.sender)))
	}
	blockedBy[first].in.report(true, "cycle of transactions (G1c)", ops,
		"%s; whichever committed first had received an uncommitted record", strings.Join(steps, ", and "))
}
