package main

// This file has the mutations for the rules of the test harness for a disk that becomes full during a run, and for
// resuming a sweep (a series of runs) afterwards. doc.go explains the columns of a row.

var _ = add([]mutation{
	by("harness", "TestResumeRepeatsFailedRuns", "Resuming repeats only the runs that failed to run.",
		"harness/campaign.go", `r.Verdict == report.Failed`, `r.Verdict != report.NotCompleted`),
	by("harness", "TestRunWithoutItsSummaryIsNoPass", "A run that could not write its summary is no pass.",
		"harness/internal/rundir/summary.go", `errLost == nil ||`, `errLost == nil && false ||`),
})
