package models

// The engine's guided search guesses an order of the operations by finding the values of inputs again in outputs.
// It walks them by reflection, with package govalue. The collections of this package would show it only their
// internal links and hashes. So this file registers, with ScanAs, a function for each collection that returns what
// the search should look at instead: its elements.

import (
	"unique"

	"pinyon/engine/history"
	"pinyon/engine/spec"
	"pinyon/internal/govalue"
)

func init() {
	// A List is a handle to the cell that holds its last element, and links to the list before that.
	govalue.ScanAs(func(h unique.Handle[cell]) any { return List[any]{h}.Slice() })
	// A Run is the last n elements of the List all.
	govalue.ScanAs(func(r Run) any {
		elems := make([]history.Value, r.n)
		for i := r.n - 1; i >= 0; i-- {
			r.all, elems[i] = r.all.pop()
		}
		return elems
	})
	// A Tree or Map wraps the untyped tree, a handle to its root node. It is shown as its keys and values in turn.
	govalue.ScanAs(func(h unique.Handle[node]) any {
		var entries []any
		tree{h}.walk(func(key history.Value, value any) bool {
			entries = append(entries, key, value)
			return true
		})
		return entries
	})
	// A rangeMap is shown as the first position and the value of each run in turn.
	govalue.ScanAs(func(m untypedRanges) any {
		var entries []any
		m.runs(allPositions, func(run spec.Places, value any) bool {
			if value != nil {
				entries = append(entries, history.Int(run.From), value)
			}
			return true
		})
		return entries
	})
}
