- rule: A conditional write waits for the value that it needs.
  file: conditional.go
  old: 'w.from = now'
  new: 'w.from = min(now, k.view.Call[w.op])'
  test: TestAgreesWithReference

- rule: A conditional write whose value never comes is no source.
  file: conditional.go
  old: 'w.from = history.Never'
  new: '_ = history.Never'
  test: TestAgreesWithReference

- rule: Convergence allows for the clock error.
  file: converge.go
  old: 'k.view.Clock()'
  new: 'k.view.Clock().Exact()'
  test: TestAgreesWithReference

- rule: A read is settled from exactly t after the last write.
  file: converge.go
  old: '< int64(k.settling.After)'
  new: '<= int64(k.settling.After)'
  test: TestAgreesWithReference

- rule: Without t, only final reads are settled.
  file: converge.go
  old: 'k.settling.Timed && isLate(x)'
  new: 'isLate(x)'
  test: TestAgreesWithReference

- rule: A write that overlaps a settled read is open.
  file: converge.go
  old: 'return !k.precedes(news, read)'
  new: 'return false'
  test: TestAgreesWithReference

- rule: Negative adds lower the least count.
  file: counters.go
  old: 'least[i]+min(t.Uses[x].By, 0)'
  new: 'least[i]'
  test: TestAgreesWithReference

- rule: A settled count includes no add from its future.
  file: counters.go
  old: ' || k.precedesFrom(x, open[included])'
  new: ''
  test: TestAgreesWithReference

- rule: A count that is not settled is a sum of adds too.
  file: counters.go
  old: 'return x, isExact'
  new: 'return -1, isExact'
  test: TestAgreesWithReference

- rule: An early count includes no add from its future.
  file: counters.go
  old: ' || k.precedesFrom(x, adds[included])'
  new: ''
  test: TestAgreesWithReference

- rule: A set keeps the initial elements that nobody mentions.
  file: describe.go
  old: 'if !isLegal {'
  new: 'if !isLegal && false {'
  test: TestLitmus

- rule: An update that changed nothing allows the initial value.
  file: registers.go
  old: 'isPromised: !isOptional'
  new: 'isPromised: true'
  test: TestAgreesWithReference

- rule: A result shows a pending write only if that is its sole source.
  file: registers.go
  old: 'len(sources) == 1 && k.view.Info'
  new: 'k.view.Info'
  test: TestAgreesWithReference

- rule: A result has no source in its future.
  file: registers.go
  old: ' && !k.returnedBefore(seen.op, w.from)'
  new: ''
  test: TestAgreesWithReference

- rule: An acknowledged write rules out the initial value.
  file: registers.go
  old: 'if missed < 0 {'
  new: 'if true {'
  test: TestAgreesWithReference

- rule: An open write explains a settled read.
  file: registers.go
  old: 'len(k.sources(open, seen)) > 0'
  new: 'len(open) < 0'
  test: TestAgreesWithReference
