- rule: The header's oracles apply.
  file: options.go
  old: 'h.Header.Oracles, h)'
  new: 'nil, h)'
  test: TestCheckHonoursHeaderAndOptions
  package: .

- rule: An option that cannot be honoured is an error.
  file: takers.go
  old: 'if s.topic&t.takes == 0 &&'
  new: 'if false && s.topic&t.takes == 0 &&'
  test: TestErrorsAreNeverAPass
  package: .
