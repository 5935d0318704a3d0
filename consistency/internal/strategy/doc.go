// Package strategy looks for the answer to a question (package question): evidence of a pass, or a violation. Nothing
// here gives a check its meaning, and nothing here can make a pass. [CheckSubject] hands what the strategies have found
// to the question's gate.
//
// Read check.go first, and then strategies.go, whose table package plan runs. The kinds of levels are decided in
// keys.go (each key by itself), together.go (all keys in one order), views.go, isolation.go and eventual.go.
// conditions.go then repairs an order that breaks a condition, or searches for another.
//
// Names that check.go and parts.go describe only briefly:
//
//   - A strategy is a method of checker that returns a plan.Outcome. checker.decide has package engine decide a task,
//     which is a subhistory: the name of its key, and the positions of its operations.
//   - Soft order says only what to try first. Findings are the contradictions among hints that an oracle noticed.
//   - A state is the unit of work in a budget.Budget, about one node of a search. Budget.Check panics if time or memory
//     has run out, and Budget.Run recovers.
package strategy
