package rule

// This file implements tuples, as in (a.term, a.index) < (b.term, b.index). A tuple is evaluated to a string that
// sorts as the tuple does, so a comparison of tuples is one comparison, and can become one clock.

import (
	"go/ast"
	"go/token"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/notation"
)

// commaStandIn replaces the commas of a tuple in the text for go/parser, since Go has no tuples. It is an operator
// of one byte that binds less tightly than arithmetic.
const commaStandIn = '>'

// isComma reports whether e is two parts of a tuple.
func (c *compiler) isComma(e ast.Expr) bool {
	binary, ok := e.(*ast.BinaryExpr)
	return ok && c.text[c.at(binary.OpPos)] == ','
}

// tuple types an expression for which isComma is true.
func (c *compiler) tuple(e *ast.BinaryExpr) (*operand, error) {
	l, err := c.operand(e.X)
	if err != nil {
		return nil, err
	}
	r, err := c.operand(e.Y)
	if err != nil {
		return nil, err
	}
	for _, item := range append(l.items(), r) {
		if item.typ != Int && item.typ != Str && item.typ != Position {
			return nil, c.errorf(item.at, "a tuple can hold integers, strings and positions, but this is %s", item.typ)
		}
	}
	return &operand{typ: tupleType, op: token.COMMA, l: l, r: r, name: "(" + c.source(e) + ")", at: l.at}, nil
}

// items returns the items of a tuple. Any other operand is its own only item.
func (o *operand) items() []*operand {
	if o.typ != tupleType {
		return []*operand{o}
	}
	return append(o.l.items(), o.r)
}

// matchTuples checks that l and r can be compared item by item. at is the place of the operator.
func (c *compiler) matchTuples(l, r *operand, at int) error {
	left := l.items()
	right := r.items()
	if len(left) != len(right) {
		return c.errorf(at, "a tuple can be compared only with a tuple of the same length")
	}
	for k := range left {
		if err := c.matchNotations(left[k], right[k]); err != nil {
			return err
		}
		if left[k].typ != right[k].typ {
			return c.errorf(right[k].at, "item %d is %s in one tuple, and %s in the other",
				k+1, left[k].typ, right[k].typ)
		}
	}
	return nil
}

// comparesAsText reports whether operand.strings gives the values of the type t.
func (t Type) comparesAsText() bool { return t == Str || t == Position || t == tupleType }

// tupleKeys returns the getter of the string that stands for the tuple o.
func (o *operand) tupleKeys(v *history.View) stringOf {
	var appenders []func(key []byte, a, b int32) ([]byte, bool)
	for _, item := range o.items() {
		if item.typ == Int {
			get := item.ints(v)
			appenders = append(appenders, func(key []byte, a, b int32) ([]byte, bool) {
				n, ok := get(a, b)
				return notation.AppendInt64(key, n), ok
			})
			continue
		}
		get := item.strings(v)
		appenders = append(appenders, func(key []byte, a, b int32) ([]byte, bool) {
			text, ok := get(a, b)
			// Two zero bytes end the text. They sort before anything within it, where a zero byte is followed by 1.
			key = append(key, strings.ReplaceAll(text, "\x00", "\x00\x01")...)
			return append(key, 0, 0), ok
		})
	}
	return func(a, b int32) (string, bool) {
		key := make([]byte, 0, 32)
		for _, appendItem := range appenders {
			var ok bool
			if key, ok = appendItem(key, a, b); !ok {
				return "", false
			}
		}
		return string(key), true
	}
}
