- rule: A process that fails while its node is shut down has not crashed.
  file: process_linux.go
  old: 'continue // a process may end'
  new: '_ = e // a Process may end'
  test: TestHarmlessExitsAreNoCrash
  package: harness/internal/cluster

- rule: "Run: a kill is no crash."
  file: process_linux.go
  old: 'p.doomed.Store(true)'
  new: ''
  test: TestToyCrashes
  package: cmd

- rule: A background job is watched after the shell has become the server.
  file: supervisor_linux.go
  old: 'go watchJobs(pids[0], exited)'
  new: '_ = pids'
  test: TestSecondProcessFails/exit_3_beside_exec_sleep_60
  package: harness/internal/cluster

- rule: A node dies with the harness.
  file: supervisor_linux.go
  old: 'quit <- syscall.SIGHUP'
  new: ''
  test: TestPanicLeavesNoProcess
  package: harness
