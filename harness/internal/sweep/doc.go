// Package sweep is the machinery of a sweep, which the code also calls a campaign: many runs that differ in their seed,
// faults or options. It starts no store, and does not know what a result contains.
//
// Start with Pool, which carries out the runs, several at a time and within a time limit. Each result is appended to a
// file as soon as it is known, so that an interrupted sweep can Resume.
//
// The rest reduces a run to what can be compared with other runs: the Symptom of its failure, the faults that came
// before it, the events of its Activity, and how much the majority side of its partitions Served.
package sweep
