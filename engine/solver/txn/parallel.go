package txn

// This file decides the strength Parallel: parallel snapshot isolation, or Adya's consistent view.
// The past of a transaction is what reaches it through reads, overwrites and its session, and no
// read may miss a write in that past (Adya's G-single).
//
// The order of the writes of a register is part of that past, but values do not show it. So there
// is a search: that of serial.go, with another replay. A read that misses a write in its past
// yields the clause that the write comes before the read's source, or that one of the overwrites or
// guessed sources on the path from the write to the read is different.
//
// For example, T1 writes x and y, T2 writes y, and T3 reads y from T2 and the initial x. In the
// order T1 T2 T3, T2 overwrites T1, so T1 is in the past of T3, which missed its write of x. The
// clause is "T2 before T1", and in that order the history passes.
//
// orderSearch.solve alternates between this file's replay and its repair, which adds the clause. As
// in serial.go, every clause holds in every legal order, and the worst case is exponential.

import (
	"slices"
	"sort"

	"pinyon/engine/solver/internal/turn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// parallelSearch is an orderSearch that also tracks the past of each replayed transaction.
type parallelSearch struct {
	*orderSearch
	// past has the direct dependencies of the transactions replayed, and shares the current order.
	// The reason of an arc is negative if the arc holds in every execution. Otherwise it is not a
	// literal, but comes from overwriteReason or guessReason.
	past graph
	// reach knows the paths of past among transactions that are close in the order, within its window. Its
	// lacksPath is true only if there is certainly no path, and so is false beyond the window.
	reach *reachability
	// previousInSession has, by transaction, the one before it in its session, or Initial.
	previousInSession []int32
	// guesses has, by ambiguous read, the source that the replay gave it, or severalSources if it
	// found none.
	guesses map[*Access]int32
}

// overwriteReason is the reason for an arc between two writers of a cell that merely are in this
// order at present. It is even.
func overwriteReason(cell int32) literal { return literal(2 * cell) }

// guessReason is the reason for an arc from a guessed source to a transaction, for its read with
// this index. It is odd.
func guessReason(read int) literal { return literal(2*read + 1) }

// decideParallel decides Parallel, starting from the order startOrder. e has only the arcs of hard
// order so far. noGoodGuess says that startOrder is no better than any other order.
func (e *eventGraph) decideParallel(startOrder []int32, noGoodGuess bool) outcome {
	e.linkValues()
	if e.h.ambiguous == nil {
		e.linkVisible(startOrder)
	}
	back := e.sortFrom(startOrder)
	if back != nil {
		return e.cycleOutcome(back)
	} else if noGoodGuess {
		e.sortFrom(e.guessOrderFromArcs())
	}
	p := &parallelSearch{
		orderSearch:       e.newOrderSearch(),
		past:              newGraph(e.view.N, e.workMeter),
		previousInSession: e.previousInSession(),
		guesses:           map[*Access]int32{},
	}
	p.past.sorted = e.sorted
	p.past.place = e.place
	p.reach = newReachability(&p.past, fullWidth(&p.past))
	if cases := p.certainViolations(); cases != nil {
		return outcome{kind: spec.Violation, commitOrder: e.commits(), suspects: func(most int) [][]int32 {
			algo.SortStableFunc(cases, func(a, b []int32) int { return len(a) - len(b) })
			return cases[:min(most, len(cases))]
		}}
	}
	return p.solve(p.replay, p.repair)
}

// previousInSession returns, for each transaction, the last completed one before it in its session,
// or Initial. If the level does not require session order, all entries are Initial.
func (e *eventGraph) previousInSession() []int32 {
	previous := slices.Repeat([]int32{Initial}, e.view.N)
	if !e.hasBinding {
		return previous
	}
	for _, session := range e.sessions() {
		last := Initial
		for _, x := range session {
			previous[x] = last
			if !e.view.Info[x] {
				last = x
			}
		}
	}
	return previous
}

// certainViolations replays the whole order once, and goes on after each wrong read. It returns the
// transactions of each violation that no other order would repair. In this way, a plain violation
// is found even if the search would get stuck earlier in the history.
func (p *parallelSearch) certainViolations() (cases [][]int32) {
	first := int32(len(p.sorted)) // the place of the first wrong read
	for r := p.wrongRead(); r != nil && !p.spent(); r = p.wrongRead() {
		first = min(first, p.firstChanged)
		if p.source(r) != severalSources {
			if pairs, guesses, txns := p.reasons(r); pairs == nil && guesses == nil {
				cases = append(cases, txns)
			}
		}
		p.commit(r.Txn)
		p.firstChanged++
	}
	p.firstChanged = min(first, p.firstChanged)
	return cases
}

// replay is the replay for orderSearch.solve. The result overlaps is for two concurrent writers of a cell at
// Snapshot. It is always false here, where each writer is in the past of the next.
func (p *parallelSearch) replay() (wrong *Access, overlaps bool) { return p.wrongRead(), false }

// wrongRead performs the order from its first change on. It stops at the first transaction with a read that has no
// source before it, or that misses a write in its past, and returns such a read. It returns nil if there is none.
func (p *parallelSearch) wrongRead() *Access {
	// This undoes the writes that were replayed from that place on, which p.undo lists.
	p.rewind()
	for ; int(p.firstChanged) < len(p.sorted); p.firstChanged++ {
		x := p.sorted[p.firstChanged]
		// A helper node neither reads nor writes.
		if int(x) >= p.events.view.N {
			continue
		}
		if r := p.linkPast(x); r != nil {
			return r
		}
		for _, r := range p.h.Reads[x] {
			if p.pathFromMissedWrite(r) != nil {
				return r
			}
		}
		p.commit(x)
	}
	return nil
}

// commit replays the writes of x.
func (p *parallelSearch) commit(x int32) {
	for _, w := range p.h.Writes[x] {
		p.written[w.Cell] = append(p.written[w.Cell], w)
		p.undo = append(p.undo, replayedWrite{place: p.firstChanged, cell: w.Cell})
	}
}

// linkPast sets the arcs into x in the graph past, and guesses the sources of its ambiguous reads.
// It returns a read for which no source is left, if there is one.
func (p *parallelSearch) linkPast(x int32) (sourceless *Access) {
	p.past.into[x] = p.past.into[x][:0]
	p.depend(x, p.previousInSession[x], byHardOrder)
	for _, r := range p.h.Reads[x] {
		if r.source != severalSources {
			p.depend(x, p.source(r), byValue)
		} else {
			p.guesses[r] = severalSources
		}
	}
	for _, w := range p.h.Writes[x] {
		if written := p.written[w.Cell]; len(written) > 0 {
			// The reads of a list or set may show that the two writes are in this order.
			if last := written[len(written)-1]; last.Version != Unplaced && last.Version != w.Version {
				p.depend(x, last.Txn, byValue)
			} else {
				p.depend(x, last.Txn, overwriteReason(w.Cell))
			}
		}
	}
	// A guess enlarges the past of x, which may change the guess for another read. So guess until
	// nothing changes.
	fixedArcs := len(p.past.into[x])
	for changed := true; changed; {
		// This brings p.reach up to date with the arcs into x.
		p.reach.computeAncestors(x)
		p.past.into[x] = p.past.into[x][:fixedArcs]
		changed = false
		for i, r := range p.h.Reads[x] {
			if r.source != severalSources {
				continue
			}
			source := p.guessSource(r)
			changed = changed || source != p.guesses[r]
			p.guesses[r] = source
			if source == severalSources {
				sourceless = r
			}
			p.depend(x, source, guessReason(i))
		}
	}
	return sourceless
}

// depend adds an arc by which x depends on from, if from is a transaction.
func (p *parallelSearch) depend(x, from int32, why literal) {
	if from >= 0 {
		p.past.link(from, x, why)
	}
}

// guessSource returns a source for r among the writes replayed so far that the search has not ruled
// out, or severalSources if there is none. A version depends on those before it, so the best source
// is the oldest that misses no write in the past of r. Writes beyond the window of p.reach count as
// part of that past. If every source misses such a write, it returns the latest.
func (p *parallelSearch) guessSource(r *Access) int32 {
	c := &p.h.Cells[r.Cell]
	p.report()
	best := severalSources
	reachedPast := false
	// p.choices has the possible sources of r only once a clause has needed them.
	allowed := func(source int32) bool {
		turn.AfterScan(&p.budget, len(p.choices[r]))
		return p.choices[r] == nil || slices.ContainsFunc(p.choices[r], func(k choice) bool {
			return k.source == source && !p.isFalse(k.chosen)
		})
	}
	for _, w := range slices.Backward(p.written[r.Cell]) {
		p.work++
		if c.Fits(r, w.Value) && allowed(w.Txn) {
			best = w.Txn
		}
		reachedPast = reachedPast || !p.reach.lacksPath(w.Txn, r.Txn)
		if reachedPast && best != severalSources {
			return best
		}
	}
	if c.Fits(r, c.Initial) && allowed(Initial) {
		return Initial
	}
	return best
}

// source returns the last writer of the version that r read, in the current order.
func (p *parallelSearch) source(r *Access) int32 {
	switch {
	case r.Version > 0:
		return p.written[r.Cell][r.Version-1].Txn
	case r.source == severalSources:
		return p.guesses[r]
	}
	return r.source
}

// pathFromMissedWrite looks at the write that follows the source of r in the current order. If that
// write is in the past of r, it returns a path from the writer to the transaction of r. Otherwise
// it returns nil.
func (p *parallelSearch) pathFromMissedWrite(r *Access) []arc {
	written := p.written[r.Cell]
	source := p.source(r)
	next := sort.Search(len(written), func(i int) bool {
		return source == Initial || p.place[written[i].Txn] > p.place[source]
	})
	if next == len(written) || p.reach.lacksPath(written[next].Txn, r.Txn) {
		return nil
	}
	// An arc back from the reader would close a cycle with such a path, and comes last in the result.
	// With false, findCycle takes the cycle with the fewest arcs that the search can change.
	cycle := p.past.findCycle(arc{from: r.Txn, to: written[next].Txn}, false)
	return cycle[:max(0, len(cycle)-1)]
}

// reasons is for a read r that misses a write in its past. It returns why that is so: pairs of
// writers that are in this order at present, reads that have their guessed sources, and all
// transactions involved. With no pairs and no guesses, it is so in every order.
func (p *parallelSearch) reasons(r *Access) (pairs [][2]int32, guesses []*Access, txns []int32) {
	c := &p.h.Cells[r.Cell]
	source := p.source(r)
	path := p.pathFromMissedWrite(r)
	// r missed the next writer on the path too, so the path can start there.
	for len(path) > 1 && c.WriteBy(path[0].to) != nil {
		path = path[1:]
	}
	missed := path[0].from
	if r.source == severalSources {
		guesses = append(guesses, r)
	}
	// If the missed writer read from the same source, it follows that source in every order.
	same := slices.ContainsFunc(p.h.Reads[missed], func(q *Access) bool {
		return q.Cell == r.Cell && q.source == source
	})
	// Both then updated the same version: a lost update, whichever came first.
	if same && c.WriteBy(r.Txn) != nil {
		return nil, guesses, sortedTxns([]int32{source, missed, r.Txn})
	}
	if source != Initial && !c.Grows && !same {
		pairs = append(pairs, [2]int32{source, missed})
	}
	txns = []int32{source, missed}
	for i := 0; i < len(path); i++ {
		a := path[i]
		switch {
		case a.why < 0:
			// The arc holds in every execution.
		case a.why%2 == 1:
			// A guessReason.
			guesses = append(guesses, p.h.Reads[a.to][a.why/2])
		default:
			// A run of overwrites of one cell needs only its two ends in order.
			for ; i+1 < len(path) && path[i+1].why == a.why; i++ {
				a.to = path[i+1].to
			}
			pairs = append(pairs, [2]int32{a.from, a.to})
		}
		txns = append(txns, a.to)
	}
	return pairs, guesses, sortedTxns(txns)
}

// repair takes one step toward making r legal, as orderSearch.repair does. The clause says that one
// of the reasons for the failure of r is false.
func (p *parallelSearch) repair(r *Access) (conflict *clause) {
	if p.source(r) == severalSources {
		// r has no source before it. The first step for a read only makes the literals for its sources.
		if p.choices[r] == nil {
			return p.addSourceChoices(r)
		}
		p.decideNearestSource(r)
		return nil
	}
	pairs, guesses, txns := p.reasons(r)
	c := &clause{txns: txns}
	for _, q := range guesses {
		if p.choices[q] == nil {
			// The clause needs a literal for the source of q. This makes them, and the next step goes on.
			return p.addSourceChoices(q)
		}
		i := slices.IndexFunc(p.choices[q], func(k choice) bool { return k.source == p.guesses[q] })
		// The guess has been ruled out since q was replayed, so the replay must go back to q.
		if i < 0 || p.isFalse(p.choices[q][i].chosen) {
			p.firstChanged = min(p.firstChanged, p.place[q.Txn])
			return nil
		}
		c.literals = append(c.literals, p.choices[q][i].chosen.not())
	}
	for _, pair := range pairs {
		// The literal says that the two writers swap.
		p.addBefore(c, pair[1], pair[0])
	}
	return p.addAndSatisfy(c)
}
