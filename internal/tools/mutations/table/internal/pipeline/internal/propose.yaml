- rule: A column that may be a part of the key is a question.
  file: keys.go
  old: 'isPart = t.isInKey(column, "Is %s a part of the key?", isLikely, whole)'
  new: 'isPart = isLikely || len(whole) > 0'
  test: TestTrueAnswersLeadToTheRightVerdict

- rule: A column that may name a server is not simply the key.
  file: keys.go
  old: '(isCertain || t.isInKey('
  new: '(isCertain || true || t.isInKey('
  test: TestTrueAnswersLeadToTheRightVerdict

- rule: No command is proposed that leaves a cell unexplained.
  file: leftovers.go
  old: 'return errors.New(t.askAbout(op, column))'
  new: '_ = errors.New(t.askAbout(op, column))'
  test: TestNoProposalLeavesOutWhatItCannotCheck
  package: internal/pipeline

- rule: Beside HTTP statuses, 0 is proposed as pending.
  file: statuses.go
  old: 'found = indefinite'
  new: 'found = answered'
  test: TestProposalsForLogsOfHTTP
  package: internal/pipeline

- rule: The length of the whole call is proposed as the latency.
  file: latency.go
  old: 'took = other'
  new: ''
  test: TestProposalsForLogsOfHTTP
  package: internal/pipeline

- rule: A column that hides the staleness of a version is not the value just by its name.
  file: values.go
  old: 'role == "in" && t.masksStaleness(op, column) || '
  new: ''
  test: TestAnOracleDoesNotVouchForALabel

- rule: A client that is named like a tenant may have its own keys.
  file: propose.go
  old: 't.doubtSharedKeys, '
  new: ''
  test: TestTrueAnswersLeadToTheRightVerdict
