- rule: A packet that a fault spares is no evidence of that fault.
  file: channel.go
  old: 'if c.spares(t, header, isTCP) {'
  new: 'if c.spares(t, header, isTCP) { c.counter.AffectedPackets++;'
  test: TestEveryRuleInEachDirection

- rule: A fault between nodes does not duplicate a client's request.
  file: switch.go
  old: 'request != nil && request.wouldRepeatRequest(t)'
  new: 'false'
  test: TestFaultsBetweenNodesDoNotRepeatAClientsRequest
