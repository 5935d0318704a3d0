package analysis

// This file is the part of the analysis stream that looks for records that were delivered, and are gone at the end.
// Each consumer has then seen a correct log, so that is a violation only if the user asks for durability.

import (
	"pinyon/engine/history"
	"pinyon/internal/lostwrites"
)

// losses compares the acknowledged records of p that some consumer received with its final runs. The other checks have
// dealt with the records that nobody received. slotOf has the slot of each of p.writes, or noIndex.
func (s *streams) losses(p *partition, slotOf []int32) (losses lostwrites.Losses) {
	// shortest finds the end of the log at the lowest offset, and has no record from the offset end on.
	type ending struct {
		end  int64
		poll int
	}
	shortest := ending{end: endOffset}
	for _, final := range s.finalRuns(p) {
		run := final.run
		end := final.covers.from
		for _, read := range run.reads {
			end = max(end, p.reads[read].offset+1)
		}
		if end < shortest.end {
			shortest = ending{end: end, poll: run.emptyPolls[len(run.emptyPolls)-1]}
		}
	}
	// A record that was received before the last send may have been lost since.
	isConfirmed := make([]bool, len(p.slots))
	for _, read := range p.reads {
		if s.acknowledgedSends.precede(s.when, read.op) {
			isConfirmed[p.index(read.offset)] = true
		}
	}
	for k, send := range p.writes {
		switch at := slotOf[k]; {
		case at == noIndex || p.slots[at].read == noIndex || p.h.Outcome(send.op) != history.OK:
		case p.offsets[at] >= shortest.end:
			losses.Missing = append(losses.Missing,
				lostwrites.Missing{Write: int32(send.op), Read: int32(shortest.poll), Reason: lostwrites.Lost})
		case !isConfirmed[at]:
			losses.Unread = []int32{int32(send.op)}
		}
	}
	return losses
}
