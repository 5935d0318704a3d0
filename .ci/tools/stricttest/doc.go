// Command stricttest runs go test, and also fails if that tested less than it was asked to:
//
//	stricttest [ARGUMENT of go test]...
//
// By itself, go test passes if its tests were skipped, or if a name after -run matches no test because that test was
// renamed. This command requires a test that passed for each alternative of -run, as in "-run A|B/C". Without -run, it
// requires one in each package that has tests. A test whose subtests were all skipped does not count.
// The pattern is split at each "|" and "/", so it must not have parentheses, or either character inside brackets.
//
// It prints what go test prints, and also each skipped test with its reason.
//
// main.go runs the tests, results.go reads what they report, and requirements.go says what is missing.
package main
