- rule: Two results that fit two updates are a violation.
  file: bind.go
  old: 'input.forbidTwoRuns(s)'
  new: ''
  test: TestRetriesWithTwoResults
  package: internal/pipeline

- rule: The resolution of coarse times adds to a stated clock error.
  file: rules.go
  old: 'ClockError.All += resolution'
  new: 'ClockError.All += 0'
  test: TestCoarseTimesAreAllowedFor
  package: internal/pipeline
