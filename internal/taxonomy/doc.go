// Package taxonomy is the table of anomalies: the named ways in which a history can violate a
// level, such as a stale read or write skew. It follows Adya ("Weak Consistency", 1999) and Elle
// (Kingsbury and Alvaro, VLDB 2020). Explanations, the list that --anomalies prints and
// docs/reference/glossary.md all take their names from it, so that a name never depends on which algorithm
// found the violation.
//
// An anomaly of single operations is recognized by package consistency/anomaly, and the table only
// names it. An anomaly of transactions is recognized here, from a txn.Shape. That describes either
// a flaw, which is one read that is impossible in any order, or a cycle of transactions, each of
// which must come before the next. The edges Saw, Missed and Overwrote of a cycle are Adya's wr, rw
// and ww.
//
// Start with taxonomy.go, which defines a row ([Kind]) and looks rows up. table.go has the rows.
//
// To add an anomaly of transactions, add a row before those that would also match. An anomaly of
// single operations also needs a pattern in consistency/anomaly that recognizes and explains it.
package taxonomy
