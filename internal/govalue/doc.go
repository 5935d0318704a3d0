// Package govalue compares, copies, prints and encodes the Go values of a user's model, so that the model needs no
// code for that. Those values are its states, and the inputs and results of its operations. The package works by
// reflection, and reaches unexported fields too. It is not public.
//
// Each job is one recursive walk over a value, in a file of its own. Read types.go first, which has what the walks
// share. A recorded value is a history.Value, as in a history file. A variable is a reflect.Value that can be addressed
// and set.
package govalue
