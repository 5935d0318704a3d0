package main

// This file has the mutations for the rules of pinyon probe, which tests the guarantees of a running store: when
// it may say that a guarantee held, and when that it was violated. doc.go explains the columns of a row.

const probeDir = "cmd/internal/probe/"

// probing makes a row from (test, name, file, from, to), for a test of the probe.
var probing = testsOf("cmd/internal/probe")

var _ = add([]mutation{
	probing("TestWhatWasNotExercisedIsNotHeld", "Probe: a pass without chances to break is not held.", probeDir+"judge.go", `t.chances >= minChances:`, `t.chances >= 0:`),
	probing("TestWhatWasNotExercisedIsNotHeld", "Probe: a required guarantee must be held.", probeDir+"report.go", `f.Required && f.State != Held`, `f.Required && f.State == Broken`),
	probing("TestOnlyAReplicaMayLag", "Probe: only a claimed guarantee fails by being broken.", probeDir+"report.go", `return f.Claimed && f.State == Broken ||`, `return f.State == Broken ||`),
	probing("TestOnlyAReplicaMayLag", "Probe: a replica claims only what is promised of replicas.", probeDir+"kv.go", `cmp.Or(p.DeclaredLevel, e.Replica, claimed)`, `cmp.Or(p.DeclaredLevel, claimed)`),
	probing("TestAReplicaThatShowsNoWriteIsUntested", "Probe: a replica that shows no write holds nothing.", probeDir+"judge.go", `t.whyUntested != ""`, `false`),
	probing("TestARaceNeedsWritesThatMet", "Probe: writes that do not overlap are no race.", probeDir+"operations.go", `a.overlaps(writes[i]) && `, ``),
	probing("TestASlowStatementIsNotBlocked", "Probe: a blocked statement counts only if another attempt agrees.", probeDir+"sql_anomalies.go", `agreed := played.blocked == nil ||`, `agreed := true ||`),
	probing("TestAnErrorIsNotAPrevention", "Probe: only a conflict prevents an anomaly by an error.", probeDir+"sql_interleave.go", `conflictError.MatchString(a.err)`, `conflictError.MatchString(a.err) || a.err != ""`),
	probing("TestSQLClaimsThatAreBroken", "Probe: an anomaly that the claim forbids is not allowed.", probeDir+"sql_anomalies.go", `consistency.Implies(claimed, c.level)`, `false && consistency.Implies(claimed, c.level)`),
	probing("TestSQLClaimsThatAreBroken", "Probe: what is claimed of read-only transactions is checked.", probeDir+"sql.go", `readers.State == Broken`, `false && readers.State == Broken`),
})
