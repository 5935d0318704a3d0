- rule: A bypass stops the run at once.
  file: bypass.go
  old: 'err != nil && fatal {'
  new: 'false {'
  test: TestBypassStopsTheRun/IPv4
  package: harness

- rule: A short connection between nodes is a bypass.
  file: bypass.go
  old: 'b.from != "" || '
  new: ''
  test: TestBypassStopsTheRun/short
  package: harness

- rule: A bypass may use any port.
  file: bypass.go
  old: ', owners[table[sockets.Connection{Local: e.Remote, Remote: e.Local}]]'
  new: ''
  test: TestBypassStopsTheRun/port
  package: harness

- rule: "Power: the startup counts as synced."
  file: cluster.go
  old: 'c.disks.sync()'
  new: ''
  test: TestPowerLosesWhatKillKeeps
  package: harness/internal/nemesis

- rule: The nodes of services are watched for crashes.
  file: cluster.go
  old: 'return c.Topology.AllNodes()'
  new: 'return c.Topology.Nodes'
  test: TestCrashOfAServiceIsReported
  package: harness

- rule: "Run: an interrupt excuses only a polite exit."
  file: crash.go
  old: '(record.Polite || !record.ByItself) &&'
  new: ''
  test: TestInterruptIsNoCrash

- rule: A service's crash is allowed only if that service allows it.
  file: crash.go
  old: '= c.MayCrash(crash.Node)'
  new: '= c.MayCrash(crash.Node) || true'
  test: TestCrashOfAServiceIsReported
  package: harness

- rule: Only an abort of a background process is a crash.
  file: crash_background.go
  old: 'exit.Aborted && !n.incarnations[i].excused'
  new: 'true'
  test: TestSecondProcessFails

- rule: "Run: what a node writes as it starts is not its data."
  file: disks.go
  old: 'ds.startupWrites[id] += d.Writes() - before'
  new: '_ = before'
  test: TestToyPower
  package: cmd

- rule: An excuse does not undo an earlier crash.
  file: excuse.go
  old: ' && n.incarnations[last].Alive()'
  new: ''
  test: TestExcusedNodeMayStayDown
  package: harness/internal/nemesis

- rule: A damaged node that refuses to start has not crashed.
  file: launch.go
  old: 'record.excused = n.excuse != ""'
  new: 'record.excused = false'
  test: TestExcusedNodeMayStayDown
  package: harness/internal/nemesis

- rule: A probe is no use of a link by the store.
  file: links.go
  old: '!n.LastForwarded.IsZero() && !own && '
  new: '!n.LastForwarded.IsZero() && (!own || true) && '
  test: TestFaultOnIdleLinkIsNotVerified
  package: harness/internal/nemesis

- rule: A self-connection is not a bypass.
  file: bypass.go
  old: ' || from == to'
  new: ''
  test: TestNodeMayConnectToItself
  package: harness

- rule: The exit of a node's last process is one crash.
  file: crash_background.go
  old: 'p.At.Sub(exit.At) < sameEndWithin'
  new: 'false'
  test: TestCrashOfADaemonIsReportedOnce
