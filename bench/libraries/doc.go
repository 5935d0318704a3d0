// Package libraries has only tests. They use Pinyon to test the concurrent data structures and embedded databases
// of other Go projects, as the maintainers of those projects would. It is a module of its own, so that Pinyon
// does not depend on those projects:
//
//	go test -C bench/libraries -v
//
// All these tests pass. Further tests reproduce the bugs that docs/reference/bugs-found.md describes. They fail, and so
// run only with a build tag, as in go test -tags badger. The tags badger, haxmap and lancet are named after the library
// that they test, and the tag ids tests the id generators oklog/ulid and google/uuid.
//
// Each test file covers one library or one kind of library. sync_test.go is a good start.
package libraries
