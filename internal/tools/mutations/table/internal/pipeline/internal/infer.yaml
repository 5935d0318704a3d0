- rule: A test called set or queue names a family of models.
  file: evidence.go
  old: 'return mentions(model, name) })'
  new: 'return model == name })'
  test: TestInferredModels
  package: internal/pipeline

- rule: An inferred model accepts the whole history.
  file: infer.go
  old: ' && inf.tryDecode(trial.remaining[0], inf.raw) == nil'
  new: ''
  test: TestLastOperationCanRuleOutAnInferredModel
  package: internal/pipeline

- rule: Only transactions have Elle's consistency models.
  file: jepsen_store.go
  old: 'if isTransactional(e) {'
  new: 'if true {'
  test: TestInferredModels
  package: internal/pipeline
