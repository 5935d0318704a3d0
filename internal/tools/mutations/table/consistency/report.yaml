- rule: A store that does not recover fails the run.
  file: failures.go
  old: 'Allowed: u.Allowed'
  new: 'Allowed: true'
  test: TestWhatMustRecover
  package: harness/internal/checks

- rule: "Endless: a violation outlasts its segment."
  file: failures.go
  old: 'r.Violation != ""'
  new: 'false'
  test: TestScripts/endless
  package: cmd

- rule: "Run: a crash fails it."
  file: failures.go
  old: 'Allowed: c.Allowed'
  new: 'Allowed: true'
  test: TestToyCrashes
  package: cmd

- rule: A campaign calls such a run vacuous.
  file: run.go
  old: 'r.Vacuous != "" && k == spec.Consistent'
  new: 'false'
  test: TestDisarmedRunIsVacuous
  package: harness
