package order

// This file lets an oracle state what it takes for granted about a store's hints. If a store's hints mean something
// else, the oracle orders operations wrongly, and a correct store seems to fail. A check of a file tests the
// assumptions first, and does not use the hints of the keys on which the history breaks one.

import "pinyon/engine/history"

// Assumption is something that must be true of a store's hints for an oracle's order to be right.
type Assumption struct {
	// Text is one sentence, such as "Deleting a key does not reset its version."
	Text string
	// Test returns evidence that the assumption does not hold for the store that produced v, or nil. It must look
	// for a pattern that the store's design explains better than a bug would, because a violation that needs the
	// affected hints is then no longer reported. Test is nil if no history can tell the two apart.
	Test func(v *history.View) *Breach

	_ struct{}
}

// Breach is evidence that an assumption does not hold.
type Breach struct {
	// Evidence is a clause with one %s for each of Ops, such as "%s has version 1, although %s had version 7".
	Evidence string
	Ops      []int32
	// Keys says, for each index into the View's KeyName, whether the oracle may order that key wrongly.
	Keys []bool
	// Rule is set instead of Keys if only one hard rule of the oracle rests on the assumption. It is the name that the
	// oracle gave to Rules.AddHard. That rule is then not used on any key.
	Rule string
	// Remedy is a sentence that says how to record hints that the oracle can use.
	Remedy string

	_ struct{}
}
