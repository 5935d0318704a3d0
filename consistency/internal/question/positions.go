package question

// This file has the clause that a read at position p returns the state after exactly the writes up to p
// (order.Positions). The position chooses the version, and the level only says which versions a reader may see.
//
// In a single order, hard order already puts a read after the writes up to its position, and before the later ones. So
// the clause comes down to three things:
//
//   - A level without a single order gets one (levels.InOneOrder). At the causal levels, that order only chooses the
//     sources of the reads. A snapshot of a transaction holds all that stands before it (package txn).
//   - Some reads must have seen the same state, wherever the writes without a position took effect: those with one
//     position, and those between which a session has gone back (positions_compare.go, positions_stretches.go).
//   - No read sees a write that its own process makes later.
//
// The last two are a condition (positions_monitor.go, positions_learning.go and positions_spans.go).

import (
	"fmt"
	"slices"

	"pinyon/consistency/internal/levels"
	"pinyon/engine/budget"
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
	"pinyon/internal/remark"
)

// placement is what exact positions require beyond hard order. It names operations by their indexes in the history, so
// that it serves every subhistory.
type placement struct {
	// leaderOf leads from an operation to a read that saw the same state, its leader. The operation must be legal where
	// its leader stands, and change nothing there.
	leaderOf map[int32]int32
	// omitsLeaders says that leaderOf was emptied, because the validity cannot judge a read in another place.
	omitsLeaders bool
	// isInSpan marks the followers that are members of a span (positions_spans.go).
	isInSpan map[int32]bool
	// isChange marks the writes that occupy a position by some oracles only. Hard order may let them into a span.
	isChange map[int32]bool
	// An operation that is Ahead has a leader in place of its edges, and the Stretches have a monitor.
	levels.Setbacks
	// mustSee reports whether the guarantees bind a read to an earlier operation of its session and key.
	mustSee func(earlier, read int32) bool
	// excusedAt is a position whose reads may pass only because some write has no position, or is "".
	excusedAt string
	// maySeeOwnFuture says that hard order lets a write come before an earlier read of its process.
	maySeeOwnFuture bool
}

func positionsClause() *clause {
	return &clause{
		kind: spec.ClausePositions, allowsPlainSearch: true,
		unchecked: "whether reads at one position saw the same writes was not checked",
		requiredBy: func(q *Question) []string {
			return q.oraclesOf(func(source *order.Source) bool { return hasExactPositions(q.Level, q.View, source) })
		},
		followsFromOrder: func(q *Question) bool {
			p := q.placed
			return p == nil || len(p.leaderOf) == 0 && len(p.Stretches) == 0 && !p.maySeeOwnFuture && q.Ordered == nil
		},
		isPlainlyMet: positionsArePlainlyMet,
		omits:        (*Question).excusedReads,
		follow:       positionMonitors,
	}
}

// hasExactPositions reports whether the source gives some read of v an exact position. A causal level takes any source
// that could, since it has no other way to use the hints of the writes.
func hasExactPositions(l levels.Level, v *history.View, source *order.Source) bool {
	if source.Positions == nil || v.Read == nil {
		return false
	}
	isPlacedRead := func(op int32) bool { return v.Read[op] && source.HasPosition(op) }
	// Without reads, no read lacks a position. The writes of a counterexample must get the single order that they had in
	// the whole history, or the session guarantees would refuse most models.
	if l.Guarantees != nil && !slices.Contains(v.Read, true) && slices.ContainsFunc(v.Positions(), source.HasPosition) {
		return true
	}
	return l.Causal != nil || slices.ContainsFunc(v.Positions(), isPlacedRead)
}

// excusedReads returns a reservation if the position of some read could not be taken as exact.
func (q *Question) excusedReads() []Reservation {
	if q.placed != nil && q.placed.omitsLeaders {
		return []Reservation{{
			Warning: remark.PositionsUnchecked, Kind: spec.ClausePositions,
			What: "results were not compared at equal positions, nor where a client went back to a lower one",
			Why:  "the validity of level " + q.Level.Name + " is a Watcher, which can judge a read only in its own place",
		}}
	}
	at := ""
	why := "the oracle lets some write without hints, such as a delete, take effect without a new position"
	if q.placed != nil {
		at = q.placed.excusedAt
	} else {
		at = q.firstDoubtfulPosition()
		why = "some write has no position, and at level " + q.Level.Name + " a read need not see one state"
	}
	if at == "" {
		return nil
	}
	what := "the reads at " + at + " were not held to one state"
	return []Reservation{{Warning: remark.PositionsUnchecked, Kind: spec.ClausePositions, What: what, Why: why}}
}

