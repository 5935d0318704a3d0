- rule: Two results that fit two updates are a violation.
  file: bind.go
  old: 'input.forbidTwoRuns(s)'
  new: ''
  test: TestRetriesWithTwoResults
  package: internal/pipeline
