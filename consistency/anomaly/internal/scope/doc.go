// Package scope has what is known about a history before any violation is explained: its hard order, and what the model
// says about each operation.
//
// A [Case] is the whole check, and a [Scope] is the history from which one counterexample is taken: one key, or all.
//
// As in the engine, an operation is an int32 position in a history.View, and -1 is no operation. In the packages that
// explain, that is Scope.View unless a declaration says otherwise. indexes.go has the types for other ways to number
// operations.
package scope
