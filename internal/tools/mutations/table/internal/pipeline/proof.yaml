- rule: An old pass does not cover the answers that it ignored.
  file: earlier.go
  old: 'if v.proof.Verdict == spec.Violation.String() {'
  new: 'if true {'
  test: TestEarlierProofsOfSets

- rule: A proof holds the text of its model.
  file: proof.go
  old: 'p.ModelText = d.Model.Text'
  new: ''
  test: TestModelFiles
  package: cmd

- rule: The proof of an analysis must match on every key.
  file: verify.go
  old: '!reflect.DeepEqual(p, want)'
  new: '!reflect.DeepEqual(p, p)'
  test: TestProofOfAnAnalysis

- rule: A verification that was cut short gives no answer.
  file: verify.go
  old: 'return verify.Result{Answer: verify.NotCheckable, Reason: budget.Reason(ranOut)}, &asRead, nil'
  new: 'return verify.Result{Reason: budget.Reason(ranOut)}, &asRead, nil'
  test: TestVerificationEndsWithItsBudget

- rule: The verifier does not judge an order by a validity that must be told of each operation.
  file: verify.go
  old: 'spec.CapabilitiesOf(s.Machine(ctx, s.View, false)).Watcher != nil:'
  new: 'false:'
  test: TestProofsOfABorrowedBoundInVersions
  package: internal/pipeline/positions

- rule: The verifier accepts no pass of a service at a level in Go whose conflicts it does not know.
  file: verify.go
  old: 'level.BindsConflicts(s):'
  new: 'false:'
  test: TestNoProofHidesAStaleReadOfAServiceAtACopiedLevel
  package: internal/pipeline/positions

- rule: No proof of a pass is accepted if a function was not asked about all pairs.
  file: verify.go
  old: 'if v.skipsPairs && '
  new: 'if false && '
  test: TestFunctionWithTooManyPairsMustBeStatedTransitive
  package: internal/pipeline
