// Package plan chooses the algorithm that decides a check. Pinyon has many such algorithms, called strategies. Each
// suits one kind of history, and is allowed to answer "cannot tell". [Run] tries an ordered table of them until one
// reaches a verdict. Package strategy has the table for a whole history, and package engine that for a subhistory.
//
// # Turns
//
// A strategy knows nothing of the others. This is the whole policy:
//
//  1. The loop goes down the table. A cheap strategy runs once. A search gets one turn, in which it reaches a verdict,
//     gives up for good, or is paused.
//  2. The paused searches then take turns. All get the same amount of work, which doubles in each round ([TurnLength]).
//     Work is counted (budget.Meter), and never timed, so the outcome is deterministic.
//  3. A search may end a turn early, for reasons of its own. Most do so when they have got no farther for a 32nd
//     of it (Budget.Advance). The walk, and a JIT search that has come far, wait for an eighth within their own table.
//     The solvers for sums, transactions and revisions take their whole turns. A search may also give turns away
//     (Budget.EndTurn).
//  4. The first verdict cancels the paused searches. So does the end of the user's time.
//
// A search is a coroutine (budget.Search), and so needs no code for being resumed. If it runs a table itself, that
// table pauses with it. This is a complete search, given Searches: true in its row:
//
//	func (j *job) byGuessing() (plan.Outcome, error) {
//		for g := newGuesser(j); ; g.tryNext() {
//			j.Budget.Charge(workPerGuess)                  // steps of the model are counted anyway
//			j.Budget.Advance(len(g.order), j.Operations()) // optional
//			j.Budget.Pause()                               // returns at once, or in the next turn
//			if g.isComplete() {
//				return j.propose(g.order), nil
//			}
//			if j.Budget.Spent(g.states, g.bytes()) {
//				return plan.Outcome{Part: spec.Part{Kind: spec.Unknown, Budget: j.Budget.Why(g.states)}}, nil
//			}
//		}
//	}
//
// # Verdicts
//
// [Run] enforces these rules, so that no strategy has to:
//
//  1. Hard order, which is all that the level and the store's hints require to come first, is checked for
//     contradictions before any strategy relies on it. See [OrderStep].
//  2. A verdict counts only if its strategy declares that it can prove that kind of verdict.
//  3. A pass counts only if the problem accepts its evidence, which is usually a legal order that obeys hard order.
//  4. A strategy that exhausts the states or the memory has no verdict, and the others go on.
//  5. If the model panics in a strategy that guesses, or that proves only a violation, the others go on. Such a
//     strategy may try orders that the history rules out, and a model need not expect those.
//  6. Every attempt is recorded, for `pinyon check -v`.
//
// Read strategy.go first, and then plan.go and turns.go. ablation.go lets a benchmark turn strategies off.
package plan
