- rule: "Recorder: the budget runs in real time."
  file: bubble.go
  old: 'if !inBubble() {'
  new: 'if true {'
  test: TestRecordInBubble

- rule: "Recorder: a replay checks the saved history."
  file: check.go
  old: 'case saved != nil:'
  new: 'case false:'
  test: TestRecordReadyMade

- rule: "Recorder: a fuzz target fails for a warning that a longer history would not remove."
  file: check.go
  old: ' && withWarnings == spec.Consistent'
  new: ' && (withWarnings == spec.Consistent || true)'
  test: TestAFuzzTargetMayBeShortButNotUnchecked

- rule: "Driver: if only one goroutine makes calls, the test says so, and does not blame the machine."
  file: conclude.go
  old: 'case !p.twoGoroutinesCalled:'
  new: 'case false:'
  test: TestOneGoroutineFailsOnAnyMachine

- rule: "Driver: a test on one processor does not pass."
  file: conclude.go
  old: 'case processors() == 1:'
  new: 'case false:'
  test: TestOneProcessorIsNoPass

- rule: "Driver: what one round has left unchecked keeps the test from passing."
  file: conclude.go
  old: 'r.ofAny.AddRemarks(w)'
  new: ''
  test: TestWarningsThatHoldForTheWholeTest

- rule: "Driver: a custom model's Apply gets a copy of the state, and so cannot change the initial one."
  file: custom_spec.go
  old: 'govalue.Clone(state)'
  new: 'state'
  test: TestErrorsDoNotChangeTheInitialStateOfAModel

- rule: A try may be refused during another call.
  file: encoding_client.go
  old: 'h.Ops[i].In.Spurious && overlapped &&'
  new: 'false && overlapped &&'
  test: TestRecordersOfEveryKind

- rule: "Driver: if a call hangs and the history so far has a violation, the violation is reported."
  file: hang.go
  old: 'r.Kind != spec.Violation'
  new: 'r.Kind == spec.Violation'
  test: TestHistoryIsCheckedBeforeAHang

- rule: "Driver: the result of Len is checked only when no other goroutine makes calls."
  file: length.go
  old: ' || op.client.id != 0'
  new: ''
  test: TestMoreMethodsPassAndFindBugs

- rule: "Recorder: an unmarked error may have taken effect."
  file: log.go
  old: 'return history.Info'
  new: 'return history.Fail'
  test: TestRecordErrors

- rule: "Recorder: a client continues as a new process."
  file: log.go
  old: 'delete(process, id)'
  new: ''
  test: TestRecordErrors

- rule: "Recorder: the counter orders events."
  file: log.go
  old: 'history.ByLine'
  new: 'history.ByTime'
  test: TestRecordInBubble

- rule: "Recorder: overlapping calls of a client are misuse."
  file: log.go
  old: 'case c.running:'
  new: 'case false:'
  test: TestRecordMisuse

- rule: "Recorder: inputs are copied."
  file: log.go
  old: 'in = govalue.CloneClipped(in)'
  new: ''
  test: TestRecordSlicesAndMaps

- rule: "Driver: the test fails if a method that is not optional has a signature that cannot be used."
  file: methods.go
  old: 'case m.Optional:'
  new: 'case true:'
  test: TestMapOfRefusesAMethodThatDoesNotFit

- rule: "Driver: a test without overlap does not pass."
  file: trial.go
  old: 'p.overlapped > before.overlapped'
  new: 'p.overlapped >= before.overlapped'
  test: TestStressWithoutOverlap

- rule: "Driver: the test fails if reads returned errors but never an empty result, since no miss was checked."
  file: unchecked.go
  old: 'case m.reads && m.empty == 0:'
  new: 'case false:'
  test: TestErrorsThatHideAKindOfResult

- rule: "Driver: if the object returns an empty slice where the model has nil, the zero result counts as checked."
  file: unchecked.go
  old: ' && !m.checkedZero'
  new: ''
  test: TestOccasionalErrorsDoNotHideAnEmptySlice

- rule: "Driver: every field of a value is checked."
  file: values.go
  old: 'return !holdsNumber(part, int(n))'
  new: 'return !holdsNumber(part, int(n)) && false'
  test: TestEveryPartGetsTheNumber

- rule: "Driver: a linearization is reused only if it obeys real time."
  file: verdict_cache.go
  old: 'if r[i].retSeq < lastCall {'
  new: 'if r[i].retSeq < -1 {'
  test: TestMemoAgreesWithChecks

- rule: "Driver: a verdict is reused only for the same overlaps."
  file: verdict_cache.go
  old: 'uint64(returned), calledBefore(ops, op.retSeq)}'
  new: 'uint64(returned) & 0, 0}'
  test: TestMemoAgreesWithChecks

- rule: "Recorder: a value that was modified after its call gives no verdict."
  file: check.go
  old: 'op.currentFingerprint() != op.fingerprint'
  new: 'false'
  test: TestRecordMisuse

- rule: "Stress: a result that was modified after its call gives no verdict."
  file: trial.go
  old: 'if op.out.isModified() {'
  new: 'if false {'
  test: TestStressRefusesAModifiedResult
