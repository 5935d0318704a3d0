//go:build linux

// Command tables measures the tables of docs/internals/benchmarks.md and of the README, and rewrites them. Run it at the
// root of the repository, on an idle machine:
//
//	go run ./bench/tables
//
// It prints how far each figure has moved, and stores the figures with their commit and machine in
// bench/testdata/tables.json. The tests of this package compare both pages with that file.
//
// rows.go says what is measured, measure.go runs the checkers, and figures.go stores and compares the results.
package main
