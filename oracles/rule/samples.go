package rule

// This file shows what a history has in the fields that a condition reads, so that a user can spot a wrong name.

import (
	"cmp"
	"strconv"
	"strings"

	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// Samples returns a clause for each field that a condition about one operation compares, apart from its kind. An
// example is `a.node is "primary" or "replica-1"`.
func (b *Bound) Samples() (clauses []string) {
	var visit func(o *operand) bool
	visit = func(o *operand) bool {
		switch {
		case o == nil || o.konst || o.loop || o.typ == kindType:
		case o.l != nil:
			visit(o.l)
			visit(o.r)
		default:
			clauses = algo.AppendNew(clauses, b.sampleOf(o))
		}
		return false
	}
	b.root.any(visit)
	return clauses
}

// sampleOf lists the first few values of a field.
func (b *Bound) sampleOf(field *operand) string {
	const maxValues, maxLength = 8, 60
	textOf := func(op int32) string { return b.text(field, op, op) }
	if field.isHint() { // a value of another type than the declared one is worth seeing too
		column := b.view.Hints[field.name]
		textOf = func(op int32) string {
			if text, isString := column.Str(op); isString {
				return strconv.Quote(text)
			}
			text, _ := column.Text(op)
			return cmp.Or(text, "missing")
		}
	}
	var values []string
	for op := int32(0); int(op) < b.view.N && len(values) <= maxValues; op++ {
		values = algo.AppendNew(values, phrase.Printable(phrase.Clip(textOf(op), maxLength)))
	}
	if len(values) > maxValues {
		values[maxValues] = "another value"
	}
	return "a." + field.name + " is " + strings.Join(values, " or ")
}
