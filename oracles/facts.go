package oracles

import (
	"fmt"
	"slices"

	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/internal/algo"
	"pinyon/internal/phrase"
)

// findDuplicates applies unique, which says that a store gives out each value of the named hints once. Two acknowledged
// writes with the same one are a finding; within the scope s. d.except names the operations to which the store
// gives no value of their own.
func (d *document) findDuplicates(v *history.View, r *order.Rules, s scope) {
	names := partNames(d.unique)
	if allDiffer(v, s.allKeys, names) {
		return
	}
	groups := s.within(v)
	isPosition := d.orderBy != nil && len(algo.Minus(names, partNames(d.orderBy.write))) == 0
	type value struct {
		group int32
		num   int64  // of one hint that is an integer
		text  string // of anything else
	}
	first := make(map[value]int32, v.N/2)
	for i := range int32(v.N) {
		if v.Read[i] || v.Info[i] || slices.Contains(d.except, v.FName[v.F[i]]) {
			continue
		}
		at := value{}
		n, number := d.numberOf(v, i, names[0])
		if at.num = n; !number || len(names) > 1 {
			text, ok := d.identity(v, i, names)
			if !ok {
				continue
			}
			at = value{text: text}
		}
		if groups != nil {
			at.group = groups[i]
		}
		if at.group < 0 {
			continue
		}
		if j, twice := first[at]; !twice {
			first[at] = i
		} else if d.inOneBatch(v, j, i) {
			continue
		} else if !v.Siblings(j, i) { // the parts of one write, such as of a clear of all keys, share its hints
			words := fmt.Sprintf("both writes were acknowledged with %s, which must be unique", describeHints(v, i, names))
			r.Findings = append(r.Findings, order.Finding{Ops: []int32{j, i}, Words: words, SharesPosition: isPosition})
		}
	}
}

// inOneBatch reports whether two writes with one position may be a batch. They are none if their terms differ.
func (d *document) inOneBatch(v *history.View, a, b int32) bool {
	if !d.design.hasBatches {
		return false
	}
	placeOfA, hasA := d.identity(v, a, partNames(d.orderBy.write))
	placeOfB, hasB := d.identity(v, b, partNames(d.orderBy.write))
	return placeOfA == placeOfB || !hasA || !hasB
}

// describeHints returns some hints of an operation that has all of them, such as "term 2 and index 7".
func describeHints(v *history.View, op int32, names []string) string {
	return phrase.Join(names, " and ", func(name string) string {
		text, _ := v.Hints[name].Text(op)
		return name + " " + text
	})
}
