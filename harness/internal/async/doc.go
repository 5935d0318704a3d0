// Package async has the two ways in which all parts of the harness wait: Sleep waits for a time, and Each for a group
// of goroutines.
package async
