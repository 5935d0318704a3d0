// Package algo holds the small algorithms and data structures that the checker needs in more than one place. It is
// not public. It knows nothing of histories: to its callers, operations, graph nodes and keys are numbers from 0,
// so most of it works on int32 and int64. Little is generic, because each use of a generic function adds to a
// user's build time.
//
// Each file stands alone, and algo.go is the simplest to start with.
//
// The reference implementation and the verifier, which check the engine's results, do not use this package, so
// that they share no bugs with the engine.
package algo