// firstDoubtfulPosition is for a level that cannot apply exact positions. It describes a position whose reads may have
// seen different states even if each fits its hints, or returns "".
func (q *Question) firstDoubtfulPosition() string {
	for i := range q.Rules.Hard {
		source := &q.Rules.Hard[i]
		if !hasExactPositions(q.Level, q.View, source) {
			continue
		}
		c := newComparison(&order.Rules{View: q.View, Logs: q.Rules.Logs}) // its findings must not reach the question
		c.joinEqualPositions(source)
		doubtful := algo.SortedKeys(c.parent)
		for _, finding := range c.rules.Findings {
			doubtful = append(doubtful, finding.Ops...)
		}
		if len(doubtful) > 0 {
			return source.Positions.Describe(doubtful[0])
		}
		if c.excusedAt != "" {
			return c.excusedAt
		}
	}
	return ""
}

// placeReads applies exact positions at the level l. r has the order of the oracles, and gets the violations that a
// comparison of positions shows. The result is nil if there are none, or if the level cannot apply them.
// Unless usesSpans is set, the result has no spans (positions_spans.go).
func placeReads(l levels.Level, r *order.Rules, usesSpans bool) *placement {
	v := r.View
	var exact []*order.Source
	for i := range r.Hard {
		if source := &r.Hard[i]; hasExactPositions(l, v, source) {
			exact = append(exact, source)
		}
	}
	if exact == nil || !readsOneState(l, r) {
		return nil
	}
	c := newComparison(r)
	c.mayExcuse = l.HasOwnValidity
	maySeeOwnFuture := l.Guarantees != nil && !l.Guarantees.WritesFollowReads
	if usesSpans {
		c.hasSpans = c.keysWithSpans(exact, maySeeOwnFuture)
	}
	guarantees := sessionRules(l, r)
	for _, source := range exact {
		for _, rule := range guarantees {
			c.compareSessions(source, rule)
		}
		c.joinEqualPositions(source)
		if l.Views == nil && l.Isolation != nil && l.Isolation.Strength < txn.Repeatable {
			c.noteExcusedSnapshot(source)
		}
	}
	placed := c.placement(exact, guarantees)
	placed.releasePromises(r)
	placed.maySeeOwnFuture = maySeeOwnFuture
	return placed
}

// hasOneKeyEach reports whether View.Key has the one key of each operation, as the session guarantees need.
func hasOneKeyEach(v *history.View) bool { return !v.OnDemand && order.WithRecordedKeys(v) == v }

// HasSetbacks reports whether hard order lacks some edge of a session, because the session may have gone back to a
// position at which the key may have been the same.
func (q *Question) HasSetbacks() bool {
	return q.placed != nil && len(q.placed.Ahead)+len(q.placed.Stretches) > 0
}

// readsOneState reports whether a read at the level l sees one state, for which its position can stand.
func readsOneState(l levels.Level, r *order.Rules) bool {
	switch v := r.View; {
	case l.Guarantees != nil:
		return v.PartOf == nil && hasOneKeyEach(v)
	case !l.HasSingleOrder():
		return false
	case l.Validity.Over != nil:
		return l.Validity.EagerReads && !l.Validity.OldStates
	}
	return l.Isolation == nil || l.Isolation.Strength >= txn.Prefix
}

