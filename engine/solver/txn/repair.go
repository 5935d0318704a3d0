package txn

// This file makes the clauses for the search of serial.go. When the replay of the current order
// meets a read r that gets a wrong result, it calls repair, which adds a clause that holds in every
// legal order but not in this one. "Before r" means before the start of its transaction. The rules
// are:
//
//  1. Register: one of the possible sources of r is the last write before it. There is a variable
//     for each, which implies that this source comes before r.
//  2. Register: if that source is w, any other write of the cell comes before w or after r.
//  3. List, known version: a write that is not part of that version comes after r.
//  4. List, unknown version: the writes before r do not start as they do now. Two neighbors swap,
//     or a write that r may have seen joins them.
//  5. At Snapshot, one of two writers of a cell commits before the other starts.
//  6. Sum: some write whose move would bring the sum closer to what r read changes sides.
//
// For example, in the order T1 T2 T3, T3 read x from T1, but T2 writes x too. Rule 2 gives the
// clause "T2 before T1, or T3 before T2". Literals that contradict hard order are left out.
//
// The txns of a clause are the transactions that it rests on, for explaining a violation.
//
// Of the exponentially many orders, only those are ruled out that the replay meets. A clause of the
// rules 2, 3 and 5 takes constant time, and the others take a pass over the writes of the cell.

import (
	"cmp"
	"slices"
	"sort"

	"pinyon/engine/solver/internal/turn"
)

// choice is one possible source of a read, with the literal which says that the read has this
// source.
type choice struct {
	source int32
	chosen literal
}

// clauseKey identifies a clause of rule 2, 3 or 5, so that it is added only once. For rule 5, read
// is nil, and source and other are the two writers.
type clauseKey struct {
	read          *Access
	source, other int32
}

// recentWrites is how many of the latest writes of a cell are searched for one that hard order puts
// before a read, and that so hides older sources.
const recentWrites = 32

// repair takes one step toward making the wrong read r legal: it adds a clause or makes a decision.
// It returns the clause if all its literals are false.
func (s *orderSearch) repair(r *Access) (conflict *clause) {
	source, known := r.Source()
	switch isList := s.h.Cells[r.Cell].Grows; {
	case s.h.Cells[r.Cell].isSum:
		return s.adjustSum(r)
	case isList && known:
		// Rule 3 is rule 2 with the initial value for a source: the other write can only move
		// behind r.
		return s.moveWriteAside(r, Initial)
	case isList:
		return s.reorderAppends(r)
	case known:
		return s.moveWriteAside(r, source)
	case s.choices[r] == nil:
		return s.addSourceChoices(r)
	}
	// r is ambiguous. If a source is chosen, rule 2 applies to it. Otherwise the nearest one is
	// chosen now.
	turn.AfterScan(&s.budget, len(s.choices[r]))
	for _, c := range s.choices[r] {
		if s.isTrue[c.chosen] {
			return s.moveWriteAside(r, c.source, c.chosen.not())
		}
	}
	s.decideNearestSource(r)
	return nil
}

// decideNearestSource makes a decision: of the sources of r that are not ruled out, it takes the nearest to r in the
// current order. That moves the source before r.
func (s *orderSearch) decideNearestSource(r *Access) {
	var best *choice
	for i, c := range s.choices[r] {
		if !s.isFalse(c.chosen) && (best == nil || s.distance(r, c.source) < s.distance(r, best.source)) {
			best = &s.choices[r][i]
		}
	}
	s.decide(best.chosen)
}

// distance estimates how unlikely it is that r read from source: it is their distance in the
// current order. A pending source comes after all completed ones.
func (s *orderSearch) distance(r *Access, source int32) int64 {
	if source == Initial {
		return 0
	}
	d := int64(s.place[source] - s.place[s.events.start[r.Txn]])
	if s.events.view.Info[source] {
		d = int64(source - r.Txn)
		return int64(len(s.sorted)) + max(d, -d)
	}
	return max(d, -d)
}

