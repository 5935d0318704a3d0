package main

const (
	sessionGo      = "harness/internal/clients/session.go"
	finalReadsGo   = "harness/internal/checks/final_reads.go"
	clusterGo      = "harness/internal/cluster/cluster.go"
	nemesisGo      = "harness/internal/nemesis/nemesis.go"
	nemesisPackage = "harness/internal/nemesis"
	harnessGo      = "harness/run.go"
	evidenceGo     = "harness/internal/nemesis/evidence.go"
	processGo      = "harness/internal/process/process_linux.go"
	vainGo         = "harness/internal/faultsupport/vain.go"
)

// The rules of the laboratory: what a client may say, what counts
// as a fault, and what is let go of. Equivalent, so not here: that the network
// heals as a whole before the last reads, which finds every link healed by its
// own step.
var _ = add([]mutation{
	by("harness/internal/clients", "TestOutcomesAreRecorded", "A process retires after an answer that it did not get.", sessionGo,
		`if r.Outcome == history.Info {`, `if false {`),
	by("harness/internal/clients", "TestOutcomesAreRecorded", "An unknown outcome is not recorded as a refusal.", sessionGo,
		`Time: l.Clock.Now(), Outcome: r.Outcome,`, `Time: l.Clock.Now(), Outcome: min(r.Outcome, history.Fail),`),
	by("harness/internal/clients", "TestOutcomesAreRecorded", "What is counted as answered was answered.", sessionGo,
		`l.counts[r.Outcome].Add(1)`, `l.counts[0].Add(1)`),
	by("harness/internal/clients", "TestNoOperationWithoutConnection", "An operation that was never sent is in no history.", sessionGo,
		`s.publish(Attempt{Op: op, Result: r, Called: began})`,
		`s.Lines.Call(history.Called{ID: l.ids.Add(1) - 1, F: op.F, Key: op.Key, Time: began})`),
	by("harness/internal/clients", "TestNothingIsLost", "An id is used once.", sessionGo, `id := l.ids.Add(1) - 1`, `id := l.ids.Load()`),
	by("harness/internal/checks", "TestLastReadsReachEveryNode", "A last read that fails is tried again.", finalReadsGo,
		`left, u.Why = append(left[1:], left[0]), r.Error`, `left, u.Why = left[1:], r.Error`),
	by("harness/internal/checks", "TestLastReadsReachEveryNode", "A last read is tried until the node has had its time.", finalReadsGo,
		`			pause = min(2*pause, 4*lastReadPause)
			continue
`, `			if pause = min(2*pause, 4*lastReadPause); pause == 4*lastReadPause {
				break
			}
			continue
`),
	by("harness/internal/checks", "TestLastReadsReachEveryNode", "Every node has its last reads.", finalReadsGo,
		`nodes := c.Nodes
`, `nodes := c.Nodes[1:]
`),
	by("harness/internal/clients", "TestPacer", "A client that is late does not catch up with a burst.", "harness/internal/clients/pacer.go", `		p.next = late
`, ``),

	lab("TestConfigRefuses", "Fewer clients than nodes are refused.", "harness/config.go", `case c.Clients < c.nodesNeedingClients():`, `case false:`),
	lab("TestTopologyServesEveryNode", "Clients are on both sides of every cut.", harnessGo, `Node: t.Nodes[i%nodes]`, `Node: t.Nodes[0]`),
	lab("TestRecord", "The clock's granularity is in the header.", "harness/config.go", `ClockError: history.ClockError{All: granularity}, `, ``),
	lab("TestSavedScheduleIsReplayed", "A saved schedule is the one that runs.", "harness/schedule.go", `	return c.Schedule, c.abilities().Check(c.Schedule)
`, `	s, err := faultnet.Plan("halves", c.Seed, t, c.Duration)
	return &s, err
`),
	lab("TestSavedScheduleIsReplayed", "A schedule of another topology is refused.", "harness/schedule.go",
		`fmt.Sprint(c.Schedule.Topology) != fmt.Sprint(t)`, `false`),
	by(nemesisPackage, "TestEvidence", "A run in which no fault was seen to work is vacuous.", "harness/summary.go", `planned > 0 && verified == 0`, `false`),
	lab("TestDisarmedRunIsVacuous", "A campaign calls such a run vacuous.", "consistency/report/run.go", `r.Vacuous != "" && k == spec.Consistent`, `false`),
	lab("TestProgramThatDiesInARun", "A program that died is no quiet store.", harnessGo, `r.err = errors.Join(r.err, t.Err())`, `_ = t`),

	by(nemesisPackage, "TestFaultOnIdleLinkIsNotVerified", "A fault on links that nobody uses shows nothing.", evidenceGo,
		`e.Verified = e.Verified && busy`, `_ = busy`),
	by(nemesisPackage, "TestFaultOnIdleLinkIsNotVerified", "A probe is no use of a link by the store.", "harness/internal/cluster/links.go",
		`!n.LastForwarded.IsZero() && !own && `, `!n.LastForwarded.IsZero() && (!own || true) && `),
	by(nemesisPackage, "TestFaultThatLetsThroughIsNotVerified", "A probe that passes during a fault shows that there is none.", evidenceGo,
		`p.Before && p.During && p.After`, `p.Before && p.After`),
	by(nemesisPackage, "TestFaultThatStaysIsNotVerified", "A link must come back after a fault.", evidenceGo,
		`p.Before && p.During && p.After`, `p.Before && p.During`),
	by(nemesisPackage, "TestEvidence", "A link must have worked before a fault.", evidenceGo,
		`p.Before && p.During && p.After`, `p.During && p.After`),
	by(nemesisPackage, "TestEvidence", "A fault that could not be taken back is not verified.", evidenceGo, `e.Applied && (e.Error == "" || e.crashed)`, `e.Applied`),
	by(nemesisPackage, "TestEveryLinkIsProbedBefore", "Every link passes a probe before the load begins.", "harness/internal/cluster/proxies.go",
		`errs[i] = fmt.Errorf("ping failed on healthy link %s: %w", l, errs[i])`, `errs[i] = nil`),
	by(nemesisPackage, "TestFaultThatHitsNothingIsAnError", "A fault that hits nothing is an error.", nemesisGo, `if len(places) == 0 {`, `if len(places) < 0 {`),

	by(nemesisPackage, "TestFaultIsVerified", "Every fault is taken back.", nemesisGo,
		`err = errors.Join(err, n.undo(undo, in))`, `_ = undo`),
	by(nemesisPackage, "TestStepsEndWithTheRun", "It is taken back also when the run has ended.", nemesisGo, `	// Everything is taken back,`, `	if ctx.Err() != nil {
		return nil
	}
	// Everything is taken back,`),
	by(nemesisPackage, "TestUndoGoesOnAfterAnError", "A link that does not heal keeps no other from healing.", nemesisGo, `		there, back := n.rule(`, `		if err != nil {
			return err
		}
		there, back := n.rule(`),
	by(nemesisPackage, "TestUndoGoesOnAfterAnError", "A node that does not start keeps no other from starting.", nemesisGo,
		`wg.Go(func() { errs[i] = do(id) })`, `if errs[i] = do(id); errs[i] != nil {
			break
		}`),
	by(nemesisPackage, "TestNodesAreHitTogether", "A step hits all its nodes at one instant.", nemesisGo,
		`wg.Go(func() { errs[i] = do(id) })`, `errs[i] = do(id)`),
	by(nemesisPackage, "TestKilledNodeRefusesDials", "A dead node refuses dials.", clusterGo, `	c.location.setRunning(id, false)
`, ``),
	by(nemesisPackage, "TestKilledNodeRefusesDials", "A node that was started again takes them.", clusterGo, `c.location.setRunning(id, true)`, `_ = id`),
	lab("TestVain", "Faults of the leader are refused where none leads.", vainGo, `a.Leaderless && OnlyLeader(s) && !a.StandIns`, `false`),
	lab("TestNoSeedNeedsALeaderByChance", "No seed is refused for aiming at the leader by chance.", vainGo,
		`!a.Leaderless || a.StandIns`, `true || a.StandIns`),
	lab("TestVain", "Cuts are refused where nodes do not speak to each other.", vainGo, `a.Apart && onlyPeers(s)`, `false`),
	lab("TestVain", "Faults some of which may work are not refused.", vainGo, `len(s.Steps) > 0 && !slices.ContainsFunc(s.Steps, func(step faultnet.Step) bool { return !step.NeedsLeader() })`,
		`len(s.Steps) > 0 && slices.ContainsFunc(s.Steps, faultnet.Step.NeedsLeader)`),
	lab("TestVainFromOutside", "A run without a leader to hit does not begin.", "harness/support.go", `leader == "" && faultsupport.OnlyLeader(s) {`, `leader == "" && err != nil {`),
	by(nemesisPackage, "TestOverlappingSteps", "The end of one fault is not the end of another.", nemesisGo,
		`s := n.active[i]; (s.Way == w || s.Way == faultnet.Both) && `, `s := n.active[i]; i == len(n.active)-1 && (s.Way == w || s.Way == faultnet.Both) && `),
	by(nemesisPackage, "TestOverlappingSteps", "A fault of one way leaves the other alone.", nemesisGo,
		`(s.Way == w || s.Way == faultnet.Both) && `, ``),
	by(nemesisPackage, "TestStepsOfANodeTakeTurns", "Two faults of one node take turns.", nemesisGo, `held[len(held)-1].Lock()`, `held[len(held)-1] = new(sync.Mutex); held[len(held)-1].Lock()`),
	by("harness/internal/process", "TestPauseIsComplete", "A node is paused when it has stopped, not when it was told to.", processGo, `p.signal(syscall.SIGSTOP); err != nil || p.Stopped()`, `syscall.Kill(-p.id, syscall.SIGSTOP); true`),
	lab("TestPanicLeavesNoProcess", "A node dies with the harness.", "harness/internal/process/supervisor_linux.go", `quit <- syscall.SIGHUP`, ``),
	lab("TestOnlineStopsWithNodesFrozen", "The nodes are frozen where a run with --online stops.", "harness/endless.go", `if err := cl.Freeze(); err != nil {`, `if err := error(nil); err != nil {`),

	by("harness/internal/sweep", "TestServedCountsTheMajoritySide", "A majority is asked for answers only where it can be one.", "harness/internal/sweep/served.go",
		`|| overlapped(evidence, i) {`, `|| i < 0 {`),
	by("harness/internal/sweep", "TestServedCountsTheMajoritySide", "A majority has the time to find a leader.", "harness/internal/sweep/served.go",
		`e.To-e.From < int64(settleWithin)`, `false`),

	lab("TestCampaignGoesOn", "What has a result is not run again.", "harness/campaign.go", `			results[i] = &r
			continue
`, `			results[i] = &r
`),
	lab("TestCampaignGoesOn", "A line that was cut off does not spoil the next.",
		"harness/internal/sweep/results.go", `err == nil && whole < len(text)`, `false`),
	lab("TestCampaignKeepsWhatDidNotPass", "A run that did not pass keeps its folder.", "harness/campaign.go", `if !c.keeps(r) {`, `if true {`),
	by("harness/internal/adapterproc", "TestProgramThatGoesWrong", "No answer of a program is no refusal.", "harness/internal/adapterproc/client.go",
		`return workload.Result{Outcome: history.Info, Error: err.Error()}`, `return workload.Result{Outcome: history.Fail, Error: err.Error()}`),
	by("harness/internal/adapterproc", "TestProgramThatDoesNotRead", "A program that does not read holds nobody up.", "harness/internal/adapterproc/process.go",
		`in.SetWriteDeadline(until)`, `in.SetWriteDeadline(until.Add(7 * time.Second))`),
})

// lab is a rule of the laboratory.
var lab = testsOf("harness")
