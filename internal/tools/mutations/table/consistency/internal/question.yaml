# These mutants change no verdict, and so have no row:
# - Asking only whether the last operation of a session lies in real time, and not the last one of another key. If the
#   first edge to a key lies in real time, so do the later ones.

- rule: "Gate: an undecided analysis is no pass."
  file: analyses.go
  old: 'case answer.Kind == spec.Unknown && !isUndecided:'
  new: 'case false:'
  test: TestWrongOrderIsNoPass
  package: consistency

- rule: "Cells: The order that a solver finds is replayed on the model."
  file: clauses.go
  old: 'witness.Legal(b, v, m, ops)'
  new: 'witness.Legal(b, v, m, nil)'
  test: TestCellsOfOwnModel
  package: engine/solver/txn
  args: [-cells.model=]

- rule: An order that a path finds without hints must keep the hints.
  file: clauses.go
  old: 'return !source.Hint'
  new: 'return true'
  test: TestWrongOrderIsNoPass
  package: consistency

- rule: Keys that are interleaved by time must obey hard order.
  file: clauses.go
  old: 'return source.Hint'
  new: 'return true'
  test: TestManyKeysBeforeMerge
  package: consistency

- rule: "Gate: the rules of a model hold."
  file: clauses.go
  old: 'return q.BrokenRule()'
  new: 'return nil'
  test: TestWrongOrderIsNoPass
  package: consistency

- rule: A witness is replayed on the model.
  file: clauses.go
  old: 'witness.Legal(b, v, m, ops)'
  new: 'witness.Legal(b, v, m, nil)'
  test: TestWitnessOfANewStrategyIsChecked
  package: consistency/internal/strategy

- rule: The hinted order must keep the bound on versions.
  file: clauses.go
  old: 'return level.CheckMissedWrites(s.Rules(), ops)'
  new: 'return nil'
  test: TestWrongOrderIsNoPass
  package: consistency

- rule: "Isolation: A commit order is confirmed."
  file: commits.go
  old: 'return p.Confirm(commits)'
  new: 'return nil'
  test: TestWrongEvidenceIsNoPass
  package: consistency

- rule: The pending writes of a gap may fill it, but not exceed it.
  file: gaps.go
  old: 'int64(cursor.filled) > m.room('
  new: 'int64(cursor.filled)-1 > m.room('
  test: TestCheckEqualsTryingEveryOrder
  package: engine/solver/walk

- rule: A write that may be idle occupies its position if it changes the state.
  file: gaps.go
  old: "\t\troom--\n"
  new: ''
  test: TestCheckEqualsTryingEveryOrder
  package: engine/solver/walk

- rule: One key alone may only convict at a level that is not local.
  file: gate.go
  old: 'q.onlyConvicts(v)'
  new: ''
  test: TestOneKeyMayOnlyConvict
  package: consistency

- rule: A statement that was not applied gives a pass a warning.
  file: gate.go
  old: ', g.unappliedStatements())'
  new: ')'
  test: TestAVerdictListsTheStatements
  package: internal/pipeline

- rule: A pass that leaves refusals unchecked has a warning.
  file: gate.go
  old: 'if len(g.unchecked) > 0 {'
  new: 'if false {'
  test: TestRefusalsAtLevelsWithoutASingleOrder
  package: consistency

- rule: A hinted read must see one of the last k versions.
  file: hinted_reads.go
  old: 'int(read.writes)+1 >= m.Versions &&'
  new: 'int(read.writes)+1 > m.Versions &&'
  test: TestBothFormsOfAWindowAgree
  package: consistency

- rule: A hinted read need not follow what precedes it in real time.
  file: hinted_reads.go
  old: 'weaker.In[x] = order.InNever'
  new: '_ = x'
  test: TestHintChoosesTheVersionThatAReadSaw
  package: internal/pipeline

- rule: A bound in time refuses lines whose times run backwards.
  file: no_times.go
  old: 'case s.View.Order == history.ByLine:'
  new: 'case false:'
  test: TestTimesRunForwards
  package: consistency

