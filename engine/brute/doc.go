// Package brute decides a small history by trying every order. It is meant to be so simple that one reading
// convinces of its correctness.
//
// A history is consistent if some set of its operations, which includes all completed ones, can be put in a
// sequence that respects the level's order and is legal in the model. The level says for each pair of operations
// whether one must precede the other. Only pairs that are both in the sequence count, so a pending operation that
// is left out constrains nothing. An operation may come next when
//
//	it has not been placed,
//	every completed operation that precedes it has been placed, and
//	no operation that it precedes has been placed,
//
// and the model accepts it in the state of its key. The search remembers each pair of a set of placed operations
// and the states reached, and does not explore such a pair twice. There is no other pruning.
//
// This package is the reference implementation: tests compare the engine with it, and --engine brute and
// pinyon verify use it for small histories.
//
// Read brute.go first; object.go has the validities that it uses. views.go, choice.go and weak.go decide the levels
// that have no single order, such as causal. core.go, core_register.go and core_effects.go check a counterexample.
package brute

// Glossary of words in brute.go and the other files, whose own comments are brief:
//
//   - An operation looks if it reads, as a read or a compare-and-set (cas) does.
//   - A validity says which sequences are legal. The plain one is the model's own, and that of bounded staleness
//     lets a read return one of the last few states.
//   - The parameter extra is the order that oracles derive from hints, which is added to that of the level.
