- rule: A run that could not write its summary is no pass.
  file: summary.go
  old: 'errLost == nil ||'
  new: 'errLost == nil && false ||'
  test: TestRunWithoutItsSummaryIsNoPass
  package: harness
