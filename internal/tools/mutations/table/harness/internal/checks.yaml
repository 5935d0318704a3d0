- rule: An old result of a node that no longer answers proves nothing.
  file: converge.go
  old: 'violated = violated && complete'
  new: ''
  test: TestFailedReadIsNoDivergence

- rule: A claim to converge is checked.
  file: converge.go
  old: '(asked || promised.Converge)'
  new: 'asked'
  test: TestConvergence

- rule: Only a promise to converge can fail a run.
  file: converge.go
  old: 'case violated && c.required:'
  new: 'case violated:'
  test: TestConvergence

- rule: Only the last round of reads is final.
  file: converge.go
  old: 'final = !violated && !mustWait || isLast && c.required'
  new: 'final = true'
  test: TestConvergence

- rule: The order of a set's elements does not matter.
  file: converge.go
  old: 'isList && c.unordered {'
  new: 'isList && false {'
  test: TestConvergence

- rule: A last read that fails is tried again.
  file: final_reads.go
  old: 'left, u.Why = append(left[1:], left[0]), r.Error'
  new: 'left, u.Why = left[1:], r.Error'
  test: TestLastReadsReachEveryNode

- rule: A last read is tried until the node has had its time.
  file: final_reads.go
  old: "\t\t\tpause = min(2*pause, 4*lastReadPause)\n\t\t\tcontinue\n"
  new: "\t\t\tif pause = min(2*pause, 4*lastReadPause); pause == 4*lastReadPause {\n\t\t\t\tbreak\n\t\t\t}\n\t\t\tcontinue\n"
  test: TestLastReadsReachEveryNode

- rule: Every node has its last reads.
  file: final_reads.go
  old: "nodes := c.Nodes\n"
  new: "nodes := c.Nodes[1:]\n"
  test: TestLastReadsReachEveryNode

- rule: A durable store with an unreadable key does not pass.
  file: final_reads.go
  old: 'if c.mustReturnEveryKey(u.Node) {'
  new: 'if false {'
  test: TestUnreadableKeyIsNoPass

- rule: An unreadable key gets the whole time to recover.
  file: final_reads.go
  old: 'c.Clock.Now() < c.recovering.deadline'
  new: 'false'
  test: TestUnreadableKeyIsNoPass

- rule: "Run: a queue is read until it is empty."
  file: final_reads.go
  old: 'p == workload.Finished'
  new: 'true'
  test: TestFinalReadsEmptyAQueue

- rule: A write that shows late is not lost.
  file: lost.go
  old: 'if c.readsAreFresh() ||'
  new: 'if !c.readsAreFresh() ||'
  test: TestToyLostWrites
  package: cmd

- rule: Lost writes fail a run unless the claim or the user allows them.
  file: lost.go
  old: 'lost.Fails = true'
  new: 'lost.Fails = c.Promises.Durable'
  test: TestToyLostWrites
  package: cmd

- rule: Durability covers only the damage that a store claims to survive.
  file: lost.go
  old: '!slices.Contains(survives, e.Kind)'
  new: 'slices.Contains(survives, e.Kind)'
  test: TestLedgerExcusesDamage

- rule: A node that fell silent may have the missing writes.
  file: lost.go
  old: 'failures[i] >= minRounds'
  new: 'failures[i] < 0'
  test: TestSilentNodeMayHaveTheMissingWrites

- rule: A node that is down behind a proxy was not read.
  file: lost.go
  old: '!slices.Contains(c.Nodes, id) && c.Cluster.IsDown(id)'
  new: 'false'
  test: TestNodeThatIsDownBehindAProxyMayHaveALostWrite

- rule: The test of recovery spares a register that looks lost.
  file: lost_probe.go
  old: 'if !allShow && ('
  new: 'if false && !allShow && ('
  test: TestRecoveryWriteSparesALostRegister

- rule: A durable run that overwrote a missing value cannot pass.
  file: lost_probe.go
  old: 'ExcusedIf(g.mayLoseWrites())'
  new: 'Excused()'
  test: TestRecoveryWriteOverTheOnlyRegister

