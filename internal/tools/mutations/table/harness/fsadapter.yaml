- rule: A run waits for the caches of its mounts.
  file: adapter.go
  old: 'fs.wait > time.Minute'
  new: 'false'
  test: TestWaitExtendsTheTimeToRecover

- rule: A refused append is not pending.
  file: calls_unix.go
  old: 'f.mayHaveChanged = mayHaveChanged'
  new: '_ = mayHaveChanged'
  test: TestRefusedAppendIsNotPending

- rule: The name of the test directory is synced.
  file: calls_unix.go
  old: '_ = unix.Fsync(parent)'
  new: ''
  test: TestNameOfTestDirectoryIsSynced
  package: cmd/internal/probe

- rule: The client for file systems follows no link.
  file: paths_unix.go
  old: 'flags|openFlags'
  new: 'flags'
  test: TestNoPathLeadsOut

- rule: A change that ends with EIO is pending.
  file: serve_unix.go
  old: 'unix.EBADF, unix.ELOOP'
  new: 'unix.EBADF, unix.ELOOP, unix.EIO'
  test: TestOnlyRefusalsRuleOutAnEffect
