- rule: The requests of a file go to a running service only with --disposable.
  file: http.go
  old: 'if sel.Disposable {'
  new: 'if true {'
  test: TestScripts/disposable
  package: cmd
