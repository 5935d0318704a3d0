// Firstbuild measures what it costs a user to import Pinyon: the CPU time of the first
// "go test -c" of one small test, in the working tree and at an earlier commit.
//
//	go run ./bench/firstbuild [-pairs N] [-test porcupine|pinyon] [-packages] [-std DIR] [COMMIT]
//
// Run it at the root of the repository. There are two tests, in testdata: one imports
// consistency/porcupine, and the other the root package. Each is built in a module of its own,
// with Go's default flags and a build cache that holds only the standard library. The time
// covers the compiler, the linker, and the vet checks that "go test" runs. The builds of the two
// versions alternate, so that other load on the machine affects both alike, and the result is
// the ratio of their median times. Without a commit, only the working tree is measured.
// Each build is repeated with its cache and a changed test, which shows what keeping the cache saves.
//
// Start with main.go, which runs the builds and prints the results.
package main
