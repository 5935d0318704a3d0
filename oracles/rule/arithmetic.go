package rule

import (
	"fmt"
	"go/ast"
	"go/token"
	"math"
	"slices"

	"pinyon/engine/history"
)

var arithmeticOps = []token.Token{token.ADD, token.SUB, token.MUL, token.QUO, token.REM}

// arithmetic types the expression e, which is l op r. Constants are folded.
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

// calculate returns x op y, as Go computes it, unless that overflows or divides by zero.
func calculate(op token.Token, x, y int64) (z int64, ok bool) {
	switch {
	case op == token.ADD:
		return x + y, (x+y > x) == (y > 0)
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

// fault says why calculate failed.
func fault(op token.Token, y int64) string {
	if divides(op) && y == 0 {
		return "divides by zero"
	}
	return "overflows 64 bits"
}

// onFault is told of arithmetic that fails on the values x and y.
type onFault func(o *operand, x, y int64)

// computed returns the getter of arithmetic. A result that does not exist is missing.
func (o *operand) computed(v *history.View, failed onFault) intOf {
	l, r := o.l.checked(v, failed), o.r.checked(v, failed)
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
func (o *operand) computes() bool { return o.l != nil || o.index != nil && o.index.computes() }

// safety finds arithmetic that can fail before any pair is evaluated, so that the
// error depends neither on the plan nor on the pairs that a search asks about.
type safety struct {
	v      *history.View
	guards [2][]func(op int32) bool // what an operation must pass to matter as a, and as b
	err    error
}

// check looks at every instance of a condition.
func (s *safety) check(qs []quantifier, root *cond) {
	outer := s.guards
	defer func() { s.guards = outer }()
	if len(qs) > 0 {
		q := &qs[0]
		for k, e := range q.elements {
			if s.guards = outer; q.over != nil {
				s.guard(q.over.own(), func(op int32) bool { return q.counts(op, k) })
			}
			s.check(qs[1:], root.with(q.name, e))
		}
		return
	}
	for _, c := range conjuncts(root, nil) {
		if of := c.sides(); of == sideA || of == sideB {
			holds := c.bind(s.v)
			s.guard(of, func(op int32) bool { return holds(op, op) != False })
		}
	}
	root.any(func(o *operand) bool {
		if o.computes() {
			s.span(o)
		}
		return s.err != nil
	})
}

func (s *safety) guard(of side, passes func(op int32) bool) {
	s.guards[of-1] = append(slices.Clip(s.guards[of-1]), passes)
}

// each visits the operations that matter as a, or as b.
func (s *safety) each(b bool, visit func(op int32)) {
	guards := s.guards[0]
	if b {
		guards = s.guards[1]
	}
	for op := int32(0); int(op) < s.v.N && s.err == nil; op++ {
		if !slices.ContainsFunc(guards, func(passes func(int32) bool) bool { return !passes(op) }) {
			visit(op)
		}
	}
}

func (s *safety) fail(format string, args ...any) {
	if s.err == nil {
		s.err = &history.Error{Msg: fmt.Sprintf(format, args...)}
	}
}

// span bounds the values of an operand. The zero value has none.
type span struct {
	least, most int64
	some, zero  bool // zero: 0 may be among them
}

func (p *span) add(n int64) {
	if !p.some {
		p.least, p.most = n, n
	}
	*p = span{min(p.least, n), max(p.most, n), true, p.zero || n == 0}
}

// span bounds an integer operand. What is about one operation is evaluated on each;
// the rest is interval arithmetic.
func (s *safety) span(o *operand) (p span) {
	switch {
	case o.sides() != sideBoth:
		var at int32
		get := o.checked(s.v, func(o *operand, x, y int64) {
			s.fail("%s %s on op %d: %d %s %d", o.name, fault(o.op, y), s.v.Ops[at], x, o.op, y)
		})
		s.each(o.sides() == sideB, func(op int32) {
			at = op
			if n, ok := get(op, op); ok {
				p.add(n)
			}
		})
	case o.l != nil:
		p = s.combine(o, s.span(o.l), s.span(o.r))
	default: // an element that the other operation picks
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
				p.add(0)
				for _, n := range entries {
					p.add(n)
				}
			}
		})
	}
	return p
}

// combine bounds the arithmetic o from the bounds of its operands.
func (s *safety) combine(o *operand, l, r span) (p span) {
	if !l.some || !r.some {
		return p
	}
	ys := []int64{r.least, r.most}
	for y := int64(-1); y <= 1; y++ { // quotients are greatest here
		if divides(o.op) && r.least < y && y < r.most && (y != 0 || r.zero) {
			ys = append(ys, y)
		}
	}
	for _, x := range []int64{l.least, l.most} {
		for _, y := range ys {
			z, ok := calculate(o.op, x, y)
			if !ok {
				s.fail("%s %s if its operands are %d and %d, which the history does not rule out", o.name, fault(o.op, y), x, y)
			}
			p.add(z)
		}
	}
	if o.op == token.REM { // between zero and the dividend
		p.add(l.least)
		p.add(l.most)
		p.add(0)
	}
	p.zero = p.least <= 0 && 0 <= p.most
	return p
}