// addPositions applies exact positions, once the Rules have the order of the oracles.
func (q *Question) addPositions() error {
	q.placed = nil
	if q.Level.Guarantees == nil || !q.Subject.Transactional {
		// The isolation checker knows nothing of spans, and the keys of a transaction may be in different logs.
		usesSpans := !q.Subject.Transactional && !q.isWeakIsolation()
		q.placed = placeReads(q.Level, q.Rules, usesSpans)
	}
	needsModel := q.placed != nil && len(q.placed.leaderOf)+len(q.placed.Stretches) > 0
	if needsModel && q.Level.HasOwnValidity && !q.canAskValidity() {
		q.placed.leaderOf = nil
		q.placed.omitsLeaders = true
	}
	switch {
	case q.placed == nil && q.Level.Causal != nil && len(q.Oracles) > 0:
		return fmt.Errorf("%w: level %s has no single order for an oracle to constrain, so it can use only exact "+
			"positions of reads (reads: exact); drop the oracle or choose another level", ErrOptions, q.Level.Name)
	case q.placed == nil || q.Level.Guarantees == nil || q.Level.Causal != nil:
		return nil
	}
	q.Level, q.Rules = q.placed.inOneOrder(q.Level, q.Rules)
	return nil
}

// inOneOrder returns the guarantees of l as a level with a single order, and a copy of r that begins with that order.
func (p *placement) inOneOrder(l levels.Level, r *order.Rules) (levels.Level, *order.Rules) {
	l = l.InOneOrder(p.Setbacks)
	rules := *r
	rules.Hard = nil
	_ = l.Order(r.View, &rules) // it cannot fail
	rules.Hard = append(rules.Hard, r.Hard...)
	return l, &rules
}

// followers returns, for each leader among the operations of r, those that it leads.
func (p *placement) followers(r *order.Rules) map[int32][]int32 {
	if p == nil || len(p.leaderOf) == 0 {
		return nil
	}
	followers := map[int32][]int32{}
	for op, index := range r.View.Ops {
		if leader, follows := p.leaderOf[index]; follows {
			if at, found := slices.BinarySearch(r.View.Ops, leader); found {
				followers[int32(at)] = append(followers[int32(at)], int32(op))
			}
		}
	}
	return followers
}

// positionsArePlainlyMet tests the clause without stepping the model.
func positionsArePlainlyMet(b budget.Budget, s *Subhistory, e *evidence) bool {
	q := s.question
	if !q.Level.HasSingleOrder() || len(q.placed.Stretches) > 0 {
		return false
	}
	v := s.Rules().View
	version := make([]int32, v.N) // by operation: the last write of its key up to it, or -1
	latest := slices.Repeat([]int32{-1}, len(v.KeyName))
	for _, op := range e.order {
		if !v.Read[op] && (v.Idle == nil || !v.Idle[op]) {
			latest[v.Key[op]] = op
		}
		version[op] = latest[v.Key[op]]
	}
	if q.placed.maySeeOwnFuture {
		session := order.Session(v, nil, false)
		seesOwnFuture := func(op int32) bool { return version[op] >= 0 && session.Precedes(op, version[op]) }
		if slices.ContainsFunc(e.order, seesOwnFuture) {
			return false
		}
	}
	for leader, followers := range q.placed.followers(s.Rules()) {
		if slices.ContainsFunc(followers, func(op int32) bool { return version[op] != version[leader] }) {
			return e.commits && q.sharesSnapshots(b, e.order)
		}
	}
	return true
}

// sharesSnapshots reports whether a commit order lets each transaction read the snapshot of its leader.
func (q *Question) sharesSnapshots(b budget.Budget, commits []int32) bool {
	p, ok := q.SharedSnapshots(b)
	return ok && p.Confirm(commits) == nil
}

// SharedSnapshots returns the IsolationProblem in which each leader also does the reads of its followers. ok is false
// if there are none, or if the isolation checker does not apply.
func (q *Question) SharedSnapshots(b budget.Budget) (p txn.Problem, ok bool) {
	followers := q.placed.followers(q.Rules)
	if len(followers) == 0 || q.Subject.Groups != nil {
		return p, false
	}
	p, err := q.IsolationProblem(b, nil)
	if err != nil {
		return p, false
	}
	p.Uses = new(*p.Uses)
	p.Uses.Steps = slices.Clone(p.Uses.Steps)
	for leader, others := range followers {
		steps := slices.Clone(p.Uses.Steps[leader])
		for _, other := range others {
			steps = append(steps, p.Uses.Steps[other]...)
		}
		// These steps would change the meaning of the others in their transaction.
		cannotMove := func(s spec.CellUse) bool { return s.Kind.Updates() || s.Kind == spec.CellRestZero }
		if slices.ContainsFunc(steps, cannotMove) {
			return p, false
		}
		p.Uses.Steps[leader] = steps
	}
	return p, true
}
