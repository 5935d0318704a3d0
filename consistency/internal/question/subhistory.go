package question

import (
	"context"
	"slices"

	"pinyon/engine/budget"
	"pinyon/engine/order"
	"pinyon/engine/plan"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// Subhistory is some operations of a Question, usually one key or all. It numbers them from 0. It is not safe for
// concurrent use.
type Subhistory struct {
	question *Question
	ops      []int32 // ascending positions in the question's View
	rules    *order.Rules
	machine  spec.Machine
}

// Subhistory returns the subhistory of the given operations, which must be ascending.
func (q *Question) Subhistory(ops []int32) *Subhistory { return &Subhistory{question: q, ops: ops} }

// Rules returns the rules of s, with its View.
func (s *Subhistory) Rules() *order.Rules {
	switch q := s.question; {
	case s.rules != nil:
	case len(s.ops) == q.View.N:
		s.rules = q.Rules
	default:
		s.rules = q.Rules.Slice(s.ops, q.View.Slice(s.ops))
	}
	return s.rules
}

// Machine is Question.Machine for s. Every call returns the same machine, so that a test can reuse the steps that a
// search has cached.
func (s *Subhistory) Machine(ctx context.Context) (m spec.Machine, err error) {
	if s.machine == nil {
		s.machine, err = s.question.Machine(ctx, s.Rules().View)
	}
	return s.machine, err
}

// Positions returns the position in s of each of some operations of the question. ok is false if one is not in s.
func (s *Subhistory) Positions(ops []int32) (positions []int32, ok bool) {
	positions = slices.Clone(ops)
	for i, op := range ops {
		if op >= 0 && int(op) < len(s.ops) && s.ops[op] == op {
			continue
		}
		position, found := slices.BinarySearch(s.ops, op)
		if !found {
			return nil, false
		}
		positions[i] = int32(position)
	}
	return positions, true
}

// TestOrder returns nil if an order of s meets the clauses, apart from the conditions. Call it within b.Run.
func (s *Subhistory) TestOrder(b budget.Budget, ops []int32) error {
	return s.newTrial(evidence{order: slices.Clone(ops)}).run(b, s, isNoCondition)
}

// TestKeysAtOnce is TestOrder for several keys. find returns one order of all their operations, with positions in the
// View. It is called only if q asks just for a linearization of each key, since each key's share of an order that meets
// the clauses then meets them too. The result has the share of each of the Keys. It is nil if the test fails.
func (q *Question) TestKeysAtOnce(b budget.Budget, find func() []int32) [][]int32 {
	var ops []int32
	isPlain := q.Split && q.Level.IsLinearizable(q.View) && q.Level.Validity.Over == nil && !q.Debug && AllowsPlainSearch()
	if isPlain && (len(q.Oracles) == 0 || !slices.ContainsFunc(q.clauses, q.mustFollow)) {
		ops = find()
	}
	if len(ops) == 0 {
		return nil
	}
	shares := algo.Group(len(q.View.KeyName), ops, func(op int32) int32 { return q.View.Key[op] })
	all := q.Subhistory(q.All())
	if len(ops) < q.View.N {
		all.ops = algo.Filter(all.ops, func(op int32) bool { return len(shares.Of(q.View.Key[op])) > 0 })
	}
	t := &trial{}
	t.order, _ = all.Positions(ops)
	if t.run(b, all, func(*clause) bool { return true }) != nil {
		return nil
	}
	q.atOnce = t
	q.shares = algo.Lists{All: slices.Clone(shares.All), From: shares.From}
	return algo.Map(q.Keys(), func(key Key) []int32 { return q.shareOf(&shares, key.Ops) })
}

// shareOf returns the list for the key of ops, from lists by the code of a key. It may be empty.
func (q *Question) shareOf(shares *algo.Lists, ops []int32) []int32 {
	if len(ops) == 0 || shares.All == nil {
		return nil
	}
	return slices.Clip(shares.Of(q.View.Key[ops[0]]))
}

// OrdersSuffice reports whether every clause that TestOrder leaves out is known to hold. Otherwise orders that pass
// that test do not yet show that the history is consistent.
func (q *Question) OrdersSuffice() bool {
	return !slices.ContainsFunc(q.clauses, func(c *clause) bool {
		return q.mustFollow(c) || c.decide != nil && c.decide(q, q.All()) != nil
	})
}

// TestConditions returns nil if p, which is the pass of s in o, meets the conditions. Call it within b.Run.
func (s *Subhistory) TestConditions(b budget.Budget, o *plan.Outcome, p *spec.Part) error {
	t, err := s.trialOf(o, p)
	if err != nil {
		return err
	}
	return t.run(b, s, isCondition)
}

// ShowsConditions reports whether the pass o of all operations meets each condition without a reservation. Call it
// within b.Run.
func (q *Question) ShowsConditions(b budget.Budget, o *plan.Outcome) bool {
	trials, err := q.tryPart(b, o, &o.Part, q.All(), isCondition)
	isOpen := func(r result) bool { return r.err == errCannotTest }
	return err == nil && !slices.ContainsFunc(trials, func(t *trial) bool { return slices.ContainsFunc(t.results, isOpen) })
}

// Test returns nil if each pass in o meets the clauses, apart from the conditions. Call it within b.Run.
func (q *Question) Test(b budget.Budget, o *plan.Outcome) error {
	if !q.allowsShapeOf(o) {
		return errShape
	}
	if o.Keys == nil {
		_, err := q.tryPart(b, o, &o.Part, q.All(), isNoCondition)
		return err
	}
	for i, key := range q.Keys() {
		if o.Keys[i].Kind != spec.Consistent {
			continue
		}
		if _, err := q.tryPart(b, o, &o.Keys[i], key.Ops, isNoCondition); err != nil {
			return err
		}
	}
	return nil
}

func isCondition(c *clause) bool   { return c.follow != nil }
func isNoCondition(c *clause) bool { return c.follow == nil }
