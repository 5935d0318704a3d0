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
