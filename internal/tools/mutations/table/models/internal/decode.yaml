- rule: An enqueue's count is a count even if it equals the element.
  file: add_counts.go
  old: 'acknowledgesOthers := false'
  new: 'acknowledgesOthers := true'
  test: TestCountsAndPositionsOfEnqueues
  package: models

- rule: Null is a refusal beside explicit successes.
  file: answer_style.go
  old: 'case style.success == history.Absent:'
  new: 'case true:'
  test: TestEveryOperationHasTheSameVocabulary
  package: models

- rule: An old value of 1 is not an explicit success.
  file: answer_style.go
  old: 'result == history.ResultSucceeded && !isNumber:'
  new: 'result == history.ResultSucceeded:'
  test: TestNullDependsOnTheOtherAnswers
  package: models

- rule: True only acknowledges a delete, unless another answers false.
  file: answer_style.go
  old: '!IsZeroOrOne(r.Out) && tellsApart {'
  new: '!IsZeroOrOne(r.Out) && (tellsApart || true) {'
  test: TestDeleteAnswers
  package: models

- rule: A cas without a recorded answer succeeded.
  file: answers.go
  old: 'return history.True, r.Out == history.Absent || r.Out == r.In'
  new: 'return history.Absent, r.Out == history.Absent || r.Out == r.In'
  test: TestStories
  package: models

- rule: A SETNX that returned 0 was refused.
  file: answers.go
  old: 'return history.Bool(succeeded), succeeded ||'
  new: 'return history.True, succeeded ||'
  test: TestPutIfAbsent
  package: models

- rule: An answer that was not recorded constrains nothing.
  file: bind.go
  old: "\tif o.nilRead && null && b.nilUnknown {\n\t\treturn false, nil"
  new: "\tif o.nilRead && null && b.nilUnknown {\n\t\treturn true, nil"
  test: TestNilReads
  package: models

- rule: A read of nil is unknown where the rule says so.
  file: bind.go
  old: 'if o.nilRead && null && b.nilUnknown {'
  new: 'if false {'
  test: TestNilReads
  package: models

- rule: A read of nil means that nothing is there where the rule says so.
  file: bind.go
  old: 'if o.nilRead && null && b.nilUnknown {'
  new: 'if o.nilRead && null {'
  test: TestNilReads
  package: models

- rule: The rule about nil is about reads.
  file: bind.go
  old: 'if o.nilRead && null && b.nilUnknown {'
  new: 'if null && b.nilUnknown {'
  test: TestNilReads
  package: models

- rule: What came back with a failed operation is ignored.
  file: bind.go
  old: 'if b.History.Outcome(i) != history.OK {'
  new: 'if b.History.Outcome(i) == history.Info {'
  test: TestFailedOperations
  package: models

- rule: Only foreign formats repeat the input for an answer.
  file: bind.go
  old: 'b.mayRepeatInput = !exact'
  new: 'b.mayRepeatInput = !exact || true'
  test: TestRepeatedInputIsNoAnswerInForeignFormats
  package: models

- rule: "Reading: a lock belongs to the client, also after a timeout."
  file: bind.go
  old: 'b.History.ClientOf(b.History.Process(i))'
  new: 'history.Int(int64(b.History.Process(i)))'
  test: TestLockValues
  package: models

- rule: A guessed write may be of another node.
  file: clock.go
  old: '(isOwn || c.Before('
  new: '(isOwn || !isOwn || c.Before('
  test: TestFirstCallDoesNotStandForOtherNodes
  package: internal/pipeline

- rule: "Isolation: An answer keeps the writes of its call."
  file: completion.go
  old: 'WantSameWrites(called, completed, true) != ""'
  new: 'false'
  test: TestCases
  package: engine/solver/txn

- rule: "Reading: a completion replaces the input of a write."
  file: completion.go
  old: 'return completed, history.Absent'
  new: 'return called, history.Absent'
  test: TestCompletions
  package: models

- rule: "Reading: an output may equal the input."
  file: completion.go
  old: 'completed = cmp.Or(called, history.Null)'
  new: 'completed = history.Null'
  test: TestCompletions
  package: models

- rule: A pass is checked under the other readings too.
  file: guesses.go
  old: 'if mayHide || violated'
  new: 'if mayHide && false || violated'
  test: TestOtherReadingsOfResults
  package: internal/pipeline

- rule: A value that was stored is no way to say nothing.
  file: guesses_reads.go
  old: 'case u.stored[out] || isBatch ||'
  new: 'case isBatch ||'
  test: TestOtherReadingsOfResults
  package: internal/pipeline

- rule: A zero value means nothing only if no read returned null.
  file: guesses_reads.go
  old: 'isOpen := !u.saysNull && '
  new: 'isOpen := '
  test: TestReadsOfWhatNobodyStored
  package: internal/pipeline

- rule: A refusal in words does not hide that a constant 1 may be a row count.
  file: guesses_refusals.go
  old: 'if returnsData || violated && t.has(between(0, 0)) {'
  new: 'if violated && t.has(between(0, 0)) {'
  test: TestRowCountIsNoVersion
  package: internal/pipeline

- rule: Results that the model drops are unchecked even under *=value.
  file: guesses_unchecked.go
  old: 'if len(others) == len(stated) {'
  new: 'if true {'
  test: TestPassNeverRestsSilentlyOnAnEcho
  package: internal/pipeline
