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

- rule: A converted history records that the unit of its times was assumed.
  file: rules.go
  old: 'h.Header.UnitAssumed || imported.BareTime.Text != ""'
  new: 'h.Header.UnitAssumed'
  test: TestScripts/convert-warnings
  package: cmd
