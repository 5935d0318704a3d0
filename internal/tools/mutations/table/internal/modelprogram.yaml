- rule: A read must not change the state.
  file: batch.go
  old: 'if !sameValue(next, q.state) {'
  new: 'if false {'
  test: TestBrokenProgramsGetNoVerdict

- rule: A pending operation has no time of return.
  file: call.go
  old: 'if d.needsTimes && step.Completed {'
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

- rule: The result of apply is compared with the recorded one.
  file: entry.go
  old: 'c.expected = foldNumbers(c.out)'
  new: ''
  test: TestResultsAreComparedAsValues

- rule: A program may write the result 1 as 1.0.
  file: replies.go
  old: 'out: foldNumbers(result)'
  new: 'out: result'
  test: TestResultsAreComparedAsValues

- rule: The result of apply says whether the step is a read, which must not change the state.
  file: program.go
  old: ' || p.applies && p.reads.names(c.F)'
  new: ''
  test: TestMalformedResultsGetNoVerdict

- rule: A read must not change a key.
  file: keys.go
  old: '!sameValue(textOfKey(old), textOfKey(value))'
  new: 'old == ""'
  test: TestBrokenProgramsOnDemandGetNoVerdict

- rule: A read must not set a key that it has not asked for.
  file: keys.go
  old: '!isSent && !q.hasAllKeys ||'
  new: '!isSent && false ||'
  test: TestBrokenProgramsOnDemandGetNoVerdict

- rule: With keys on demand, the result of apply is compared with the recorded one.
  file: keys.go
  old: 'next, why := a.outcomesOf(step)'
  new: 'next, why := a.next, a.why'
  test: TestResultIsComparedOnDemand

- rule: Two names that are not valid Unicode must not become one key.
  file: keys.go
  old: 'if replaced > 0 &&'
  new: 'if false &&'
  test: TestBrokenProgramsOnDemandGetNoVerdict

- rule: A field that starts with $ reaches a program as an ordinary field.
  file: values.go
  old: 'unwrapFields(value.Text())'
  new: 'value.Text()'
  test: TestValuesAreSentAsRecorded

- rule: A program gets a given initial state in the same form as inputs and results.
  file: entry.go
  old: 'unwrapFields(given.Text())'
  new: 'given.Text()'
  test: TestValuesAreSentAsRecorded

- rule: A map is sent to a program as an object only if that object is the same value.
  file: values.go
  old: 'value.Text() != text {'
  new: 'value.Text() == "" {'
  test: TestValuesAreSentAsRecorded
