package spec

// Analysis is what an analysis, such as set-full, says of its operations in a Subject. An analysis tests conditions of
// its own and looks for no order, so its pass says nothing about a consistency level.
type Analysis struct {
	Name string
	// Parts are its answers, by its own names for the keys. A pass that needs times is already Vacuous and Partly
	// here if the history has none. The operations of a Proof are positions in the View of the Subject.
	Parts []Part
	// PartOf returns the answer for the operation at a position of that View, or nil if the operation has another
	// model. An operation whose key has no part, such as a poll of several partitions, gets the worst answer, or a
	// vacuous one in place of a violation that does not involve its key.
	PartOf func(op int32) *Part
}
