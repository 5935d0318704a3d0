package history

// This file hides the hints of some operations, so that an oracle can be applied to only a part of a history.

import "slices"

// Without returns a copy of the hints c, in which each operation has no hints if drop returns true for its
// position in the View. c is not changed.
func (c Columns) Without(drop func(i int32) bool) Columns {
	kept := make(Columns, len(c))
	for name, column := range c {
		// kind says, by operation, which type its hint has, or that it has none. The values themselves can be
		// shared.
		copied := *column
		copied.kind = slices.Clone(column.kind)
		for i := range copied.kind {
			if drop(int32(i)) {
				copied.kind[i] = KindAbsent
			}
		}
		copied.rare = slices.DeleteFunc(slices.Clone(column.rare), func(hint cell) bool { return drop(hint.op) })
		kept[name] = &copied
	}
	return kept
}
