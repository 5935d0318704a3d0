// Package leveldef holds the written definition of every consistency level that puts all
// operations in one order. A [Definition] is a predicate on pairs of operations: must a come
// before b? It is evaluated pair by pair from the columns of a history.View, in which an operation
// is identified by its index.
//
// The proof verifier (engine/verify) and the reference implementation (engine/brute) build their
// orders from these definitions. They exist to find the engine's bugs, so this package shares no
// code with engine/order, which computes the same orders quickly. It is separate from the verifier
// so that a program which reads no proofs does not compile the verifier.
//
// Start with definition.go. relation.go turns a definition into a matrix of pairs, free.go finds the
// reads that the level safe leaves unconstrained, expiry.go gives pending writes their deadlines,
// and parts.go has what only the verifier needs.
package leveldef

// In free.go and relation.go, "extra" is the order that oracles add to that of the level.
