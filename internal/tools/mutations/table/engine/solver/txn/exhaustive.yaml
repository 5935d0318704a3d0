- rule: A transaction sees those that the level puts before it.
  file: model.go
  old: 'm.txns[b].mustSee |= only(a)'
  new: 'm.txns[b].mustSee |= 0'
  test: TestAgainstReference

- rule: A pending compare-and-set that found another value writes nothing.
  file: objects.go
  old: 't.startsWithEffect(t.statesAt(state), op)'
  new: 'anyStart'
  test: TestPendingCompareThatFailsWritesNothing

- rule: At read uncommitted, a read may see a failed write.
  file: objects_uncommitted.go
  old: 'for _, step := range failed {'
  new: 'for _, step := range failed[:0] {'
  test: TestSingleOperationsAgainstReference

- rule: Writers of one key are tried in both orders.
  file: search.go
  old: 's.independent[x] &^= readers[c] | writers[c]'
  new: 's.independent[x] &^= readers[c]'
  test: TestAgainstReference

- rule: All reads agree on an unknown initial value.
  file: search.go
  old: 's.starts = choice.starts'
  new: 's.starts = earlierStarts'
  test: TestUnknownStart

- rule: A bank that forbids negative balances does so at every level.
  file: steps.go
  old: 'if a.Cell == b.Cell && len(a.own) == len(b.own) && a.Value != b.Value {'
  new: 'if a.Cell == b.Cell && false {'
  test: TestExamples

- rule: Where updates are kept, a transaction sees the earlier writers of its keys.
  file: visibility.go
  old: 'if s.strength.KeepsUpdates() {'
  new: 'if false {'
  test: TestAgainstReference

- rule: A later step reads nothing older than the sources of earlier steps.
  file: visibility.go
  old: 'oldest := (cell.writers & p.earlierSteps).end()'
  new: 'oldest := 0'
  test: TestAgainstReference
