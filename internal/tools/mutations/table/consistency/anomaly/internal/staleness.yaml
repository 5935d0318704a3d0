- rule: A lost write is not blamed on a replica.
  file: late.go
  old: 'return !l.mayBeLost ||'
  new: 'return true ||'
  test: TestLostWriteIsNotBlamedOnAReplica
  package: models/internal/laws
