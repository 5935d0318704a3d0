# These mutants change no verdict, and so have no row:
# - Beginning the search for a bound lower than the ages allow. That only takes longer.

- rule: A pass with unchecked refusals implies no other.
  file: ladder.go
  old: 'question.LeavesResultsUnchecked(v)'
  new: 'false && question.LeavesResultsUnchecked(v)'
  test: TestUncheckedRefusalIsNoPassAmongAllLevels
  package: consistency

- rule: The smallest k is more than the greatest age, by one.
  file: ladder_bounds.go
  old: 'k.low = max(k.low, int64(m.Total.MaxVersions))'
  new: 'k.low = max(k.low, int64(m.Total.MaxVersions)+1)'
  test: TestLadderBoundsAreSmallest
  package: consistency

- rule: The smallest t is the greatest age.
  file: ladder_bounds.go
  old: 't.low = m.Total.MaxTime - 1'
  new: 't.low = m.Total.MaxTime'
  test: TestLadderBoundsAreSmallest
  package: consistency

- rule: A bound that holds is not the smallest while a lesser one may hold.
  file: ladder_bounds.go
  old: '!b.found || b.low+1 < b.high'
  new: '!b.found'
  test: TestLadderBoundsAreSmallest
  package: consistency

- rule: As many versions as a key has are enough.
  file: ladder_bounds.go
  old: 'min(int64(most)+1, maxLadderK)'
  new: 'min(int64(most)/2, maxLadderK)'
  test: TestLadderBoundsAreSmallest
  package: consistency

- rule: A node is not blamed for a lag that only one order of the writes gives it.
  file: smallest.go
  old: 'if verdict.Kind == spec.Violation {'
  new: 'if true {'
  test: TestLagsOfAnyModelEqualReference
  package: consistency

- rule: A few reads refute a bound on staleness only if their check is a violation.
  file: shortcuts.go
  old: 'case verdict.Kind == spec.Violation:'
  new: 'case true:'
  test: TestLagsOfLongHistoriesEqualOrdinaryChecks

- rule: An undecided check does not raise the lower end of the smallest bound on staleness.
  file: shortcuts.go
  old: 'verdict.Kind != spec.Violation {'
  new: 'verdict.Kind == spec.Consistent {'
  test: TestUndecidedBoundsOfLongHistory

- rule: A few reads are checked with all the writes of their key.
  file: smallest.go
  old: 'if !v.Read[x] && keyIsRead[v.Key[x]] {'
  new: 'if !v.Read[x] && !v.Info[x] && keyIsRead[v.Key[x]] {'
  test: TestLagsOfLongHistoriesEqualOrdinaryChecks

- rule: A violation that needs the reads of several nodes confirms the lag of none.
  file: shortcuts.go
  old: 'if radius == 0 {'
  new: 'if true {'
  test: TestLagsOfLongHistoriesEqualOrdinaryChecks
