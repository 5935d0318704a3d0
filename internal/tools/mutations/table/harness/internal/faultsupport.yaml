- rule: Swarm draws only what the store claims to survive.
  file: abilities.go
  old: '|| slices.Contains(a.Survives, kind)'
  new: '|| true'
  test: TestSwarmStaysWithinTheClaim
  package: harness

- rule: Chaos leaves the clocks of a real server alone.
  file: abilities.go
  old: 'if a.OwnClocks || alreadyOmitted ||'
  new: 'if true || alreadyOmitted ||'
  test: TestProgramTakesClockFaultsOnlyByName
  package: harness

- rule: No command gets an empty path for a running store.
  file: refusals.go
  old: 'a.Foreign && suffix != "ADDRESS"'
  new: 'a.Foreign && suffix == ""'
  test: TestCommandsMayNotUseVariablesThatAreAlwaysEmpty
