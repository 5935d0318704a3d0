- rule: A copy of a bound on staleness is checked with the validity that a user has given it.
  file: level.go
  old: 'full.IsMaxStaleness = false'
  new: ''
  test: TestCopyOfABoundUsesItsOwnValidity
  package: internal/pipeline/positions

- rule: A copy of a bound on staleness infers an oracle, even with a user's validity.
  file: level.go
  old: 'l.builtIn.Bound, l.builtIn.IsMaxStaleness'
  new: 'l.builtIn.Bound, l.internal().IsMaxStaleness'
  test: TestCopyOfABoundInfersAnOracle
  package: internal/pipeline/positions

- rule: A pass under a bound or a clock error that tests nothing is incomplete.
  file: untested.go
  old: 'slices.Concat(p.warnOfBounds(ctx), p.warnOfClockError())...'
  new: ''
  test: TestRemarksOnAPassThatTestedLittle
  package: internal/pipeline/internal/coverage

- rule: A pass in which no call changed anything is incomplete.
  file: untested.go
  old: 'if c.MayShow {'
  new: 'if c.MayShow || !remark.NoWrites.In(v.Remarks) {'
  test: TestRemarksOnAPassThatTestedLittle
  package: internal/pipeline/internal/coverage
