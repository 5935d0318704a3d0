package exhaustive

// This file has the entry point, Problem.Decide. It translates the history (model.go), searches for
// a commit order (search.go), and turns the result into a verdict, a spec.Part.

import (
	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// MaxTransactions is the size of the largest history that is searched. Failed transactions do
// not count. Eight transactions have 40,320 orders.
const MaxTransactions = 8

// Refuted is the text for the user (spec.Proof.Words) of every violation that Decide finds.
const Refuted = "no commit order that the level allows gives these results"

// Problem is a history of at most MaxTransactions transactions, to check at one level.
type Problem struct {
	Subject *spec.Subject
	// Ops are the transactions, as ascending positions in the View of the Subject. Everywhere
	// else in this package, and in Hard, a transaction is an index into Ops.
	Ops []int32
	// Hard is the order that the level and the hints require. From read atomic on, a transaction
	// sees the transactions that the level puts before it. Hints only order commits.
	Hard     []order.Source
	Strength txn.Strength
	Budget   budget.Budget
}

// Decide returns a pass with its commit order, or a violation. The verdict is unknown if the budget
// runs out, or if the model says too little about its operations (see translation.doubts).
func (p Problem) Decide() spec.Part {
	work := &workMeter{budget: p.Budget}
	part := spec.Part{Kind: spec.Unknown}
	if p.Budget.Run(func() { part = p.decide(relaxation{}, work) }) != "" {
		// This names the limit that ran out.
		part.Budget = p.Budget.Why(work.states())
	}
	part.States = work.states()
	return part
}

// decide is Decide without what ignored lists. It unwinds to the enclosing budget.Run if the budget
// runs out.
func (p Problem) decide(ignored relaxation, work *workMeter) spec.Part {
	m := p.translate(ignored, work)
	commits, found := m.findCommitOrder(p.Strength, work)
	switch {
	case found && m.doubts.pass != "":
		return spec.Part{Kind: spec.Unknown, Reason: m.doubts.pass}
	case found:
		return spec.Part{Kind: spec.Consistent, Witness: commits}
	case m.doubts.violation != "":
		return spec.Part{Kind: spec.Unknown, Reason: m.doubts.violation}
	}
	// The proof says that every order of all these transactions was tried, and that the fault lies in their
	// dependencies.
	proof := &spec.Proof{Kind: spec.ProofExhausted, Ops: algo.Identity(len(p.Ops)), Words: Refuted, Dependencies: true}
	return spec.Part{Kind: spec.Violation, Proof: proof}
}

// workMeter counts attempts to commit a transaction, and other work of about that cost.
type workMeter struct {
	attempts int64
	budget   budget.Budget
}

// attemptsPerState converts attempts to the states in which budgets are counted.
const attemptsPerState = 4

func (m *workMeter) states() int64 { return 1 + m.attempts/attemptsPerState }

// count records one attempt. If the budget is spent, it ends the enclosing budget.Run.
func (m *workMeter) count() {
	m.attempts++
	m.budget.Pause()
	// The 0 is the memory held, which is negligible.
	if m.budget.Spent(m.states(), 0) {
		panic(spec.ErrInterrupted)
	}
}
