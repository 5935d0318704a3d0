- rule: An option cannot add arguments to a cluster's commands.
  file: promises.go
  old: '!plainWord().MatchString(value)'
  new: 'false'
  test: TestSettingsTakeOnlyListedValuesAndPlainWords
  package: harness
