// Package paths has the fast paths: algorithms that each decide one kind of object in polynomial time, where a
// general search for a legal order may take exponential time. Package engine tries each Path that applies to a
// Problem, before it searches. The Answer is a pass with a linearization, a violation with a counterexample, or
// "cannot tell" with a reason. The engine checks that evidence, with the functions in witness.go and direct.go.
//
// Read paths.go first, and then register.go or slots.go. Each proof is at the top of its file.
//
//   - Queues, stacks and priority queues that start empty and repeat few elements: slots.go, container.go,
//     copies.go, cover.go, shrink.go, and then queue.go, stack.go, priority.go. They follow Bouajjani, Emmi, Enea
//     and Hamza ("On Reducing Linearizability to State Reachability", ICALP 2015), Lee and Mathur ("Efficient
//     Decrease-and-Conquer Linearizability Monitoring", OOPSLA 2025) and Abdulla and others ("Efficient
//     Linearizability Monitoring", PLDI 2025), and add peeks and pending operations.
//   - Any container of which an element came out more often than it went in: obvious.go. It finds only violations.
//   - A log of unique entries that is never trimmed: log.go, logorder.go.
//   - A register whose results each identify one write: readsfrom.go, register.go, aside.go. For several keys:
//     many.go.
//   - A string with appends, with at most 256 ways to explain the reads: grown.go.
//   - A register whose reads may return any of the last k values, if each value read was written once: stale.go.
//   - A lock with owners and no refused attempts: mutex.go.
//   - A set that is never read whole, or a lock that anyone may release: members.go.
//   - A set that is read whole and only grows: growing.go.
//   - A counter with equal amounts (with other amounts the problem is NP-hard): count.go.
//
// No path handles read-write locks, removals whose result was not recorded, or containers of several keys
// together.
//
// # Terms
//
//   - An operation is one call with its result, identified by an int32 index into the columns of a history.View.
//     Key is the object that it works on, and Call and Ret are its times. Info marks a pending operation: one with
//     an unknown outcome, which may take effect at any time after its call, or never. Read marks a completed
//     operation that changes nothing. Idle marks a pending operation that could only have read.
//   - Hard order (Problem.Rules.Hard) says which operations must precede which. It is a list of relations, each an
//     order.Source. In an order.Clock, a precedes b if Out[a] < In[b]. order.Edges lists pairs explicitly. A
//     linearization must obey them all, between the operations that it has. An order.Graph prepares them for a
//     search, and is expensive to build.
//   - Most paths need hard order to be one interval order, as real time is (Problem.Intervals). Every operation
//     then takes effect at some instant from its in to its out, ends included, and operations at one instant in
//     any order. Comments call these numbers the call and the return, though they need not be times.
//   - A linearization is an order of all completed and some pending operations that obeys hard order and is legal
//     in the model. To place an operation is to append it to the linearization under construction.
//   - The model is a spec.Machine, a step function. Problem.can returns its capabilities: optional descriptions of
//     the object, such as which element each operation adds to a queue. A path works on these descriptions alone.
//     Values and elements appear in them as tokens, small integers that stand for distinct values. A machine with
//     a Watcher has steps that depend on all operations placed so far, and a Replayer performs a whole order at
//     once. Tokens describes a register, and Tokens.Held gives the value in a state.
//   - spec.Accesses (Problem.accesses) describes a container. Kind and Value say, by operation, what it does and
//     with which element, or -1. Elements are numbered below Count. AccessTake is a removal that returned an element,
//     and AccessUnknown one whose result is unknown. Discipline says which element comes out next, such as FIFO. In a
//     priority queue that is the one with the greatest Rank.
//   - Problem.hard returns hard order as a hardOrder, which has only clocks and lists of edges. It returns a reason
//     instead if a pending operation precedes another operation. Problem.several reports whether there are several
//     keys.
//   - A counterexample (Answer.Core) is a few operations that are impossible by themselves, whatever the others
//     did. The engine checks that by a search, if it has at most maxCore operations. If it is larger, or not
//     self-contained, Answer.Words describes the violation instead. The function convicts(ops, selfContained,
//     words) makes such an answer, and refutes(ops) makes one for self-contained operations.
//   - cannotTell(reason) makes the answer without a verdict. Problem.accept(linearization, replays...) makes a pass.
//     Each Replay performs the linearization on some version of the object, and returns the index of the first
//     illegal operation, or the length if there is none. The engine calls them to check the pass.
//   - Budget.Check ends a path, by a panic that the caller recovers, once time or memory has run out.
//
// # Other words in this package
//
//	line, circle, core       linearization, cycle, counterexample
//	required, answered       completed
//	optional, lost           pending
//	slot                     an instant of the interval order
//	convict, refute, refuse  to report a violation
//	closed, whole            of a counterexample: self-contained
//	find, demand; leave      to need a value in a register; to write a value
//	live                     of an operation on a register: the path must give it a place
//	aside, put back          results that only exclude a value are left out, and inserted once the order is found
//	block, chain             a write with its reads; blocks that are linked by compare-and-set
//	take, peek, empty        a removal from a container; a look at its next element; a result that it is empty
//	item, bag                an element with its operations; some items of a container, decided on their own
//	member                   an element of a set, which is there or not
//	filled(n, v)             a slice of n copies of v
//	algo.Identity(n)         the list 0, 1, ..., n-1
//	algo.Group(n, xs, f)     n lists, with each x in list f(x); Of(i) returns list i
//	algo.SortedSet(xs)       xs sorted, without repeats
//	order.Places(ops, n)     for each of n operations, its index in ops, or -1
//	fewest(list, bad)        a small sublist on which bad still holds, found by delta debugging
package paths
