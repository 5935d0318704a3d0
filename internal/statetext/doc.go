// Package statetext says how two states differ, and shortens a state to the parts that matter. It works on the text
// that a model gives for a state, which may be JSON, a Go value such as {free: 3, held: [a b]}, or anything else.
package statetext
