- rule: A step does not see the changes of an earlier combination of its choices.
  file: access.go
  old: 'a.first <= i && i < len(a.changes)'
  new: 'i < len(a.changes)'
  test: TestAccessRecordsAStep

- rule: A key that returns to its initial value leads back to the same state.
  file: service.go
  old: 'c.Value == s.Initial(c.Key)'
  new: 'false'
  test: TestStatesEqualPlainMaps

- rule: A replay joins the doubt of a key that a step overwrites.
  file: replay.go
  old: 'other := r.doubtOf[c.Key]; other != nil'
  new: 'other := r.doubtOf[c.Key]; other != nil && false'
  test: TestReplayEqualsSetsOfWholeStates

- rule: A reply of a program serves only steps that read the same values.
  file: program.go
  old: 'p.child(at.node, values(key))'
  new: 'p.child(at.node, min(values(key), 1))'
  test: TestAProgramIsAskedOnlyWhatIsNew

- rule: A listing has read every key, also those that do not exist yet.
  file: conflicts.go
  old: 'if step.ReadsAll {'
  new: 'if false {'
  test: TestVerifierTestsConflicts
  package: consistency
