package txn

// This file adds the arcs that make the difference between the levels below Prefix. A write is
// visible to a read if the level requires the read to return that version or a later one. At these
// levels, which writes are visible to a read does not depend on the commit order, but only on who
// read from whom and on sessions. A write that is visible to a read must commit no later than the
// read's source. The level holds exactly if these arcs leave the graph without a cycle (Biswas and
// Enea, 2019).
//
// For example, T1 writes x and y, and T3 reads x from T1 and then y from T2. From MonotonicView on,
// the first read makes T1 visible to the second, so T1 must commit before T2. Had T3 read the
// initial y, no order would do.
//
// As in AWDIT (Møldrup and Pavlogiannis, PLDI 2025), most arcs that follow from others are left
// out. That takes O(n^1.5 log n) for n steps, and O(n k log n) for Causal with k sessions
// (causal.go).

import (
	"iter"
	"slices"

	"pinyon/engine/order"
	"pinyon/internal/algo"
)

// linkVisible adds the arcs of a level below Prefix. Every read must have a source. startOrder is
// an order of the transactions to stay close to. ReadCommitted and ReadUncommitted need no arcs.
func (e *eventGraph) linkVisible(startOrder []int32) {
	switch e.h.Strength {
	case MonotonicView:
		e.linkReadFrom()
	case ReadAtomic, Parallel: // Parallel needs more, which parallel.go searches for
		e.linkReadFrom()
		if e.hasBinding {
			e.linkSessionWrites()
		}
	case Causal:
		e.linkCausalPast(startOrder)
	}
}

// readFrom yields the transactions that r reads from: its source or, for a set, the writers of all
// its elements.
func (h *History) readFrom(r *Access) iter.Seq[int32] {
	return func(yield func(int32) bool) {
		if c := &h.Cells[r.Cell]; c.IsSet {
			for _, w := range c.Versions[:r.Version] {
				if !yield(w.Txn) {
					return
				}
			}
		} else if r.source >= 0 {
			yield(r.source)
		}
	}
}

// mustSee records that the write of transaction w is visible to the read f.read, for the reason f.
// So w must commit before the source of the read. If the read certainly saw an older version, the
// arc is a loop from w to itself, which is a cycle in any order.
func (e *eventGraph) mustSee(w int32, f inference) {
	r := f.read
	c := &e.h.Cells[r.Cell]
	switch {
	case w == r.source || c.Grows && r.includes(c.WriteBy(w)):
		// The read saw that write.
	case r.source == Initial || c.Grows:
		e.link(w, w, e.addInference(f))
	default:
		e.link(w, r.source, e.addInference(f))
	}
}

// linkReadFrom makes each transaction that was read from visible to the later reads of the reading
// transaction, and from ReadAtomic on to its earlier reads too.
func (e *eventGraph) linkReadFrom() {
	// The reads of each transaction are walked backward, and affected are those to which the
	// sources of the current read are visible. firstAffected has, by cell, the first of them;
	// entries of other transactions are stale.
	firstAffected := make([]*Access, len(e.h.Cells))
	// By writer: the first read of the current transaction that read from it.
	firstReadFrom := make([]*Access, e.view.N)
	atomic := e.h.Strength >= ReadAtomic
	for x, reads := range e.h.Reads {
		for _, r := range slices.Backward(reads) {
			for w := range e.h.readFrom(r) {
				firstReadFrom[w] = r
			}
			if atomic {
				firstAffected[r.Cell] = r
			}
		}
		// later is where the reads after the current step begin. The reads of one scan have the same Step, so none
		// of them is later than another.
		later := len(reads)
		for i, r := range slices.Backward(reads) {
			if i+1 < later && reads[i+1].Step != r.Step {
				for _, q := range reads[i+1 : later] {
					firstAffected[q.Cell] = q
				}
				later = i + 1
			}
			affected := reads
			if !atomic {
				affected = reads[later:]
			}
			for w := range e.h.readFrom(r) {
				if firstReadFrom[w] == r {
					e.linkWriter(w, r, affected, firstAffected)
				}
			}
			// A later read of the same cell must not go back to an older version. These arcs form a
			// chain, which is why linkWriter need only look at the first affected read of each
			// cell.
			if again := firstAffected[r.Cell]; again != nil && again.Txn == int32(x) && r.source != Initial {
				e.mustSee(r.source, inference{read: again, via: r})
			}
		}
	}
}

// linkWriter makes the transaction w visible to reads, because the read via saw a write of w.
// firstAffected has the first of those reads for each cell. It walks through the writes of w or
// through reads, whichever is cheaper; a lookup for a read costs about four times as much.
func (e *eventGraph) linkWriter(w int32, via *Access, reads, firstAffected []*Access) {
	if writes := e.h.Writes[w]; len(writes) <= 4*len(reads) {
		for _, write := range writes {
			if r := firstAffected[write.Cell]; r != nil && r.Txn == via.Txn {
				e.mustSee(w, inference{read: r, via: via})
			}
		}
		return
	}
	for _, r := range reads {
		if e.h.Cells[r.Cell].WriteBy(w) != nil {
			e.mustSee(w, inference{read: r, via: via})
		}
	}
}

// sessions lists the transactions of each client, in order.
func (e *eventGraph) sessions() [][]int32 {
	txns := slices.Clone(e.view.Positions())
	// SessionRank gives each transaction its place among those of its client.
	order.SortBy(txns, order.SessionRank(e.view))
	sessions := algo.Group(len(e.view.ProcessName), txns, func(x int32) int32 { return e.view.Process[x] })
	return sessions.NonEmpty()
}

// linkSessionWrites makes the last completed write of each cell in a session visible to the later
// reads of that session.
func (e *eventGraph) linkSessionWrites() {
	last := make([]*Access, len(e.h.Cells))
	for _, session := range e.sessions() {
		for _, x := range session {
			for _, r := range e.h.Reads[x] {
				if w := last[r.Cell]; w != nil && e.view.Process[w.Txn] == e.view.Process[x] {
					e.mustSee(w.Txn, inference{read: r})
				}
			}
			for _, w := range e.h.Writes[x] {
				if !e.view.Info[x] {
					last[w.Cell] = w
				}
			}
		}
	}
}
