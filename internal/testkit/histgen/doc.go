// Package histgen makes random histories of single operations, on which tests compare a checker with engine/brute.
// That package tries every order, so the histories are tiny. The same seed and options give the same histories.
// Each is well-formed: a process makes one call at a time, and none after a pending one. If equal times count as
// ordered (history.TiesPrecede), no two operations on a key both begin and end at the same instant.
//
// To get both verdicts often, the generator extends a recipe of Gavin Lowe ("Testing for linearizability", 2017).
// It draws random times, and executes the operations in a random order that real time and sessions allow. A
// pending operation takes effect half of the time. It then changes up to three outputs to something plausible.
// One history in four is executed in an order that keeps only sessions, so that weaker levels have something to
// accept.
//
// With Options.Weak, the outputs come from replicas that learn of each other's writes late. That suits the levels
// which have no single order, such as causal.
//
// With Options.Squeezed, all times fall on two to four instants, there are only two values, and often most
// operations are pending. Mistakes in the rules for equal times show up in such histories.
//
// Read histgen.go first, which has the options. shape.go draws processes and times, simulate.go and
// replicate.go give the operations their outputs, object.go implements the objects, and subject.go turns
// those objects into a model that a checker can use.
package histgen

// A lane is the operations of one client. The width of an operation is its duration.
