package verify

// This file checks a proof against what SQL statements say about the existence of rows (spec.RowClaims).

import (
	"context"
	"slices"

	"pinyon/engine/spec"
)

// executionsWithRows returns a function that makes an execution with a cell for each claim about a row. It returns nil
// if the level takes no such claims, or the history makes none. order is the commit order of a pass.
func (c *checker) executionsWithRows(kind spec.Kind, order []int32, guesses bool) func() *execution {
	s := c.subject
	l, isIsolation := c.file.isolation()
	if !isIsolation || l.rule == anyWrite || s.RowClaims == nil {
		return nil
	}
	rows := s.RowClaims(s.View, spec.RowReading{
		IsSerial:      l.rule == latestVersion || l.rule == latestRows,
		BindsRealTime: l.orderLevel == "linearizable",
		Guesses:       guesses,
	})
	if len(rows) == 0 {
		return nil
	}
	// Where updates may be lost, a statement need not find the version that its transaction reads.
	if l.rule == monotonicView || l.rule == atomicView || l.rule == causalView || l.rule == prefixView {
		l.rule = anyVersion
	}
	uses := s.Transactions(context.Background(), s.View, order).WithRowClaims(rows)
	return func() *execution { return c.newExecution(uses, l.rule, kind) }
}

// refuteRows checks a violation with the claims about rows. hasClaims is false if there are none.
func (c *checker) refuteRows(p *FilePart, members []int32) (r Result, hasClaims bool) {
	start := c.executionsWithRows(spec.Violation, nil, false /* guesses */)
	if start == nil {
		return r, false
	}
	if listed, err := c.at.among(p.Transactions, members); err == nil && len(listed) > 0 {
		if e := start(); !touchCounters(e.uses, listed) {
			return e.refuteEveryOrder(p.Key, listed), true
		}
	}
	return c.refuteSmallHistory(p.Key, members, start), true
}

// checkRows accepts a pass if each of its commit orders explains which rows the transactions found. The evidence need
// not, so a small history is decided again. With guesses (spec.RowReading), a failure refutes nothing.
func (c *checker) checkRows(orders [][]int32, guesses bool) Result {
	var whole []int32
	if len(orders) == 1 {
		whole = orders[0]
	}
	start := c.executionsWithRows(spec.Consistent, whole, guesses)
	fails := func(order []int32) bool { return start().checkCommitOrder("", order).Answer != Accepted }
	if start == nil || !slices.ContainsFunc(orders, fails) {
		return Result{}
	}
	if s := c.subject; s.View.N <= maxTried && s.Transactional {
		switch start().refuteEveryOrder("", s.View.Positions()).Answer {
		case Accepted:
			if !guesses {
				return refuse("no commit order explains %s", unshownRows)
			}
		case Refused:
			return Result{}
		}
	}
	return unshown(unshownRows)
}
