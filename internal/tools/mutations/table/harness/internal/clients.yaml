- rule: An operation counts for the endpoint that served it.
  file: endpoints.go
  old: 'h.Name == "server"'
  new: 'h.Name == ""'
  test: TestScripts/attach
  package: cmd

- rule: A session spans nodes only if sessions are kept.
  file: moves.go
  old: 'if m.load.Moves.KeepSessions {'
  new: 'if true {'
  test: TestSessionsSpanNodesOnlyIfClaimed

- rule: A session that is kept follows its client to the next node.
  file: moves.go
  old: 'if m.load.Moves.KeepSessions {'
  new: 'if false {'
  test: TestSessionsSpanNodesOnlyIfClaimed

- rule: A call that needs its connection does not move.
  file: moves.go
  old: ' || gen.NeedsSameConnection(op)'
  new: ''
  test: TestWatchesAndAcksStayOnTheirConnection

- rule: A process retires after an answer that it did not get.
  file: session.go
  old: 'if r.Outcome == history.Info {'
  new: 'if false {'
  test: TestOutcomesAreRecorded

- rule: An unknown outcome is not recorded as a refusal.
  file: session.go
  old: 'Time: l.Clock.Now(), Outcome: r.Outcome,'
  new: 'Time: l.Clock.Now(), Outcome: min(r.Outcome, history.Fail),'
  test: TestOutcomesAreRecorded

- rule: What is counted as answered was answered.
  file: session.go
  old: 'l.counts[r.Outcome].Add(1)'
  new: 'l.counts[0].Add(1)'
  test: TestOutcomesAreRecorded

- rule: An operation that was never sent is in no history.
  file: session.go
  old: 's.publish(Attempt{Op: op, Result: r, Called: began})'
  new: 's.Lines.Call(history.Called{ID: l.ids.Add(1) - 1, F: op.F, Key: op.Key, Time: began})'
  test: TestNoOperationWithoutConnection

- rule: An id is used once.
  file: session.go
  old: 'id := l.ids.Add(1) - 1'
  new: 'id := l.ids.Load()'
  test: TestNothingIsLost

- rule: The harness records each process's client.
  file: session.go
  old: 'Client: s.owner, '
  new: ''
  test: TestClientOutlivesItsProcesses

- rule: A client whose session survives a timeout keeps its token.
  file: session.go
  old: 'if l.KeepsTokens && s.owner != history.Absent {'
  new: 'if false {'
  test: TestATokenOutlivesATimeoutOnlyIfClaimed
