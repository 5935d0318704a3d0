// Package effort says how hard the tests try.
//
// Plain go test ./... is the quick run. It leaves out the test files that have the build tag full, because they take
// long to compile, and skips the tests that call Slow. With -tags full, every test runs.
//
// In both runs, a test of random cases takes only a sample. With PINYON_THOROUGH=1 it takes them all, as it does under
// the mutation tests (bench/mutations). Go's test cache may not notice the variable, so add -count=1.
//
// All the code is in effort.go.
package effort