// addSourceChoices makes a variable for each possible source of r, and adds the clauses of rule 1.
func (s *orderSearch) addSourceChoices(r *Access) (conflict *clause) {
	written := s.written[r.Cell]
	// cover is a writer that precedes r in hard order, or Initial. The sources that it hides are left out, so the
	// clause rests on it.
	sources, cover := s.h.Sources(r, s.events.hard, written[max(0, len(written)-recentWrites):])
	s.backjump(0) // so that adding one clause does not undo what another implies
	atLeastOne := &clause{txns: []int32{r.Txn, cover}}
	for _, w := range sources {
		chosen := s.newVariable(0, 0) // with equal nodes, it stands for no arc
		s.choices[r] = append(s.choices[r], choice{source: w, chosen: chosen})
		atLeastOne.literals = append(atLeastOne.literals, chosen)
		if w == Initial || s.events.hard.Precedes(w, r.Txn) {
			continue
		}
		// first is the literal "w commits before r".
		if first := s.before(w, s.events.start[r.Txn]); !s.isTrue[first] {
			s.addClause(&clause{literals: []literal{chosen.not(), first}, txns: []int32{w}})
		}
	}
	return s.addClause(atLeastOne)
}

// addBefore adds the literal "node a comes before node b" to c, unless b is Initial or hard order
// says the opposite.
func (s *orderSearch) addBefore(c *clause, a, b int32) {
	if b != Initial && !s.events.hard.Precedes(s.events.owner[b], s.events.owner[a]) {
		c.literals = append(c.literals, s.before(a, b))
	}
}

// moveWriteAside applies rule 2 or 3 to the last write of the cell before r, which lies between
// source and r. The literals unless are added to the clause; they say that r has another source. If
// the clause exists already, it decides one of its literals instead.
func (s *orderSearch) moveWriteAside(r *Access, source int32, unless ...literal) (conflict *clause) {
	other := s.lastWriter(r.Cell)
	if c := s.clauses[clauseKey{read: r, source: source, other: other}]; c != nil {
		s.decideOneLiteral(c)
		return nil
	}
	c := &clause{literals: slices.Clone(unless), txns: []int32{r.Txn, source, other}}
	s.addBefore(c, s.events.start[r.Txn], other)
	s.addBefore(c, other, source)
	s.clauses[clauseKey{read: r, source: source, other: other}] = c
	return s.addClause(c)
}

// separateWriters applies rule 5 to the write w and the last write of its cell before it, whose
// transactions overlap in the current order.
func (s *orderSearch) separateWriters(w *Access) (conflict *clause) {
	other := s.lastWriter(w.Cell)
	pair := clauseKey{read: nil, source: min(w.Txn, other), other: max(w.Txn, other)}
	if c := s.clauses[pair]; c != nil {
		s.decideOneLiteral(c)
		return nil
	}
	c := &clause{txns: []int32{w.Txn, other}}
	s.addBefore(c, other, s.events.start[w.Txn])
	s.addBefore(c, w.Txn, s.events.start[other])
	s.clauses[pair] = c
	return s.addClause(c)
}

// decideOneLiteral makes a decision: of the literals of c that are not false, it takes the one that moves a
// transaction the least.
func (s *orderSearch) decideOneLiteral(c *clause) {
	move := func(l literal) int {
		// a is the arc that l would add. It leads backward in the current order.
		if a, _ := s.arc(l); !s.isFalse(l) {
			return int(s.place[a.from] - s.place[a.to])
		}
		return len(s.sorted)
	}
	s.decide(slices.MinFunc(c.literals, func(a, b literal) int { return cmp.Compare(move(a), move(b)) }))
}

