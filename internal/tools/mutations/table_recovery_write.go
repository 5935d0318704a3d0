package main

func init() {
	add([]mutation{
		by("harness/internal/checks", "TestRecoveryWriteSparesALostRegister", "The test of recovery spares a register that looks lost.",
			"harness/internal/checks/lost_probe.go", `if !allShow && (`, `if false && !allShow && (`),
		by("harness/internal/checks", "TestRecoveryWriteOverTheOnlyRegister", "A durable run that overwrote a missing value cannot pass.",
			"harness/internal/checks/lost_probe.go", `found.Unknown = found.Caveat`, `_ = found.Caveat`),
		by("harness/internal/checks", "TestRecoveryTransactionWritesFreshKeys", "A transaction that tests recovery writes fresh keys.",
			"harness/internal/checks/lost_probe.go", `if r.Work.RetireKeys() {`, `if false {`),
		by("harness/internal/checks", "TestSilentNodeMayHaveTheMissingWrites", "A node that fell silent may have the missing writes.",
			"harness/internal/checks/lost.go", `failures[i] >= minRounds`, `failures[i] < 0`),
		by("harness", "TestWhatABareWorkloadInherits", "A claim with a model passes its level to its bare workloads.",
			"harness/internal/workload/offers.go", `a.Workloads[i].Level = a.Level`, `a.Workloads[i].Level = ""`),
	})
}
