- rule: A run that could not write its summary is no pass.
  file: summary.go
  old: 'errLost == nil ||'
  new: 'errLost == nil && false ||'
  test: TestRunWithoutItsSummaryIsNoPass
  package: harness

- rule: A run whose history has lost lines is no pass.
  file: summary.go
  old: 'if found >= recorded {'
  new: 'if found >= 0 {'
  test: TestRunThatHasLostSomethingIsNoPass

- rule: A failed run does not pass because its summary is gone.
  file: summary.go
  old: 'if run.Verdict != report.Consistent && run.Verdict != report.Vacuous {'
  new: 'if false {'
  test: TestRunThatHasLostSomethingIsNoPass
