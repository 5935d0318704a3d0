package main

// The rules that keep planned faults within what a correct store survives.
var _ = add([]mutation{
	by("faultnet", "TestAMajorityIsNeverDisabled", "Damage and I/O errors hit only a minority.",
		"faultnet/plan_store.go", `p.t.Nodes[n-(n-1)/2:]`, `p.t.Nodes[n-n/2:]`),
	by("faultnet", "TestAMajorityIsNeverDisabled", "No sound member is replaced while another may be disabled.",
		"faultnet/request.go", `if !atRisk {`, `if true {`),
	by("faultnet", "TestAReplacementIsAlone", "No other fault overlaps a replacement.",
		"faultnet/combine.go", `if step.Kind == Replace {`, `if false {`),
	by("faultnet", "TestEveryPairOfFaultsCombines", "A fault waits for the node or link that another holds.",
		"faultnet/combine.go", `ok && holder.step != owner`, `ok && false`),
	by("faultnet", "TestSwarmDrawsOnlyWhatTheStoreAllows", "Swarm plans no kind that the store does not allow.",
		"faultnet/swarm.go", `return forbidden(s.Kind) })`, `return false })`),
	lab("TestSwarmStaysWithinTheClaim", "Swarm draws only what the store claims to survive.",
		"harness/internal/faultsupport/abilities.go", `|| slices.Contains(a.Survives, kind)`, `|| true`),
	lab("TestProgramTakesClockFaultsOnlyByName", "Chaos leaves the clocks of a real server alone.",
		"harness/internal/faultsupport/abilities.go", `if a.OwnClocks || alreadyOmitted ||`, `if true || alreadyOmitted ||`),
})
