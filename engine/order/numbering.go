package order

// This file describes hints whose meaning depends on what the writes did. A store may keep its number when a write
// changes nothing, or start again after a delete. Whether a write changed anything, and where a delete took effect, is
// known only in a given order of the operations. So the oracle adds as hard order only what holds in any case, and a
// Numbering for the rest. Package consistency requires the order of a pass to fit each Numbering.

import "slices"

// Numbering says that an order must visit the operations by ascending Place, with the exceptions that its fields allow.
type Numbering struct {
	// Place is, by operation, twice its number, plus one if it follows the operations of the other kind that have the
	// same number, as a read follows the write that it saw. It is InNever for an operation without a number.
	Place []int64
	// MayBeIdle marks the writes that need no number of their own if they change nothing, which makes them idle. It may
	// be nil.
	MayBeIdle []bool
	// CountsAsIdle selects those of them that need no number even if they change the model's state. It may be nil.
	CountsAsIdle func(op int32) bool
	// Unique says that no two writes share a number, unless the later one is idle.
	Unique bool
	// AllKeys says that all keys draw their numbers from one sequence.
	AllKeys bool
	// IdleWritesAreUnseen says that an idle write may report a new number, but that reads go on reporting the old one.
	IdleWritesAreUnseen bool
	// Restarts says that the numbers of a key may start again once it has been removed. While it is absent, it may have
	// its lowest number.
	Restarts bool
	// CannotStart marks the writes whose number is too high for such a new start. It may be nil.
	CannotStart []bool
	// KeepsKey marks the writes that do not remove their key, even if the model returns to its initial state. It may be
	// nil.
	KeepsKey []bool
	// RecordedKey is set by ByRecordedKeys if one object has several keys with numbers of their own. It has a small
	// number for the key of each operation, or -1 if the operation is on several.
	RecordedKey []int32
	// Describe returns the hints of an operation for people, such as "version 5".
	Describe func(op int32) string

	_ struct{}
}

// MayBeIdle reports whether some Numbering lets op go without a number of its own.
func (r *Rules) MayBeIdle(op int32) bool {
	return slices.ContainsFunc(r.Numberings, func(n Numbering) bool { return n.MayBeIdle != nil && n.MayBeIdle[op] })
}

// slice returns the Numbering of the operations keep.
func (n Numbering) slice(keep []int32) Numbering {
	sliced := n
	sliced.Place = pick(n.Place, keep)
	sliced.MayBeIdle = pick(n.MayBeIdle, keep)
	sliced.CannotStart = pick(n.CannotStart, keep)
	sliced.RecordedKey = pick(n.RecordedKey, keep)
	sliced.KeepsKey = pick(n.KeepsKey, keep)
	if n.CountsAsIdle != nil {
		sliced.CountsAsIdle = func(op int32) bool { return n.CountsAsIdle(keep[op]) }
	}
	sliced.Describe = func(op int32) string { return n.Describe(keep[op]) }
	return sliced
}
