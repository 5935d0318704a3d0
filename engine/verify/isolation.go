package verify

// This file checks proofs at isolation levels, such as read-committed or snapshot-isolation. An isolation level is
// a rule for which versions a transaction may read, plus the hard order that the commit order must respect. A
// version is the content of a cell (one key; see spec.CellUses) after one transaction, and a commit order is the order
// in which transactions take effect.
//
// The evidence of a pass is a commit order, which is replayed under the rule. The evidence of a violation is a few
// transactions, all of whose commit orders are tried and must fail. Both use the type execution
// (isolation_execution.go). checker.part calls checker.transactions, which is the entry point.

import (
	"context"
	"slices"

	"pinyon/engine/spec"
)

// readRule says which versions a transaction may read. The sources of a transaction are the transactions whose
// versions it read. The rules from monotonicView on grow stronger, and code compares them with <.
type readRule uint8

const (
	// anyWrite allows any written value, even an uncommitted one.
	anyWrite readRule = iota
	// anyVersion allows any version that a transaction earlier in the commit order left.
	anyVersion
	// latestRows requires the latest version, but allows any version for a key that a scan did not return.
	latestRows
	// monotonicView requires a read to see the writes of the sources of its transaction's earlier steps.
	monotonicView
	// atomicView requires every read to see the writes of all sources of its transaction, and of the transactions
	// that the level orders before it, such as those of its session.
	atomicView
	// causalView is atomicView made transitive: the sources of a source must be seen too.
	causalView
	// parallelSnapshot is causalView in which a transaction must also see the earlier writers of the cells that it
	// writes.
	parallelSnapshot
	// prefixView requires all reads of a transaction to see one prefix of the commit order.
	prefixView
	// snapshotView is prefixView in which the prefix includes all earlier writers of the cells that the
	// transaction writes.
	snapshotView
	// latestVersion requires every read to see all earlier transactions, so the commit order is serial.
	latestVersion
)

// isolationLevel is the definition of one isolation level.
type isolationLevel struct {
	rule readRule
	// orderLevel names the level whose hard order the commit order must respect: "serializable" for no order,
	// "sequential" for session order, or "linearizable" for real time.
	orderLevel string
}

var isolationLevels = map[string]isolationLevel{
	"read-uncommitted":                           {anyWrite, "serializable"},
	"read-committed":                             {anyVersion, "serializable"},
	"strong-session-read-committed":              {monotonicView, "sequential"},
	"monotonic-atomic-view":                      {monotonicView, "serializable"},
	"read-atomic":                                {atomicView, "serializable"},
	"strong-session-read-atomic":                 {atomicView, "sequential"},
	"transactional-causal":                       {causalView, "sequential"},
	"causal-convergence":                         {causalView, "sequential"},
	"consistent-view":                            {parallelSnapshot, "serializable"},
	"parallel-snapshot-isolation":                {parallelSnapshot, "serializable"},
	"strong-session-parallel-snapshot-isolation": {parallelSnapshot, "sequential"},
	"transactional-prefix":                       {prefixView, "serializable"},
	"strong-session-transactional-prefix":        {prefixView, "sequential"},
	"snapshot-isolation":                         {snapshotView, "serializable"},
	"strong-session-snapshot-isolation":          {snapshotView, "sequential"},
	"strong-snapshot-isolation":                  {snapshotView, "linearizable"},
	"repeatable-read":                            {latestRows, "serializable"},
	"serializable":                               {latestVersion, "serializable"},
	"strong-session-serializable":                {latestVersion, "sequential"},
	"sequential":                                 {latestVersion, "sequential"},
	"strict-serializable":                        {latestVersion, "linearizable"},
	"linearizable":                               {latestVersion, "linearizable"},
}

// isolation returns the isolation level that the file names. ok is false for any other level, and for a custom
// level (LevelOrder, LevelText or Entitled is set) that merely has the name of an isolation level.
func (f *File) isolation() (l isolationLevel, ok bool) {
	l, ok = isolationLevels[f.Level]
	return l, ok && f.LevelOrder == nil && f.LevelText == "" && f.Entitled == nil
}

// maxCommits is the length of the longest commit order that is checked. At some levels, or with hints, the
// check takes quadratic time.
const maxCommits = 100_000

// maxCommitRetries bounds backtracking in checkCommitOrder, in passes over the commit order. Backtracking is
// needed because a delete in a pending transaction may or may not have found its row.
const maxCommitRetries = 16

