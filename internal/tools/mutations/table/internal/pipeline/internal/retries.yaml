- rule: A failed attempt does not start its request.
  file: retries.go
  old: '{ return j.Outcome(i) != history.Fail }'
  new: '{ return true }'
  test: TestRetries
  package: internal/pipeline

- rule: The first answer ends a request.
  file: retries.go
  old: 'j.clock.ReturnTime(i) < j.clock.ReturnTime(r.answer)'
  new: 'j.clock.ReturnTime(i) > j.clock.ReturnTime(r.answer)'
  test: TestRetriesAgainstAStoreThatDeduplicates
  package: internal/pipeline

- rule: A retried request does not expire with its first attempt.
  file: retries.go
  old: "may be applied.\n\t\t\top.Error = history.StillInFlight"
  new: 'may be applied.'
  test: TestRetries
  package: internal/pipeline

- rule: A session goes on after a retry is answered.
  file: sessions.go
  old: 'continues[after] = before'
  new: '_ = before'
  test: TestRetries
  package: internal/pipeline

- rule: An attempt is no duplicate of a later one.
  file: retries.go
  old: ' && j.mayAffect(r.attempts[at], i)'
  new: ''
  test: TestRetries
  package: internal/pipeline

- rule: A request is said to have run twice only if a result shows the second update.
  file: two_runs.go
  old: 'return isNew[word]'
  new: 'return true'
  test: TestRetriesWithTwoResults
  package: internal/pipeline

- rule: Two spellings of one result are not two runs.
  file: two_runs.go
  old: '; firstFitsToo {'
  new: '; firstFitsToo && false {'
  test: TestRetriesWithTwoResults
  package: internal/pipeline

- rule: A request that another client's retry completed is in no client's session.
  file: sessions.go
  old: 'h.KeepOutOfSession(h.Process(i))'
  new: ''
  test: TestScripts/sessions
  package: cmd
