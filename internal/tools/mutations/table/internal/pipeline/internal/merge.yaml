- rule: Merged files share one time origin.
  file: merge.go
  old: 't + l.raw.Header.TimeOrigin - all.Header.TimeOrigin'
  new: 't'
  test: TestTogetherCrashNotes
