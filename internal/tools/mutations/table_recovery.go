package main

// The rules by which a run is unavailable, or its nodes have diverged.
//
// After the faults have healed, a store must serve reads and writes again, or the run is unavailable. The probing
// write is one that the harness adds to find that out. An excused node may stop, as after damage to its files. Nodes
// have diverged if they must converge, but their final reads still differ when the time to recover is over.

const (
	unavailableGo = "harness/internal/checks/unavailable.go"
	serviceGo     = "harness/internal/checks/service.go"
	convergeGo    = "harness/internal/checks/converge.go"
)

var _ = add([]mutation{
	by("harness/internal/checks", "TestWhatMustRecover", "A store that does not recover fails the run.", "consistency/report/failures.go",
		`Allowed: u.Allowed`, `Allowed: true`),
	by("harness/internal/checks", "TestWhatMustRecover", "A write from before the last fault shows no recovery.", unavailableGo,
		`max(lastHealed(faults), r.began-int64(recentWrite))`, `0`),
	by("harness/internal/checks", "TestWhatMustRecover", "Only what was served once must be served again.", unavailableGo,
		`r.lastServed(d) == 0 || tried.never`, `tried.never`),
	by("harness/internal/checks", "TestDeclinedWritesAreNeitherAnOutageNorAPass",
		"The store is not blamed for writes that its adapter holds back.", unavailableGo,
		`!= dutyMissed || r.isDeclined(d)`, `!= dutyMissed`),
	by("harness/internal/checks", "TestDeclinedWritesAreNeitherAnOutageNorAPass",
		"Writes that the adapter holds back show no recovery.", unavailableGo,
		`== dutyMissed && r.isDeclined(d)`, `== dutyMissed && false`),
	by("harness/internal/checks", "TestWhatMustRecover", "An excused node need not serve.", unavailableGo,
		`case c.Cluster.Excused(id) != "":`, `case false:`),
	by("harness/internal/checks", "TestWhatMustRecover", "A minority need not serve.", unavailableGo,
		`len(nodes) <= len(group)/2`, `false`),
	by("harness/internal/checks", "TestWhatMustRecover", "A former primary need not serve.", unavailableGo, ` || r.services.sawStandby()`, ``),
	by("harness/internal/checks", "TestWhatMustRecover", "A refusal counts as served if a working store may refuse every write of the mix.",
		"harness/internal/workload/probes.go", `ops.MayRefuse = true`, ``),
	by("harness/internal/checks", "TestTimeAloneMakesNothingUnavailable", "One failure after the time limit is not enough.", unavailableGo,
		`tried.failures >= minFailures &&`, ``),
	by("harness/internal/checks", "TestRecoveryMayTakeItsTime", "Failures within the time limit are not enough.", unavailableGo,
		` && tried.failedCall >= r.deadline`, ``),
	by("harness/internal/checks", "TestReadBeforeTheLoadObligesANode", "A node that served a read before the load must serve again.", serviceGo,
		`served[i] = id`, `_ = i`),
	by("harness/internal/checks", "TestFailedReadIsNoDivergence", "An old result of a node that no longer answers proves nothing.", convergeGo,
		`violated = violated && complete`, ``),
	by("harness/internal/checks", "TestSlowStoreGetsLongerTimeouts", "Timeouts grow during the wait for recovery.", unavailableGo,
		`s.Timeout = timeout`, ``),
	by("harness/internal/checks", "TestProbingWriteHidesNoLoss", "A key is read before the probing write.", unavailableGo,
		`p.isReady = !p.work.MayOverwrite()`, `p.isReady = true`),
	by("harness/internal/checks", "TestProbingWriteTriesOtherKeys", "A key on a lost node does not make the store unavailable.", unavailableGo,
		`workload.KeyName(round % r.Work.Keys)`, `workload.KeyName(0)`),
	by("harness/internal/checks", "TestInterruptEndsTheWaitForRecovery", "An interrupted wait for recovery is no pass.", unavailableGo,
		`found.Unknown = "interrupted before the store had recovered"`, ``),
	by("harness/internal/checks", "TestConvergence", "A claim to converge is checked.", convergeGo, `(asked || promised.Converge)`, `asked`),
	by("harness/internal/checks", "TestConvergence", "Only a promise to converge can fail a run.", convergeGo,
		`case violated && c.required:`, `case violated:`),
	by("harness/internal/checks", "TestConvergence", "Only the last round of reads is final.", convergeGo,
		`final = !violated || isLast && c.required`, `final = true`),
	by("harness/internal/checks", "TestConvergence", "The order of a set's elements does not matter.", convergeGo,
		`isList && c.unordered {`, `isList && false {`),
})
