- rule: A run whose leader changed has tested a failover.
  file: leaders.go
  old: 'stats.Leadership.Changes > 0'
  new: 'false'
  test: TestWhoLedAndWhetherAFailoverWasTested

- rule: A leader that only a fault has met counts as a change.
  file: leaders.go
  old: '!slices.ContainsFunc(stats.Leadership.Periods, hasTarget)'
  new: 'hasTarget == nil'
  test: TestWhoLedAndWhetherAFailoverWasTested