// transactions checks the evidence of part p, whose verdict is kind, if the level is an isolation level. done is
// false if the caller must check the evidence as for any other level: it is a cycle, contradictory hints, or a
// serial order.
func (c *checker) transactions(p *FilePart, kind spec.Kind, members []int32) (r Result, done bool) {
	l, ok := c.file.isolation()
	if l.rule == latestRows && !hasScans(c.subject) {
		// The two rules differ only for scans.
		l.rule = latestVersion
	}
	// A cycle through a pending transaction proves nothing, so the commit orders are tried in its place.
	hasCycle := ok && len(p.Cycle) > 0 && c.cycle(p, members).Answer != NotCheckable
	// Only an execution knows start timestamps. Below prefixView they prove no violation, since there is no one snapshot.
	mayRestOnStarts := c.file.Starts != nil && kind == spec.Violation && (l.rule >= prefixView || l.rule == latestRows)
	isSerial := l.rule == latestVersion && p.Transactions == nil && !(mayRestOnStarts && p.Exhausted)
	if !ok || hasCycle || len(p.Hints) > 0 || isSerial {
		return r, false
	}
	s := c.subject
	// listed is the commit order of a pass, or the transactions that are said to be a violation.
	listed := []int32{}
	seen := map[int32]bool{}
	for _, id := range slices.Concat(p.Order, p.Transactions) {
		x, ok := c.at[id]
		if !ok || !isMember(members, x) || seen[x] {
			return refuse("%s: transaction %d does not exist, or appears twice", proofOf(p.Key), id), true
		}
		listed = append(listed, x)
		seen[x] = true
	}
	// The last argument is the commit order of a pass. If some models have no transactions, their operations get
	// steps that tie them to this order. The result is nil if no model has transactions.
	uses := s.Transactions(context.Background(), s.View, listed[:len(p.Order)])
	if uses == nil {
		return c.withoutTransactions(p, kind, l, members, listed)
	}
	start := func() *execution {
		e := c.newExecution(uses, l.rule, kind)
		if mayRestOnStarts {
			e.starts = c.file.Starts
		}
		return e
	}
	switch {
	case kind == spec.Violation:
		if p.Transactions != nil && !touchCounters(uses, listed) {
			r = start().refuteEveryOrder(p.Key, listed)
		} else {
			r = c.refuteSmallHistory(p.Key, members, start)
		}
		// If the commit order must be serial, the caller can still sweep the history.
		return r, r.Answer != NotCheckable || l.rule != latestVersion
	case c.file.Split:
		return refuse("level %s spans all keys, so the proof must have one subhistory", c.file.Level), true
	case slices.ContainsFunc(members, func(x int32) bool { return !seen[x] && !s.View.Info[x] }):
		return refuse("%s: the order lacks a completed transaction", proofOf(p.Key)), true
	// The history has one model. Otherwise Groups lists its operations by model.
	case s.Groups == nil:
		e := start()
		e.starts = c.file.Starts
		c.hasCheckedStarts = true
		return e.checkCommitOrder(p.Key, listed), true
	}
	if c.whyNotSerial(members, listed) == nil {
		// A serial order passes at any level. The caller checks it, since it may be too long for checkCommitOrder.
		return r, false
	}
	r = c.checkMixedCommitOrder(p, listed, start())
	// For a small history, the engine may have found a valid commit order that is not serial for a model without
	// transactions. That cannot be replayed here, and so is not checkable (onlySearched) rather than refused.
	// TransactionalFor says that all the models have transactions, and mayBeSearched that the history is that small
	// and the order is complete and respects hard order.
	if r.Answer == Refused && !s.TransactionalFor(s.View) && c.mayBeSearched(members, listed) {
		return c.onlySearched(p), true
	}
	return r, true
}

// newExecution returns an execution under the order of the level and the hints, to check a verdict of this kind.
func (c *checker) newExecution(uses *spec.CellUses, rule readRule, kind spec.Kind) *execution {
	mustSee := func(a, b int32) bool {
		return c.Holds(c.subject.View, a, b) ||
			rule >= prefixView && (c.file.byPositions.mustBeInSnapshot(a, b) || c.file.sawByHints(a, b))
	}
	n := len(uses.Steps)
	e := &execution{
		uses:        uses,
		rule:        rule,
		levelOrders: mustSee,
		hintsOrder:  c.extra,
		variants:    make([][]variant, n),
		committed:   make([]*variant, n),
		place:       slices.Repeat([]int{-1}, n),
		versions:    make([][]version, len(uses.Key)),
		sources:     make([][]int32, n),
	}
	e.respectsOrder = func(order []int32) bool {
		v := c.subject.View
		whole := &piece{Definition: c.Definition, subject: c.subject, part: v.Positions(), view: v}
		if c.extra == nil && c.file.byPositions == nil && c.file.SawByHints == nil {
			return whole.inLevelOrder(order) == nil
		}
		return whole.pairs(order, func(a, b int32) bool { return a != b && e.commitsFirst(a, b) }) == nil
	}
	if kind == spec.Violation && (rule >= prefixView || rule == latestRows) {
		e.atSnapshots = c.file.byPositions
	}
	return e
}

// checkMixedCommitOrder checks the commit order of a history with several models. Besides the isolation rule, the
// operations of each model without transactions must form a legal serial order.
func (c *checker) checkMixedCommitOrder(p *FilePart, order []int32, e *execution) Result {
	s := c.subject
	for _, g := range s.Groups(s.View) {
		ofModel := slices.DeleteFunc(slices.Clone(order), func(x int32) bool { return !isMember(g.Ops, x) })
		if g.Transactional {
			continue
		}
		if err := c.whyNotSerial(g.Ops, ofModel); err == errManyPairs {
			return cannot("%s: %v", proofOf(p.Key), err)
		} else if err != nil {
			return refuse("%s: %v", proofOf(p.Key), err)
		}
	}
	return e.checkCommitOrder(p.Key, order)
}

