// Package statements tests three laws about oracles, from a file to its verdict. It holds only tests, which use the
// public API and are written from the manual. A statement is one thing that an oracle says about a store, such as
// "no two writes share a number".
//
//  1. Every statement counts (counts_test.go). A history whose hints break a statement never gets a complete pass: the
//     result is a violation, a refusal or a warning. Nor does a statement reach beyond its scope.
//  2. A history that passes a level is no violation at a weaker one (weaker_test.go).
//  3. Stating a default never turns a violation into a pass (defaults_test.go).
//
// The first law combines two tables: rows_test.go lists oracles with what they state, and faults_test.go lists the ways
// to break each statement. coverage_test.go fails if a key, a setting or a built-in oracle has no row. The other two
// laws check random histories of the store in store_test.go.
//
// A cell of the first law is a row with a fault, a level and a form of model. A plain run takes a sample of the cells,
// and a few hundred random histories. The flag -statements.n multiplies both, and at 1000 no cell is left out:
//
//	go test ./internal/pipeline/statements -run Statement -statements.n 1000 -timeout 1h
package statements
