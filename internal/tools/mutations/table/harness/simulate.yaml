- rule: "Simulate: runs merge only if their histories are equal."
  file: breadth.go
  old: 's.seen[r.runEnd]; ok {'
  new: 's.seen[r.runEnd]; ok || int(r.state) < len(s.states)-1 {'
  test: TestAgainstReference

- rule: "Simulate: a level follows only from stronger ones."
  file: check.go
  old: 'consistency.Implies(c.levels[i].Level.Name, rung.Level)'
  new: 'true'
  test: TestAllLevels

- rule: "Simulate: cached verdicts depend on values."
  file: event.go
  old: 'e.key, e.value.Text()}'
  new: 'e.key}'
  test: TestAgainstReference

- rule: "Simulate: a timeout ends the session."
  file: event.go
  old: 's.live = false'
  new: ''
  test: TestEvents

- rule: "Simulate: a violation is replayed."
  file: result.go
  old: ' || x.Check.Kind != pinyon.Violation'
  new: ''
  test: TestBrokenProtocols

- rule: "Simulate: successors are copied."
  file: steps.go
  old: 'next = Clone(next)'
  new: ''
  test: TestStepsShareNoArray

- rule: "Simulate: Next must not modify its state."
  file: steps.go
  old: 's.stateKey(state) != before'
  new: 'before == nil'
  test: TestBrokenProtocols

- rule: "Simulate: runs that test nothing do not pass."
  file: tally.go
  old: 'case l.passed == 0:'
  new: 'case false:'
  test: TestEvents

- rule: "Simulate: an unfinished search does not pass."
  file: tally.go
  old: 'stopped != "" || '
  new: ''
  test: TestStoppingIsNoPass
