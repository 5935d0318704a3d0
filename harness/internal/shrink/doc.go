// Package shrink reduces a schedule of faults that caused a violation to a smaller one that still does, for "pinyon
// run --shrink". It starts no store: the caller supplies a function that does one run.
//
// Start with Schedule. Runs are not deterministic, so each candidate is run up to three times. Faults are dropped as
// long as two of three runs still have a violation. The run and each fault are then shortened, which is worth less and
// so requires three of three.
package shrink
