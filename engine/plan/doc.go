// Package plan chooses the algorithm that decides a check. Pinyon has many such algorithms, called strategies. Each
// suits one kind of history, and is allowed to answer "cannot tell". Run tries an ordered table of strategies until
// one reaches a verdict.
//
// There are two tables. Package strategy has the table for a whole history. Most of its strategies divide the
// history into subhistories, such as the operations of one key, and give these to the table of package engine.
//
// Hard order is all that the level and the store's hints require to come first. The witness of a pass is an order of
// the operations that obeys hard order and is legal in the model. Work is counted in states, each about one node of
// a search.
//
// [Run] enforces these rules, so that no strategy has to:
//
//  1. Hard order is checked for contradictions before any strategy relies on it. See [OrderStep].
//  2. A verdict counts only if its strategy declares that it can prove that kind of verdict.
//  3. A pass counts only if the problem accepts its evidence. Otherwise the next strategy is tried.
//  4. A strategy with a Share pauses after that many states, and the later strategies get their turn. It then runs
//     again with four times as many states, or with the whole budget if no other strategy is waiting. Only states
//     are shared out, never time, so the outcome is deterministic.
//  5. A strategy that exhausts the budget has no verdict. If time is up, no further strategy is tried.
//  6. Every attempt is recorded, for `pinyon check -v`.
//  7. If the model panics in a strategy that guesses, or that proves only a violation, the next strategy is tried.
//     Such a strategy may try orders that the history rules out, and a model need not expect those.
//
// Read strategy.go first, and then plan.go, which has the loop. ablation.go lets a benchmark turn strategies off.
package plan
