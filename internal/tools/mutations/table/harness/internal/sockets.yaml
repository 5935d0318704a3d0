- rule: A bypass may use an IPv6 socket.
  file: table.go
  old: '{"tcp", "tcp6"}'
  new: '{"tcp"}'
  test: TestBypassStopsTheRun/IPv6
  package: harness
