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
  old: ' && !isNumberOrTime && !isFieldName'
  new: ' && (true || isNumberOrTime || isFieldName)'
  test: TestStandInsLeaveWhatACheckInterprets

- rule: A URL in a message ends before its first parameter.
  file: urls.go
  old: 'end = min(end, at[0])'
  new: 'end = max(end, at[0])'
  test: TestMisplacedSecretsAreRefusedAndHidden
  package: harness
