- rule: "Recorder: a step gets its own state."
  file: content.go
  old: 'return govalue.Clone(s), func() {}'
  new: 'return s, func() {}'
  test: TestRecordSlicesAndMaps
  package: internal/recorder
