// Package question says what a check asks, and is the only place where a pass is made.
//
// A [Question] is built once from a history with its model, a level and oracles. It is a list of clauses, which come
// from the table in clauses.go. It has nothing that only affects speed, such as the budget or the choice of algorithm.
//
// A strategy answers with evidence, usually an order of the operations. [Question.Gate] tests that evidence against
// each clause, and writes the verdict. So a strategy may ignore a clause, guess or be wrong, without causing a wrong
// pass. While they work, strategies may run the same tests through a [Subhistory]. The question remembers the results,
// so the gate does not repeat a test on the very same evidence.
//
// Read clauses.go first, and then trial.go and gate.go.
package question
