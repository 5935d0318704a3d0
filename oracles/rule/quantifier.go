package rule

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"pinyon/engine/history"
	"pinyon/internal/algo"
	"pinyon/internal/lazyregexp"
)

// quantifier is one "all s in xs:" in front of a condition.
type quantifier struct {
	mode mode
	n    int    // of at least and at most; majority or supermajority
	name string // the variable
	list []int64
	over *operand // of a domain that is the indexes of an array, or the names in an object

	// What bind adds.
	elements []*operand      // constants: every value that the variable has for some operation
	column   *history.Column // of over
}

// variable is the type of the variable.
func (q *quantifier) variable() Type {
	if q.over != nil && q.over.typ == Object {
		return Str
	}
	return Int
}

type mode uint8

const (
	forAll mode = iota
	forSome
	atLeast
	atMost
)

// Thresholds that depend on the size m of the domain.
const (
	majority      = -1
	supermajority = -2
)

// maxInstances bounds how often a condition is instantiated, for all
// quantifiers together.
const maxInstances = 10_000

// threshold is n for a domain of m.
func (q *quantifier) threshold(m int) int {
	switch f := (m - 1) / 2; q.n {
	case majority:
		return m/2 + 1
	case supermajority:
		return f + (f+1)/2 + 1
	}
	return q.n
}

// quantified finds what begins like a quantifier.
var quantified = lazyregexp.New(`^\s*(all\s|some\s|any\s|at\s+(least|most)\s)`)

// header is a quantifier, part by part: each but the last may be missing.
var header = lazyregexp.New(`^\s*(?:(all|some|any)|at\s+(least|most)\s+(\S+)\s+of)\s+(\S+)\s+in\s+([^\s:]+)\s*:`)

// inside finds a quantifier that stands somewhere else.
var inside = lazyregexp.New(`(\s|\()((all|some|any)\s+[A-Za-z_]+\s+in|at\s+(least|most)\s+\S+\s+of)\s`)

// quantifiers reads those in front of the text.
func (c *compiler) quantifiers() error {
	for quantified().MatchString(c.text[c.skip:]) {
		m := header().FindStringSubmatchIndex(c.text[c.skip:])
		if m == nil {
			at := c.skip + len(c.text[c.skip:]) - len(strings.TrimLeft(c.text[c.skip:], " \t\r\n"))
			return c.errorf(at, `a quantifier has the form "all s in xs: ...", "some s in xs: ..." or "at least 2 of s in xs: ...", with a colon before the condition`)
		}
		q, err := c.quantifier(m, c.skip)
		if err != nil {
			return err
		}
		c.quants = append(c.quants, q)
		c.skip += m[1]
	}
	return nil
}

var variable = lazyregexp.New(`^[A-Za-z_][A-Za-z0-9_]*$`)

func (c *compiler) quantifier(m []int, from int) (q quantifier, err error) {
	group := func(k int) (text string, at int) {
		if m[2*k] < 0 {
			return "", from
		}
		return c.text[from+m[2*k] : from+m[2*k+1]], from + m[2*k]
	}
	word, _ := group(1)
	least, _ := group(2)
	name, nameAt := group(4)
	domain, domainAt := group(5)
	q.name = name
	q.mode = map[string]mode{"all": forAll, "some": forSome, "any": forSome, "least": atLeast, "most": atMost}[word+least]
	switch {
	case !variable().MatchString(name):
		return q, c.errorf(nameAt, "%s is not a valid variable name", name)
	case name == "a" || name == "b":
		return q, c.errorf(nameAt, "%s is an operation; choose another variable name", name)
	case slices.ContainsFunc(c.quants, func(p quantifier) bool { return p.name == name }):
		return q, c.errorf(nameAt, "duplicate quantifier variable %s", name)
	}
	if err := c.domain(&q, domain, domainAt); err != nil {
		return q, err
	}
	if q.mode == atLeast || q.mode == atMost {
		n, at := group(3)
		err = c.count(&q, n, at)
	}
	return q, err
}

// domain reads what a quantifier ranges over.
func (c *compiler) domain(q *quantifier, text string, at int) error {
	of, field, isField := strings.Cut(text, ".")
	if !isField {
		list, ok := c.lists[text]
		if ok {
			q.list = list
			return nil
		}
		known := slices.Collect(maps.Keys(c.lists))
		hint := DidYouMean(text, known)
		if typ, declared := c.fields[text]; declared && (typ == Ints || typ == Object) {
			hint = " (did you mean a." + text + "?)"
		}
		return c.errorf(at, "unknown list %s%s; declare it under lists, e.g. {%s: [0, 1, 2]}", text, hint, text)
	}
	if of != "a" && of != "b" {
		return c.errorf(at, "unknown name %s: the two operations are a and b", of)
	}
	typ, ok := c.fields[field]
	if !ok {
		known := slices.Collect(maps.Keys(c.fields))
		return c.errorf(at+len(of)+1, "undeclared field %s%s", field, DidYouMean(field, known))
	}
	if typ != Ints && typ != Object {
		return c.errorf(at, "%s is %s and has no elements", text, typ)
	}
	q.over = &operand{typ: typ, declared: typ, b: of == "b", name: field, at: at}
	return nil
}

