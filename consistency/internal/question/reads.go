package question

// This file has the clause that a read saw no write that the hints put after it, and saw those that they put before it.
//
// Where a read stands at the version that it saw, that follows from the other clauses. But many levels give a read no
// such place, so an order can obey every hint and still say nothing of what the read saw. The strategies for the session
// guarantees and for snapshots enforce the clause, as far as the oracle states it (order.Source.IsSeenBy). Anywhere
// else, the evidence of a pass is tested, and the pass gets a reservation if some read does not fit its hints.

import (
	"cmp"
	"fmt"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/remark"
)

func readsClause() *clause {
	return &clause{
		kind: spec.ClauseReads, allowsPlainSearch: true,
		requiredBy: func(q *Question) []string {
			return q.oraclesOf(func(source *order.Source) bool { return len(readsOrderedBy(q.View, source)) > 0 })
		},
		testOrder: testReadsInOrder,
		testOther: func(b budget.Budget, q *Question, e *evidence) error {
			if e.commits {
				return q.testReadsInCommitOrder(b, e)
			}
			return q.testHintedSources(b, e)
		},
	}
}

// readsOrderedBy returns the completed reads that the source may put before or after another operation.
func readsOrderedBy(v *history.View, source *order.Source) (reads []int32) {
	mayOrder := func(op int32) bool { return len(v.Hints) == 0 || v.Hints.HasAny(op) }
	if c, isClock := source.Relation.(*order.Clock); isClock {
		mayOrder = func(op int32) bool { return c.In[op] != order.InNever || c.Out[op] != order.OutNever }
	}
	for op, isRead := range v.Read {
		if isRead && mayOrder(int32(op)) {
			reads = append(reads, int32(op))
		}
	}
	return reads
}

// hintedReads marks the reads that some hint of r may order. areAllStated says that the oracles also state of each that
// it saw the writes before it.
func hintedReads(r *order.Rules) (isHinted []bool, areAllStated bool) {
	isHinted = make([]bool, r.View.N)
	areAllStated = true
	for i := range r.Hard {
		source := &r.Hard[i]
		if !source.Hint || source.RepeatsRealTime() {
			continue
		}
		for _, read := range readsOrderedBy(r.View, source) {
			isHinted[read] = true
			areAllStated = areAllStated && source.IsSeenBy(read)
		}
	}
	return isHinted, areAllStated
}

// readsNotHeld returns the result of a test which has found that some read may not fit its hints.
func readsNotHeld(why, advice string) error {
	return &leftOpen{Reservation{
		Warning: remark.ReadHintsUnchecked, Kind: spec.ClauseReads, What: readsNotHeldText, Why: why, Advice: advice,
	}}
}

const readsNotHeldText = "some reads were not checked against their hints"

const howToStateReads = "If a read has seen the writes that its hints put before it, state reads: exact or " +
	"reads: at-least. If not, state reads: at-most, which only checks that it saw no later write. " +
	"These settings need order_by and ties: write_before_read; without those, order only the writes"

// testReadsInOrder is for a level with a single order. If that level lets a read see another state than the one at its
// place, each read with hints must fit the plain model.
func testReadsInOrder(b budget.Budget, s *Subhistory, ops []int32) error {
	if level := s.question.Level; level.Validity.Over == nil || level.Validity.EagerReads && !level.Validity.OldStates {
		return cmp.Or(s.testUnplacedWrites(b, ops), s.testOwnFuture(b, ops))
	}
	if s.question.LeavesOutReadHints() { // the pass has this reservation anyway
		return nil
	}
	if read := s.firstMisplacedRead(b, ops); read >= 0 {
		q := s.question
		why := fmt.Sprintf("level %s lets a read return another state than the one at its place among the hints, "+
			"as %s may have", q.Level.Name, q.Subject.Where(q.Whole[s.ops[read]]))
		return readsNotHeld(why, "")
	}
	return nil
}

// firstMisplacedRead returns the first read with hints that is illegal in the plain model, in this order, or -1.
func (s *Subhistory) firstMisplacedRead(b budget.Budget, ops []int32) int32 {
	isHinted, _ := hintedReads(s.Rules())
	replay := s.question.PlainReplay(b.Context(), s.Rules().View)
	for _, op := range ops {
		b.Check()
		if _, _, isLegal := replay.Step(op); !isLegal && isHinted[op] {
			return op
		}
	}
	return -1
}

