- rule: A model names an anomaly in the order that puts the write of the value read last.
  file: model_named.go
  old: 'r.withSourceLast(r.prefix())'
  new: 'r.prefix()'
  test: TestAnExpiredEntryIsNotCalledStale
