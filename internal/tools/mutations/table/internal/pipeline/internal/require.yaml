- rule: "Require: an operation counts as a success during a fault only if it returned by the fault's end."
  file: require.go
  old: 'calls.Return(i) <= p.To'
  new: 'true'
  test: TestRequire