// testHintedSources is for the levels without a single order.
func (q *Question) testHintedSources(b budget.Budget, e *evidence) error {
	if q.Ordered != nil {
		// The sources come from a legal order. The clause for positions tests the reads of each key in that order, which
		// leaves the reads of different keys.
		return q.Ordered.Subhistory(q.All()).testUnplacedWrites(b, e.serial)
	}
	if e.serial != nil && q.Subhistory(q.All()).testLinearization(b, e.serial) == nil {
		return nil
	}
	missed, err := q.ViewsProblem(b).ConfirmHintedReads(e.saw, e.order)
	if missed == nil {
		return err
	}
	// In another execution a different read may miss a write, so the message does not accuse this one.
	why := fmt.Sprintf("level %s lets a read miss a write that the hints put before it, and the pass rests on an "+
		"execution with such a read (there, %s misses %s)",
		q.Level.Name, q.Subject.Where(q.Whole[missed.Read]), q.Subject.Where(q.Whole[missed.Write]))
	return readsNotHeld(why, howToStateReads)
}

// testReadsInCommitOrder is for the isolation levels. Each read-only transaction with hints must fit one snapshot that
// holds the commits which they put before it.
func (q *Question) testReadsInCommitOrder(b budget.Budget, e *evidence) error {
	strength := q.Level.Isolation.Strength
	isHinted, areAllStated := hintedReads(q.Rules)
	hasSnapshots := strength == txn.Prefix || strength == txn.Snapshot
	if strength == txn.Serializable || hasSnapshots && areAllStated || q.fitsSnapshots(b, e.order, isHinted) {
		return q.Subhistory(q.All()).testUnplacedWrites(b, e.order)
	}
	if hasSnapshots {
		return readsNotHeld("a read-only transaction may have missed a commit that the hints put before it, which level "+
			q.Level.Name+" allows", howToStateReads)
	}
	why := "level " + q.Level.Name + " does not give a transaction one snapshot, and some read-only transaction " +
		"may not have seen just the commits before it"
	return readsNotHeld(why, chooseSnapshots)
}

// testDirtyReads is for read-uncommitted, the one level at which even a transaction that writes may have seen a later
// commit. The hints order commits, so that need not contradict them, and gives only a reservation.
func (q *Question) testDirtyReads(b budget.Budget, e *evidence) error {
	if q.Level.Isolation.Strength != txn.ReadUncommitted {
		return nil
	}
	fits := false
	if p, err := q.IsolationProblem(b, nil); err == nil {
		p.Strength = txn.ReadCommitted
		fits = p.Confirm(e.order) == nil
	} else {
		spec.Speculate(func() { fits = testSteps(b, q.Subhistory(q.All()), e.order) == nil })
	}
	if fits {
		return nil
	}
	return &leftOpen{Reservation{
		Warning: remark.ReadHintsUnchecked,
		Kind:    spec.ClauseHints, What: readsNotHeldText,
		Why: "a transaction may have seen a write that the hints put after it, which level " + q.Level.Name + " allows",
	}}
}

// fitsSnapshots reports whether the commit order has a snapshot for each of the marked transactions that holds all
// commits which the hints put before it. It ignores what the other transactions read.
func (q *Question) fitsSnapshots(b budget.Budget, commits []int32, isHinted []bool) (fits bool) {
	p, err := q.IsolationProblem(b, nil)
	if err != nil {
		spec.Speculate(func() { fits = q.Subhistory(q.All()).firstMisplacedRead(b, commits) < 0 })
		return fits
	}
	p.Strength = txn.Prefix
	hints := order.NewRules(q.View)
	for _, source := range p.Rules.Hard {
		if source.Hint && !source.RepeatsRealTime() {
			hints.Hard = append(hints.Hard, source.SeenBy(func(op int32) bool { return isHinted[op] }))
		}
	}
	p.Rules = hints
	p.Uses = new(*p.Uses)
	p.Uses.Steps = slices.Clone(p.Uses.Steps)
	reads := func(step spec.CellUse) bool { return !step.Kind.Updates() }
	for op, steps := range p.Uses.Steps {
		if !isHinted[op] && slices.ContainsFunc(steps, reads) {
			p.Uses.Steps[op] = slices.DeleteFunc(slices.Clone(steps), reads)
		}
	}
	return p.Confirm(commits) == nil
}
