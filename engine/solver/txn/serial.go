package txn

// This file decides the levels from Prefix on, where each transaction reads one snapshot of a
// single commit order.
//
// The search starts from hard order and the arcs that values dictate, sorts the events by their
// returns as far as these allow, and replays that order on the cells. The first read that is wrong
// yields a clause which every legal order satisfies and this order does not (repair.go). Making one
// of its literals true adds an arc, which changes the order, and the replay resumes at the first
// change. The search ends with a legal order, or with a conflict that rests on no decision
// (learn.go).
//
// For example, T1 writes x = 1, T2 writes x = 2, and T3 reads 1. The replay of T1 T2 T3 gives T3
// the value 2. The clause is "T2 before T1, or T3 before T2", and either makes the next replay
// succeed.
//
// The invariant is that every read before the place graph.firstChanged is legal. The worst case is
// exponential. But only transactions that get in each other's way on a cell ever share a variable,
// so those on unrelated cells do not multiply the work.

import (
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/solver/internal/turn"
	"pinyon/engine/solver/txn/internal/rows"
	"pinyon/engine/spec"
)

// patience is the number of conflicts without a longer legal prefix after which the
// search gives up.
const patience = 200_000

// orderSearch is the search for a commit order, with the state of its replay.
type orderSearch struct {
	learner
	events *eventGraph
	h      *History

	// written has, by cell, the writes replayed so far.
	written [][]*Access
	// totals has, by cell, the sum of those writes, if the cell is a sum.
	totals []int64
	// table has the rows that those writes left. It is nil without scans, and its Set then does nothing.
	table *rows.Table
	// undo has all writes replayed so far, in order.
	undo []replayedWrite

	// choices has the possible sources of each ambiguous read that has been wrong.
	choices map[*Access][]choice
	// clauses has the clauses of the rules 2, 3 and 5 of repair.go.
	clauses map[clauseKey]*clause
	// misses has the misses of scans that the replay has made so far.
	misses map[missKey]*Access
}

// replayedWrite is a write to a cell at a place in the order.
type replayedWrite struct{ place, cell int32 }

// decideFromPrefix decides a level from Prefix on, starting from the order startOrder. e has only
// the arcs of hard order so far. noGoodGuess says that startOrder is no better than any other
// order.
func (e *eventGraph) decideFromPrefix(startOrder []int32, noGoodGuess bool) outcome {
	e.linkValues()
	registers := e.linkInitialReads()
	back := e.sortFrom(startOrder)
	guess := func() []int32 { return startOrder }
	if noGoodGuess {
		guess = e.guessOrderFromArcs
		back = e.sortFrom(guess())
	}
	s := e.newOrderSearch()
	if e.h.scans != nil {
		s.table = rows.NewTable(e.h.uses, &e.work)
	}
	// Inference costs more than a replay, so it runs only if the first order is wrong.
	if back == nil && registers && !e.skipInference {
		if wrong, _ := s.replay(); wrong != nil {
			// This adds the arcs that follow from the others (infer.go).
			back = e.infer(guess)
		}
	}
	if back != nil {
		return e.cycleOutcome(back)
	}
	return s.solve(s.replay, s.repair)
}

func (e *eventGraph) newOrderSearch() *orderSearch {
	return &orderSearch{
		learner: learner{graph: &e.graph, pairs: map[[2]int32]literal{}},
		events:  e,
		h:       e.h,
		written: make([][]*Access, len(e.h.Cells)),
		totals:  make([]int64, len(e.h.Cells)),
		choices: map[*Access][]choice{},
		clauses: map[clauseKey]*clause{},
		misses:  map[missKey]*Access{},
	}
}

// linkInitialReads puts the reads of a register's initial value before its writes. It
// reports whether there are registers.
func (e *eventGraph) linkInitialReads() (registers bool) {
	var reads []*Access
	for i := range e.h.Cells {
		if c := &e.h.Cells[i]; !c.Grows {
			reads = slices.DeleteFunc(append(reads[:0], c.Reads...), func(r *Access) bool {
				return r.source != Initial
			})
			e.linkReadsBeforeWrites(reads, c.Writes)
			registers = true
		}
	}
	return registers
}

// solve is the main loop: it propagates, replays, and repairs the first wrong access, until there
// is a verdict or it gives up. replay and repair are the methods of these names, or their variants
// in parallel.go.
func (s *orderSearch) solve(replay func() (wrong *Access, overlaps bool), repair func(*Access) *clause) outcome {
	farthest := int32(0)
	conflicts := 0
	for ; conflicts < patience && !s.spent(); s.work++ {
		conflict := s.propagate()
		if conflict == nil {
			wrong, overlaps := replay()
			if s.firstChanged > farthest {
				farthest = s.firstChanged
				conflicts = 0
			}
			switch {
			case wrong == nil:
				return outcome{kind: spec.Consistent, commitOrder: s.events.commits()}
			case overlaps:
				// Its clause says that one of the two writers commits before the other starts.
				conflict = s.separateWriters(wrong)
			default:
				conflict = repair(wrong)
			}
		}
		if conflict != nil {
			conflicts++
			if !s.learn(conflict) {
				return s.violation(conflict)
			}
		}
	}
	o := outcome{kind: spec.Unknown, commitOrder: s.events.commits()}
	// So many transactions were in the longest legal prefix.
	o.placed = slices.IndexFunc(o.commitOrder, func(x int32) bool { return s.place[x] >= farthest })
	if conflicts == patience {
		o.reason = "too many orders of writes remain open"
	}
	return o
}

