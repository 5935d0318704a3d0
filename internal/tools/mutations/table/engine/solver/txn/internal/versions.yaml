- rule: "Read committed: a value that is written twice has several sources."
  file: table.go
  old: 'return SeveralWriters, true'
  new: 'break'
  test: TestVersionTableEqualsMap
