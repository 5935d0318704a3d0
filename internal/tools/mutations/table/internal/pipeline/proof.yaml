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
