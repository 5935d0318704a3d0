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

- rule: A converted history keeps the attempts of its requests.
  file: retries.go
  old: 'if input.Attempts != nil {'
  new: 'if false {'
  test: TestRetriesWarnOfTheirDoubts
  package: internal/pipeline