// reorderAppends applies rule 4 to the writes of the list so far, up to the first that does not fit
// what r read.
func (s *orderSearch) reorderAppends(r *Access) (conflict *clause) {
	written := s.written[r.Cell]
	end := r.Txn
	// The list that r read starts with the elements of the first fit writes.
	if fit, _ := matchAppends(written, r.List); fit < len(written) {
		written = written[:fit+1]
		end = written[fit].Txn
	}
	c := &clause{txns: []int32{r.Txn}}
	next := r.Txn
	// Either two neighbors swap,
	for _, w := range slices.Backward(written) {
		s.addBefore(c, next, w.Txn)
		c.txns = append(c.txns, w.Txn)
		next = w.Txn
	}
	// or a later write whose first element r has moves in among them.
	for _, w := range s.h.Cells[r.Cell].Writes {
		s.work++
		if w.Txn != r.Txn && s.place[w.Txn] > s.place[end] && slices.Contains(r.List, w.List[0]) {
			s.addBefore(c, w.Txn, end)
		}
	}
	return s.addAndSatisfy(c)
}

// addAndSatisfy adds the clause c and makes one of its literals true. It returns c if all are false.
func (s *orderSearch) addAndSatisfy(c *clause) (conflict *clause) {
	// If only one literal is not false, addClause makes it true and puts it first. Otherwise one must be chosen.
	conflict = s.addClause(c)
	if conflict == nil && !s.isTrue[c.literals[0]] {
		s.decideOneLiteral(c)
	}
	return conflict
}

// literalWork is the work that one literal of rule 6 counts as. It is high because most take a new
// variable.
const literalWork = 128

// adjustSum applies rule 6. It then decides the literal of the write that best fits the difference,
// and whose transaction is nearest to r in the history.
func (s *orderSearch) adjustSum(r *Access) (conflict *clause) {
	// s.totals has, by cell, the sum of the writes replayed so far.
	difference := r.amount() - s.totals[r.Cell]
	start := s.events.start[r.Txn]
	c := &clause{txns: []int32{r.Txn}}
	cost := map[literal]int64{}
	for _, w := range s.h.Cells[r.Cell].Writes {
		n := w.amount()
		had := len(c.literals)
		switch seen := s.place[w.Txn] < s.place[start]; {
		case w.Txn == r.Txn || n == 0:
		case seen && (n > 0) != (difference > 0):
			s.addBefore(c, start, w.Txn)
		case !seen && (n > 0) == (difference > 0):
			s.addBefore(c, w.Txn, start)
		}
		if len(c.literals) > had {
			// The factors for an amount that is less than the difference, equal to it, and greater.
			misfit := [...]int64{4, 1, 64}[1+cmp.Compare(max(n, -n), max(difference, -difference))]
			if difference > 0 && !s.fitsLater(w.Txn, r.Txn) {
				misfit *= 1024 // only as a last resort
			}
			cost[c.literals[had]] = misfit * int64(max(w.Txn-r.Txn, r.Txn-w.Txn))
			c.txns = append(c.txns, w.Txn)
		}
	}
	s.work += int64(len(s.h.Cells[r.Cell].Writes)/16 + literalWork*len(c.literals))
	conflict = s.addClause(c)
	if conflict == nil && !s.isTrue[c.literals[0]] {
		open := slices.DeleteFunc(slices.Clone(c.literals), s.isFalse)
		s.decide(slices.MinFunc(open, func(a, b literal) int { return cmp.Compare(cost[a], cost[b]) }))
	}
	return conflict
}

// fitsLater guesses whether later reads allow x to commit before the transaction reader. It is false
// if x adds more to some sum than the first read of that sum after reader has room for.
func (s *orderSearch) fitsLater(x, reader int32) bool {
	return !slices.ContainsFunc(s.h.Writes[x], func(w *Access) bool {
		c := &s.h.Cells[w.Cell]
		next := sort.Search(len(c.Reads), func(i int) bool {
			return s.events.view.Call[c.Reads[i].Txn] > s.events.view.Ret[reader]
		})
		return c.isSum && next < len(c.Reads) && w.amount() > max(0, c.Reads[next].amount()-s.totals[w.Cell])
	})
}
