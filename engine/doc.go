// Package engine decides one subhistory: is there an order of its operations that obeys hard order and is legal in
// the model? Package consistency divides a history into subhistories, such as the operations of one key, and calls
// Run with a Task for each.
//
// Run gives the table in strategies.go to package plan, which tries the strategies in order until one has a verdict.
// Cheap guesses and algorithms for special objects come first. The general search is the fallback that can decide
// anything, given time. Read strategies.go first, then decide.go and search.go.
//
// # Terms
//
//   - An operation is one call with its result, identified by an int32 index into the columns of a history.View.
//     Call and Ret are its times, and Key numbers the object that it works on. Info marks a pending operation: one
//     with an unknown outcome, as after a timeout, which may take effect at any time after its call, or never. Read
//     marks a completed operation that cannot change the state; all others are updates. Idle marks a pending
//     operation that could only have read. Read and Idle are nil if the model cannot tell. View.N is the number of
//     operations, and View.Positions lists them all.
//   - The level, such as "linearizable", says which operations must precede which, by real time or by the order of
//     each client (session order). Hints are what the store reported about its order, such as revisions. Together they
//     make the hard order, order.Rules.Hard. Soft order only says what to try first. Each is a list of order.Source, a
//     named relation. Rules.Findings are contradictions that were noticed while the hints were read.
//   - An interval order is one in which a precedes b exactly if out[a] < in[b]. Real time is one. An order.Clock
//     holds such numbers, perhaps for separate groups (Within). order.InNever is below and order.OutNever above all.
//   - An order.Graph is hard order prepared for a search. It covers the completed operations with totally ordered
//     chains, and an order.Frontier tracks how far each chain has been placed. To place an operation is to append it
//     to the order under construction.
//   - A spec.Machine is the model as a step function over numbered states. A model may say more about its object, in
//     spec.Capabilities. Containers describes a queue, stack or log. Tokens describes a register: Demand(op) is the
//     value that op needs to be legal, Write(op) the value that it writes, and Held(state) the value in a state. Each
//     is a token, a number that stands for a value, or -1 for none. A machine with a Watcher has steps that depend on
//     all operations placed so far, not on the state alone. A custom model is one that a user has written.
//   - A linearization is an order that has every completed operation and any of the pending ones, obeys hard order,
//     and is legal. It is the witness of a pass. A violation says that there is none. A pending operation that a
//     linearization leaves out constrains nothing.
//   - A strategy returns a plan.Outcome, which is a pass (spec.Consistent) unless its Kind is set. plan.CannotTell
//     makes an outcome without a verdict; its argument is a reason for the user, or "". Outcome.Engine names the
//     strategy that decided, and Outcome.Budget the limit that ran out, if any. The Proof of a violation has the kind
//     ProofExhausted if it only says that all orders were tried. The plan checks every witness, with Outcome.Confirm
//     if that is set, so a strategy may guess.
//   - The order step (contradiction.go) finds hints that contradict each other, and cycles of hard order. The plan
//     runs it before the first strategy that assumes there are none.
//   - A budget.Budget limits time, memory and states. A state is the unit of work, about one node of a search. A
//     strategy may get only a share of the states. It then pauses, and is called again later with more. Budget.Check
//     panics if time or memory has run out. Budget.Run recovers, and returns the name of that limit, or "".
//     Budget.Why(n) names the limit that ended work after n states; with 0, it leaves the limit of states aside.
//   - Task.Engine selects the strategies to try: plan.Auto (the default), plan.Search (no fast paths or solvers),
//     plan.Fast (only the fast paths), plan.Hints (only those that follow hints), or plan.WingGong (the general
//     search without its rules, as a baseline). Task.Mute says that a violation needs no explanation, and Task.Focus
//     is the operation to explain, or -1. Task.Acyclic says that the order step need not run. Task.Guess, if set,
//     makes a machine with guessed initial values (initial.go). Task.Window, if set, serves window.go.
//   - A job is a Task together with what its strategies have found out. Strategies are methods of job. job.can holds
//     the capabilities, and job.paused the general search while it is paused. job.fast is the subhistory as the fast
//     paths take it; it also checks witnesses, and knows whether hard order is one interval order (Intervals).
//     job.oneKey reports whether all operations are on one object, and job.graph returns the order.Graph. A field
//     with a method get, such as job.hinted, is computed on first use and then kept in its field value.
//   - The Result of a search has the longest legal order that it found in Deepest. Hopeless is a read that no write
//     explains, or -1.
//   - The walk (package walk) fits pending writes into the order of the hints, for any model.
//   - A fast path (package paths) decides one kind of object in polynomial time. A solver is also for one kind of
//     object, but may have to search.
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
// # Words of search.go and its helpers
//
// The files search.go, memo.go, optional.go, pins.go, instances.go, infer.go, explain.go, fastpath.go, solvers.go and
// decide.go use these words:
//
//	part, row, decider      subhistory, strategy, strategy
//	line, circle, core      linearization, cycle, counterexample
//	required, answered      completed
//	optional, lost          pending
//	bridge                  a pending operation that precedes another one, which only hints can cause
//	drop                    to place a successor of a bridge, after which the bridge can no longer be placed
//	trail, frame, child     the operations placed so far; a configuration on the stack; a choice of the next operation
//	commit                  to place reads by rule 3
//	lane                    pending operations that step alike, for rule 4
//	demand, find, want      the value that an operation needs to be legal (demand, find), or to have an effect (want)
//	leave                   to write a value
//	cell (in pins.go)       a pair of a key and a value
//	pins                    for each cell, how many unplaced operations need it and how many write it, for rule 5
//	strand                  to overwrite a value that is still needed and cannot come back
//	instances               which reads may have read from which write, where values repeat
//	blind write, dead write a write that is legal in any state; such a write that no remaining operation can read
//	shy read                a result that only excludes one value, such as a refused compare-and-set
//	hopeless                of a read: no write can have given it its value
//	inferred, role          a register that is guessed from the steps of a model; what one operation does to it
//	convict, retell         to report a violation; to have a short search explain what another strategy found
package engine
