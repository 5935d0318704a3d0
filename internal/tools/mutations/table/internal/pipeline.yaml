- rule: A result without a verdict is not a pass.
  file: check.go
  old: '&Result{Kind: spec.Unknown,'
  new: '&Result{'
  test: TestErrorsAreNeverAPass
  package: .

- rule: A request with two results never passes.
  file: check.go
  old: 'return input.DisputedResult'
  new: 'return nil'
  test: TestRetries

- rule: Undecided watches leave a report undecided.
  file: watches.go
  old: ', watches.Kind == spec.Unknown && operations.Kind != spec.Unknown:'
  new: ':'
  test: TestScripts/streams
  package: cmd

- rule: A history is not converted while a warning about its table is open.
  file: read_file.go
  old: 'question != nil {'
  new: 'false {'
  test: TestScripts/convert-warnings
  package: cmd

- rule: CheckFile gives the directory of a run the verdict of that run.
  file: runs.go
  old: 'r.Kind = verdict.Kind()'
  new: '_ = verdict'
  test: TestCheckFileGivesTheVerdictOfTheWholeRun
