// Package ahead prepares the blocks of a file in parallel and consumes them in order, so that the result and the
// first error do not depend on scheduling. The readers of the native format and of CSV tables use it to parse
// ahead of the goroutine that builds the history. A block is whatever piece of the file the caller of [Each] chooses.
package ahead
