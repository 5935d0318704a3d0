- rule: A race keeps its name if the history fails again much later.
  file: leaders.go
  old: 'early.IsSettled &&'
  new: 'false &&'
  test: TestLaterFailureKeepsTheNameOfARace
  package: models/internal/laws
