- rule: A pass is not complete if its model was not probed.
  file: settle.go
  old: 'case refused != nil:'
  new: 'case false:'
  test: TestAnInterruptedProbeStopsAndMakesNoPassComplete
  package: internal/pipeline/internal/coverage

- rule: A pass is vacuous if a part was not checked.
  file: settle.go
  old: 'case RequirementUnmet.In(*remarks):'
  new: 'case false:'
  test: TestEachWarningGivesItsStatus
  package: cmd

- rule: A violation that depends on a guess is no verdict.
  file: settle.go
  old: 'found == spec.Violation && r.Weight == spec.Ambiguity'
  new: 'false'
  test: TestEachWarningGivesItsStatus
  package: cmd

- rule: An unmet requirement does not replace a violation.
  file: settle.go
  old: 'case found != spec.Consistent:'
  new: 'case found == spec.Unknown:'
  test: TestRequire
  package: internal/pipeline/internal/require
