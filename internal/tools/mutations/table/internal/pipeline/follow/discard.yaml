- rule: Every state is kept, not one.
  file: enumerate.go
  old: 'configurations := s.Configurations()'
  new: 'configurations := s.Configurations()[:1]'
  test: TestWindowEqualsWhole
  package: internal/pipeline/follow

- rule: A register keeps an operation, so that a listing knows its key.
  file: enumerate.go
  old: 'limit = min(limit, o.view.Invoke[last])'
  new: '_ = last'
  test: TestLateChanges
  package: internal/pipeline/follow

- rule: A read may lag by the bound in time.
  file: guards.go
  old: 'countBelow(t.latestEnd, timeMinus(call, int64(bound.Time)))'
  new: 'countBelow(t.latestEnd, call)'
  test: TestWindowEqualsWhole
  package: internal/pipeline/follow

- rule: A read may lag by the bound in versions.
  file: guards.go
  old: '-1-int(bound.Versions))'
  new: '-1)'
  test: TestWindowEqualsWhole
  package: internal/pipeline/follow

- rule: The read that was called last stays.
  file: inner_reads.go
  old: ' || v.Invoke[x]+r.skew >= lastCall'
  new: ' || lastCall < 0'
  test: TestOutermostReadsStay

- rule: No cut takes an update that a remaining operation may have seen.
  file: register.go
  old: 'min(oldest, r.oldestNeededRank(guards, x))'
  new: 'min(oldest, ambiguous)'
  test: TestWindowEqualsWhole
  package: internal/pipeline/follow

- rule: No cut takes an update that a later read may see.
  file: register.go
  old: 'guards.firstVisibleRank(futureGuard)'
  new: 'int(r.guardRanks[futureGuard])'
  test: TestWindowEqualsWhole
  package: internal/pipeline/follow

- rule: A value that two updates write names neither.
  file: register.go
  old: 'len(writers) == 1 &&'
  new: 'len(writers) >= 1 &&'
  test: TestPendingWriteThatMayBeUnused

- rule: Under a bound in versions, all guards need hints.
  file: register.go
  old: 'ranks[:r.Bound.Versions+1]'
  new: 'ranks[:1]'
  test: TestWritesWithoutHintsAnchorNothing
  package: internal/pipeline/follow

- rule: What a start has placed is not done again.
  file: resume.go
  old: 'b.start != nil && slices.Contains'
  new: 'false && slices.Contains'
  test: TestWindowEqualsWhole
  package: internal/pipeline/follow

- rule: A promise of a session guarantee keeps the outermost reads of each process.
  file: inner_reads.go
  old: 'r.sessionOf(x)}'
  new: '0}'
  test: TestAReadThatBindsItsClientIsNotDiscarded
  package: internal/pipeline/follow
