- rule: A lost write is not blamed on a replica.
  file: late.go
  old: 'if late.mayBeLost &&'
  new: 'if false &&'
  test: TestLostWriteIsNotBlamedOnAReplica
  package: models/internal/laws
