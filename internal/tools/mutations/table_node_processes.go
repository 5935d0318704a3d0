package main

// This file has the mutations for the rules about a node's log, and about the processes that run beside its server.
// doc.go explains the columns of a row.

var _ = add([]mutation{
	by("harness/internal/nodelog", "TestSecretsInPiecesAreHidden", "A node's log file has no secrets.",
		"harness/internal/nodelog/nodelog_file.go", `redact.Log(string(data[:n]))`, `redact.Log("") + string(data[:n])`),
	by("harness/internal/nodelog", "TestSecretsInPiecesAreHidden", "A long line is not broken inside a secret.",
		"harness/internal/nodelog/nodelog.go", `redact.SafeBreak(string(l.unfinished))`, `len(l.unfinished)`),
	by("harness/internal/cluster", "TestSecondProcessFails", "Only an abort of a background process is a crash.",
		"harness/internal/cluster/crash_background.go", `exit.Aborted && !n.incarnations[i].excused`, `true`),
	by("harness/internal/cluster", "TestSecondProcessFails", "A background job is watched after the shell has become the server.",
		"harness/internal/process/supervisor_linux.go", `go watchJobs(pids[0], exited)`, `_ = pids`),
	by("harness/internal/cluster", "TestHarmlessExitsAreNoCrash", "A process that fails while its node is shut down has not crashed.",
		"harness/internal/process/process_linux.go", `continue // a process may end`, `_ = e // a Process may end`),
	by("harness/internal/cluster", "TestCrashOfADaemonIsReportedOnce", "The exit of a node's last process is one crash.",
		"harness/internal/cluster/crash_background.go", `p.At.Sub(exit.At) < sameEndWithin`, `false`),
})
