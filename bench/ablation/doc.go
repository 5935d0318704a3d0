// Command ablation shows what each of Pinyon's strategies is good for, by checking histories without it:
//
//	go run ./bench/ablation [-only REGEXP] [-max-states N] [-v]
//
// A strategy is one algorithm that may reach a verdict. Package engine/plan tries the strategies of a table in
// order until one does. There is a table for whole histories, and one for subhistories such as the operations of
// one key, so a strategy is named here like history/merge or subhistory/queue.
// docs/internals/strategies.md lists them.
//
// The command checks each of its cases with all strategies, and then once more for each strategy that took part,
// with that strategy disabled. It reports the cases that become undecided, or take clearly more states, memory or
// processor time. A state is the unit in which strategies count their work: about one node of a search. The
// command fails if a verdict changes, because one of the two verdicts is then wrong.
//
// A disabled strategy answers "cannot tell". If the table says that no later strategy may take its place, as for
// a level that only this strategy implements, the case becomes undecided.
//
// Every strategy must have a case that needs it, or TestEveryStrategyIsNeeded fails. To add one, write the case in
// cases.go, and try it with -only NAME -v. If no history needs a strategy, delete the strategy.
//
// Read cases.go first.
package main
