// Package taxonomy is the table of anomalies: the named ways in which a history can violate a
// level, such as a stale read or write skew. It follows Adya ("Weak Consistency", 1999) and Elle
// (Kingsbury and Alvaro, VLDB 2020). Explanations, the list that --anomalies prints and
// docs/reference/glossary.md all take their names from it, so that a name never depends on which algorithm
// found the violation.
//
// An anomaly of single operations is recognized by package consistency/anomaly, and the table only
// names it. An anomaly of transactions is recognized here, from a txn.Shape. That describes either
// a flaw, which is one read that is impossible in any order, or a cycle of transactions, each of
// which must come before the next. The fields of a Shape are:
//
//   - Flaw: the kind of the flaw, or 0. Aborted says that a failed transaction wrote the value
//     read.
//   - Edges: the length of the cycle. Hard, Saw, Missed and Overwrote count its edges by kind. A
//     comes before B because of hard order (sessions, real time or hints); because B read a write
//     of A; because A read an older version than B wrote; or because B overwrote a write of A. The
//     last three are Adya's wr, rw and ww.
//   - Needs: which hard order the cycle rests on, if any: that of sessions (txn.ByProcess), real
//     time or hints.
//   - OneCell: all edges are about one key. Adjacent: two Missed edges follow each other.
//     RestsOnMissed: some edge was itself inferred from a Missed edge. LosesUpdate: two
//     transactions wrote a key, and the later had read it without the write of the earlier.
//     Phantom: the anomaly rests on a row that a scan did not find.
//   - Found and Checked: the txn.Strength at which the cycle was found, and the one that the user
//     asked for. A strength is an isolation level without its hard order. The strengths from
//     txn.Repeatable up require a serial order. KeepsUpdates is true of those that forbid lost
//     updates. The weaker ones that the table names are ReadUncommitted, MonotonicView (monotonic
//     atomic view), Parallel (parallel snapshot isolation) and Prefix (a transaction sees all
//     commits up to some point).
//
// The kinds of flaws say what is wrong with the read. Internal: it contradicts the writes of its own
// transaction. Unrepeatable: it differs from an earlier read of that transaction. Unwritten: no
// transaction that may have committed wrote its value. Intermediate: it shows only part of what a
// transaction did to the key. Interleaved: it has a foreign element among the appends of one
// transaction. Duplicate: it has an element too often. Diverged: it and another read fit no one order.
// Truncated: it lacks initial elements. Misreported: it is a scan with rows that no table could give.
//
// A row is a [Kind]. Breaks is the weakest level that forbids the usual form of the anomaly, or
// AnyLevel, and Code is its name in Adya or Elle. Is recognizes an anomaly of transactions. For one of
// single operations, By only documents the method that recognizes it: from the Values written, by Paths
// of hard order and reads, by Replay of a changed counterexample, by tracking Losses of elements, from
// Hints (the order that the store reported), from Revisions (its count of its writes), by an Analysis,
// or by Default. An analysis is a check that needs no level, such as set-full. Finding is its word for
// the anomaly, if that is not the Name.
//
// Start with taxonomy.go, which defines a row and looks rows up. table.go has the rows.
//
// To add an anomaly of transactions, add a row before those that would also match. An anomaly of
// single operations also needs a pattern in consistency/anomaly that recognizes and explains it.
package taxonomy
