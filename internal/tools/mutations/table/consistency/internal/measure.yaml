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
