package main

// This file has the rules for analyses among several models, and for etcd's watches and compactions.

var _ = add([]mutation{
	by("cmd", "TestScripts", "An analysis keeps its guesses.", "models/analysis_subject.go",
		`s.Guesses = r.Guesses`, ``),
	by("internal/pipeline", "TestAnalysisWithoutTimesIsPartlyVacuous", "The pass of an analysis needs times.",
		"models/analysis_subject.go", `spec.Consistent && lacksTimes:`, `spec.Consistent && lacksTimes && false:`),
	by("cmd", "TestScripts", "Undecided watches leave a report undecided.", "internal/pipeline/decide_watches.go",
		`, watches.Kind == spec.Unknown && operations.Kind != spec.Unknown:`, `:`),
	by("internal/pipeline/proof", "TestModelRuleGoesByTheDefinition", "One version is no staleness.",
		"internal/leveldef/detailed.go", `return d.Versions == 1`, `return false`),
})
