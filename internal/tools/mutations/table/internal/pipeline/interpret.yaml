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

- rule: A converted history records that the meaning of nil was assumed.
  file: input.go
  old: '= !input.StatesNilRead(o)'
  new: '= false'
  test: TestScripts/convert-doubts
  package: cmd

- rule: A converted history records that the order of its lines was assumed.
  file: input.go
  old: '= o.Parse.Order == ""'
  new: '= false'
  test: TestScripts/convert-doubts
  package: cmd

- rule: A converted history keeps the conventions of its original.
  file: rules.go
  old: 'cmp.Or(h.Header.ConvertedFrom, h.Format)'
  new: 'h.Format'
  test: TestScripts/convert-doubts
  package: cmd

- rule: A converted history keeps the statements that its model may ignore.
  file: input.go
  old: 'algo.AppendNew(stated, applied...)'
  new: 'algo.AppendNew(stated, applied[:0]...)'
  test: TestScripts/convert-doubts
  package: cmd
