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
  old: 'tally.Crashed+tally.Unavailable > 0'
  new: 'tally.Crashed > 0'
  test: TestScripts/findings
  package: cmd
