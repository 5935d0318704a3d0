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
// A guarantee is held only if it had enough chances to break. Otherwise it is untested. A chance is an event that would
// have exposed a broken guarantee, such as two writes that raced.
//
// Each guarantee has a history and keys of its own, which leave out what is already known to be broken. So a fault
// is reported under its own name.
//
// A broken guarantee fails the probe only if the store's manual promises it (it is "claimed"), or the user requires
// it.
//
// A probe fails only for what the store's manual promises, or what --require names. A file system is held to every
// guarantee by default. A probe waits out a rate limit before it records a call, and does not repeat a throttled
// operation.
package probe