- rule: A transaction that tests recovery writes fresh keys.
  file: lost_probe.go
  old: 'if r.Work.RetireKeys() {'
  new: 'if false {'
  test: TestRecoveryTransactionWritesFreshKeys

- rule: A node that served a read before the load must serve again.
  file: service.go
  old: 'served[i] = id'
  new: '_ = i'
  test: TestReadBeforeTheLoadObligesANode

- rule: A write from before the last fault shows no recovery.
  file: unavailable.go
  old: 'max(lastHealed(faults), r.began-int64(recentWrite))'
  new: '0'
  test: TestWhatMustRecover

- rule: Only what was served once must be served again.
  file: unavailable.go
  old: 'r.lastServed(d) == 0 || tried.never'
  new: 'tried.never'
  test: TestWhatMustRecover

- rule: The store is not blamed for writes that its adapter holds back.
  file: unavailable.go
  old: '!= dutyMissed || r.isDeclined(d)'
  new: '!= dutyMissed'
  test: TestDeclinedWritesAreNeitherAnOutageNorAPass

- rule: Writes that the adapter holds back show no recovery.
  file: unavailable.go
  old: '== dutyMissed && r.isDeclined(d)'
  new: '== dutyMissed && false'
  test: TestDeclinedWritesAreNeitherAnOutageNorAPass

- rule: An excused node need not serve.
  file: unavailable.go
  old: 'case c.Cluster.Excused(id) != "":'
  new: 'case false:'
  test: TestWhatMustRecover

- rule: A minority need not serve.
  file: unavailable.go
  old: 'len(nodes) <= len(group)/2'
  new: 'false'
  test: TestWhatMustRecover

- rule: A former primary need not serve.
  file: unavailable.go
  old: ' || r.services.sawStandby()'
  new: ''
  test: TestWhatMustRecover

- rule: One failure after the time limit is not enough.
  file: unavailable.go
  old: 'tried.failures >= minFailures &&'
  new: ''
  test: TestTimeAloneMakesNothingUnavailable

- rule: Failures within the time limit are not enough.
  file: unavailable.go
  old: ' && tried.failedCall >= r.deadline'
  new: ''
  test: TestRecoveryMayTakeItsTime

- rule: Timeouts grow during the wait for recovery.
  file: unavailable.go
  old: 's.Timeout = timeout'
  new: ''
  test: TestSlowStoreGetsLongerTimeouts

- rule: A key is read before the probing write.
  file: unavailable.go
  old: 'p.isReady = !p.work.MayOverwrite()'
  new: 'p.isReady = true'
  test: TestProbingWriteHidesNoLoss

- rule: A key on a lost node does not make the store unavailable.
  file: unavailable.go
  old: 'workload.KeyName(round % r.Work.Keys)'
  new: 'workload.KeyName(0)'
  test: TestProbingWriteTriesOtherKeys

- rule: An interrupted wait for recovery is no pass.
  file: unavailable.go
  old: 'found.Unknown = "interrupted before the store had recovered"'
  new: ''
  test: TestInterruptEndsTheWaitForRecovery

- rule: A store need not serve without its services.
  file: unavailable.go
  old: 'c.soundNodes(other.Nodes) == nil'
  new: 'other.Nodes == nil'
  test: TestRecoveryDependsOnEveryGroup

- rule: A proxy need not serve without its store.
  file: unavailable.go
  old: 'c.soundNodes(c.Topology.Nodes) == nil'
  new: 'false'
  test: TestRecoveryDependsOnEveryGroup

- rule: An allowed crash excuses no other node.
  file: unavailable.go
  old: ' && !c.Cluster.MayCrash(id)'
  new: ''
  test: TestRecoveryDependsOnEveryGroup

- rule: An answer that cannot be checked is no outage.
  file: service.go
  old: 'if r.Served {'
  new: 'if false {'
  test: TestAnAnswerThatCannotBeCheckedIsNoOutage