// count reads the n of "at least n of".
func (c *compiler) count(q *quantifier, text string, at int) error {
	switch text {
	case "majority":
		q.n = majority
		return nil
	case "supermajority":
		q.n = supermajority
		return nil
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		return c.errorf(at, "%s is not a count: expected a positive integer, majority or supermajority%s", text, DidYouMean(text, []string{"majority", "supermajority"}))
	}
	if q.list != nil && n > len(q.list) {
		return c.errorf(at, "the list has %d elements, so %d is never reached", len(q.list), n)
	}
	q.n = n
	return nil
}

// bind finds the elements of the domain in v.
func (q *quantifier) bind(v *history.View) {
	q.elements = algo.Map(q.list, func(n int64) *operand { return &operand{typ: Int, konst: true, num: n} })
	if q.over == nil {
		return
	}
	q.column = v.Hints[q.over.name]
	if q.over.typ == Object {
		named := func(name string) *operand { return &operand{typ: Str, konst: true, str: name} }
		q.elements = algo.Map(entryNames(v, q.over), named)
		return
	}
	for i := range int32(v.N) {
		for n, _ := q.size(i); len(q.elements) < n; {
			q.elements = append(q.elements, &operand{typ: Int, konst: true, num: int64(len(q.elements))})
		}
	}
}

// size is the number of elements that the domain has for an operation; ok is false
// where it has none.
func (q *quantifier) size(op int32) (n int, ok bool) {
	switch {
	case q.over == nil:
		n = len(q.list)
	case q.over.typ == Object:
		entries, _ := q.column.Object(op)
		n = len(entries)
	default:
		list, _ := q.column.List(op)
		n = len(list)
	}
	return n, n > 0
}

// hasElement reports whether element k is in the domain for an operation.
func (q *quantifier) hasElement(op int32, k int) bool {
	if q.variable() == Str {
		_, ok := q.column.Field(op, q.elements[k].str)
		return ok
	}
	n, _ := q.size(op)
	return k < n
}

// with is the condition with a constant in place of the variable name.
func (c *cond) with(name string, n *operand) *cond {
	return c.withPairs(func(l, r *operand) (*operand, *operand) { return l.with(name, n), r.with(name, n) })
}

func (o *operand) with(name string, n *operand) *operand {
	switch {
	case o == nil || !o.loops():
		return o
	case o.loop && o.name == name:
		return n
	}
	p := *o
	p.index, p.l, p.r = o.index.with(name, n), o.l.with(name, n), o.r.with(name, n)
	return &p
}

// bindQuantified turns the quantifiers and the condition behind them into a
// closure over the columns of v: one instance of the condition for each element.
func bindQuantified(qs []quantifier, root *cond, v *history.View) func(a, b int32) Tri {
	if len(qs) == 0 {
		return root.bind(v)
	}
	q := &qs[0]
	owner := func(a, b int32) int32 {
		if q.over != nil && q.over.b {
			return b
		}
		return a
	}
	each := make([]func(a, b int32) Tri, len(q.elements))
	for k, e := range q.elements {
		instance := bindQuantified(qs[1:], root.with(q.name, e), v)
		if each[k] = instance; q.variable() == Str {
			each[k] = func(a, b int32) Tri {
				if !q.hasElement(owner(a, b), k) {
					return triOf(q.mode == forAll) // changes nothing
				}
				return instance(a, b)
			}
		}
	}
	return q.combine(func(a, b int32) ([]func(a, b int32) Tri, int) {
		n, _ := q.size(owner(a, b))
		if q.variable() == Str {
			return each, n
		}
		return each[:n], n
	})
}

// combine is the quantifier over the instances that a pair has, of which size count.
func (q *quantifier) combine(instances func(a, b int32) (each []func(a, b int32) Tri, size int)) func(a, b int32) Tri {
	switch q.mode {
	case forAll:
		return func(a, b int32) Tri {
			each, n := instances(a, b)
			t := True
			for k := 0; k < len(each) && t != False; k++ {
				t = min(t, each[k](a, b))
			}
			return unlessEmpty(t, n)
		}
	case forSome:
		return func(a, b int32) Tri {
			each, n := instances(a, b)
			t := False
			for k := 0; k < len(each) && t != True; k++ {
				t = max(t, each[k](a, b))
			}
			return unlessEmpty(t, n)
		}
	}
	least := q.mode == atLeast
	return func(a, b int32) Tri {
		each, n := instances(a, b)
		want := q.threshold(n)
		if !least {
			want++ // at most n: not at least n+1
		}
		is, may := 0, 0
		for k := range each {
			switch each[k](a, b) {
			case True:
				is++
				may++
			case Unknown:
				may++
			}
		}
		t := Unknown
		if is >= want {
			t = True
		} else if may < want {
			t = False
		}
		if !least {
			t = True - t
		}
		return unlessEmpty(t, n)
	}
}

func unlessEmpty(t Tri, size int) Tri {
	if size == 0 {
		return Unknown
	}
	return t
}
