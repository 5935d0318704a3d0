package question

// This file tests the evidence for one subhistory against the clauses, and remembers the results.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/witness"
)

// evidence is a private copy of what a strategy offers for a pass, with positions in the subhistory. plan.Outcome and
// spec.Part describe the fields.
type evidence struct {
	// order is the witness, or the order of the writes at a level without a single order.
	order   []int32
	commits bool
	serial  []int32
	saw     []spec.SawEdge
	decider string
	// isSequential says that order is a witness although the level has no single order. It must keep every session.
	isSequential bool
}

// The results of a test that neither confirm nor refute a clause.
var (
	errNeedsDecider = errors.New("it has no evidence for a part of the level")
	errCannotTest   = errors.New("this check has no single order of all operations to test that on")
)

// leftOpen is such a result with a reservation of its own.
type leftOpen struct{ Reservation }

func (e *leftOpen) Error() string { return e.Why }

// leavesOpen reports whether the result of a test gives a pass a reservation.
func leavesOpen(err error) bool {
	_, hasReservation := err.(*leftOpen)
	return hasReservation || err == errCannotTest
}

// trial is the test of one piece of evidence.
type trial struct {
	ops []int32 // of the subhistory
	evidence
	results []result // of the clauses that were tested so far
}

// result is the outcome of testing one clause. err is nil if the evidence meets it.
type result struct {
	clause *clause
	err    error
}

// trialID tells the subhistories of a question apart, by their first operation and their length.
type trialID [2]int

func (s *Subhistory) trialID() trialID {
	if len(s.ops) == 0 {
		return trialID{}
	}
	return trialID{int(s.ops[0]), len(s.ops)}
}

// hasOps reports whether ops are the operations of s. They are usually the very same slice.
func (s *Subhistory) hasOps(ops []int32) bool {
	return len(ops) == len(s.ops) && (len(ops) == 0 || &ops[0] == &s.ops[0] || slices.Equal(ops, s.ops))
}

// newTrial starts a trial of e, which replaces the one that the question remembers for s.
func (s *Subhistory) newTrial(e evidence) *trial {
	q := s.question
	t := &trial{ops: s.ops, evidence: e, results: make([]result, 0, len(q.clauses))}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.trials[s.trialID()] = t
	return t
}

// trialOf returns the trial of p, which is the pass of s in o. That is the remembered one if the evidence is the same.
func (s *Subhistory) trialOf(o *plan.Outcome, p *spec.Part) (*trial, error) {
	q := s.question
	offered := p.Witness
	isSequential := q.Level.FollowsFromSequential() && len(p.Witness) > 0
	if !q.Level.HasSingleOrder() && !isSequential {
		offered = p.Arbitration
	}
	if share := q.shareOf(&q.shares, s.ops); len(share) > 0 && len(share) == len(s.ops) && !o.Commits && slices.Equal(share, offered) {
		return q.atOnce, nil
	}
	q.mu.Lock()
	t := q.trials[s.trialID()]
	q.mu.Unlock()
	isSameOp := func(inSubhistory, inQuestion int32) bool { return s.ops[inSubhistory] == inQuestion }
	if t != nil && s.hasOps(t.ops) && slices.EqualFunc(t.order, offered, isSameOp) &&
		t.isSequential == isSequential &&
		t.commits == o.Commits && t.decider == o.Decider && slices.Equal(t.serial, o.Serial) && slices.Equal(t.saw, p.Saw) {
		return t, nil
	}
	if o.Commits && (q.Level.Isolation == nil || q.Level.Validity.Over != nil || len(s.ops) < q.View.N) {
		return nil, errors.New("a commit order does not answer this question")
	}
	positions, ok := s.Positions(offered)
	if !ok {
		return nil, errors.New("it has an operation of another key")
	}
	return s.newTrial(evidence{
		order: positions, commits: o.Commits, serial: slices.Clone(o.Serial), saw: slices.Clone(p.Saw), decider: o.Decider,
		isSequential: isSequential,
	}), nil
}

