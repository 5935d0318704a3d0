- rule: A hidden attempt keeps its id.
  file: inflight.go
  old: 'h.SetRequest(i, request)'
  new: '_ = request'
  test: TestRetries
  package: internal/pipeline
