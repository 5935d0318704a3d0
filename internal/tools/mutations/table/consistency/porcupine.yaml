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

- rule: "Drop-in: states share no spare capacity."
  file: states.go
  old: 's.value = govalue.Clip'
  new: '_ = govalue.Clip'
  test: TestAppendingModel
