package rule

// This file makes a rule allow for the clock error. A comparison between a and b that uses invoke or return, such as
// a.return < b.ts, sets the times of two clocks against each other. It is replaced by two comparisons, with one of the
// clocks as far ahead and as far behind as it may be, and the rule must hold with both.

import (
	"go/token"

	"pinyon/engine/history"
	"pinyon/internal/algo"
)

// clockShift moves the times of one operation in a comparison.
type clockShift struct {
	of side
	by func(a, b int32) int64
	// byPair says that the amount depends on the nodes of both operations, so the rule must be asked pair by pair.
	byPair bool
}

// allowingFor returns the rule that holds only where r holds however wrong the times of clock are.
func (r *Rule) allowingFor(clock *history.Clock) *Rule {
	if clock.OutsideSkew() == 0 {
		return r
	}
	negations := algo.Count(r.quants, func(q quantifier) bool { return q.mode == atMost })
	certain := *r
	certain.root = r.root.allowingFor(clock, negations%2 == 1, false)
	return &certain
}

// allowingFor is Rule.allowingFor for a part of a rule. negated says that the rule needs this part to be false.
// oneProcess says that it matters only for two operations of one process, whose times are in their true order.
func (c *cond) allowingFor(clock *history.Clock, negated, oneProcess bool) *cond {
	if c == nil {
		return nil
	}
	if c.cmp == nil {
		negated = negated != (c.op == token.NOT)
		oneProcess = oneProcess || c.needsOneProcess()
		left := c.l.allowingFor(clock, negated, oneProcess)
		right := c.r.allowingFor(clock, negated, oneProcess)
		return &cond{op: c.op, l: left, r: right, text: c.text}
	}
	timed := c.cmp.l.timedSides() | c.cmp.r.timedSides()
	// A test of equality identifies an operation by its time, and does not ask which came first.
	if timed == 0 || c.sides() != sideBoth || equality(c.cmp.op) || oneProcess && timed == sideBoth {
		return c
	}
	shifted := func(direction int64) *cond {
		// A hint may come from any clock.
		shift := &clockShift{of: timed, by: func(_, _ int32) int64 { return direction * clock.OutsideSkew() }}
		if timed == sideBoth {
			shift.of = sideA
			shift.by = func(a, b int32) int64 { return direction * clock.Skew(int(a), int(b)) }
			shift.byPair = clock.ByNode()
		}
		return &cond{cmp: &comparison{c.cmp.op, c.cmp.l.shifted(shift), c.cmp.r.shifted(shift)}, text: c.text}
	}
	both := &cond{op: token.LAND, l: shifted(+1), r: shifted(-1), text: c.text}
	if negated {
		both.op = token.LOR
	}
	return both
}

// needsOneProcess reports whether c is a.process == b.process, or a conjunction that includes it.
func (c *cond) needsOneProcess() bool {
	if c.cmp == nil {
		return c.op == token.LAND && (c.l.needsOneProcess() || c.r.needsOneProcess())
	}
	isProcess := func(o *operand) bool { return o.built && o.name == "process" }
	return c.cmp.op == token.EQL && isProcess(c.cmp.l) && isProcess(c.cmp.r) && c.sides() == sideBoth
}

// isTime reports whether o is the field invoke or return.
func (o *operand) isTime() bool { return o.built && o.typ == Int }

// timedSides says whose times o mentions. o may be nil.
func (o *operand) timedSides() side {
	switch {
	case o == nil:
		return 0
	case o.isTime():
		return o.own()
	}
	return o.l.timedSides() | o.r.timedSides()
}

// shifted returns o with its times moved. o may be nil.
func (o *operand) shifted(shift *clockShift) *operand {
	if o.timedSides()&shift.of == 0 {
		return o
	}
	moved := *o
	moved.l = o.l.shifted(shift)
	moved.r = o.r.shifted(shift)
	if o.isTime() {
		moved.shift = shift
	}
	return &moved
}

// times returns the getter of the field invoke or return.
func (o *operand) times(v *history.View) intOf {
	recorded := pick(o, func(i int32) (int64, bool) { return v.TimeOrigin + v.Invoke[i], true })
	if o.name == "return" {
		recorded = pick(o, func(i int32) (int64, bool) { return v.TimeOrigin + v.Return[i], !v.Info[i] })
	}
	if o.shift == nil {
		return recorded
	}
	return func(a, b int32) (int64, bool) {
		t, ok := recorded(a, b)
		return t + o.shift.by(a, b), ok
	}
}
