package main

// This file has the mutations for the rules that protect a sweep's directory, and a user who repeats somebody else's
// run. doc.go explains the columns of a row.

var _ = add([]mutation{
	by("cmd", "TestScripts/sweep-lock", "Only one command at a time runs a sweep in a directory.",
		"cmd/internal/sweep/lock_flock.go", `syscall.LOCK_EX|`, `syscall.LOCK_SH|`),
	by("cmd", "TestScripts/rerun-consent", "A user's own run is trusted only with the programs that it was recorded with.",
		"cmd/internal/run/consent.go", `path+"\x00"+flag`, `path+"\x00"`),
})
