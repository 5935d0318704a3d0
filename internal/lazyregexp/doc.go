// Package lazyregexp defers the compiling of a regular expression until its first use. Every start of the program
// would otherwise pay for all of them, and a short check takes only a few milliseconds.
package lazyregexp