- rule: A bound in time refuses a history without times.
  file: no_times.go
  old: 'case s.View.Untimed:'
  new: 'case false:'
  test: TestBoundInTimeNeedsTimes
  package: consistency

- rule: A version that restarts is excused only after a delete.
  file: numbering.go
  old: 'case !isAbsent && m.mayStartAgain(key, op):'
  new: 'case !isAbsent:'
  test: TestOnlyADeleteInBetweenExplainsARestart
  package: internal/pipeline

- rule: A new start has the lowest number.
  file: numbering.go
  old: '(m.CannotStart == nil || !m.CannotStart[op])'
  new: 'true'
  test: TestWholeHistoryMustFitTheDesignOfDeletes
  package: internal/pipeline

- rule: A delete lets the versions of its key start again.
  file: numbering.go
  old: 'case outcome.removes && m.Restarts:'
  new: 'case outcome.removes && !m.Restarts:'
  test: TestOnlyADeleteInBetweenExplainsARestart
  package: internal/pipeline

- rule: A write that changes something may not share a number.
  file: numbering.go
  old: '(!outcome.changes || f.CountsAsIdle != nil && f.CountsAsIdle(op))'
  new: 'true'
  test: TestCustomModelIsExcusedOnlyForWritesThatChangeNothing
  package: internal/pipeline

- rule: A read of an idle write's number shows that such writes are seen.
  file: numbering.go
  old: 'case isRead && key.unseen >= 0 &&'
  new: 'case false && key.unseen >= 0 &&'
  test: TestOnlyAStoreThatNeverShowsRepeatsExplainsAnOldVersion
  package: internal/pipeline

- rule: "Vacuous: writes whose hints were compared are a test."
  file: oracle_use.go
  old: 'seenKeys[key] = true'
  new: 'seenKeys[key] = false'
  test: TestVacuousOracles
  package: consistency

- rule: With exact positions, no read sees a later write of its own process.
  file: positions.go
  old: 'l.Guarantees != nil && !l.Guarantees.WritesFollowReads'
  new: 'false'
  test: TestAgainstReference
  package: internal/pipeline/positions

- rule: A session may go back in the log if its key did not change.
  file: positions_compare.go
  old: 'c.ahead[v.Ops[back.earlier]] = v.Ops[back.read]'
  new: ''
  test: TestCases
  package: internal/pipeline/positions

- rule: A session may not go back across a write that changed its key.
  file: positions_compare.go
  old: 'c.join(rest[0], back.read)'
  new: '_ = rest'
  test: TestCases
  package: internal/pipeline/positions

- rule: The reads of one position see the same state.
  file: positions_compare.go
  old: 'c.join(op, leader)'
  new: '_ = leader'
  test: TestCases
  package: internal/pipeline/positions

- rule: A level without a name or an order is refused.
  file: question.go
  old: 'l.Name == "" || l.Order == nil && l.Views == nil && l.All == nil && !l.IsEventual()'
  new: 'false'
  test: TestNoLevelIsNoPass
  package: consistency

- rule: Sessions that go beyond real time forbid splitting by key.
  file: split.go
  old: '!s.PerKey && !q.sessionInRealTime(s)'
  new: '!s.PerKey && false'
  test: TestReasons
  package: internal/tools/manual

- rule: "Gate: a condition is tested."
  file: trial.go
  old: 'if !all.Admit(op) {'
  new: 'if !all.Admit(op) && false {'
  test: TestWrongOrderIsNoPass
  package: consistency

- rule: "Gate: only a strategy that vouches needs no evidence."
  file: trial.go
  old: ' && t.decider != ""'
  new: ''
  test: TestWrongOrderIsNoPass
  package: consistency

- rule: "Vacuous: writes alone test nothing."
  file: vacuous.go
  old: '!g.tested(keep)'
  new: '!g.tested(keep) && false'
  test: TestVacuousAtEveryLevel
  package: consistency

- rule: "Vacuous: an oracle without hints tests nothing."
  file: vacuous.go
  old: 'unusedOracle = notice'
  new: 'unusedOracle = ""'
  test: TestVacuousOracles
  package: consistency

