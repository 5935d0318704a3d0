// Package views decides the levels that have no single order of all operations: every process may
// see an order of its own, or reads are judged one by one against what they must have seen. These
// are PRAM, the causal levels, the session guarantees and weak regularity.
//
// # How it works
//
// PRAM asks the search of package engine once for each process. The causal levels and the session
// guarantees first settle which write each read saw, and then look for forbidden patterns. For
// example, one client writes x and then y, and another reads the new y and then the old x: the
// write of x is in the causal past of a read that missed it.
//
// Where values are unique there is nothing to choose, and the rest is polynomial (Bouajjani, Enea,
// Guerraoui and Hamza, "On verifying causal consistency", POPL 2017; the names of patterns such as
// WriteCORead are theirs). Where values repeat, every assignment of reads to writes may have to be
// tried, which is NP-complete (same paper). The number of assignments tried counts against the
// budget of states.
//
// All of it ranges over all keys together. A pending operation may have happened; one that nobody
// saw is left out. Only PRAM checks a result that names no value, such as a refusal
// ([UncheckedResults]).
//
// If hints give the reads exact positions, the session guarantees do not come here, and the causal
// levels take their sources from a legal order (along.go).
//
// Start reading at views.go, which has [Problem] and PRAM, and at readsfrom.go, which assigns reads to
// writes. The other levels are in causal.go, guarantees.go and weak.go.
//
// # Evidence
//
// A linearization satisfies all these levels and is usually far easier to find, so the plan looks for one first. A pass
// carries this evidence:
//
//   - pram: for each process, an order of all updates and its own reads.
//   - causal: what each operation saw.
//   - causal-memory: that, and for each process an order of its causal past.
//   - causal-convergence and the session guarantees: what each operation saw, and one order of the writes.
//
// A violation usually carries a pattern and its steps, which the verifier derives again. A step uses "saw" only where a
// read has one possible source, so it depends on no choice.
package views

// Glossary of names in readsfrom.go, causal.go, guarantees.go, weak.go, impossible.go, trace.go and
// gathered.go, whose own comments are brief:
//
//   - cell: a number for a pair of a key and a value.
//   - demand: the cell that an operation read, or an operation that reads one. A compare-and-set
//     has a demand and a write.
//   - reader (the type, in readsfrom.go): the history, with the question which write each demand
//     read from. reader.demand and reader.write have the cell that each operation reads and writes,
//     or -1; reader.initial has the initial cell of each key; reader.session lists the operations
//     of each process, and reader.rank has the index of each in its list. reader.v is the View.
//     readTokens makes a reader with just these fields.
//   - saw, assignment: reader.saw has, by operation, its source: the write that it read from. Other
//     entries are the constants initially (-1, the initial value), undecided (-2) and absent (-3, a
//     pending operation that did not happen).
//   - choices, open: the possible sources of each demand, and the demands that have several. A
//     demand is forced if it has one and certainly happened.
//   - causality: session order together with "is the source of", transitively. The causal past of
//     an operation is what precedes it in causality. reader.causalOrder returns an order that obeys
//     causality, or else a cycle.
//   - trace (trace.go): a graph of steps, each of which says that one node comes before another,
//     and why. Nodes are operations, or helpers that join many steps into few. A way is a path of
//     steps. trace.before(a, b, why) adds a step, and trace.into lists the steps into a node.
//   - gathered (gathered.go): a growing list of operations in a trace, with one helper node that
//     follows each prefix of the list.
//   - rival: another write to the key of a read than its source. A conflict step puts a rival in
//     the read's causal past before the source; reader.diverging looks for a cycle of such steps.
//   - line, circle: an order of operations, and a cycle. thin air, orphan: a read of a value that
//     nobody wrote. ghost: a read from an operation that is taken not to have happened.
