// Package porcupine is the API of github.com/anishathalye/porcupine v1.3.1, a linearizability
// checker, on Pinyon's engine. To switch, change the import path.
//
// Describe the object by a [Model], and pass a history of its calls to [CheckOperations] or
// [CheckEvents]. The model may split the history into partitions, such as one for each key, which
// are checked independently.
//
// # Differences from Porcupine
//
//   - Printing a [LinearizationInfo] explains the verdict.
//   - A check stops at half of the machine's memory. It then returns Unknown if it had a
//     timeout, and panics otherwise.
//   - A malformed history panics with a message that names the operation: a return without
//     a call or before it, a call without a return, an Id that is used twice.
//   - [Visualize] writes Pinyon's HTML report. Its axis is the order of events; timestamps and
//     metadata are in an operation's details. Annotations have a timeline of their own.
//     It looks for a small counterexample only briefly, whereas printing may take seconds.
//   - [LinearizationInfo.PartialLinearizations] has one order for each partition. For an illegal
//     partition it is the longest legal order, unless finding that takes over two million steps
//     after the verdict.
//   - The model may be called in states that no legal order reaches. It may panic there, which
//     only ends that attempt, but it must not exit or hang. A panic that Porcupine's own search
//     would meet is passed on, with the operation that caused it.
//   - Porcupine's own search goes first, and then takes turns with Pinyon's. Where only a full
//     search shows a violation, that can take two to four times as long as with Porcupine.
//   - An operation that returns after all calls is assumed to have timed out, which speeds up the
//     search. It must still be legal somewhere in the order.
//   - A [Model] also has Like and Items, which enable a polynomial algorithm for a queue, stack, log
//     or counter. With them, every operation that timed out must return after all calls.
//   - A model may have an Order, which passes on what the store said about the order of operations. For events, it
//     gets operations whose Call and Return are indexes into the partition's events.
//
// bench/rivals/dropin runs Porcupine's own tests against this package, and lists those that
// depend on its private fields.
//
// # Reading the source
//
// porcupine.go, model.go, nondeterministic.go and info.go have the API. A check goes through
// partitions.go, which validates and splits the history, and check.go, which decides each partition;
// read that one first. history.go, subject.go, states.go and contents.go translate a partition and
// its model for the engine, pending.go handles operations that timed out, and order.go a model
// that has an Order. They use these terms:
//
//   - The call-order search is the engine's version of Porcupine's algorithm: a depth-first search
//     that tries operations in the order of their calls. The first try is a short run of it.
//   - A subject (spec.Subject) is a history together with its model, in the form that the engine
//     checks. The engine identifies operations and states by int32 numbers.
//   - A spec.Part is the engine's result for one partition. Its Kind is Consistent, Violation,
//     Unknown, or Vacuous if no result could have been wrong. With a pass comes a Witness: a legal
//     order of the operations.
//   - A pending operation (outcome history.Info) may take effect at any time after its call, or never.
//   - A fast path is a polynomial algorithm for one kind of object, such as a queue.
//   - A budget.Budget holds the limits on the time and memory of a search.
//   - A partition has its operations (ops), its result, and the longest legal order that was found,
//     which the engine calls Deepest. spec.Worse combines two verdicts: a violation wins over Unknown,
//     and Unknown over a pass.
//   - An engineHistory is a history in the engine's types. An operation's Invoke and Return are the
//     ranks of its call and its return, and its outcome is history.OK unless it is pending.
//   - A stateTable gives numbers to the model's states. It finds a state again by its path hash: the sum
//     of one pseudo-random number (from scramble) for each operation that led to it. So a state is compared
//     only with those reached by the same set of operations, in any order, and the model needs no Hash.
//   - canCompare reports whether == works on a value, defaultEqual compares values for which it may not,
//     and plainText prints any value.
package porcupine
