- rule: "Recorder: a step gets its own state."
  file: protection.go
  old: 'return govalue.Clone(s)'
  new: 'return s'
  test: TestRecordSlicesAndMaps
  package: internal/recorder

- rule: A step that modifies its state through a pointer is an error.
  file: protection.go
  old: '!p.watcher.After(before)'
  new: '!p.watcher.After(before) && false'
  test: TestModifiedStateIsAnError
  package: internal/recorder

- rule: A large state is verified before the verdict.
  file: protection.go
  old: 'if p.watcher.IsIntact() {'
  new: 'if true {'
  test: TestChangeDeepInALargeStateIsAnError
  package: internal/recorder
