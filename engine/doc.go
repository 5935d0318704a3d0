// Package engine decides one subhistory: is there an order of its operations that obeys hard order and is legal in
// the model? Package consistency divides a history into subhistories, such as the operations of one key, and calls
// Run with a Task for each.
//
// Run gives the table in strategies.go to package plan, which tries the strategies in order until one has a verdict.
// Cheap guesses and algorithms for special objects come first. The general search is the fallback that can decide
// anything, given time. Read strategies.go first, then decide.go and search.go.
//
// # The problem
//
// Hard order is all that the level (by real time or session order) and the store's hints require to come first. Soft
// order only says what to try first. A pending operation has an unknown outcome, as after a timeout, and may take
// effect at any time after its call, or never.
//
// A linearization is an order that has every completed operation and any of the pending ones, obeys hard order, and
// is legal. A pending operation that it leaves out constrains nothing. A linearization is the witness of a pass, and a
// violation says that there is none. The plan checks the witness, so a strategy may guess (package question lists
// the gaps in that check). To place an operation is to append it to the order under construction.
//
// # Validity
//
// A level has two parts: its order, which arrives in Task.Rules, and its spec.Validity, which says what is legal.
// Usually each result must fit the latest state, but bounded-staleness:k, for example, lets a read see an older one.
// Validity plugs in through Task.Machine: package question wraps the model's machine with Validity.Over, and the
// searches step that wrapper as they would any model. The wrapper inherits none of the model's spec.Capabilities, so
// no fast path runs where it would be wrong. Validity.EagerReads permits rule 3 below.
//
// # The general search
//
// The search generalizes Wing and Gong ("Testing and Verifying Concurrent Objects", JPDC 1993) from real time to any
// hard order, as the Pine paper does (arXiv 2608.17388). It builds topological orders of hard order depth first. A
// configuration is the set of placed operations with the resulting states, and a memo keeps the search from entering
// a configuration twice (Lowe, "Testing for linearizability", 2017). The code cites these rules by number:
//
//  1. A cycle of hard order among completed operations is a violation at once.
//  2. Pending operations may be placed anywhere or never. Those that could only read are never placed.
//  3. A read that is legal now is placed at once and never branched on, unless a pending operation that precedes it
//     would lose its chance. What follows cannot tell the difference. Task.Eager turns this rule on.
//  4. Of several pending operations that step alike and precede nothing, one stands for all; so does a completed one
//     that steps like them. A pending operation that would change nothing is not placed.
//  5. On registers, a value that is still needed and that nobody can write again is not overwritten, and a pending
//     write whose value nobody needs any more is not placed (pins.go, and instances.go where values repeat).
//  6. Writes that no remaining operation can read are placed together, just before another write or on their own:
//     what stands between them and that write does not depend on the state. Of writes of one value, the first to
//     return comes first.
//  7. A configuration is not searched again, nor is one that differs from it only by more pending operations.
//     The memo is exact.
//  8. Children are tried by soft order, then by earliest return, and the pending ones last. This never prunes.
//
// These rules only remove branches, and never change a verdict. The memo compares whole configurations, so a hash
// collision costs only time (memo.go). When memory runs short old ones are discarded, which also costs only time.
//
// # Custom models
//
// A custom model may offer nothing but its steps, and no order of search wins on all such models. So several take
// turns: this search, Porcupine's (callorder.go), the guided search, and a search of a register that is guessed from a few
// steps (inferred.go).
//
// Such guesses step the model in states that perhaps no legal order reaches. They run inside spec.Speculate, where a
// panic ends the attempt and never counts as a rejected step.
//
// # Hints
//
// Hints nearly spell out a linearization. hinted_order.go reads it off, and hinted_repair.go repairs it. That is only a
// guess, which the plan checks; violations come from the exact strategies. Pending writes seldom have hints, and
// package walk places them.
//
// With hints, hard order is seldom one interval order, which many strategies need. So that hints do not hurt, the
// solvers and searches take turns with "ignoring-hints", the check without hints, whose violations count too.
//
// # Late reads
//
// If reads may be stale, dozens are open at once, and the memo of the general search tells apart configurations that
// differ only in those. Package jit drops such configurations, and needs only that writes follow real time. The strategy
// "late-reads" runs it before the other searches (jit.go). It takes any validity whose reads change no state, but merges
// few configurations if a state lists old versions. missed_writes.go avoids those lists for bounded-staleness:k.
//
// # Unknown initial states
//
// If the initial state is unknown, reads narrow it (spec.Model.Learns). A register instead tries each value that it can
// have started with, and so keeps its fast paths (initial.go).
//
// # Timeouts without hints
//
// Without hints, nothing says when a pending write took effect, and each one can double the work for the rest of the
// history. --pending-expires states a limit. It travels in the history's header, like the clock error, and becomes hard
// order: a pending write gets the real-time edges that it would have if it had returned at its deadline (order.Expiry).
// That makes it a bridge, so every exact strategy obeys the limit without knowing of it. Three strategies add speed:
//
//   - "fixing-timeouts" keeps the fast paths, which decline bridges. A write with a deadline either never happens or is
//     like a completed one, and neither case has a bridge. So it decides without the deadlines first, and then chooses
//     a case for each write that came too late (expiry.go).
//   - "configurations" goes through the history once, with the set of possible configurations
//     (engine/solver/jit; Lowe, 2017). A write is forgotten at its deadline, so the work is linear in the length of
//     the history. The sets are filled lazily, so a pass costs little more than a depth-first search. The searches take
//     turns with it, and win where many operations overlap.
//   - "short-limits" serves a user who has stated no limit, or a long one. It searches under ever longer limits. A pass
//     under a limit is a true pass, and a failure only names a suspect. The first limit is next to none, and another is
//     the time at which each call got its error.
//
// Some checks show an operation as pending that has not timed out, because it is in flight or its result is hidden. It
// has the error history.StillInFlight, and does not expire.
package engine

