// Package jsonstate works on the states of a model as JSON texts, without decoding them. A model program must get back
// each part of a state as it wrote it, so numbers and strings keep their text.
//
// All functions take valid JSON without spaces between its tokens.
package jsonstate
