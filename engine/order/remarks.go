package order

// This file has what an oracle can tell the user about its own input. An oracle does not know where an operation
// stands in a file, so the check adds that.

import "fmt"

// UnreadableHint says that the hint of an operation is not written as the oracle expects. An oracle either returns it
// as its error, or treats the hint as missing and lists it in Rules.Unreadable.
type UnreadableHint struct {
	Op      int32  // the operation's position in the View
	Index   int32  // its index in the history
	Name    string // of the hint
	Value   string // as people read it
	Problem string // such as "is not an integer"
	Advice  string // a sentence without its period

	_ struct{}
}

func (u *UnreadableHint) Error() string { return u.At(fmt.Sprintf("op %d", u.Index)) + ". " + u.Advice }

// At says what is wrong, and calls the operation by the given words.
func (u *UnreadableHint) At(where string) string {
	return fmt.Sprintf("%s has the hint %s=%s, which %s", where, u.Name, u.Value, u.Problem)
}

// UnusedRule says that a rule cannot order any two operations of a history, whatever the values of their hints.
type UnusedRule struct {
	Rule string // such as "rule hard 2"
	Why  string // such as `no operation satisfies a.f == "write"`
	// Statement is the name of the rule among the oracle's Statements, or "".
	Statement string

	_ struct{}
}

// NeverApplies ends the short form of the warning about an UnusedRule.
const NeverApplies = " never applies"
