package rule

// This file implements arithmetic in conditions, such as a.term*1000 + a.index: it types it, evaluates it, and makes
// sure that it cannot fail.
//
// Arithmetic is on 64-bit integers, and an overflow or a division by zero is an error. That error must not depend on
// which pairs a search happens to ask about. So Rule.Bind looks for it beforehand, with the type safety. Arithmetic on
// one operation is simply tried on each. Arithmetic on both, such as a.x - b.x, is bounded by interval arithmetic from
// the least and the greatest values in the history, since trying all pairs would take quadratic time.
//
// A condition may protect its own arithmetic, as in a.n != 0 && b.x / a.n > 1. A conjunct about one operation is
// therefore a guard: the operations for which it is false are left out.

import (
	"fmt"
	"go/ast"
	"go/token"
	"math"
	"slices"

	"pinyon/engine/history"
)

var arithmeticOps = []token.Token{token.ADD, token.SUB, token.MUL, token.QUO, token.REM}

// arithmetic compiles the expression e, which is l op right, where l is compiled already. If both are constants, it
// computes the result.
func (c *compiler) arithmetic(e ast.Expr, op token.Token, l *operand, right ast.Expr) (*operand, error) {
	r, err := c.operand(right)
	if err != nil {
		return nil, err
	}
	for _, o := range []*operand{l, r} {
		if o.typ != Int {
			return nil, c.errorf(o.at, "%s needs integers, but this is %s", op, o.typ)
		}
	}
	o := &operand{typ: Int, op: op, l: l, r: r, name: c.source(e), at: c.at(e.Pos())}
	if l.konst && r.konst || r.konst && r.num == 0 && divides(op) {
		n, ok := calculate(op, l.num, r.num)
		if !ok {
			return nil, c.errorf(o.at, "%s %s", o.name, fault(op, r.num))
		}
		return &operand{typ: Int, konst: true, num: n, at: o.at}, nil
	}
	return o, nil
}

func divides(op token.Token) bool { return op == token.QUO || op == token.REM }

// calculate returns x op y, as Go computes it. ok is false if that overflows or divides by zero.
func calculate(op token.Token, x, y int64) (z int64, ok bool) {
	switch {
	case op == token.ADD:
		return x + y, (x+y > x) == (y > 0) // a sum that wraps around moves against the sign of y
	case op == token.SUB:
		return x - y, (x-y < x) == (y > 0)
	case op == token.MUL:
		return x * y, x == 0 || x*y/x == y && (x != -1 || y != math.MinInt64)
	case y == 0:
		return 0, false
	case op == token.REM:
		return x % y, true
	}
	return x / y, x != math.MinInt64 || y != -1
}

// fault says why calculate failed for the operator op and the right operand y.
func fault(op token.Token, y int64) string {
	if divides(op) && y == 0 {
		return "divides by zero"
	}
	return "overflows 64 bits"
}

// onFault is a callback for the arithmetic o failing on the values x and y.
type onFault func(o *operand, x, y int64)

// computed returns the getter of o, which is arithmetic. If that fails, the value is missing, and failed is called
// unless it is nil.
func (o *operand) computed(v *history.View, failed onFault) intOf {
	l := o.l.checked(v, failed)
	r := o.r.checked(v, failed)
	return func(a, b int32) (int64, bool) {
		x, okX := l(a, b)
		y, okY := r(a, b)
		if !okX || !okY {
			return 0, false
		}
		z, ok := calculate(o.op, x, y)
		if !ok && failed != nil {
			failed(o, x, y)
		}
		return z, ok
	}
}

// computes reports whether there is arithmetic in o.
func (o *operand) computes() bool {
	if o.typ == tupleType {
		return o.l.computes() || o.r.computes()
	}
	return o.l != nil || o.index != nil && o.index.computes()
}

// safety looks for arithmetic that can fail on the history v.
type safety struct {
	v *history.View
	// guards[0] are the tests that an operation must pass to matter as a, and guards[1] those for b.
	guards [2][]func(op int32) bool
	err    error // the first failure
}

