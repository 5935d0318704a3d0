- rule: A user's own run is trusted only with the programs that it was recorded with.
  file: consent.go
  old: 'place+"\x00"+flag'
  new: 'place+"\x00"'
  test: TestScripts/rerun-consent
  package: cmd

- rule: Without a terminal, somebody else's run starts nothing.
  file: consent.go
  old: 'if canAsk && askYesOrNo('
  new: 'if !canAsk || askYesOrNo('
  test: TestScripts/rerun-consent
  package: cmd

- rule: A run's folder runs no fault commands.
  file: repeat.go
  old: 'len(faultFiles) > 0'
  new: 'len(faultFiles) < 0'
  test: TestScripts/attach
  package: cmd

- rule: A run's directory supplies no programs for upgrades.
  file: repeat.go
  old: 'len(f.Upgrades) > 0'
  new: 'false'
  test: TestScripts/faults
  package: cmd

- rule: A run.yaml cannot declare a service disposable.
  file: repeat.go
  old: 'inUse["disposable"] = f.Disposable'
  new: 'inUse["disposable"] = false'
  test: TestScripts/disposable
  package: cmd
