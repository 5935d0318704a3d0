- rule: A read must not change the state.
  file: batch.go
  old: 'if !sameValue(next, q.readState) {'
  new: 'if false {'
  test: TestBrokenProgramsGetNoVerdict

- rule: A pending operation has no time of return.
  file: call.go
  old: 'if d.needsTimes && completed {'
  new: 'if d.needsTimes {'
  test: TestRequests

- rule: With shared keys, all keys are one object.
  file: entry.go
  old: "v.Key = make([]int32, v.N)\n\t\tv.KeyName = make([]string, min(1, len(v.KeyName)))"
  new: ''
  test: TestSharedKeysAreOneObject

- rule: Each step of a batch has one reply.
  file: replies.go
  old: 'len(replies) != len(batch)'
  new: 'len(replies) < len(batch)'
  test: TestMalformedBatchFailsTheProgram

- rule: A reply that is left over voids the verdict.
  file: settle.go
  old: 'if len(p.unsettled) == 0 {'
  new: 'if true {'
  test: TestBrokenProgramsGetNoVerdict

- rule: A new process repeats the unsettled requests.
  file: settle.go
  old: 'range p.unsettled {'
  new: 'range p.unsettled[:0] {'
  test: TestInterruptionHidesNoExtraReply
