// Package revisions decides the histories of stores that number their writes, such as etcd or
// ZooKeeper.
//
// # The problem
//
// A write is pending if its outcome is unknown, as after a timeout. Any subset of the pending
// writes may have taken effect, so they defeat the general search. But these stores have a counter
// that never decreases, the revision, and their results report it. Suppose that one put returned
// revision 5, two puts of key x timed out, and a later get at revision 6 found x = "b", last
// written at revision 6. Then the put of "b" took effect, from revision 5 to 6, and the other put
// has not taken effect so far. No search is needed.
//
// Without pending writes, the revisions still say which write comes next. The general search finds
// that out by trying each open write on the model, which is slow with many clients.
//
// # The idea
//
// The model describes each operation as a few cases (spec.Revisions). A case has conditions on the
// revision and on keys, an amount that it adds to the revision, and writes. This description
// defines a simple store of its own, the described store: a revision, and a few numbers for each
// key. A run of the described store is a sequence of operations, each of which takes one of its
// cases. By the contract of spec.Revisions, every linearization of the model is such a run. So:
//
//  1. A fact that holds in every run holds in every linearization, and facts that contradict each
//     other prove a violation (facts.go, observations.go).
//  2. A search of the runs that agree with the facts misses no linearization (search.go). The
//     search steps the model alongside, so what it finds is legal.
//
// Both stages ignore order that leads out of a pending operation, which only hints can give. Less
// order allows more runs, so a violation stands. The caller checks a linearization against all hard
// order.
//
// Start reading at revisions.go, which runs the stages, and store.go, which has the types. The stages
// are compile.go, facts.go and search.go.
package revisions

// Throughout the code, x and y are operations (int32 indexes into a history.View), o is what is known
// of one, w is a case or a write, and k is a key.
