// Package probe is the work behind "pinyon probe". It tests a store that is already running, one guarantee at a
// time, and reports each as held, broken, unsupported or untested. It injects no faults. With --cluster,
// package cmd first starts the store from a cluster file, which holds the commands that start its nodes.
//
// Run picks a suite by the scheme of the store's URL: S3 (s3*.go), SQL (sql*.go), a file system (files*.go), or any
// other key-value store (kv.go).
//
// A suite sends operations, records them in history files, and has Pinyon's checker judge the files
// (judge.go). The findings form a Report (report.go, text.go), which says in plain words what each guarantee means
// (meanings.go). Read probe.go first, then trial.go.
//
// # Rules that hold everywhere
//
// Only the checker reports a violation. A broken guarantee has a counterexample, which "pinyon check" reproduces
// without any flag.
//
// A guarantee is held only if it had enough chances to break. Otherwise it is untested.
//
// Each guarantee has a history and keys of its own, which leave out what is already known to be broken. So a fault
// is reported under its own name.
//
// A broken guarantee fails the probe only if the store's manual promises it (it is "claimed"), or the user requires
// it.
//
// # Terms
//
//	adapter     the program that translates operations into one store's protocol
//	endpoint    one address of the store; also called a node, and named n1, n2, ...
//	level       a consistency or isolation level, such as "linearizable". The level "timeline"
//	            orders the writes of each key, and lets reads be stale.
//	model       the specification that gives operations their meaning, such as "kv"
//	cas         compare-and-set; its output is true if it replaced the value, and else false
//	hint        an extra field of a result, such as a revision, that the adapter supplies
//	trial       the recording of one history file, with its own clients and keys (type trial)
//	round       one burst of operations in a trial, after which all clients wait for each other
//	chance      an event that would have exposed a broken guarantee, such as two writes that raced
//	finding     the outcome for one guarantee, which is one row of the report (type Finding)
//	probe       the state of the whole run (type probe), which trials and suites embed
//
// A variable called "tested" counts chances, or says whether there was one.
//
// A harness.Operation has a name F, a Key and an input In. A harness.Result has an output Out and an Outcome:
// history.OK, history.Fail (it certainly had no effect) or history.Info (pending: nobody knows). Result.Never means
// that the store refuses all operations of that kind. Keys and values are of type history.Value, a comparable JSON
// value. A check's verdict is consistent, violation, unknown (out of time) or vacuous (no result could have been
// wrong). Packages algo and phrase hold small helpers for slices and for English text.
// consistency.Implies(a, b) reports whether level a is at least as strong as level b.
//
// # Names that many files use
//
//	probe.Config       embedded; its Claim is the adapter's description of the store (Name, Level, Ops), Require
//	                   lists the guarantees of --require, Options has the store options, and Dir gets the files
//	Endpoint.Replica   "" for an endpoint that takes writes; for a replica, the level promised of its reads
//	probe.fail         records an error of Pinyon's own, which Run returns; it ignores nil
//	probe.newValue     a value that has not been written before
//	probe.check        checks one history file; nil after an interrupt or an error
//	probe.judge        checks history files at a level ("": that in their headers), and returns a finding
//	probe.stateOf      the state of an earlier finding, or "" if there is none
//	probe.storeIsSlow  a round has taken over a second, or keys must rest; rounds then use more keys and fewer writers
//	probe.limits       how the store throttles. With hasKeyLimit, a key must rest for about a second between writes.
//	probe.scaleDown    lowers a number of keys while the store throttles all requests
//	trial.rounds       plays rounds for a time; each round returns how many chances it gave
//	trial.together     runs a function on several clients at once
//	trial.restKey      waits until a key has rested, if it must
//	trial.finding      probe.judge for the trial's history; a pass with fewer than minChances chances is untested
//	client.do          performs and records an operation; doUnrecorded only performs it
//	timedResult        a result with the times of its call and its end; ok means that its outcome is history.OK
//	s3Test             the state for testing one guarantee of S3. record plays rounds in a new trial, for a number of
//	                   shares of the time, and recordAndJudge also returns its finding. inPairs and inGroups
//	                   divide the clients of a round.
//	isolationTest      the state for testing one isolation level of a SQL server. Name is SQL's name for it, Level is
//	                   the level of Pinyon's that it claims, and Readers a stronger one for read-only transactions,
//	                   or "". rowName names the guarantee, and unclaimed says that it is not promised across nodes.
//	scenario           a fixed interleaving of SQL transactions, which provokes one anomaly (a kind of violation)
package probe