// run tests the selected clauses, and returns the error of the first that the evidence breaks.
func (t *trial) run(b budget.Budget, s *Subhistory, selects func(*clause) bool) error {
	for _, c := range s.question.clauses {
		if c.decide != nil || !selects(c) {
			continue
		}
		at := slices.IndexFunc(t.results, func(r result) bool { return r.clause == c })
		if at < 0 {
			at = len(t.results)
			t.results = append(t.results, result{clause: c, err: t.test(b, s, c)})
		}
		err := t.results[at].err
		isVouchedFor := err == errNeedsDecider && t.decider != ""
		if err != nil && !leavesOpen(err) && !isVouchedFor {
			return err
		}
	}
	return nil
}

// test tests one clause.
func (t *trial) test(b budget.Budget, s *Subhistory, c *clause) error {
	q := s.question
	isLegalOrder := q.Level.HasSingleOrder() && !t.commits
	switch {
	case q.isLoneAnalysis():
		return errCannotTest
	case c.follow != nil && !q.mustFollow(c), c.isPlainlyMet != nil && c.isPlainlyMet(b, s, &t.evidence):
		return nil
	case c.follow != nil && q.NeedsLegalOrder():
		return s.follow(b, c, t.order)
	case c.follow != nil:
		return t.tryCondition(b, s, c)
	case !isLegalOrder && c.testOther != nil:
		return c.testOther(b, q, &t.evidence)
	case c.testOrder != nil && (isLegalOrder || q.NeedsLegalOrder()):
		return c.testOrder(b, s, t.order)
	}
	return errCannotTest
}

// NeedsLegalOrder reports whether the level asks for one order of all operations that is legal in the model.
func (q *Question) NeedsLegalOrder() bool { return q.Level.HasSingleOrder() && !q.isWeakIsolation() }

// tryCondition tests a condition at a level that needs no legal order. If the evidence happens to have such an order,
// and that meets the condition, all is well. Otherwise nothing follows, since the level needs no such order.
func (t *trial) tryCondition(b budget.Budget, s *Subhistory, c *clause) error {
	ops := t.order
	if !s.question.Level.HasSingleOrder() {
		ops = t.serial
	}
	isMet := false
	spec.Speculate(func() {
		isMet = s.testLinearization(b, ops) == nil && s.follow(b, c, ops) == nil
	})
	switch {
	case isMet:
		return nil
	case c.testOther != nil:
		return c.testOther(b, s.question, &t.evidence)
	}
	return errCannotTest
}

// testLinearization returns nil if an order is complete, obeys all hard order, and is legal.
func (s *Subhistory) testLinearization(b budget.Budget, ops []int32) error {
	if err := witness.Check(b, s.Rules(), nil, ops); err != nil {
		return err
	}
	return testSteps(b, s, ops)
}

// follow returns nil if the monitors of the condition c admit an order.
func (s *Subhistory) follow(b budget.Budget, c *clause, ops []int32) error {
	all, err := c.follow(b.Context(), s.question, s.Rules())
	if err != nil {
		return err
	}
	for _, op := range ops {
		b.Check()
		if !all.Admit(op) {
			return fmt.Errorf("operation %d breaks the clause %s", op, c.kind)
		}
	}
	return nil
}

// tryPart tests p, which is the pass of the operations ops in o, against the selected clauses. It returns one trial for
// each level that p must satisfy, with the error of the first that fails.
func (q *Question) tryPart(
	b budget.Budget, o *plan.Outcome, p *spec.Part, ops []int32, selects func(*clause) bool,
) (trials []*trial, broken error) {
	if q.Each == nil {
		s := q.Subhistory(ops)
		t, err := s.trialOf(o, p)
		if err != nil {
			return nil, err
		}
		return []*trial{t}, t.run(b, s, selects)
	}
	if len(p.Orders) != len(q.Each) {
		return nil, errors.New("each of the levels needs an order")
	}
	for i, one := range q.Each {
		more, err := one.tryPart(b, o, &spec.Part{Witness: p.Orders[i].Order}, ops, selects)
		trials = append(trials, more...)
		broken = cmp.Or(broken, err)
	}
	return trials, broken
}
