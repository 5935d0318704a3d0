// Package run does the work of "pinyon run". A run starts the nodes of a store, lets clients send operations
// (the load) while faults are injected, records what the clients see (the history), and checks that history.
// Package harness, the test harness, does the recording. This package turns flags into a harness.Config, checks
// the result, and keeps the run's directory. The commands sweep, report and check use it to read and write such
// directories.
//
// The directory of a run holds:
//
//	run.yaml        the flags, as NAME=VALUE, from which the run can be repeated
//	schedule.jsonl  the schedule: which faults were planned, and when
//	faults.jsonl    the faults as they happened
//	history.jsonl   the history
//	verdict.json    the verdict, in the format of "pinyon check --json"
//	report.html     the HTML report, also called the page
//
// The flags are defined here (flags.go) and not in package cmd, because they are also the format of run.yaml.
//
// The verdict of a run depends on its faults and nodes as well as on its history. So it can also be "crashed",
// "unavailable" (the store did not recover) or "failed". If the store must converge, but the final reads of its nodes
// still differ after the faults have healed, that is a violation even if the history keeps its level.
// harness.ExplainDivergence then checks the history at the level eventual, so that reports have an anomaly to show.
//
// Read run.go first.
package run
