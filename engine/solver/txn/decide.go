package txn

// This file has the entry point, Problem.Decide, and the outline of a check:
//
//  1. Counters are rewritten as registers (counters.go). A long history that plainly passes read
//     committed needs no further step (committed.go).
//  2. The values are analyzed, which gives a History (history.go).
//  3. decideWithDeletes (deletes.go) and decideWithTrials (stronger.go) make one or more attempts.
//     Each attempt is a call of History.decide, which builds the graph and runs the algorithm for
//     the strength.
//  4. A violation is reduced to a few transactions (counterexample.go).

import (
	"cmp"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/spec"
)

// Problem is a history to check at one level.
type Problem struct {
	// Uses has the steps of all transactions.
	Uses     *spec.CellUses
	Strength Strength
	// Rules has the View, and hard order as clocks and explicit edges, without a cycle of completed
	// transactions. A transaction starts after those that the level puts before it have committed.
	// Hints order commits only, unless they say what a snapshot holds (Strength.FillsSnapshot).
	// Below Prefix, the level's own order is session order or nothing.
	Rules  *order.Rules
	Budget budget.Budget
	// Forbids returns the weakest strength that forbids a cycle of some shape (see
	// taxonomy.Forbids). It may be nil if anomalies get no name.
	Forbids func(Shape) Strength
	// OnFracture is called if a history passes although it has a Fracture. It may be nil.
	OnFracture func(Fracture)

	// triesMisses is set by WithMisses.
	triesMisses bool
}

// outcome is the result of one attempt, which is one call of History.decide.
type outcome struct {
	kind spec.Kind
	// commitOrder is the order found or, if there is none, the last one tried.
	commitOrder []int32
	// reason says why the kind is unknown. It is "" if the budget ran out.
	reason string
	// placed is how many transactions the best order explained, if the kind is unknown.
	placed int
	// suspects is set for a violation without flaws. It finds up to most violations, and returns
	// the transactions that each rests on.
	suspects func(most int) [][]int32

	// withEmptyDeletes is set for a pass which needs some pending deletes to have found no row. It
	// is the history in which they are reads (deletes.go).
	withEmptyDeletes *History
	// byCases says that a violation was shown separately for each result of some pending deletes.
	// The other cases may rest on other transactions than the suspects.
	byCases bool
}

// workMeter counts the work of all attempts at one Problem, and holds the options of the current
// attempt.
type workMeter struct {
	// work counts visits of a node or an arc, and other steps of about that cost.
	work int64
	// bytes estimates the memory that the current attempt holds.
	bytes int64
	// limit is the value of work at which the current attempt stops, or 0 for no limit.
	limit int64
	// skipInference says that the current attempt does without infer.go.
	skipInference bool
	// freshSourcesOnly says that the current attempt gives no read a source that hard order shows
	// to be overwritten. Its violation then proves nothing.
	freshSourcesOnly bool
	// reported is how many states have been reported to the budget as progress.
	reported int64
	budget   budget.Budget
}

// visitsPerState converts work to the unit of budgets: states, each of about the cost of a step of
// the general search.
const visitsPerState = 32

func (b *workMeter) states() int64 { return 1 + b.work/visitsPerState }

// spent reports whether the current attempt must stop, for its own limit or for the budget.
func (b *workMeter) spent() bool {
	b.report()
	return b.limit > 0 && b.work > b.limit || b.budget.Spent(b.states(), b.bytes)
}

// report charges the new work to the budget, and waits for the next turn if this one is over.
func (b *workMeter) report() {
	// Progress is reported in batches, which costs less.
	if more := b.states() - b.reported; more >= 256 {
		// The 0 is the change in the bytes held.
		b.budget.Report(more, 0)
		b.budget.Charge(20 * more)
		b.reported += more
		b.budget.Pause()
	}
}

// Decide looks for a commit order. With explain, the Proof of a violation lists the few
// transactions that show it, if the budget lasts.
func (p Problem) Decide(explain bool) (part spec.Part) {
	part.Kind = spec.Unknown
	defer budget.Catch()
	if p.Uses.Numbers {
		return p.decideCounters(explain)
	}
	if pass, ok := p.passCommitted(); ok {
		return pass
	}
	h, o, part := p.search()
	switch {
	case part.Kind == spec.Violation && explain:
		part.Proof = p.proof(h, p.simplestAnomaly(h, o))
		// Proof.Transactions promises the verifier that the listed transactions are a violation by
		// themselves.
		part.Proof.Transactions = part.Proof.Transactions && !o.byCases
	case o.reason == repeatedElements:
		// The history may pass without the pending transactions that add an element again.
		return p.decideWithoutRetried(part)
	case part.Kind == spec.Consistent && p.OnFracture != nil:
		if f, found := h.findFracture(); found {
			p.OnFracture(f)
		}
	}
	return part
}

