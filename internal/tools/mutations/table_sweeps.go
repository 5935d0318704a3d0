package main

// This file has the mutations for the rules by which the commands judge and repeat runs and sweeps. doc.go explains
// the columns of a row.

var _ = add([]mutation{
	by("cmd", "TestScripts/findings", "A store that does not recover fails its sweep.",
		"cmd/internal/sweep/results.go", `tally.Crashed+tally.Unavailable > 0`, `tally.Crashed > 0`),
	by("cmd", "TestScripts/faults", "A run's directory supplies no programs for upgrades.",
		"cmd/internal/run/repeat.go", `len(f.Upgrades) > 0`, `false`),
	by("cmd/internal/sweep", "TestFindingsKeepOneBugTogether", "Failures are not grouped by a fault that is as common in the runs that passed.",
		"cmd/internal/sweep/findings.go", `bestChance := splitBelow`, `bestChance := 1.0`),
})
