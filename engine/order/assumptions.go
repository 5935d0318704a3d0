package order

// This file lets an oracle state what it takes for granted about a store's hints. If a store's hints mean something
// else, the oracle orders operations wrongly, and a correct store seems to fail. So an assumption can name the other
// designs that real stores have. After a violation, a check of a file tries each of them.

import "pinyon/engine/history"

// Assumption is something that must be true of a store's hints for an oracle's order to be right.
type Assumption struct {
	// Text is one sentence, such as "Deleting a key does not reset its version."
	Text string
	// Setting is what a user gives to state that the assumption holds, such as "deletes=continue".
	Setting string
	// Alternatives are the designs of stores for which the assumption is false. If a violation disappears under one of
	// them, the history passes with a warning, unless that one is OnlyIfStated. There are none once the user has stated
	// the design.
	Alternatives []Alternative

	_ struct{}
}

// Alternative is a design of stores that breaks an Assumption.
type Alternative struct {
	// Setting selects the design in Oracle.WithSettings, such as "deletes=restart".
	Setting string
	// Guess, if set, replaces Setting where a check tries the design unasked. It selects the usual form of the design,
	// which excuses less.
	Guess string
	// Text is a clause that describes the design, such as "a delete resets the version of its key".
	Text string
	// Unchecked is a clause that says what a check no longer tests under the design, such as "whether a delete resets a
	// version". Advice that names the Setting repeats it.
	Unchecked string
	// NeedsSerialOrder says that the design makes sense only at the levels at which transactions do not overlap.
	NeedsSerialOrder bool
	// Applies reports whether v looks like a history of such a store. If it is nil, the design is always tried.
	Applies func(v *history.View) bool
	// AppliesAmongOthers, if set, replaces Applies in a check with several oracles. A design that makes no difference to
	// the hints of its own oracle may make one together with other hints.
	AppliesAmongOthers func(v *history.View) bool
	// Affects marks the operations of v whose hints mean something else under the design. The design is not tried for a
	// violation among the other operations. If Affects is nil, it marks all.
	Affects func(v *history.View) []bool
	// WhyNot is for a View that Applies refuses. It returns a clause that says what in v speaks against the design, or
	// "" if the design just makes no difference. It may be nil.
	WhyNot func(v *history.View) string
	// Exclusive says that the design also forbids some histories that the assumption allows, by a Numbering. Any key
	// that breaks that Numbering then shows that the store does not have the design.
	Exclusive bool
	// OnlyIfStated says that a check never adopts the design by itself. A violation that the design would explain
	// stands, with a warning that names the Setting.
	OnlyIfStated bool

	_ struct{}
}
