// Package gomodel adapts a model that a user wrote in Go, so that the user need write no more than its steps. It is
// not public. Its callers are package pinyon, the recorder of Go tests (package recorder) and package pipeline.
//
// The engine keeps many states and returns to them, so it needs to compare states, and a step must not change the
// state that it is given. content.go, the file to read first, sees to both with protection.go, and supplies defaults.
// entry.go lets such a model check a history from a file, by decoding its recorded values (history.Value, in a history.Raw) into
// the model's types. The reflection behind all this is in package govalue, which also tells an operation when it ran.
package gomodel
