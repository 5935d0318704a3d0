- rule: A shard of another sweep does not count for a missing one.
  file: directory.go
  old: 'shardedSweep{id: plan.Sweep,'
  new: 'shardedSweep{id: "",'
  test: TestScripts/sweep-report
  package: cmd

- rule: An interrupted sweep is no pass.
  file: results.go
  old: 'len(s.results) == s.expectedRuns()'
  new: 'true'
  test: TestScripts/sweep-report
  package: cmd

- rule: A sweep that lacks a shard is no pass.
  file: results.go
  old: 's.absentShards == 0'
  new: 'true'
  test: TestScripts/sweep-report
  package: cmd

- rule: A store that does not recover fails its sweep.
  file: results.go
  old: 'report.Crashed, report.Unavailable} {'
  new: 'report.Crashed} {'
  test: TestScripts/findings
  package: cmd

- rule: A shard with other settings does not count for a missing one.
  file: directory.go
  old: 'settings: settingsOfShard(dir)}'
  new: 'settings: ""}'
  test: TestScripts/sweep-report
  package: cmd

- rule: A sweep on Kubernetes does not find the results of another.
  file: kubernetes.go
  old: 'out := path.Join(parent, name)'
  new: 'out := parent'
  test: TestScripts/sweep-kubernetes
  package: cmd

- rule: A finished sweep runs again.
  file: start_over.go
  old: 'err != nil || len(earlier.results) == 0'
  new: 'err != nil || true'
  test: TestScripts/sweep-again
  package: cmd

- rule: A rebuilt server does not get the results of the old one.
  file: file_hashes.go
  old: 'known && hash != h[name]'
  new: 'known && hash == ""'
  test: TestScripts/sweep-rebuilt
  package: cmd

- rule: A running job of Slurm is not followed once its files have changed.
  file: slurm_supervisor.go
  old: 'differs = differs || task.isOtherSweep(id)'
  new: ''
  test: TestScripts/sweep-slurm
  package: cmd

- rule: A task that is stopped after a violation does not look finished.
  file: sweep.go
  old: 'opts.Shard == "auto" && ctx.Err() != nil'
  new: 'false'
  test: TestScripts/sweep-rebuilt
  package: cmd

- rule: A file that an adapter gets as the value of a flag is hashed too.
  file: file_hashes.go
  old: 'h.addValueOf(argument)'
  new: ''
  test: TestScripts/sweep-rebuilt
  package: cmd

- rule: Only a file that the first run changes counts as an output.
  file: sweep.go
  old: 'sync.OnceFunc(func() { opts.markOutputs(console) })'
  new: 'func() { sync.OnceFunc(func() { opts.markOutputs(console) })() }'
  test: TestScripts/sweep-rebuilt
  package: cmd

- rule: A file that earlier runs left alone never becomes an output.
  file: file_hashes.go
  old: 'isData && !isKnownInput &&'
  new: 'isData && (isKnownInput || true) &&'
  test: TestScripts/sweep-rebuilt
  package: cmd
