// Package cores chooses the operations to show. A [Core] is a small part of a history that is a violation by itself,
// and an [Explorer] finds one.
//
// Dropping operations at will can make a consistent history a violation: drop a write, and its readers saw a value that
// nobody wrote. So a core is usually the closure of a few seeds, with every update that these may depend on
// (closure.go). Every closure of a consistent history is consistent, so one that fails shows a true reason. Such a core
// is called faithful. Delta debugging makes the seeds few (reduce.go).
//
// A pattern may trim a core further. The result is a violation of the same kind, but only the verdict then proves that
// the whole history is one. omitted.go looks for an omitted operation that would explain such a core.
//
// All searches are limited by counted work, and not by time, so that the same history gets the same core.
package cores
