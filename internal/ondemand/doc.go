// Package ondemand runs a model whose state is many keys, of which each step asks for a few. Such a step costs as much
// as the keys that it touches, however many the service has.
//
// A [Service] is the model at the level of keys: given their values, it says which keys an operation reads, and how it
// changes them. Keys and values are numbers, which a [Table] gives out. The step itself comes from a function in Go
// (access.go) or from a model program (program.go).
//
// Most of Pinyon knows only states of whole objects, and sees the service as one object. [States] numbers those states,
// and package spec makes an ordinary machine of them. Package jit works with the keys themselves, and so do
// [Service.Replay] and the explanations.
package ondemand
