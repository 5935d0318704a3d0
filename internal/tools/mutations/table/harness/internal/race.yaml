- rule: A call that failed in a new way may have had no effect.
  file: judge.go
  old: 'j.orders = append(j.orders, []Call{r.Calls[1-client]})'
  new: ''
  test: TestPlantedRacesAreFoundAndNoCorrectPairIsBlamed

- rule: Two calls race if they succeed as they do in no serial order.
  file: judge.go
  old: 'return wrongOutcomes'
  new: 'return otherReplies'
  test: TestPlantedRacesAreFoundAndNoCorrectPairIsBlamed

- rule: A field that a second read lacks is no race.
  file: judge.go
  old: ' && !slices.ContainsFunc(j.laterStates, fits)'
  new: ''
  test: TestPlantedRacesAreFoundAndNoCorrectPairIsBlamed

- rule: A race must show again in further rounds.
  file: schedule.go
  old: 's.judgments[s.firstSuspicion:]'
  new: 's.judgments'
  test: TestVerdictsBetweenPassAndViolation

- rule: A pair whose calls never overlapped does not pass.
  file: obstacles.go
  old: '!slices.ContainsFunc(concurrent, (*round).overlapped)'
  new: 'false'
  test: TestVerdictsBetweenPassAndViolation

- rule: The data of a round is removed after an interrupt.
  file: cleanup.go
  old: 'uninterrupted := context.WithoutCancel(ctx)'
  new: 'uninterrupted := ctx'
  test: TestAnInterruptKeepsTheRacesAndRemovesTheData
  package: harness/httpadapter

- rule: A refused call must have had no effect.
  file: judge.go
  old: ' && !reply.IsRefusal: '
  new: ': '
  test: TestARefusedCallMustHaveHadNoEffect

- rule: Serial rounds are added until chance is ruled out.
  file: chance.go
  old: 'chanceOfViolation = 0.002'
  new: 'chanceOfViolation = 0.9'
  test: TestARareRandomFlagIsSeldomTakenForARace

- rule: It counts which masked values are equal.
  file: repeats.go
  old: 'if !reply.IsText && reply.noise.hasMasked() {'
  new: 'if false {'
  test: TestRacesThatNoiseOrAnErrorMightHide
  package: harness/httpadapter

- rule: A cleanup is judged by the reads after it.
  file: cleanup.go
  old: 'if after.succeeded() && '
  new: 'if false && '
  test: TestDataThatStaysIsReported
  package: harness/httpadapter

- rule: A refused cleanup is excused only if a write has removed something.
  file: cleanup.go
  old: 'if removal.Refusal != "" && '
  new: 'if false && '
  test: TestARefusedCleanupIsReported
  package: harness/httpadapter

- rule: A pause at which the other call waited outside the databases is tried again.
  file: pauses.go
  old: 'min(times*mostIdleWaitsAtPause-idleWaits, roundsPerStep)'
  new: '0'
  test: TestAMutexOfOneProcessDoesNotHideARace

- rule: A statement conflicts if it names what the other call changes.
  file: traces.go
  old: 'return isChanged[name]'
  new: 'return false && isChanged[name]'
  test: TestPausesFindEveryRaceThatOnePauseCanShow

- rule: A write that the proxy does not see gets a warning.
  file: window.go
  old: 'case !slices.ContainsFunc(rp.traces[write], statement.isOwn):'
  new: 'case false:'
  test: TestAProxyThatTestsNothingGivesAWarning

- rule: Rounds that disturb each other in a batch are not taken for noise.
  file: crowding.go
  old: 'if affected >= fewestAffected && '
  new: 'if false && '
  test: TestLimitsOfAServiceCauseNoAlarm
  package: harness/httpadapter

- rule: A change that is committed more often than in any serial round is a race.
  file: judge.go
  old: 'j.finding = repeatedChange'
  new: 'j.finding = nothing'
  test: TestAChangeThatIsCommittedTwiceIsARace

- rule: The other call may come before a call's job.
  file: judge.go
  old: 'j.finding = lateJob'
  new: 'j.finding = nothing'
  test: TestTheOtherCallMayComeBeforeAJob

- rule: A write that changes an ignored field is no pass.
  file: effects.go
  old: 'if hasLost && hasGained {'
  new: 'if false {'
  test: TestEachRemarkOfARaceAppears
  package: harness/httpadapter
