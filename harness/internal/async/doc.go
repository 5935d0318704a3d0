// Package async has the ways in which all parts of the harness wait: Sleep waits for a time, Await for a channel, and
// Each for a group of goroutines.
package async
