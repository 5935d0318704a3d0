package yamlmodel

import (
	"errors"
	"fmt"
	"math/big"
	"strconv"
	"strings"

	"pinyon/engine/history"
	"pinyon/models/internal/decode"
)

// ErrKind is models.ErrKind: a value has the wrong kind, as in a sum with null.
var ErrKind = errors.New("wrong type of value")

// eval returns the value of x in a state. The error wraps ErrKind.
func (x *expr) eval(state history.Value, in *fileIn) (history.Value, error) {
	switch x.op {
	case opLiteral:
		return x.lit, nil
	case opState:
		return state, nil
	case opPart:
		return in.part(x.part), nil
	case opAnd, opOr:
		l, err := x.l.truth(state, in)
		if err != nil || l == (x.op == opOr) {
			return history.Bool(l), err
		}
		r, err := x.r.truth(state, in)
		return history.Bool(r), err
	case opNot:
		l, err := x.l.truth(state, in)
		return history.Bool(!l), err
	}
	l, err := x.l.eval(state, in)
	if err != nil {
		return l, err
	}
	var r history.Value
	if x.r != nil {
		if r, err = x.r.eval(state, in); err != nil {
			return r, err
		}
	}
	return x.apply(l, r)
}

// truth is eval for what must be true or false.
func (x *expr) truth(state history.Value, in *fileIn) (bool, error) {
	v, err := x.eval(state, in)
	if err != nil {
		return false, err
	}
	b, ok := v.Bool()
	if !ok {
		return false, fmt.Errorf("%w: %s is %s here, but a condition must be true or false", ErrKind, x.text, decode.Brief(v))
	}
	return b, nil
}

// apply computes an operator that needs all its operands.
func (x *expr) apply(l, r history.Value) (history.Value, error) {
	switch x.op {
	case opEqual:
		return history.Bool(l == r), nil
	case opUnequal:
		return history.Bool(l != r), nil
	case opIsNumber:
		return history.Bool(decode.IsNumber(l)), nil
	case opAppend, opInsert, opRemove, opHas:
		return x.onCollection(l, r)
	}
	for _, side := range []struct {
		e *expr
		v history.Value
	}{{x.l, l}, {x.r, r}} {
		if side.e != nil && !decode.IsNumber(side.v) {
			return history.Absent, fmt.Errorf("%w: %s is %s here, but %q takes numbers (guard it with isNumber(%s))",
				ErrKind, side.e.text, decode.Brief(side.v), x.text, side.e.text)
		}
	}
	switch x.op {
	case opLess:
		return history.Bool(decode.CompareNumbers(l, r) < 0), nil
	case opAtMost:
		return history.Bool(decode.CompareNumbers(l, r) <= 0), nil
	case opMore:
		return history.Bool(decode.CompareNumbers(l, r) > 0), nil
	case opAtLeast:
		return history.Bool(decode.CompareNumbers(l, r) >= 0), nil
	case opNegate:
		return decode.Opposite(l), nil
	case opRemainder:
		return x.remainder(l, r)
	case opSubtract:
		r = decode.Opposite(r)
	}
	return addNumbers(l, r)
}

// remainder is l % r, which has the sign of l, as in Go and SQL.
func (x *expr) remainder(l, r history.Value) (history.Value, error) {
	if !decode.IsInt(l) || !decode.IsInt(r) || r == history.Int(0) {
		return history.Absent, fmt.Errorf("%w: %q is %s %% %s here, but %% takes integers, and not 0 on its right", ErrKind, x.text, decode.Brief(l), decode.Brief(r))
	}
	if a, ok := l.Int64(); ok {
		if b, ok := r.Int64(); ok {
			return history.Int(a % b), nil
		}
	}
	a, _ := scaled(l)
	b, _ := scaled(r)
	return history.Number(a.Rem(a, b).String())
}

// maxDigits bounds how far apart the digits of a sum may lie.
const maxDigits = 10_000

// addNumbers adds two numbers exactly: integers give an integer, anything else
// a decimal.
func addNumbers(a, b history.Value) (history.Value, error) {
	if s, ok := decode.Sum(a, b); ok {
		return s, nil
	}
	x, ex := scaled(a)
	y, ey := scaled(b)
	low := min(ex, ey)
	if max(ex, ey)-low > maxDigits {
		return history.Absent, fmt.Errorf("%w: the digits of %s and %s are too far apart for an exact sum", ErrKind, decode.Brief(a), decode.Brief(b))
	}
	shift := func(n *big.Int, by int64) *big.Int {
		return n.Mul(n, new(big.Int).Exp(big.NewInt(10), big.NewInt(by), nil))
	}
	total := shift(x, ex-low)
	total.Add(total, shift(y, ey-low))
	v, err := history.Number(total.String() + "e" + strconv.FormatInt(low, 10))
	if err != nil {
		return v, fmt.Errorf("%w: %v", ErrKind, err)
	}
	return v, nil
}

// scaled takes a number apart into n and exp: it is n * 10^exp.
func scaled(v history.Value) (n *big.Int, exp int64) {
	mantissa, power, _ := strings.Cut(v.Text(), "e")
	whole, fraction, _ := strings.Cut(mantissa, ".")
	fraction = strings.TrimRight(fraction, "0")
	exp, _ = strconv.ParseInt(power, 10, 64) // 0 where there is none
	n, _ = new(big.Int).SetString(whole+fraction, 10)
	return n, exp - int64(len(fraction))
}
