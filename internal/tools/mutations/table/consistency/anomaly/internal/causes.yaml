- rule: A pass is incomplete if the probe for unchecked results was cut short.
  file: model_doubts.go
  old: 'v.AddRemarks(remark.WarningOfCutProbe(ctx))'
  new: '_ = ctx'
  test: TestTheProbeForUncheckedResultsSaysThatItWasCut
  package: internal/pipeline/internal/coverage
