- rule: "Require: an operation counts as a success during a fault only if it returned by the fault's end."
  file: require.go
  old: 'calls.Return(i) <= p.To'
  new: 'true'
  test: TestRequire

- rule: "Require: an unmet requirement does not replace a violation."
  file: require.go
  old: 'v.Kind == spec.Violation || v.Kind == spec.Unknown'
  new: 'v.Kind == spec.Unknown'
  test: TestRequire