// check looks at the condition root, once for every instance of the quantifiers qs.
func (s *safety) check(qs []quantifier, root *cond) {
	outer := s.guards
	defer func() { s.guards = outer }()
	if len(qs) > 0 {
		q := &qs[0]
		for k, element := range q.elements {
			s.guards = outer
			if q.over != nil { // the instance exists only for operations whose array or object has element k
				s.guard(q.over.own(), func(op int32) bool { return q.hasElement(op, k) })
			}
			s.check(qs[1:], root.with(q.name, element))
		}
		return
	}
	// conjuncts appends them to its second argument
	for _, c := range conjuncts(root, nil) {
		if of := c.sides(); of == sideA || of == sideB {
			holds := c.bind(s.v)
			// The conjunct is about one side only, so op can stand for both.
			s.guard(of, func(op int32) bool { return holds(op, op) != False })
		}
	}
	// any visits the operands until the function returns true.
	root.any(func(o *operand) bool {
		for _, item := range o.items() {
			if item.computes() {
				s.span(item)
			}
		}
		return s.err != nil
	})
}

// guard adds a test for one side, which is sideA (1) or sideB (2).
func (s *safety) guard(of side, passes func(op int32) bool) {
	s.guards[of-1] = append(slices.Clip(s.guards[of-1]), passes)
}

// each visits the operations that pass the guards of a, or those of b if asB is true. It stops at a failure.
func (s *safety) each(asB bool, visit func(op int32)) {
	guards := s.guards[0]
	if asB {
		guards = s.guards[1]
	}
	for op := int32(0); int(op) < s.v.N && s.err == nil; op++ {
		if !slices.ContainsFunc(guards, func(passes func(int32) bool) bool { return !passes(op) }) {
			visit(op)
		}
	}
}

// fail records a failure, unless there already is one.
func (s *safety) fail(format string, args ...any) {
	if s.err == nil {
		s.err = &history.Error{Msg: fmt.Sprintf(format, args...)}
	}
}

// span is an interval that contains all values of an operand. The zero span is empty.
type span struct {
	least, most int64
	nonEmpty    bool
	mayBeZero   bool // 0 may be one of the values, and not merely lie between them
}

// add widens the span to contain n.
func (p *span) add(n int64) {
	if !p.nonEmpty {
		p.least = n
		p.most = n
	}
	*p = span{least: min(p.least, n), most: max(p.most, n), nonEmpty: true, mayBeZero: p.mayBeZero || n == 0}
}

// span returns the bounds of the integer operand o, and records a failure if its arithmetic can fail.
func (s *safety) span(o *operand) (p span) {
	switch {
	case o.sides() != sideBoth: // it is about one operation, so evaluate it on each
		var at int32 // the operation being evaluated
		get := o.checked(s.v, func(o *operand, x, y int64) {
			// The name of arithmetic is its source text, and v.Ops has the number of each operation in the
			// history.
			s.fail("%s %s on op %d: %d %s %d", o.name, fault(o.op, y), s.v.Ops[at], x, o.op, y)
		})
		s.each(o.sides() == sideB, func(op int32) {
			at = op
			if n, ok := get(op, op); ok {
				p.add(n)
			}
		})
	case o.l != nil: // arithmetic on both operations
		p = s.combine(o, s.span(o.l), s.span(o.r))
	default: // an element whose index depends on the other operation, as in a.xs[b.i]; it may be any
		if o.index.typ == Int {
			s.span(o.index)
		}
		column := s.v.Hints[o.name]
		s.each(o.b, func(op int32) {
			list, _ := column.List(op)
			for _, n := range list {
				p.add(n)
			}
			if entries, ok := column.Object(op); ok {
				p.add(0) // the value of an entry that the object lacks
				for _, n := range entries {
					p.add(n)
				}
			}
		})
	}
	return p
}

// combine returns the bounds of the arithmetic o, given those of its operands, and records a failure if it can fail
// within them. The extremes of a sum, a difference or a product are at the ends of the two intervals.
func (s *safety) combine(o *operand, l, r span) (p span) {
	if !l.nonEmpty || !r.nonEmpty {
		return p
	}
	ys := []int64{r.least, r.most}
	// A quotient has its extremes, or fails, at a divisor of -1, 0 or 1.
	for y := int64(-1); y <= 1; y++ {
		if divides(o.op) && r.least < y && y < r.most && (y != 0 || r.mayBeZero) {
			ys = append(ys, y)
		}
	}
	for _, x := range []int64{l.least, l.most} {
		for _, y := range ys {
			z, ok := calculate(o.op, x, y)
			if !ok {
				s.fail("%s %s if its operands are %d and %d, which the history does not rule out",
					o.name, fault(o.op, y), x, y)
			}
			p.add(z)
		}
	}
	if o.op == token.REM { // a remainder lies between zero and the dividend
		p.add(l.least)
		p.add(l.most)
		p.add(0)
	}
	p.mayBeZero = p.least <= 0 && 0 <= p.most
	return p
}
