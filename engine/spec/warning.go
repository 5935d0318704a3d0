package spec

// This file has the type of the warnings in a Subject and a Verdict.

// Warning says that a verdict rests on an assumption that the user did not choose, such as a guess about what
// hints mean. Unlike the informational lines in Verdict.Notices, it is shown even if the user asked only for the
// verdict.
type Warning struct {
	// Code names the kind of the warning, and stays the same in later releases. docs/reference/warnings.md lists
	// the codes. Leave it empty in a warning of your own.
	Code string
	// Oracle is the name of the oracle that the warning concerns, or "".
	Oracle string
	// About tells apart the warnings with one Code and Oracle. It may be the name of a hint, a rule or a flag.
	About string
	// Brief is a clause that qualifies a pass. The line with the verdict prints it after the word "but".
	Brief string
	// Text says what was assumed, what may have been missed, and how to settle the matter.
	Text string
	// Unchecked is the kind of the clause, if the warning says that one was not checked in full. Otherwise it is "".
	Unchecked ClauseKind

	_ struct{}
}
