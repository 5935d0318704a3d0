- rule: A copy of a bound on staleness is checked with the validity that a user has given it.
  file: level.go
  old: 'full.IsMaxStaleness = false'
  new: ''
  test: TestCopyOfABoundUsesItsOwnValidity
  package: internal/pipeline/positions