// repeatedElements is a reason for an unknown verdict (see repeats.go).
const repeatedElements = "a list or set gets an element twice, which hides what a read of it saw"

// search is Decide for cells other than counters, without an explanation. It also returns the
// History and the outcome, from which an explanation can be made.
func (p Problem) search() (h *History, o outcome, part spec.Part) {
	h = newHistory(p.Uses, p.Strength, p.Budget)
	if h == nil {
		return nil, o, spec.Part{Kind: spec.Unknown, Reason: "a key is used in two ways"}
	}
	b := &workMeter{budget: p.Budget}
	o.kind = spec.Unknown
	p.Budget.Run(func() { o = p.decideWithDeletes(h, b) })
	part = spec.Part{Kind: o.kind, States: b.states(), Reason: o.reason, Placed: o.placed}
	switch o.kind {
	case spec.Consistent:
		// Pending transactions that no read needs, or that come last, are left out of the witness.
		pending := p.Uses.Pending
		writes := cmp.Or(o.withEmptyDeletes, h).Writes
		part.Witness = slices.DeleteFunc(o.commitOrder, func(x int32) bool {
			return h.isLeftOut(pending[x], writes[x])
		})
		for n := len(part.Witness); n > 0 && pending[part.Witness[n-1]]; n-- {
			part.Witness = part.Witness[:n-1]
		}
	case spec.Violation:
		// This says only that no order satisfies the dependencies. It names no transactions.
		part.Proof = &spec.Proof{Kind: spec.ProofExhausted, Dependencies: true}
	}
	return h, o, part
}

// hasUnorderedList reports whether repeated elements hide the order of the versions of some list.
func (h *History) hasUnorderedList() bool {
	return slices.ContainsFunc(h.ambiguous, func(r *Access) bool { return h.Cells[r.Cell].Grows })
}

// decide makes one attempt at h, which has no flaws, under the hard order of r. It starts from the
// order startOrder, or from a guess if that is nil.
func (h *History) decide(r *order.Rules, startOrder []int32, b *workMeter) (o outcome) {
	// Only a serial replay can check a read whose version is unknown. Below that, such reads are
	// left out: the others may still show a violation.
	if h.hasUnorderedList() && h.Strength < Repeatable {
		// Restricted to all transactions, h loses just those reads.
		known := h.restrict(r.View.Positions())
		known.Partial = true
		known.maybeSeen = h.maybeSeen
		h = known
	}
	if h.scans != nil && (h.Strength < Prefix || h.Strength == Repeatable) {
		// It adds the misses that matter as plain reads, and calls decide again (scans.go).
		return h.decideWithMisses(r, startOrder, b)
	}
	e := h.newEventGraph(r, b)
	if e == nil {
		return outcome{kind: spec.Unknown, reason: "unsupported form of hard order"}
	}
	guessed := startOrder == nil
	if guessed {
		startOrder = guessOrderFromTimes(r)
	}
	// Hard order that leads out of a pending transaction holds only if it committed, but the graph
	// assumes it.
	assumesCommit := e.hasArcFrom(h.maybeSeen)
	// If neither times nor soft order suggest an order, the guess is worthless, and the graph must
	// supply one.
	switch noGoodGuess := guessed && r.Soft == nil && hasNoTimes(r.View); {
	case h.Strength >= Prefix:
		o = e.decideFromPrefix(startOrder, noGoodGuess)
	case h.Strength == Parallel:
		o = e.decideParallel(startOrder, noGoodGuess)
	default:
		o = e.decideBelowPrefix(startOrder)
	}
	if o.kind == spec.Violation && assumesCommit {
		return outcome{
			kind:   spec.Unknown,
			reason: "hints or a deadline order a pending transaction, and repeated values hide whether it committed",
		}
	}
	if o.kind == spec.Consistent && h.Partial {
		return outcome{kind: spec.Unknown, reason: cmp.Or(h.partialReason, repeatedElements)}
	}
	return o
}