- rule: "Vacuous: a real-time level needs times."
  file: vacuous.go
  old: '} else if noTimes {'
  new: '} else if noTimes && false {'
  test: TestRealTimeLevelsNeedTimes
  package: consistency

- rule: An unchecked refusal tests nothing.
  file: vacuous.go
  old: '!unchecked &&'
  new: '(!unchecked || true) &&'
  test: TestRefusalsAtLevelsWithoutASingleOrder
  package: consistency

- rule: "Sessions: the order of the writes obeys the hints."
  file: views.go
  old: 'Hints: q.Rules.Hard, '
  new: ''
  test: TestSessionsEqualReference
  package: consistency

- rule: The sources of reads are confirmed.
  file: views.go
  old: 'return q.ViewsProblem(b).Confirm(e.saw)'
  new: 'return nil'
  test: TestWrongEvidenceIsNoPass
  package: consistency

- rule: Only an order that keeps every session accounts for refusals.
  file: views.go
  old: 'serial == nil || q.Ordered == nil'
  new: 'true'
  test: TestASettingDoesNotHideAWrongRefusal
  package: internal/pipeline/positions

- rule: An order that stands for a level without a single order keeps every session.
  file: clauses.go
  old: 'if e.isSequential {'
  new: 'if false {'
  test: TestWrongEvidenceIsNoPass
  package: consistency

- rule: An order that stands for a level without a single order is legal.
  file: views.go
  old: 'if e.isSequential {'
  new: 'if false {'
  test: TestOnlyASequentialOrderShowsAWeakerLevel
  package: consistency

- rule: A bound on staleness holds only if its order meets the conditions too.
  file: subhistory.go
  old: 'return q.mustFollow(c) || '
  new: 'return '
  test: TestScripts/smallest-bound-gaps
  package: cmd

- rule: The hint of a pending write limits its free positions across keys.
  file: shared_numbers.go
  old: 'limit = min(limit, most)'
  new: 'if log.Need(op) != order.NeedsAny { limit = min(limit, most) }'
  test: TestScripts/gaps-pending-hint
  package: cmd

- rule: A causal pass leaves the gaps unchecked if a read saw a pending write.
  file: clauses.go
  old: 'return isPending(edge.Write)'
  new: 'return false'
  test: TestScripts/causal-gaps-unchecked
  package: cmd

- rule: A read that shares a state misses writes at its own place, and not at that of its leader.
  file: positions_monitor.go
  old: 'model := q.modelForPositions(ctx, r.View)'
  new: 'model, _ := q.Machine(ctx, r.View)'
  test: TestAReadMissesWritesAtItsOwnPlace
  package: internal/pipeline

- rule: The session guarantees do not take a service with keys on demand for one key.
  file: positions.go
  old: 'return !v.OnDemand &&'
  new: 'return'
  test: TestKeysOnDemandMeanSeparateKeys
  package: consistency

- rule: A promise lets a client go back in the log if its key is the same there.
  file: positions.go
  old: 'placed.releasePromises(r)'
  new: ''
  test: TestPromisesFollowThePositionsOfEachKey
  package: consistency

- rule: Under a custom validity, hints put nothing after a stale read.
  file: old_states.go
  old: 'weaker.Out[x] = order.OutNever'
  new: '_ = x'
  test: TestValidityUsesHintsAsBoundedStalenessDoes
  package: consistency

- rule: A key cannot change and change back between two reads at one position.
  file: positions_spans.go
  old: 'hasSpans[key] || !v.Info[op]'
  new: 'false'
  test: TestNoChangeWithinOnePosition
  package: internal/pipeline/positions

- rule: A read that shows a part of the state cannot pass its own pending write to join the reads of its position.
  file: positions_spans.go
  old: 'if slices.ContainsFunc(ops, isPendingWrite)'
  new: 'if false && slices.ContainsFunc(ops, isPendingWrite)'
  test: TestPartialReadBeforeItsOwnPendingWrite
  package: internal/pipeline/positions

- rule: A key may change again after the last read of a position.
  file: positions_spans.go
  old: 'open[at].remaining == 0'
  new: 'false'
  test: TestReadsWithoutPositionsAgainstReference
  package: internal/pipeline/positions

