package main

func init() {
	add([]mutation{
		by("harness", "TestEveryFieldOfAClaimHasAnEffect", "The first workload inherits the fields of the claim.",
			"harness/internal/workload/offers.go", `inherit(w, ownWorkload(a, w.Name))`, `w`),
		by("harness", "TestEveryFieldOfAClaimHasAnEffect", "A claim keeps its level under its model's workload.",
			"harness/internal/workload/offers.go", `first.Model == "" || first.Model == a.Model`, `false`),
		by("cmd", "TestScripts/claim-inheritance", "A bare name inherits the level of the claim.",
			"harness/internal/workload/offers.go", `offered[i].Level = a.Level`, `offered[i].Level = ""`),
	})
}
