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
