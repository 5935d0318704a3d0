- rule: A write that is not ordered against a read may come after it.
  file: middle.go
  old: 'uncertain = append(uncertain, op)'
  new: '_ = op'
  test: TestRelaxedSearchCanStartInTheMiddle

- rule: A pending write fills a free position.
  file: moves.go
  old: "\t\tcursor++\n"
  new: ''
  test: TestWalkEqualsTryingEveryOrder

- rule: The relaxed search keeps only the pending writes that both configurations have used.
  file: search.go
  old: 'n.used = common'
  new: '_ = common'
  test: TestRelaxedSearchRefutesMostViolationsAndNothingElse

- rule: A panic while a move is compared with the example does not end the check.
  file: example.go
  old: 'spec.Speculate(func() {'
  new: '_ = spec.Speculate; func(attempt func()) { attempt() }(func() {'
  test: TestFittingGapsSurvivesAPanicThatNoLegalOrderReaches
  package: internal/pipeline

- rule: The example guides a walk through a long queue.
  file: example.go
  old: 'm.Example == nil ||'
  new: 'true ||'
  test: TestGapsAreCheckedInLongQueues
  package: bench/hintcost
