// Package order holds relations over operations: what must, or should, come before what, and why. Levels and
// oracles describe their order with these types, and the search asks them which operation may come next.
//
// An operation is an int32: its position in a [history.View]. A completed operation is required, and a pending one
// ("without an answer") is optional, because it may never have happened.
//
// A [Relation] is defined by its methods Precedes and Why. Its forms ([Clock], [Edges], [Dominance], [Components],
// [Dependencies], [Pair]) only make it fast. [Rules] collects the relations of one check, each as a named
// [Source]. An [Oracle] adds relations that it derives from hints, and a [Comparison] derives them from a function
// of two operations.
//
// The commonest form is the Clock, in which a precedes b if Out[a] < In[b]. For real time, Out is the return and In
// the call. Clock.Within limits a clock to pairs in the same group, such as one process or one key.
//
// Hard order is the union of all hard relations. An order of operations obeys it if no operation stands before one
// that directly precedes it. An optional operation that the order leaves out constrains nothing, so no order leads
// through it (docs/ARCHITECTURE.md, "Hard order"). Soft order only decides what a search tries first.
//
// # How a search uses it
//
// [Intervals] tests whether hard order is one interval order, as the fast paths need. Otherwise [NewGraph]
// prepares the order for a search, and a [Frontier] tracks which operations may come next while the search places
// operations and takes them back. [Graph.Cycle] finds a contradiction in hard order itself.
package order

// Start reading at order.go, then clocks.go for sessions and real time. graph.go and frontier.go serve the search.
//
// Glossary of names in order.go, graph.go, cover.go, frontier.go, cycle.go, line.go and spread.go, whose own comments
// are brief:
//
//   - source: a relation with its name. It is not the write that a read saw, as elsewhere in Pinyon.
//   - placed: already put into the order that a search is building.
//   - chain: required operations that hard order orders totally. A cover divides all of them into chains.
//   - start, need: how many operations of a chain must be placed before a given operation can be.
//   - bridge: an optional operation that precedes another operation. Placing the later one drops the bridge: it
//     can then never be placed.
//   - line: a topological order of all operations. circle: a cycle. link: an edge of a cycle.
//   - finding: hints that contradict each other, whatever the order.
//   - lengths: bounds on where in the order an operation can stand (spread.go).

// # Pending operations
//
// If a precedes b and b precedes c, then c may come before a if b is pending and left out, because the hints of such an
// operation can be false. For the same reason, an oracle must not derive the order of two operations from the hints of
// a third that is pending (dependencies_pending.go).
//
// # Clocks
//
// Under a clock, an operation may come next exactly when its In is at most the smallest Out not yet placed, so the
// search moves one pointer for each clock and stores no edges. It knows nothing of ties and clock errors, which
// history.Clock has applied.
//
// An oracle that is a function of two operations becomes a clock too, if one can express its order, and otherwise
// explicit edges (comparison.go). Pinyon sorts the completed operations into chains with the function, merges the
// chains, and takes the rest from transitivity. Each derived edge follows from the function's own answers about
// completed operations, so it is true even if the function is not transitive. A test of all pairs looks for answers that
// were missed, unless the user states that the function is transitive (comparison_pairs.go).
//
// # Chains and start arrays
//
// For order that is not a clock, the required operations are covered by totally ordered chains (graph.go). An operation
// stores one number per chain: how many of its operations must be placed first. That loses nothing, because what
// precedes an operation is a prefix of each chain.
//
// Pinyon finds that number by scanning each chain from its end, with an index where the relation allows one. The
// exponential search of the Pine paper can miss an edge, because the direct edges need not form a prefix
// (docs/internals/pine-paper.md).
//
// # Bridges
//
// An optional operation that directly precedes another is a bridge. Hints can create one, and so does a limit on
// pending writes. A bridge cannot be in a chain, since it may never be placed. Its successors wait neither for it nor
// for its predecessors. Instead, placing a successor drops an unplaced bridge, which can then never be placed.
//
// Most fast paths and solvers decline a subhistory that has a bridge. engine/solver/txn and engine/solver/views use the
// edges from a pending write only if a read may have seen it.
