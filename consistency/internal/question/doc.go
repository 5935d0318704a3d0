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
//
// # Adding a clause
//
// Add one row to the table, whose rows stand in three functions, by topic. Give the row a kind (any word; the built-in
// ones are constants in engine/spec/clause.go), a function requiredBy that tells from the whole history whether a
// question has the clause, and one of these:
//
//   - decide, for a clause that does not depend on any order, and so holds or fails at every level.
//   - follow, for a clause that can follow an order with a Monitor, one operation at a time. Such a clause is a
//     condition. If an order breaks it, the general search looks for another, and proves a violation if there is none.
//   - testOrder, for a clause that the strategies already obey, for example through hard order. If an order breaks it,
//     the next strategy is tried.
//
// The last two get the operations of one key if the history is split. Some levels, such as causal and
// snapshot-isolation, do not ask for one order in which each result fits the model. There the gate reports them as
// unchecked, unless the row also has testOther.
//
// # Shortcuts
//
// Two shortcuts are deliberate. Above 50,000 operations, the order of a container or a set is replayed on a plain
// object, and not on the model (internal/witness). And the Porcupine drop-in first runs a search that steps the user's
// model directly, because building a question costs more than most of its checks. It takes that pass only while every
// row of the table says allowsPlainSearch, so a new row sends it through the gate.
//
// # Splitting by key
//
// Even at a local level (other than max-staleness), a history is split only if all order across keys is one interval
// order (split.go). So no oracle may order different keys. If the level orders them, the clock error must not be per
// node, and every session edge between keys must be a real-time edge too. At a tie it need not be
// (testdata/reasons/two-keys-that-pass-alone-fail-together-at-a-tie.jsonl).
//
// # Statements of oracles
//
// The function requiredBy of a clause about oracles must look only at the Rules, and never at the level. If a level
// cannot test such a clause, its tests or its function omits give a reservation. statements.go relates these to the
// statements that the user wrote.
//
// # Exact positions
//
// An oracle may say that a read at position p returned the state after exactly the writes up to p. positions.go has
// that clause. It gives the session guarantees a single order, so [Question].Level may then differ from the level that
// was asked for in all but its name.
//
// # Stale reads with hints
//
// An oracle puts a read at the version that it saw, and not at its place in real time. So with hints,
// bounded-staleness:k is checked in an equivalent form (hinted_reads.go). The read stands at its version, and fewer
// than k writes may follow it up to the last operation that precedes it in real time. That rule is a condition.
package question
