- rule: A URL in a message ends before its first parameter.
  file: urls.go
  old: 'end = min(end, at[0])'
  new: 'end = max(end, at[0])'
  test: TestMisplacedSecretsAreRefusedAndHidden
  package: harness

- rule: A command hides the values that it names as secrets.
  file: known.go
  old: 'return maskNamed(Own(text))'
  new: 'return Own(text)'
  test: TestSecretsAreFoundByTheirNames
