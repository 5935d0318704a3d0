- rule: A claim with a model passes its level to its bare workloads.
  file: offers.go
  old: 'a.Workloads[i].Level = a.Level'
  new: 'a.Workloads[i].Level = ""'
  test: TestWhatABareWorkloadInherits
  package: harness

- rule: The first workload inherits the fields of the claim.
  file: offers.go
  old: 'inherit(w, ownWorkload(a, w.Name))'
  new: 'w'
  test: TestEveryFieldOfAClaimHasAnEffect
  package: harness

- rule: A claim keeps its level under its model's workload.
  file: offers.go
  old: 'first.Model == "" || first.Model == a.Model'
  new: 'false'
  test: TestEveryFieldOfAClaimHasAnEffect
  package: harness

- rule: A bare name inherits the level of the claim.
  file: offers.go
  old: 'offered[i].Level = a.Level'
  new: 'offered[i].Level = ""'
  test: TestScripts/claim-inheritance
  package: cmd

- rule: A refusal counts as served if a working store may refuse every write of the mix.
  file: probes.go
  old: 'ops.MayRefuse = true'
  new: ''
  test: TestWhatMustRecover
  package: harness/internal/checks

- rule: "Run: a stream is read to its end."
  file: scripts_streams.go
  old: 's.nextOffset(r) > s.from[op.Key] &&'
  new: 'false &&'
  test: TestScripts

- rule: "Run: a watch resumes after the last revision that it received."
  file: scripts_streams.go
  old: 'max(s.from, latest+1)'
  new: 'max(s.from, latest)'
  test: TestScripts

- rule: Retired keys get final reads.
  file: workload.go
  old: 'return w.pool.used'
  new: 'return w.Keys'
  test: TestTransactionWorkload
