- rule: "Vacuous: a pending write that was seen took effect."
  file: effects.go
  old: '!legal || changes && v.Read == nil'
  new: 'legal && changes && v.Read == nil'
  test: TestCheckSaysThatNoWriteTookEffect
  package: internal/pipeline/internal/coverage
