// Package jit decides one object of any model by going through its history with the set of possible configurations.
// The method is just-in-time (JIT) linearization (Lowe, "Testing for linearizability", 2017).
//
// An operation is open from its call to its end, which is its return or, if it is pending, its deadline. Each end is a
// stage. An operation is placed only when it ends, or when one that ends needs it first. So the whole past of a stage
// is summed up by a set of configurations, each a state with the open operations that have been placed. The invariant:
// every linearization passes through one of these, and each of them is the end of a legal prefix.
//
// For example, enqueue(a) and enqueue(b) overlap, and enqueue(a) returns first. Two configurations follow: the queue
// [a] with nothing else placed, and the queue [b a] with enqueue(b) placed.
//
// At its deadline, a pending operation is forgotten, whether or not it was placed. Configurations that differed only
// in that then merge, which is why the work grows only linearly with the history. It is still exponential in the
// number of operations that are open at once.
//
// Three rules keep the sets small, and lose no linearization:
//
//   - A legal read is placed at once, and nothing else is tried in its place.
//   - A configuration is dropped if it differs from another only by having placed more pending operations.
//   - Of the completed writes that step alike, only the one that ends first is tried, and likewise of the pending ones.
//
// A pass needs only one configuration of each stage. So [Search.Decide] fills the sets lazily: it extends the
// configuration that has come farthest with the fewest pending operations, and returns to the others only if it is
// stuck. It extends none twice, and has filled all sets by the time that it reports a violation.
package jit