// Glossary of names in decide.go, search.go, memo.go, optional.go, pins.go, instances.go, infer.go, explain.go,
// fastpath.go and solvers.go, whose own comments are brief:
//
//   - Task.Engine selects the strategies to try. Task.Acyclic says that the order step (contradiction.go) need not run.
//     Task.Guess, if set, makes a machine with guessed initial values (initial.go). Task.Window serves window.go.
//   - Strategies are methods of job. job.can holds the machine's capabilities.
//     job.fast is the subhistory as the fast paths take it; it also checks witnesses, and knows whether
//     hard order is one interval order (Intervals). A field with a method get, such as job.hinted, is computed on first
//     use and then kept in its field value.
//   - Result.Deepest is the longest legal order that a search found. Result.Hopeless is a read that no write explains,
//     or -1.
//
// The same files use these words, besides those of docs/internals/terms-in-the-code.md:
//
//	bridge                  a pending operation that precedes another one, because of hints or a deadline
//	drop                    to place a successor of a bridge, after which the bridge can no longer be placed
//	trail, frame, child     the operations placed so far; a configuration on the stack; a choice of the next operation
//	commit                  to place reads by rule 3
//	lane                    pending operations that step alike, for rule 4
//	demand, find, want      the value that an operation needs to be legal (demand, find), or to have an effect (want)
//	cell (in pins.go)       a pair of a key and a value
//	pins                    for each cell, how many unplaced operations need it and how many write it, for rule 5
//	strand                  to overwrite a value that is still needed and cannot come back
//	instances               which reads may have read from which write, where values repeat
//	blind write, dead write a write that is legal in any state; such a write that no remaining operation can read
//	shy read                a result that only excludes one value, such as a refused compare-and-set
//	hopeless                of a read: no write can have given it its value
//	inferred, role          a register that is guessed from the steps of a model; what one operation does to it
//	convict, retell         to report a violation; to have a short search explain what another strategy found
