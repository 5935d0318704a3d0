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

// Glossary of names in suites.go, one.go and run.go, whose own comments are brief:
//
//	benchCase    a row of a table: a name and a job. Its field rival says that the
//	             comparison checker can take it; line names its line in a plot.
//	             The function shaped makes a case from a suite, a name and a shape.
//	benchJob     one check of one history, which is a file or a shape (a gen.Shape
//	             describes a history to generate). Its field want is the verdict that
//	             the check must reach, or "" for any. Engine forces one checking
//	             algorithm; Budget and MaxStates limit time and search.
//	             prepareX functions turn a job into a benchedCheck, the function to time.
//	measure      what one check cost, and its verdict
//	benchRow     a case with its measures by seed: ours (Pinyon's) and theirs (the rival's)
//	runner       runs cases with the Options in its field flags. It keeps temporary files
//	             in folder, knows this program as self, and counts wrong verdicts in wrong.
//	             Its method measure adds the measure for one seed to a row; seeds says
//	             how many histories a case has.
//	writeNative  saves a history in Pinyon's own format
