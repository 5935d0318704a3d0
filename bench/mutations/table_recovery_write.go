package main

func init() {
	add([]mutation{
		by("harness", "TestRecoveryWriteSparesALostRegister", "The test of recovery spares a register that looks lost.",
			"harness/lost_probe.go", `if !allShow && (`, `if false && !allShow && (`),
		by("harness", "TestRecoveryWriteOverTheOnlyRegister", "A durable run that overwrote a missing value cannot pass.",
			"harness/lost_probe.go", `sum.undecided = sum.overwrote`, `_ = sum.overwrote`),
		by("harness", "TestRecoveryTransactionWritesFreshKeys", "A transaction that tests recovery writes fresh keys.",
			"harness/lost_probe.go", `if r.work.RetireKeys() {`, `if false {`),
		by("harness", "TestSilentNodeMayHaveTheMissingWrites", "A node that fell silent may have the missing writes.",
			"harness/lost.go", `failures[i] >= minRounds`, `failures[i] < 0`),
		by("harness", "TestWhatABareWorkloadInherits", "A claim with a model passes its level to its bare workloads.",
			"harness/internal/workload/offers.go", `a.Workloads[i].Level = a.Level`, `a.Workloads[i].Level = ""`),
	})
}