// violation returns the outcome for a conflict that rests on no decision.
func (s *orderSearch) violation(conflict *clause) outcome {
	return outcome{kind: spec.Violation, commitOrder: s.events.commits(), suspects: func(int) [][]int32 {
		// The conflict rests on the transactions of its clauses, and on those behind the arcs of its cycles.
		txns, arcs := s.traceConflict(conflict)
		more, _ := s.events.traceBack(arcs)
		return [][]int32{sortedTxns(append(txns, more...))}
	}}
}

// rewind undoes the replayed writes from the first change of the order on.
func (s *orderSearch) rewind() {
	for n := len(s.undo) - 1; n >= 0 && s.undo[n].place >= s.firstChanged; n-- {
		cell := s.undo[n].cell
		if s.h.Cells[cell].isSum {
			s.totals[cell] -= s.written[cell][len(s.written[cell])-1].amount()
		}
		s.written[cell] = s.written[cell][:len(s.written[cell])-1]
		s.undo = s.undo[:n]
		if s.table != nil {
			s.table.Set(cell, s.value(cell))
		}
	}
}

// replay performs the order from its first change on, and returns the first wrong read, or nil if
// there is none. At Snapshot it may instead return a write whose transaction overlaps the previous
// writer of its cell, and then overlaps is true.
func (s *orderSearch) replay() (wrong *Access, overlaps bool) {
	s.rewind()
	for ; int(s.firstChanged) < len(s.sorted); s.firstChanged++ {
		node := s.sorted[s.firstChanged]
		// A helper node neither reads nor writes.
		if int(node) >= len(s.events.owner) {
			continue
		}
		s.work++
		x := s.events.owner[node]
		for _, r := range s.h.Reads[x] {
			if node == s.events.start[x] && !s.legal(r) {
				return r, false
			}
		}
		if s.table != nil && node == s.events.start[x] {
			if r := s.firstWrongMiss(x); r != nil {
				return r, false
			}
		}
		// A start does not write.
		if node != x {
			continue
		}
		for _, w := range s.h.Writes[x] {
			// The previous writer must commit before x commits or, at Snapshot, before x starts.
			if len(s.written[w.Cell]) > 0 &&
				s.place[s.lastWriter(w.Cell)] > s.place[s.events.nodeAfterEarlierWriters(x)] {
				return w, true
			}
			if s.h.Cells[w.Cell].isSum {
				s.totals[w.Cell] += w.amount()
			}
			s.written[w.Cell] = append(s.written[w.Cell], w)
			s.undo = append(s.undo, replayedWrite{place: s.firstChanged, cell: w.Cell})
			s.table.Set(w.Cell, w.Value)
		}
	}
	return nil, false
}

// lastWriter returns the transaction of the last replayed write of a cell. There must be one.
func (s *orderSearch) lastWriter(cell int32) int32 {
	return s.written[cell][len(s.written[cell])-1].Txn
}

// legal reports whether r gets its result at the current point of the replay.
func (s *orderSearch) legal(r *Access) bool {
	c := &s.h.Cells[r.Cell]
	written := s.written[r.Cell]
	switch {
	case r.Version != Unplaced:
		// The graph keeps the versions in order, so it is enough to count the writes.
		return int(r.Version) == len(written)
	case c.isSum:
		return r.amount() == s.totals[r.Cell]
	case c.Grows:
		fit, rest := matchAppends(written, r.List)
		return fit == len(written) && len(rest) == 0
	case s.h.readsAnyVersion(r):
		if c.Fits(r, c.Initial) {
			return true
		}
		first := slices.IndexFunc(written, func(w *Access) bool { return c.Fits(r, w.Value) })
		turn.AfterScan(&s.budget, first) // if there is none, the replay ends
		return first >= 0
	default:
		return c.Fits(r, s.value(r.Cell))
	}
}

// value returns what a register holds in the replay.
func (s *orderSearch) value(cell int32) history.Value {
	if written := s.written[cell]; len(written) > 0 {
		return written[len(written)-1].Value
	}
	return s.h.Cells[cell].Initial
}

// matchAppends returns how many of the writes, in order, the list starts with, and the rest of the
// list.
func matchAppends(writes []*Access, list []history.Value) (fit int, rest []history.Value) {
	for ; fit < len(writes) && hasPrefix(list, writes[fit].List); fit++ {
		list = list[len(writes[fit].List):]
	}
	return fit, list
}
