- rule: A field that links no two calls is no key.
  file: candidates.go
  old: '!c.linksCalls(values) || '
  new: ''
  test: TestAnUnusedFieldThatMayBeAKeyLeavesNoVerdict
  package: internal/pipeline

- rule: A field of statuses is no key.
  file: candidates.go
  old: 'c.isStatus(f, values) || '
  new: ''
  test: TestAnUnusedFieldThatMayBeAKeyLeavesNoVerdict
  package: internal/pipeline

- rule: A number that rises with each update of a key is no part of that key.
  file: candidates.go
  old: ' || c.isVersion(f, values)'
  new: ''
  test: TestWhereAnUnusedKeyMayBe
  package: internal/pipeline

- rule: Rising numbers may be keys if the operations have no others.
  file: candidates.go
  old: 'f.isInCall || !c.hasKeys'
  new: 'f.isInCall'
  test: TestAnUnusedFieldThatMayBeAKeyLeavesNoVerdict
  package: internal/pipeline

- rule: A field is no likely key if a result was written only under another value of it.
  file: candidates.go
  old: 'if foreign > 0 {'
  new: 'if false {'
  test: TestAnUnusedFieldThatMayBeAKeyLeavesNoVerdict
  package: internal/pipeline

- rule: The order of the calls may show that a field is a key.
  file: candidates.go
  old: 'own = max(own, fresh)'
  new: ''
  test: TestAnUnusedFieldThatMayBeAKeyLeavesNoVerdict
  package: internal/pipeline

- rule: A part of a value that a call only repeats from its result is no key.
  file: field.go
  old: ' && !s.repeatsResult(f.input, h, op)'
  new: ''
  test: TestWhereAnUnusedKeyMayBe
  package: internal/pipeline

- rule: A field that only completions have is no key.
  file: events.go
  old: 'hintsInUse, ofCompletions)'
  new: 'hintsInUse, ofCompletions[:0])'
  test: TestWhereAnUnusedKeyMayBe
  package: internal/pipeline

- rule: A field that fits a sample of the results is held against all of them.
  file: candidates.go
  old: 'candidate = all().weigh(values)'
  new: '_ = all'
  test: TestARareFlagDoesNotHideAViolationInALongHistory
  package: internal/pipeline
