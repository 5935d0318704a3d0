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
// through it (docs/ARCHITECTURE.md, section 2). Soft order only decides what a search tries first.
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
