// Package sweep does the work of "pinyon sweep" and "pinyon merge", and of "pinyon report" for sweeps. A sweep
// is many runs: one for each combination of a store, a fault profile and a random seed. A run starts the store,
// applies load and faults, records the clients' operations (the history), and checks that history. A
// harness.Campaign carries out the runs in parallel. This package decides which runs there are, keeps their
// directory, spreads them over many machines, and reports the results.
//
// The directory of a sweep (--out) is its only state, so the same command resumes a sweep that was interrupted:
//
//	settings.json   the flags that all results depend on (settings.go)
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
// Terms:
//
//   - A case (harness.Case) describes one run, and its Name identifies that run. Its Bug is an input, not a result:
//     it names a defect that is deliberately switched on in an example store, and is otherwise empty.
//   - A harness.CaseResult is a case with its verdict. Its field Bundle is the run's directory, if that was kept;
//     Why is the reason for a verdict other than a pass, and Caveat says what a pass did not test. A harness.Tally
//     counts results by verdict.
//   - The verdict of a run is consistent (a pass), violation, unknown (the check ran out of time), vacuous
//     (nothing was tested), crashed (a node exited by itself), unavailable (the store did not recover) or failed
//     (the run could not be carried out). An anomaly is the named kind of a violation, such as "stale read".
//   - A finding is a group of failed runs that probably show one bug (findings.go).
//   - A fault profile is a named recipe for faults, such as "halves" or "kill". With the profile "swarm", each run
//     also draws its own workload, options and load from its seed (swarm.go).
//   - A store is an example store (built into Pinyon; messages call it a fixture), a real store such as etcd,
//     one that a cluster file starts (--cluster), or one behind the user's own adapter program (--target).
//     A harness.Target is an opened store. A cluster file is a YAML file with the commands that start the nodes.
//   - Faults of the network are applied by a TCP proxy on each link, or by a private network, on which each node
//     has an IP address of its own. Only the latter can hit single packets.
//   - A store's claim is the consistency level that it promises, with its oracles, which derive an order of
//     operations from values that the store returns. --level replaces the claim, by a name or a YAML file.
//
// Three types appear in most files:
//
//	Options         the flags of "pinyon sweep", each in the field of its name (Out is --out, On is --on). ownShard
//	                is the shard that this process runs, and resolvedStores has the means to open each store.
//	shard           shard "number" of "count"; the zero value is the whole sweep. dir gives its directory, and
//	                ownCases its share of a list of cases. shardsIn lists the shards that a directory holds.
//	recordedSweeps  the results that were read from directories, and what is missing from them. expectedRuns
//	                counts the runs with and without a result.
//
// Errors carry an exit status (see package cli; cli.Usagef is for a wrong command line, and cli.Unwritten for
// output that could not be written). Console.Say prints to standard error, and Print and PrintLine to standard
// output. pinyon.IsFile tells the path of a YAML file from a built-in name, by its spelling alone, while cli.IsFile
// looks at the disk. report.ShellWord quotes a word for a shell. phrase.Count writes "1 run" or "2 runs", and
// phrase.Join joins the texts that a function gives for the elements of a list.
//
// Read sweep.go first, then directory.go.
package sweep
