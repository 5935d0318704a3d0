- rule: A history names no model file in another folder.
  file: definitions.go
  old: "\tif name != filepath.Base(name) {"
  new: "\tif false {"
  test: TestModelFiles
  package: cmd

- rule: Files with equal names stay apart in a run's folder.
  file: definitions.go
  old: 'string(old) == text'
  new: 'old != nil'
  test: TestRunKeepsItsFiles
  package: cmd

- rule: A key that contradicts a guess is checked without its hints.
  file: scope.go
  old: 'algo.Set(scope.ExceptKeys)'
  new: 'algo.Set(scope.ExceptKeys[:0])'
  test: TestScripts/guesses
  package: cmd
