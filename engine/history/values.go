package history

import "strings"

// Values is a column of recorded values. Integers, which most are, lie in a list
// without pointers, so that millions of them cost the garbage collector nothing.
// The zero Values is a column of any length in which every value is Absent.
type Values struct {
	kind   []uint8 // by position: what lies in num; nil: all are absent
	num    []int64 // the integer, the short string, or the position in other or nested
	other  []Value
	nested []Literal // arrays of arrays, which are only interned on demand
	picked []int32   // by position: where it is in kind and num; nil: the same
}

// What an entry of Values.kind says.
const (
	anAbsent = iota
	anInt
	aShort
	another
	aNested
)

// NewValues returns the column of vs.
func NewValues(vs ...Value) *Values {
	c := &Values{}
	for i, v := range vs {
		c.set(i, len(vs), 0, v)
	}
	return c
}

// At returns the value at position i.
func (c *Values) At(i int) Value {
	if i = c.row(i); i >= len(c.kind) {
		return Absent
	}
	switch c.kind[i] {
	case anInt:
		return Value{integers, c.num[i]}
	case aShort:
		return Value{shorts, c.num[i]}
	case another:
		return c.other[c.num[i]]
	case aNested:
		return c.nested[c.num[i]].Value()
	}
	return Absent
}

// literal returns the value at position i. For a transaction it is much faster
// than At.
func (c *Values) literal(i int) Literal {
	if i := c.row(i); i < len(c.kind) && c.kind[i] == aNested {
		return c.nested[c.num[i]]
	}
	return c.At(i).Literal()
}

// setLiteral is set for a Literal.
func (c *Values) setLiteral(i, n, room int, l Literal) {
	if !strings.HasPrefix(string(l), "[[") {
		c.set(i, n, room, l.Value())
		return
	}
	c.kind, c.num = grown(c.kind, n, room), grown(c.num, n, room)
	last := len(c.nested)
	c.nested = grown(c.nested, last+1, min(room, 8*last))
	c.kind[i], c.num[i], c.nested[last] = aNested, int64(last), l
}

// set stores v at position i of n; there may be room for more.
func (c *Values) set(i, n, room int, v Value) {
	if c.kind == nil && v == Absent {
		return
	}
	c.kind, c.num = grown(c.kind, n, room), grown(c.num, n, room)
	switch last := len(c.other) - 1; {
	case v.h == integers:
		c.kind[i], c.num[i] = anInt, v.num
	case v.h == shorts:
		c.kind[i], c.num[i] = aShort, v.num
	case v == Absent:
		c.kind[i] = anAbsent
	case last >= 0 && c.other[last] == v: // others may hold it too, so it never changes
		c.kind[i], c.num[i] = another, int64(last)
	default:
		c.kind[i], c.num[i] = another, int64(last+1)
		c.other = append(c.other, v)
	}
}

// pick returns the read-only column of the positions keep, which must not change.
// It copies no values, since most checks never look at them.
func (c *Values) pick(keep []int32) *Values {
	if c == nil || c.kind == nil || len(keep) == 0 {
		return c
	}
	d := *c
	if d.picked = keep; c.picked != nil {
		d.picked = pick(c.picked, keep)
	}
	return &d
}

// row returns where position i is in kind and num, which may end before it.
func (c *Values) row(i int) int {
	switch {
	case c.picked == nil:
		return i
	case i < len(c.picked):
		return int(c.picked[i])
	}
	return len(c.kind)
}
