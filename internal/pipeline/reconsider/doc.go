// Package reconsider is the fourth stage of a check. Package decide has answered the user's question, and [Verdict]
// asks the other questions on which that answer may depend.
//
// # Alternatives
//
// A verdict may rest on something that the user has not stated, and a second check can often give advice.
// alternatives.go has the table of all such reasons. A row says after which verdicts it is tried, lists its changes to
// the question, and says what a pass or a violation under a change does to the answer: replace it, add a warning or a
// notice, or leave no verdict. If a change could alter the exit status and stays undecided, the loop makes the verdict
// unknown (withhold.go).
//
// answer.checkAgain (again.go) is the only way to check a change. It draws on an allowance that all second checks share
// (package allowance), including those that an explanation makes later.
//
// To add an alternative, add a row. The fields of change say what it can vary. Files, windows of --follow and histories
// of Go values all try it, unless it has Go values decoded again. A window lacks the operations that the user's level
// no longer needs, so it may fail a weaker level that the whole passes. Keep that in mind when you choose the
// remark.Merge of the row's remarks.
//
// # Unused fields
//
// A violation may show only that the key is in a field that the check has not used. unused_fields.go asks about that
// before the other alternatives. Its row is not in the table, because one question covers all its trials.
//
// # Inferred oracles
//
// Under a bound on staleness, an oracle is inferred before the first check ([ChooseOracles]). That belongs here,
// because each candidate is tested by a check under all its designs. Package decide gets it as an argument.
// It is taken off the keys whose check it makes hard (oracle_cost.go).
package reconsider