- rule: From an unknown start, the reads of one position must fit one state together.
  file: positions_learning.go
  old: 'case seen != next:'
  new: 'case seen < 0:'
  test: TestReadsInOneOfSeveralLogsMustFitOneStateTogether
  package: internal/pipeline/positions

- rule: A read that a validity does not hand on to the model keeps no span open.
  file: positions_monitor.go
  old: 'if !mayExcuse {'
  new: 'if true {'
  test: TestSpansUnderValidityThatExcusesReads
  package: internal/pipeline/positions

- rule: A change of the key may not stand where a client goes back across logs.
  file: positions_stretch_monitor.go
  old: 'isBack && changes'
  new: 'isBack && changes && false'
  test: TestTwoOraclesAgainstReference
  package: internal/pipeline/positions

- rule: A client may go back across logs if its key stays the same.
  file: positions_stretches.go
  old: 'if isMixed(piece) &&'
  new: 'if false &&'
  test: TestTwoOraclesAgainstReference
  package: internal/pipeline/positions

- rule: A read that a validity excuses fits the state of its position.
  file: positions_validity.go
  old: 'if !q.Level.HasOwnValidity ||'
  new: 'if true ||'
  test: TestSpansUnderValidityThatExcusesReads
  package: internal/pipeline/positions

- rule: The reads of one position must agree, even if the first of them is excused.
  file: positions_compare.go
  old: 'if c.mayExcuse || v.In'
  new: 'if v.In'
  test: TestFollowersOfAnExcusedReadMustAgree
  package: internal/pipeline/positions

- rule: A bound is checked for all keys together if several oracles order different keys.
  file: split.go
  old: 'ordersAllKeys) > 1'
  new: 'ordersAllKeys) > 2'
  test: TestScripts/keys-checked-together
  package: cmd

- rule: The gaps of another oracle's log do not keep a pending write from coming between two reads at one position.
  file: positions_compare.go
  old: ' || isKnown && other != free {'
  new: ' || isKnown && other != free && false {'
  test: TestAWriteWithinOnePositionIsAViolation
  package: internal/pipeline/positions

- rule: A pending write that changes no value still breaks a span.
  file: positions_spans.go
  old: 'return m.view.Idle == nil || !m.view.Idle[op]'
  new: 'return !mayLeaveUnchanged(m.Machine, state, op, next)'
  test: TestNoPendingWriteHidesTheOwnFuture
  package: internal/pipeline/positions

- rule: A write that the store may not number ends no position.
  file: positions_together.go
  old: '; !isNumbered {'
  new: '; !isNumbered && false {'
  test: TestAnUnnumberedWriteMayComeBeforeAnAttempt
  package: internal/pipeline/positions

- rule: It is a violation if an attempt to write saw a pending write that a read at its position lacks.
  file: positions_unplaced.go
  old: '(comparesReads || !isRead[op]) {'
  new: 'comparesReads && isRead[op] {'
  test: TestNoProofHidesAPendingWriteBeforeAnAttempt
  package: internal/pipeline/positions

- rule: A pass has a reservation if a later write hides that a read saw its own future.
  file: positions_own_future.go
  old: 'if !isSame {'
  new: 'if false && !isSame {'
  test: TestAnotherWriteDoesNotHideTheOwnFutureInASet
  package: internal/pipeline/positions

- rule: Keys that are tested at once pass only if their one order meets the clauses.
  file: subhistory.go
  old: 'if t.run(b, all, func(*clause) bool { return true }) != nil {'
  new: 'if false {'
  test: TestKeysPassAtOnceOnlyByAnOrderThatHolds
  package: consistency/internal/strategy

- rule: A key whose witness is not the one that was tested with the other keys is tested again.
  file: trial.go
  old: '&& slices.Equal(share, offered) {'
  new: '{'
  test: TestKeysPassAtOnceOnlyByAnOrderThatHolds
  package: consistency/internal/strategy

- rule: A node without any hints is no pass.
  file: lost_hints.go
  old: 'return u.aboutBareNodes(hinted, unhinted)'
  new: 'return nil'
  test: TestAPartWithoutHintsIsNoPass
  package: internal/pipeline
