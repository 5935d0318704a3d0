// Package strategy looks for the answer to a question (package question): evidence of a pass, or a violation. Nothing
// here gives a check its meaning, and nothing here can make a pass. [CheckSubject] hands what the strategies have found
// to the question's gate.
//
// Read check.go first, and then strategies.go, whose table package plan runs. The kinds of levels are decided in
// keys.go (each key by itself), together.go (all keys in one order), views.go, isolation.go and eventual.go.
// stronger.go lets a weak level take turns with stronger ones, which are often cheaper to check.
// conditions.go then repairs an order that breaks a condition, or searches for another.
//
// Names that check.go and parts.go describe only briefly:
//
//   - A strategy is a method of checker that returns a plan.Outcome. checker.decide has package engine decide a task,
//     which is a subhistory: the name of its key, and the positions of its operations.
//   - Soft order says only what to try first. Findings are the contradictions among hints that an oracle noticed.
//   - A state is the unit of work in a budget.Budget, about one node of a search. Budget.Check panics if time or memory
//     has run out, and Budget.Run recovers.
//
// # Staleness
//
// max-staleness limits the number or the age of the acknowledged writes that a read misses, and is split by key unless
// the hints of different keys contradict each other. If the orders of two keys need the same number or free position,
// the keys are decided once more together (shared_numbers.go). engine/solver/lag decides it from two sides. The lag of
// each read in the order that suits it best is a lower bound, and a greedy order of the writes gives an upper bound.
// That order is optimal if values or hints give each read one possible source.
//
// # Conditions
//
// The strategies know nothing of conditions, except that the walk knows the gaps of a log. Their violations hold all
// the more, and the order of a pass is then shown to the monitors. It nearly always fits, at most after a pending write
// is inserted. If it breaks a numbering, the strategies run once more with the numbers as hard order (numbers_order.go).
// Otherwise the general search runs on the product of the model and the monitors, and -v shows that as
// "conditions". That search is far too slow on transactions, so it gets only 10,000 states there. If the keys share one
// order, each key is first tried alone (conditions_keys.go).
//
// An oracle describes its positions in an order.Log. They always guide the walk. If the oracle says that each write has
// a position of its own, they are also a condition (consistency/internal/question/gaps.go): no more pending writes
// stand between two operations than there are free positions. A pass from another strategy that breaks it is repaired
// or decided again (gaps_fit.go):
//
//  1. If keys share the log, the pending writes are moved to free positions, earliest deadline first.
//  2. Each key is walked alone, and the orders are merged and moved likewise.
//  3. Keys that share the log are walked together. A short history also gets the general search.
//
// A walk that gets lost is also tried with the order of the pass as its example (walk.Problem.Example).
// If none of these decides, the pass stands with a reservation, and its proof says that it ignores the gaps.
//
// # Late writes
//
// If the order of a pass has a pending write ten times later than the slowest answered call took, its key is checked
// briefly under that limit (late_writes.go). Only a failure gives a notice.
package strategy
