// Package coroutine runs a function that can pause, on a goroutine of its own.
//
// Use it in place of iter.Pull wherever a user's code may run. The runtime ends the whole process if a coroutine of
// package iter pauses or ends while it has locked its thread, as a model does that starts an interpreter or a C library.
package coroutine
