- rule: "Endless: an operation in flight at the cut may have come before it."
  file: truncated.go
  old: 'pendingUntil := until + skew'
  new: 'pendingUntil := -skew - 1'
  test: TestEveryCut
  package: internal/pipeline/segments

- rule: "Endless: a stale read may see a dropped version."
  file: truncated.go
  old: 'bound == nil || isLaterWrite(i)'
  new: 'true'
  test: TestExpiredWriteMayBeMissed
  package: internal/pipeline/segments
