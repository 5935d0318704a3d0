- rule: No answer of a program is no refusal.
  file: client.go
  old: 'return workload.Result{Outcome: history.Info, Error: err.Error()}'
  new: 'return workload.Result{Outcome: history.Fail, Error: err.Error()}'
  test: TestProgramThatGoesWrong

- rule: An adapter's errors lose their secrets.
  file: process.go
  old: 'a.Error = redact.Message(a.Error)'
  new: 'a.Error += ""'
  test: TestScripts/attach
  package: cmd

- rule: "Run: an operation that the adapter cannot generate fails it."
  file: process.go
  old: 'cmp.Or(p.ended, p.failed)'
  new: 'p.ended'
  test: TestToyOwnWorkload
  package: cmd

- rule: Different results get different stand-ins.
  file: standins.go
  old: 'hash.Write(literal)'
  new: ''
  test: TestStandInsKeepResultsEqualOrDifferent

- rule: A string that Pinyon has sent gets no stand-in.
  file: standins.go
  old: 'if s.sent[tag] {'
  new: 'if false {'
  test: TestStandInsLeaveWhatACheckInterprets

- rule: Numbers and the names of fields get no stand-ins.
  file: standins.go
  old: 'return !isNumberOrTime && !isFieldName'
  new: 'return true || isNumberOrTime || isFieldName'
  test: TestStandInsLeaveWhatACheckInterprets
