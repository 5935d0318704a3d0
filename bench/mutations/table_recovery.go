package main

// The rules by which a run is unavailable, or its nodes have diverged.
//
// After the faults have healed, a store must serve reads and writes again, or the run is unavailable. The probing
// write is one that the harness adds to find that out. An excused node may stop, as after damage to its files. Nodes
// have diverged if they must converge, but their final reads still differ when the time to recover is over.

const (
	unavailableGo = "harness/unavailable.go"
	serviceGo     = "harness/service.go"
	convergeGo    = "harness/converge.go"
)

var _ = add([]mutation{
	lab("TestWhatMustRecover", "A store that does not recover fails the run.", "consistency/report/run.go",
		`case unavailable >= 0 && k != spec.Violation:`, `case unavailable > 9:`),
	lab("TestWhatMustRecover", "A write from before the last fault shows no recovery.", unavailableGo,
		`max(lastHealed(sum.Evidence), r.began-int64(recentWrite))`, `0`),
	lab("TestWhatMustRecover", "Only what was served once must be served again.", unavailableGo,
		`r.lastServed(d) == 0 || tried.never`, `tried.never`),
	lab("TestWhatMustRecover", "An excused node need not serve.", unavailableGo,
		`case l.cluster.excused(id) != "":`, `case false:`),
	lab("TestWhatMustRecover", "A minority need not serve.", unavailableGo,
		`len(nodes) <= len(l.cluster.topo.Nodes)/2`, `false`),
	lab("TestWhatMustRecover", "A former primary need not serve.", unavailableGo, ` || r.services.sawStandby()`, ``),
	lab("TestWhatMustRecover", "A refusal counts as served if a working store may refuse every write of the mix.",
		"harness/internal/workload/probes.go", `ops.MayRefuse = true`, ``),
	lab("TestTimeAloneMakesNothingUnavailable", "One failure after the time limit is not enough.", unavailableGo,
		`tried.failures >= minFailures &&`, ``),
	lab("TestRecoveryMayTakeItsTime", "Failures within the time limit are not enough.", unavailableGo,
		` && tried.failedCall >= r.deadline`, ``),
	lab("TestReadBeforeTheLoadObligesANode", "A node that served a read before the load must serve again.", serviceGo,
		`served[i] = id`, `_ = i`),
	lab("TestFailedReadIsNoDivergence", "An old result of a node that no longer answers proves nothing.", convergeGo,
		`violated = violated && complete`, ``),
	lab("TestSlowStoreGetsLongerTimeouts", "Timeouts grow during the wait for recovery.", unavailableGo,
		`s.timeout = timeout`, ``),
	lab("TestProbingWriteHidesNoLoss", "A key is read before the probing write.", unavailableGo,
		`p.isReady = !p.work.MayOverwrite()`, `p.isReady = true`),
	lab("TestProbingWriteTriesOtherKeys", "A key on a lost node does not make the store unavailable.", unavailableGo,
		`workload.KeyName(round % r.work.Keys)`, `workload.KeyName(0)`),
	lab("TestInterruptEndsTheWaitForRecovery", "An interrupted wait for recovery is no pass.", unavailableGo,
		`sum.undecided = "interrupted before the store had recovered"`, ``),
	lab("TestConvergence", "A claim to converge is checked.", convergeGo, `(asked || promised.converge)`, `asked`),
	lab("TestConvergence", "Only a promise to converge can fail a run.", convergeGo,
		`case violated && c.required:`, `case violated:`),
	lab("TestConvergence", "Only the last round of reads is final.", convergeGo,
		`final = !violated || isLast && c.required`, `final = true`),
	lab("TestConvergence", "The order of a set's elements does not matter.", convergeGo,
		`isList && c.unordered {`, `isList && false {`),
})
