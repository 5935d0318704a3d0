// Package effort says how hard the tests try.
//
// Plain go test runs the slow tests too, and go test -short skips those that call Slow. In both runs, a test of random
// cases takes only a sample. With PINYON_THOROUGH=1 it takes them all, as it does for a surviving mutant
// (internal/tools/mutations). Go's test cache may not notice the variable, so add -count=1.
package effort