// meansCausalConvergence reports whether a proof at transactional-causal or causal-convergence must be checked as
// causal-convergence of single operations (weak.go), and not by commit orders. The two names mean the same level,
// but the evidence differs.
func (f *File) meansCausalConvergence(s *spec.Subject) bool {
	hasEvidence := slices.ContainsFunc(f.Parts, func(p FilePart) bool {
		return p.Pattern != nil || len(p.Saw)+len(p.Arbitration)+len(p.Views) > 0
	})
	switch {
	case s.Transactional:
		return false
	case f.Level == "causal-convergence":
		return true
	case s.Groups != nil:
		return hasEvidence
	}
	// Commit orders are used only for a small history that the check of causal-convergence cannot handle.
	return hasEvidence || !f.isCausalByCommitOrders(s)
}

// touchCounters reports whether one of txns has a step on a cell that some transaction adds to. Such transactions
// cannot be judged apart from the rest, because a sum does not show which additions it includes.
func touchCounters(uses *spec.CellUses, txns []int32) bool {
	counters := map[int32]bool{}
	for _, steps := range uses.Steps {
		for _, s := range steps {
			if s.Kind == spec.CellAdd {
				counters[s.Cell] = true
			}
		}
	}
	return slices.ContainsFunc(txns, func(x int32) bool {
		return slices.ContainsFunc(uses.Steps[x], func(s spec.CellUse) bool {
			return counters[s.Cell] || s.Kind == spec.CellRestZero
		})
	})
}

// refuteSmallHistory checks a violation for which the proof lists no usable transactions. It tries every commit
// order of all members, or else of the transactions of each model, if there are at most maxTried. start makes a
// fresh execution, and key names the part in messages.
func (c *checker) refuteSmallHistory(key string, members []int32, start func() *execution) Result {
	s := c.subject
	if len(members) <= maxTried && s.TransactionalFor(s.View.Slice(members)) {
		return start().refuteEveryOrder(key, members)
	}
	if s.Groups != nil && !c.file.Split {
		for _, g := range s.Groups(s.View) {
			if g.Transactional && len(g.Ops) <= maxTried && start().refuteEveryOrder(key, g.Ops).Answer == Accepted {
				return Result{}
			}
		}
	}
	return onlySearched(key)
}

// checkCommitOrder accepts if the level allows the transactions to commit in this order. key names the part in
// messages.
func (e *execution) checkCommitOrder(key string, order []int32) Result {
	if len(order) > maxCommits {
		return cannot("%s: a commit order is checked only for up to %d transactions", proofOf(key), maxCommits)
	}
	// next commits the next transaction of the order, and then calls itself for the rest. e.order has those that
	// have committed. Once all have, it makes the checks that need the whole order.
	var next func() bool
	calls := 0
	next = func() bool {
		if len(e.order) == len(order) {
			return e.dirtyListReadsFit() && e.startsFit()
		}
		calls++
		if e.hasSeveralVariants && calls > maxCommitRetries*(len(order)+1000) {
			// Give up: every further commit fails. The 1000 above leaves short orders more room to backtrack.
			e.tries = maxTries
		}
		return e.commit(order[len(e.order)], next)
	}
	switch {
	// load prepares the transactions, here with no values to ignore. It is false if no order can be valid.
	case e.respectsOrder(order) && e.load(order, nil) && next():
		return Result{}
	case e.tries > maxTries || e.gaveUp:
		return cannot("%s: repeated values or absent keys leave too many choices of what was read", proofOf(key))
	}
	return refuse("%s: the level does not allow this commit order", proofOf(key))
}

// refuteEveryOrder accepts if the level allows no commit order of txns, even when every value that they read from
// other transactions is ignored. A pending transaction may commit or be left out, and if it is left out its hints
// constrain nothing. key names the part in messages.
func (e *execution) refuteEveryOrder(key string, txns []int32) Result {
	// place is the index of a transaction in the commit order so far, or -1.
	mustCommit := func(x int32) bool { return e.place[x] < 0 && !e.uses.Pending[x] }
	var next func() bool
	next = func() bool {
		if !slices.ContainsFunc(txns, mustCommit) {
			return e.dirtyListReadsFit() && e.startsFit()
		}
		return slices.ContainsFunc(txns, func(x int32) bool {
			blocks := func(a int32) bool { return mustCommit(a) && e.commitsFirst(a, x) }
			if e.place[x] >= 0 || slices.ContainsFunc(txns, blocks) {
				return false
			}
			// A pending transaction blocks no other, so it may have missed its turn.
			isTooLate := slices.ContainsFunc(e.order, func(b int32) bool { return e.commitsFirst(x, b) })
			return !isTooLate && e.commit(x, next)
		})
	}
	switch {
	case e.load(txns, e.writtenOutside(txns)) && next():
		return refuse("%s: the level allows these transactions", proofOf(key))
	case e.tries > maxTries || e.gaveUp:
		return cannot("%s: its %d transactions have too many orders to try", historyOf(key), len(txns))
	}
	return Result{}
}
