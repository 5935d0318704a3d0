// Package bench does the work of "pinyon bench": it measures how much time and memory Pinyon needs to check
// histories, optionally beside another checker.
//
// A suite is a named list of cases (suites.go). Each case is measured for several seeds, and each measurement
// runs in a process of its own, "pinyon bench --one JOB" (one.go), so that no measurement inherits the heap of
// another.
//
// The rival is the comparison checker that --rival names, usually Porcupine, a widely used linearizability checker.
//
// The suite "hints" (hints*.go) measures how much hints speed up a check. It follows "the Pine paper" (arXiv
// 2608.17388, 2026), whose baseline is the search of Wing and Gong (1993). Package hintbench presents its table.
//
// Read bench.go first, then run.go.
package bench
