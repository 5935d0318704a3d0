// Package opname says what the name of an operation means.
//
// A model is the authority on its own names: [Find] looks a recorded name up among its operations and their aliases.
// But a log is often read before its model is known, and the reader must already tell a value that was written from
// one that was returned. [KindOf] is the one table for that. A reader that knows the model first turns the recorded
// name into the model's own, and asks the table about the result, so that all aliases are read alike.
package opname
