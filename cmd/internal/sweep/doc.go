// Package sweep does the work of "pinyon sweep" and "pinyon merge", and of "pinyon report" for sweeps. A sweep
// is many runs: one for each combination of a store, a fault profile and a random seed. A run starts the store,
// applies load and faults, records the clients' operations (the history), and checks that history. A
// harness.Campaign carries out the runs in parallel. This package decides which runs there are, keeps their
// directory, spreads them over many machines, and reports the results.
//
// The directory of a sweep (--out) is its only state, so the same command resumes a sweep that was interrupted:
//
//	settings.json   the flags and files that all results depend on (settings.go)
//	planned.json    the runs that the latest command asked for
//	results.jsonl   one line for each finished run
//	report.html     the HTML report, also called the page
//	.lock           locked by the command that is running the sweep (lock.go)
//	NAME/           the directory of a run that did not pass, as "pinyon run" would leave it
//
// A sweep can be split into N shards, each with every N-th run and a directory like the above. Under a
// scheduler (Slurm, Kubernetes or GitLab), each shard is one task, which runs "pinyon sweep --shard auto" and
// writes to OUT/shard-I-of-N. Slurm is a scheduler for computer clusters. Its job array is a set of numbered
// tasks that run one script; its commands sbatch, squeue and scancel submit, list and cancel them.
//
// Read sweep.go first, then directory.go.
package sweep
