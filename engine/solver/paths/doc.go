// Package paths has the fast paths: algorithms that each decide one kind of object in polynomial time, where a
// general search for a legal order may take exponential time. Package engine tries each [Path] that applies to a
// [Problem], before it searches. The [Answer] is a pass with a linearization, a violation with a counterexample, or
// "cannot tell" with a reason. The engine checks that evidence (engine/fastpath.go), so a path may guess an order.
//
// A path works only on what the model says of its object ([spec.Capabilities]), such as which element each operation
// adds to a queue. Most paths also need hard order to be one interval order, as real time is ([Problem.Intervals]).
//
// # What the paths decide
//
//   - Queues, stacks and priority queues that start empty and repeat few elements: slots.go, container.go,
//     copies.go, cover.go, shrink.go, and then queue.go, stack.go, priority.go. They follow Bouajjani, Emmi, Enea
//     and Hamza ("On Reducing Linearizability to State Reachability", ICALP 2015), Lee and Mathur ("Efficient
//     Decrease-and-Conquer Linearizability Monitoring", OOPSLA 2025) and Abdulla and others ("Efficient
//     Linearizability Monitoring", PLDI 2025), and add peeks and pending operations.
//   - Any container of which an element came out more often than it went in: obvious.go. It finds only violations.
//   - A log of unique entries that is never trimmed: log.go, logorder.go.
//   - A register whose results each identify one write: readsfrom.go, register.go, aside.go. For several keys:
//     many.go, the one path that is not polynomial.
//   - A string with appends, with at most 256 ways to explain the reads: grown.go.
//   - A register whose reads may return any of the last k values, if each value read was written once: stale.go.
//   - A lock with owners and no refused attempts: mutex.go.
//   - A set that is never read whole, or a lock that anyone may release: members.go.
//   - A set that is read whole and only grows: growing.go.
//   - A counter with equal amounts (with other amounts the problem is NP-hard): count.go.
//   - Such a counter, log or set, if its pending writes expire: deadlines.go.
//
// No path handles read-write locks, removals whose result was not recorded, or containers of several keys
// together.
//
// Read paths.go first, and then register.go or slots.go. Each proof is at the top of its file.
package paths

// Glossary of names in register.go, container.go, shrink.go, bag.go and the files of the other paths, whose own
// comments are brief:
//
//   - Problem.hard returns hard order as a hardOrder, which has only clocks and lists of edges. It returns a reason
//     instead if a pending operation precedes another operation.
//   - convicts(ops, selfContained, words) makes the Answer for a violation, and refutes(ops) makes one for operations
//     that are self-contained. cannotTell(reason) makes the Answer without a verdict.
//
// The same files use these words, besides those of docs/internals/terms-in-the-code.md:
//
//	slot                     an instant of the interval order
//	convict, refute, refuse  to report a violation
//	closed, whole            of a counterexample: self-contained
//	live                     of an operation on a register: the path must give it a place
//	aside, put back          results that only exclude a value are left out, and inserted once the order is found
//	block, chain             a write with its reads; blocks that are linked by compare-and-set
//	take, peek, empty        a removal from a container; a look at its next element; a result that it is empty
//	item, bag                an element with its operations; some items of a container, decided on their own
//	member                   an element of a set, which is there or not
//	filled(n, v)             a slice of n copies of v
//	fewest(list, bad)        a small sublist on which bad still holds, found by delta debugging
