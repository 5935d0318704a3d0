// Package check does the work of "pinyon check": it checks history files and delivers the results as text,
// JSON, JUnit XML, HTML, proofs, counterexamples and GitHub annotations. The commands run, report, sweep and
// oracles reuse its parts. The verdict itself comes from the root package (pinyon.CheckFile, pinyon.Follow),
// and its wording from package report.
//
// The result for one history is a report.Input, from which every kind of output is made. The directory of a run has a
// verdict of its own besides that of its history, which can also be "crashed" or "failed". A probe leaves a directory
// of another kind.
//
// Read check.go first.
package check
