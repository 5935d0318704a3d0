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
//   - [Visualize] draws an operation as pending if its Return is math.MaxInt64. If there is none, and no
//     PendingExpires, it does so for one that returns after all calls, is legal in the initial state, and spans over
//     twice as many events as any that returned before the last call.
//   - [LinearizationInfo.PartialLinearizations] has one order for each partition. For an illegal
//     partition it is the longest legal order, unless finding that takes over two million steps
//     after the verdict.
//   - The model may be called in states that no legal order reaches. It may panic there, which
//     only ends that attempt, but it must not exit or hang. A panic that Porcupine's own search
//     would meet is passed on, with the operation that caused it.
//   - A Step that modifies its state, as append can, gives a wrong verdict in Porcupine. Here the check
//     starts again, with a deep copy of the state for each step. It panics if it finds that copies do not
//     help, as when Init returns the same pointer each time. A cache or a counter that a state points to
//     is part of that state. To notice such a Step, a model whose states have slices, maps or pointers
//     is called again for the order or the violation that was found.
//   - Porcupine's own search goes first, and then takes turns with Pinyon's. Where only a full
//     search shows a violation, that can take two to four times as long as with Porcupine.
//   - An operation that returns after all calls is assumed to have timed out, which speeds up the
//     search. It must still be legal somewhere in the order.
//   - A [Model] also has Like and Items, which enable a polynomial algorithm for a queue, stack, log
//     or counter. With them, every operation that timed out must return after all calls.
//   - A model may have an Order, which passes on what the store said about the order of operations. For events, it
//     gets operations whose Call and Return are indexes into the partition's events.
//   - A model may have PendingExpires, which limits how late an operation that timed out can take effect.
//   - A check that could not apply Order or PendingExpires panics in place of a pass; see [Model.Allow].
package porcupine

// For maintainers: a check goes through partitions.go, which validates and splits the history, and check.go, which
// decides each partition. Read check.go first. bench/rivals/dropin runs Porcupine's own tests against this package, and
// lists those that depend on its private fields.
