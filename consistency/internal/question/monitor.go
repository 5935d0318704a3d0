package question

// This file has the monitors of the conditions: the clauses about a whole order that hard order cannot express. A
// Numbering of an oracle is one (numbering.go), and so are the gaps of a log (gaps.go) and the window of a level whose
// reads are placed by hints (hinted_reads.go). A monitor serves both to test an order and to search for one.

import (
	"context"
	"slices"

	"pinyon/engine/order"
	"pinyon/engine/spec"
	"pinyon/internal/algo"
)

// A Monitor follows an order, one operation at a time, and refuses an operation that would break its condition.
// Operations are positions in the View of a subhistory.
type Monitor interface {
	// Admit appends op to the order. If it refuses, the monitor stays as it was, and obstacle is the operation that op
	// conflicts with. Placing a read must never allow anything that was forbidden before.
	Admit(op int32) (obstacle int32, ok bool)
	Clone() Monitor
	// AppendState appends bytes that are equal only for monitors that will refuse the same operations.
	AppendState(state []byte) []byte
	// Distinguishes reports whether the monitor may treat op differently than another operation that the model treats
	// alike.
	Distinguishes(op int32) bool
	// Explain names a refusal, and words it as a clause. text returns the words for an operation.
	Explain(op, obstacle int32, text func(int32) string) spec.Finding
}

// Monitors are the monitors of all conditions of a subhistory.
type Monitors []Monitor

// Clone returns a copy of each monitor.
func (all Monitors) Clone() Monitors { return algo.Map(all, Monitor.Clone) }

// Admit places op in each monitor, and reports whether all accept it. If not, they must not be used any more.
func (all Monitors) Admit(op int32) bool {
	for _, m := range all {
		if _, ok := m.Admit(op); !ok {
			return false
		}
	}
	return true
}

// NumberingTest returns a function that reports whether an order of some operations of s fits the Numberings and the
// Logs of the hints. levelOrder and hints are what Level.OrderWith returned for s. It is for those who check a proof.
func NumberingTest(
	ctx context.Context, s *spec.Subject, levelOrder []order.Source, hints *order.Rules,
) func(ops []int32) bool {
	rules := &order.Rules{View: s.View, Hard: levelOrder, Numberings: hints.Numberings, Logs: hints.Logs}
	newMachine := func() spec.Machine { return s.Machine(ctx, s.View, false) }
	all := append(NumberingMonitors(rules, s, newMachine), gapMonitors(rules, s, newMachine)...)
	return func(ops []int32) bool {
		return algo.All(ops, all.Clone().Admit)
	}
}

// NewMonitors returns the monitors of all conditions, for the subhistory that has the rules r.
func (q *Question) NewMonitors(ctx context.Context, r *order.Rules) (all Monitors, err error) {
	for _, c := range q.clauses {
		if c.follow == nil {
			continue
		}
		more, err := c.follow(ctx, q, r)
		if err != nil {
			return nil, err
		}
		all = append(all, more...)
	}
	return all, nil
}

// HasConditions reports whether some clause of q is a condition.
func (q *Question) HasConditions() bool {
	return slices.ContainsFunc(q.clauses, q.mustFollow)
}

// mustFollow reports whether c is a condition that hard order does not already ensure.
func (q *Question) mustFollow(c *clause) bool {
	return c.follow != nil && (c.followsFromOrder == nil || !c.followsFromOrder(q))
}

// NumberingMonitors returns a monitor for each Numbering of r.
func NumberingMonitors(r *order.Rules, s *spec.Subject, newMachine func() spec.Machine) (all Monitors) {
	return algo.Map(r.Numberings, func(n order.Numbering) Monitor { return newNumberingMonitor(n, r, s, newMachine()) })
}

// gapMonitors returns a monitor for each log of r in which a write needs a position of its own.
func gapMonitors(r *order.Rules, s *spec.Subject, newMachine func() spec.Machine) (all Monitors) {
	for i := range r.Logs {
		if r.Logs[i].OwnPositions {
			all = append(all, newGapMonitor(&r.Logs[i], r, s, newMachine))
		}
	}
	return all
}
