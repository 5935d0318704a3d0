package rule

import (
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/internal/notation"
)

// Tri is a truth value of Kleene's logic. And is the smaller of two, Or the
// larger, and Not turns the scale round.
type Tri uint8

// The truth values, in order.
const (
	False Tri = iota
	Unknown
	True
)

func (t Tri) String() string { return [...]string{"false", "unknown", "true"}[t] }

// Type is the type of a declared field.
type Type uint8

// The types that a field may be declared with.
const (
	Int    Type = iota // an integer
	Str                // a string
	Ints               // an array of integers
	Object             // an object of integers, such as a vector clock
	// Position is a decimal, or several numbers in one string, as in 0/16B3748. Declarations.Notations says how it is
	// written. It can be compared, but has no arithmetic.
	Position

	// What only built-in fields have.
	kindType  // read or write
	valueType // whatever was recorded

	tupleType // operands in parentheses, with commas between them
)

func (t Type) String() string {
	return [...]string{"an integer", "a string", "an array of integers", "an object", "a position", "a kind",
		"a recorded value", "a tuple"}[t]
}

// Fields are the declared hints by name.
type Fields map[string]Type

// builtins are the fields that every operation has.
var builtins = Fields{
	"f": Str, "kind": kindType, "key": Str, "in": valueType, "out": valueType,
	"process": Str, "node": Str, "invoke": Int, "return": Int,
}

// IsBuiltin reports whether name is a field that every operation has; no hint
// can be declared under it.
func IsBuiltin(name string) bool { _, ok := builtins[name]; return ok }

// ErrCannotTell is returned where a condition asks for the kind of operations
// and the model cannot tell reads from writes.
var ErrCannotTell = history.ErrCannotTell

// Rule is a compiled condition. It is immutable.
type Rule struct {
	Text   string // as written
	quants []quantifier
	root   *cond
	// notations are those of the hints that have one.
	notations map[string]*notation.Notation
}

// Compile parses and types a condition without quantifiers. The error is an
// *Error.
func Compile(text string, fields Fields) (*Rule, error) {
	c := &compiler{text: text, noun: "a condition", instead: instead, fields: fields}
	if m := quantified().FindStringSubmatchIndex(text); m != nil && len(text) <= maxText {
		return nil, c.errorf(m[2], "quantifiers (all s in xs: ..., at least n of s in xs: ...) are not allowed here; %s", supported)
	}
	return c.compile()
}

const instead = "; write several rules, or join them with ||"

// usesKind reports whether the condition asks for the kind of an operation.
func (r *Rule) usesKind() bool {
	return r.root.any(func(o *operand) bool { return o.typ == kindType })
}

// OnlyA reports whether the condition mentions no operation but a, so that it
// says something about one operation.
func (r *Rule) OnlyA() bool {
	if slices.ContainsFunc(r.quants, func(q quantifier) bool { return q.over != nil && q.over.b }) {
		return false
	}
	return r.root.sides()&sideB == 0
}

// Bound is a Rule over the operations of one View.
type Bound struct {
	*Rule
	// Eval says whether a comes before b: only True does.
	Eval   func(a, b int32) Tri
	view   *history.View
	quants []quantifier // the Rule's, with their elements
}

// Bind prepares r for the operations of v. It fails with ErrCannotTell, and with
// a *history.Error where quantifiers would have too many instances, or where
// arithmetic fails on an operation that no conjunct about it alone rules out. A hint
// that v does not have at all is missing for every operation.
func (r *Rule) Bind(v *history.View) (*Bound, error) {
	if v.Read == nil && r.usesKind() {
		return nil, ErrCannotTell
	}
	r, v = r.readingHints(v)
	quants, instances := slices.Clone(r.quants), 1
	for i := range quants {
		quants[i].bind(v)
		if instances *= max(1, len(quants[i].elements)); instances > maxInstances {
			return nil, &history.Error{Msg: fmt.Sprintf("the quantifiers have more than %d instances", maxInstances)}
		}
	}
	if s := (safety{v: v}); r.root.any((*operand).computes) {
		if s.check(quants, r.root); s.err != nil {
			return nil, s.err
		}
	}
	r = r.allowingFor(v.Clock().OfTimes())
	return &Bound{r, bindQuantified(quants, r.root, v), v, quants}, nil
}

// Hinted returns whether an operation has every hint that the rule reads of a, or
// every one that it reads of b, with the declared type.
func (b *Bound) Hinted() func(op int32) bool {
	hints := b.hintsBySide()
	return func(op int32) bool {
		has := func(side []*operand) bool { return side != nil && b.hasAll(side, op) }
		return has(hints[0]) || has(hints[1]) || hints[0] == nil && hints[1] == nil
	}
}

// HintedAs returns whether an operation has every hint that the rule reads of a, and likewise for b.
func (b *Bound) HintedAs() (asA, asB func(op int32) bool) {
	hints := b.hintsBySide()
	asA = func(op int32) bool { return b.hasAll(hints[0], op) }
	asB = func(op int32) bool { return b.hasAll(hints[1], op) }
	return asA, asB
}

// hintsBySide returns the hints that the rule reads of a, and those that it reads of b.
func (b *Bound) hintsBySide() (hints [2][]*operand) {
	add := func(o *operand) { hints[o.own()-1] = append(hints[o.own()-1], o) }
	b.root.eachHint(add)
	for _, q := range b.quants {
		q.over.eachHint(add)
	}
	return hints
}

func (b *Bound) hasAll(hints []*operand, op int32) bool {
	return !slices.ContainsFunc(hints, func(o *operand) bool { return !o.declared.HeldBy(o.column(b.view), op) })
}

// HeldBy reports whether an operation has a hint of type t.
func (t Type) HeldBy(c *history.Column, op int32) (ok bool) {
	switch t {
	case Int:
		_, ok = c.Int(op)
	case Str, Position:
		_, ok = c.Str(op)
	case Ints:
		_, ok = c.List(op)
	case Object:
		_, ok = c.Object(op)
	}
	return ok
}
