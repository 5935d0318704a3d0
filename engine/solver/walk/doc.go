// Package walk decides a subhistory whose hints sort most of its completed operations, as log indexes or
// timestamps do. It works with any model, and is meant for histories with pending writes, which have no hints.
//
// # The idea
//
// The general search may place a pending write anywhere after its call, so each timeout can double its work. But the
// hints already give the order of the completed operations, and the gaps between log indexes say where other writes can
// be (order.Log). So the walk goes along the log, and has a choice only at a gap: which pending write, if any, has that
// position? It is the just-in-time linearization of Lowe ("Testing for linearizability", 2017), with the order of the
// hints in place of the order of the returns.
//
// The backbone is the completed operations that the hints sort, in one order that obeys hard order. A configuration of
// the walk is at stage i if it has placed the first i of them, but not the next. Start reading at layout.go, which
// prepares these, and moves.go.
//
// # Two searches
//
// Wrong choices soon meet a result that refutes them, but right ones need not be unique: many pairs of deposits have
// the same sum. Configurations that differ only in the pending writes that they have used can therefore multiply
// without end. Two searches over the same configurations deal with that (search.go).
//
// The exact search is best first, like the stack algorithm for decoding (Jelinek, "Fast Sequential Decoding Algorithm
// Using a Stack", 1969). It first fills a gap with the recent pending writes in the order of their calls, as a store
// does after an outage (guide.go). After a dead end it changes a late choice before an early one. It finds a pass in
// about linear time, and proves a violation if it runs out of configurations.
//
// The relaxed search proves most violations. It goes stage by stage, and merges the configurations that have the same
// state, keeping only the pending writes that all of them have used. That allows more than the history does, so if it
// reaches a dead end, there is no order. It runs only while the exact search is stuck, and may start
// shortly before that point (middle.go).
//
// If the oracle does not say that each write has a position of its own, the gaps only guide the exact search. So does
// an order that another strategy has found without regard to the gaps (example.go).
//
// # The sweep
//
// Both searches keep whole states, which multiply if pending writes change different accounts, or wait in a queue. So
// if they take long, the object is divided into cells by what its model describes (cells.go). The sweep then follows
// the possible values of each cell alone, in linear time (sweep.go). It can prove only a violation.
//
// # Several keys
//
// Keys that share a log compete for its free positions. A walk over all of them (package joint) gets that right, but the
// open choices of different keys multiply. So it is cheaper to walk each key alone, within the [Bounds] that the other
// keys give it, and to let [Fit] hand out the positions.
//
// # Limits
//
// The relaxed search can start shortly before a dead end only at a result that shows the whole state
// (spec.Model.HoldsAll). The work for one gap still grows exponentially with the number of its writes that the store
// has lost or reordered, unless many choices lead to the same state. A model that describes nothing but its steps has no
// cells.
package walk
