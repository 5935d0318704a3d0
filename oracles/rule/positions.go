package rule

// This file implements the hints that have a notation, such as hex/hex, and the integers beyond 64 bits.
//
// Bind reads such hints once, into a copy of the View. A notation that writes one integer, as time does, gives a
// column of integers. Any other gives a column of keys (package notation), which are compared as strings. If an
// integer hint has a value beyond 64 bits, the comparisons that need nothing but its order use keys too.

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"pinyon/engine/history"
	"pinyon/internal/notation"
)

// matchNotations prepares the comparison of l with r. A constant that is compared with a hint is read in the hint's
// notation, and two positions must have the same one.
func (c *compiler) matchNotations(l, r *operand) error {
	if l.konst {
		return c.readConstant(l, r)
	}
	if r.konst {
		return c.readConstant(r, l)
	}
	left, right := c.notations[l.name], c.notations[r.name]
	if l.typ == Position && r.typ == Position && left != nil && right != nil && !left.ComparesWith(right) {
		return c.errorf(r.at, "%s is written as %s and %s as %s, so they cannot be compared",
			l.name, left, r.name, right)
	}
	return nil
}

// readConstant changes the constant to what it means in the notation of other, if that is a hint which has one.
func (c *compiler) readConstant(constant, other *operand) error {
	n := c.notations[other.name]
	if n == nil || !other.isHint() || constant.typ == Int && n.IsInteger() {
		return nil
	}
	text := constant.str
	if constant.typ == Int {
		text = strconv.FormatInt(constant.num, 10)
	}
	key, ok := n.Key(text)
	if !ok {
		return c.errorf(constant.at, "%s is written as %s, such as %q, but %q is not", other.name, n, n.Example(), text)
	}
	*constant = operand{typ: Position, konst: true, str: key, name: text, at: constant.at}
	if !n.IsInteger() {
		return nil
	}
	constant.typ = Int
	if constant.num, ok = n.Int64(text); !ok {
		return c.errorf(constant.at, "%s does not fit in 64 bits, as a constant must", text)
	}
	return nil
}

// isHint reports whether o is a hint, or an element of one.
func (o *operand) isHint() bool { return o.l == nil && !o.konst && !o.loop && !o.built }

// eachHint visits the hints that o reads. o may be nil.
func (o *operand) eachHint(visit func(hint *operand)) {
	if o == nil {
		return
	}
	if o.isHint() {
		visit(o)
	}
	o.index.eachHint(visit)
	o.l.eachHint(visit)
	o.r.eachHint(visit)
}

func (c *cond) eachHint(visit func(hint *operand)) {
	c.any(func(o *operand) bool {
		o.eachHint(visit)
		return false
	})
}

// keysOf returns the name of the column that has the keys of a hint. No condition can name such a hint.
func keysOf(hint string) string { return hint + " as keys" }

// column returns the column of the hint o, in a View that readingHints has made.
func (o *operand) column(v *history.View) *history.Column {
	if o.typ == Position {
		return v.Hints[keysOf(o.name)]
	}
	return v.Hints[o.name]
}

func (r *Rule) notationOf(hint string) *notation.Notation {
	if n := r.notations[hint]; n != nil {
		return n
	}
	return notation.Int
}

// readingHints returns v with the hints of r read by their notations, and the form of r that suits these hints.
func (r *Rule) readingHints(v *history.View) (*Rule, *history.View) {
	isWide := map[string]bool{}
	r.root.eachHint(func(o *operand) {
		if _, known := isWide[o.name]; !known && o.plain() {
			isWide[o.name] = r.notationOf(o.name).FirstWide(v.Hints[o.name]) >= 0
		}
	})
	adapted := *r
	adapted.root = r.root.withPairs(func(l, r *operand) (*operand, *operand) {
		if needOnlyOrder(l, r) && (l.plain() && isWide[l.name] || r.plain() && isWide[r.name]) {
			return l.asPosition(), r.asPosition()
		}
		return l, r
	})
	read := *v
	read.Hints = history.Columns{}
	maps.Copy(read.Hints, v.Hints)
	adapted.root.eachHint(func(o *operand) {
		recorded := v.Hints[o.name]
		switch {
		case o.typ == Position && o.column(&read) == nil:
			read.Hints[keysOf(o.name)] = r.notationOf(o.name).Keys(recorded)
		case o.plain() && o.column(&read) == recorded:
			read.Hints[o.name] = r.notationOf(o.name).Integers(recorded)
		}
	})
	return &adapted, &read
}

// needOnlyOrder reports whether each of l and r is an integer hint or an integer constant.
func needOnlyOrder(l, r *operand) bool {
	isSimple := func(o *operand) bool { return o.plain() || o.konst && o.typ == Int }
	return isSimple(l) && isSimple(r)
}

// asPosition returns an integer hint or constant as an operand that is compared by its key.
func (o *operand) asPosition() *operand {
	p := *o
	p.typ = Position
	p.declared = Position
	if o.konst {
		text := strconv.FormatInt(o.num, 10)
		p.str, _ = notation.Int.Key(text)
		p.name = cmp.Or(p.name, text)
	}
	return &p
}

// withPairs returns a copy of c in which replace has replaced each two operands that are compared with each other.
// Of tuples, it gets the items.
func (c *cond) withPairs(replace func(l, r *operand) (*operand, *operand)) *cond {
	if c == nil {
		return nil
	}
	d := &cond{op: c.op, l: c.l.withPairs(replace), r: c.r.withPairs(replace), text: c.text}
	if c.cmp != nil {
		l, r := replacePair(c.cmp.l, c.cmp.r, replace)
		d.cmp = &comparison{op: c.cmp.op, l: l, r: r}
	}
	return d
}

func replacePair(l, r *operand, replace func(l, r *operand) (*operand, *operand)) (*operand, *operand) {
	if l.typ != tupleType {
		return replace(l, r)
	}
	left := *l
	right := *r
	left.l, right.l = replacePair(l.l, r.l, replace)
	left.r, right.r = replace(l.r, r.r)
	return &left, &right
}

// Needs64Bits returns the names of the integer hints that the rule does more with than compare them with each other
// or with constants. Where it computes with them, for example, a value beyond 64 bits is missing.
func (r *Rule) Needs64Bits() (names []string) {
	add := func(o *operand) {
		if o.plain() && !slices.Contains(names, o.name) {
			names = append(names, o.name)
		}
	}
	r.root.withPairs(func(l, r *operand) (*operand, *operand) {
		if !needOnlyOrder(l, r) {
			l.eachHint(add)
			r.eachHint(add)
		}
		return l, r
	})
	return names
}
