package main

// This file has the mutations for the rules of test runs against a store that is already running, to which the
// test harness attaches through an adapter program. doc.go explains the columns of a row.

var _ = add([]mutation{
	by("cmd", "TestScripts/attach", "An adapter's errors lose their secrets.", "harness/internal/adapterproc/process.go", `a.Error = redact.Message(a.Error)`, `a.Error += ""`),
	by("cmd", "TestScripts/attach", "Only the reads of replicas may be stale.", "harness/attach.go", `"a.node == %q"`, `"a.node != %q"`),
	by("cmd", "TestScripts/attach", "A read that the primary served may not be stale.", "harness/attach.go", `if e.Replica == "" {`, `if false {`),
	by("cmd", "TestScripts/attach", "A run's folder runs no fault commands.", "cmd/internal/run/repeat.go", `len(faultFiles) > 0`, `len(faultFiles) < 0`),
	by("harness", "TestParseSite", "A piece of a password is never taken for a host.", "harness/site.go", `strings.ContainsAny(parts[3], "@#")`, `false`),
	by(nemesisPackage, "TestEffectOfAFault", "A node that was hardly used shows no effect.", "harness/internal/nemesis/effect.go", `expected >= minExpectedOps &&`, ``),
	by("cmd", "TestScripts/attach", "An operation counts for the endpoint that served it.", "harness/internal/clients/endpoints.go", `h.Name == "server"`, `h.Name == ""`),
	by("cmd", "TestScripts/attach", "A failed cleanup is the run's verdict.", "harness/summary.go", `s.Left != nil`, `false`),
})
