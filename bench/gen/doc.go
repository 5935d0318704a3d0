// Package gen makes the histories on which checkers are measured, by pinyon bench and by tests: what clients
// would have seen of a correct object, or the same with one planted error. A [Shape] says what to make, and
// equal shapes give equal histories.
//
// The generator first draws the times of all operations, and for each a random instant between its call and
// its return. It then executes the operations in the order of those instants, on an object of this package.
// The models of the checkers have no part in that.
//
// Read gen.go first, and then objects.go.
package gen

// Glossary of names in gen.go, objects.go, special.go and stale.go, whose own comments are brief:
//
//   - maker holds the history in the making (m.h.Ops), the Shape, whose fields it embeds, and the source of
//     random numbers (m.rng). m.effect[i] is the instant at which operation i takes effect. m.value(n) is a
//     value to write: n+1, or one of Shape.Values random values. m.named counts the unique values so far.
//   - call is one operation, a history.Op. F is its name, and In and Out are its input and output, as JSON-like
//     history.Values; Elems returns the elements of an array, and history.Absent means no value. Invoke and Return
//     are its times. Its Outcome is history.OK, history.Fail, or history.Info if it is pending: it timed out, and
//     may or may not have taken effect.
//   - object is a correct implementation of a model; the map objects makes one by the model's name. Its method
//     change fills in the name, input and output of a random update, and applies the update only if the
//     argument happens is true. Its method look does the same for a read.
//   - A transaction is a list of steps [verb, key, value], such as ["w", 3, 17]. In the input, the value of
//     a read is null. The output has the same steps, with the results of the reads.
//
// To look is to read, an answer is an output, and an operation without an answer, or a crash, is a pending
// operation. To spoil a history is to change one output so that no order allows it. A slip is an error that the
// object makes once. A burst is many writes at the same time. The type line is a queue or a stack.
