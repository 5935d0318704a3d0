- rule: The first try cannot pass what the limit forbids.
  file: check.go
  old: 'if m.limits(*p) {'
  new: 'if false {'
  test: TestLimitAgainstItsDefinition

- rule: "Drop-in: after a panic, Porcupine's search has the last word."
  file: check.go
  old: 'return p.decideInCallOrder(b, m, err)'
  new: 'return err'
  test: TestPanicThatPorcupineNeverMeets

- rule: "Drop-in: a check that has not applied Order does not pass."
  file: check.go
  old: 'm.confirmPass(parts)'
  new: ''
  test: TestOrderThatOrdersNothingIsNoPass

- rule: A guessed timeout does not expire.
  file: expiry.go
  old: 'op.Error = history.StillInFlight'
  new: 'op.Error = ""'
  test: TestLimitAgainstItsDefinition

- rule: "Drop-in: intervals are closed."
  file: history.go
  old: 'a.isReturn-b.isReturn, a.op-b.op'
  new: 'a.op-b.op, a.isReturn-b.isReturn'
  test: TestOnlyTimeOrders

- rule: A timeout that Order orders is not pending.
  file: order.go
  old: ' && !compared.Orders(op)'
  new: ''
  test: TestOrderAgainstEveryOrder

- rule: "Drop-in: an id is used once."
  file: partitions.go
  old: 'case e.Kind == CallEvent && called:'
  new: 'case false:'
  test: TestMalformedHistoriesPanic

- rule: "Drop-in: an operation that was taken for pending must be legal too."
  file: pending.go
  old: 'falseIfPanics(func() bool { return step(x) })'
  new: 'x >= 0'
  test: TestLateReturnsMustBeLegal

- rule: "Drop-in: the members of a set share no spare capacity."
  file: nondeterministic.go
  old: 'if govalue.HasSpareCapacity(s) {'
  new: 'if false {'
  test: TestTwoAppendsInOneStepGiveTwoStates

- rule: "Drop-in: a violation among states that share memory is confirmed with watched steps."
  file: protection.go
  old: 'case !t.hasRetreated:'
  new: 'case !t.hasRetreated, p.result.Kind == spec.Violation:'
  test: TestAppendingModel

- rule: "Drop-in: the steps of a set whose members have pointers are watched."
  file: protection.go
  old: 'case t.hasBranched && t.parts&govalue.Pointers != 0:'
  new: 'case false:'
  test: TestMembersOfASetDoNotDamageEachOther

- rule: "Drop-in: a pass among states that share memory is replayed."
  file: protection.go
  old: 'return p.replay(ctx, m, p.result.Witness) == len(p.ops)'
  new: 'return true'
  test: TestDamagedStateGivesNoPass

- rule: "Drop-in: a long search among maps is tested for writes to them."
  file: protection.go
  old: 'p.replay(ctx, watched, p.longest) == len(p.longest) && '
  new: ''
  test: TestWriteToAMapInALongSearch

- rule: "Drop-in: a search in which a step has modified its state is repeated with copies."
  file: protection.go
  old: 'if watched.protection.watcher.IsIntact() {'
  new: 'if true {'
  test: TestDamagedStateGivesNoPass

- rule: "Drop-in: no search starts from an initial state that a step has modified."
  file: protection.go
  old: 'govalue.Fingerprint(w.untouched) == w.fingerprint'
  new: 'true'
  test: TestModificationsThatCopiesCannotMend

- rule: "Drop-in: copies count only if the model treats them like the originals."
  file: protection.go
  old: 'case !p.copiesAgree(b.Context(), m, copying):'
  new: 'case false:'
  test: TestModificationsThatCopiesCannotMend

- rule: "Drop-in: Equal and Hash merge only states that the same operations have led to."
  file: states.go
  old: 'bytes.Equal(t.key, t.otherKey) && equalStates(s, t.states[n], equal)'
  new: 'bytes.Equal(t.key, t.otherKey) || true'
  test: TestOnlyEqualContentMergesStatesOfDifferentOperations
