- rule: A node's clock error applies in full to its operations.
  file: clock.go
  old: 'before = c.nodeError[c.Group(i)]'
  new: 'before = c.nodeError[c.Group(i)] / 2'
  test: TestTimesAllowForTheClockError
  package: internal/modelprogram

- rule: At one instant two operations without width are not ordered.
  file: clock.go
  old: 'return call + 1, ret + 1'
  new: 'return call + 1, ret'
  test: TestEngineEqualsTwinSqueezed
  package: consistency
  args: [-fuzz.n=10000]

- rule: At one instant an operation without width is not called after another.
  file: clock.go
  old: 'return call + 1, ret + 1'
  new: 'return call + 2, ret + 1'
  test: TestEngineEqualsTwinSqueezed
  package: consistency
  args: [-fuzz.n=10000]

- rule: At one instant an operation without width comes before a call.
  file: clock.go
  old: "return call + 2, ret\n"
  new: "return call + 1, ret\n"
  test: TestEngineEqualsTwinSqueezed
  package: consistency
  args: [-fuzz.n=10000]

- rule: Ties are concurrent where the history says so.
  file: clock.go
  old: 'case c.ties == TiesConcurrent:'
  new: 'case false:'
  test: TestEngineEqualsTwinSqueezed
  package: consistency
  args: [-fuzz.n=10000]

- rule: At one instant a return of an operation with a width comes before one without.
  file: clock.go
  old: "return call + 2, ret\n"
  new: "return call + 2, ret + 1\n"
  test: TestEngineEqualsTwinSqueezed
  package: consistency
  args: [-fuzz.n=10000]

- rule: Real time allows for the clock error.
  file: clock.go
  old: 'c.skew = e.All'
  new: 'c.skew = 0'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: Real time allows for the clock errors of both nodes.
  file: clock.go
  old: 'after = before'
  new: 'after = 0'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: Analyses compare the times of one node exactly.
  file: clock.go
  old: 'case c.Group(a) == c.Group(b):'
  new: 'case false:'
  test: TestClockErrorsByNodeEverywhere
  package: internal/pipeline

- rule: Lines have no clock error.
  file: clock.go
  old: 'if order == ByLine {'
  new: 'if false {'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: A call that is moved gives its operation a width.
  file: clock.go
  old: 'case early != 0:'
  new: 'case false:'
  test: TestEngineEqualsTwinSqueezed
  package: consistency
  args: [-fuzz.n=10000]

- rule: "Reading: times alone do not order a client whose clock stepped."
  file: clockstep.go
  old: 's.logged(listed[0])'
  new: 'false'
  test: TestClockStepsInventNoOrder
  package: engine/history/importers

- rule: "Reading: a step beyond the clock error is rejected."
  file: clockstep.go
  old: 't < latest-slack'
  new: 't < latest-2*slack'
  test: TestClockStepsKeepSessions
  package: engine/history/importers

- rule: "Reading: a small step keeps session order."
  file: clockstep.go
  old: 'ret > lastCall+s.slack'
  new: 'false'
  test: TestClockStepsKeepSessions
  package: engine/history/importers

- rule: "Hints: a value that an oracle cannot use is reported."
  file: columns.go
  old: 'c.put(i, kindUnusable,'
  new: 'c.put(i, KindAbsent,'
  test: TestUnusableHints
  package: consistency

- rule: "Reading: times that fit are not shifted."
  file: epoch.go
  old: 'if late {'
  new: 'if true {'
  test: TestUnixTimesInGo

- rule: "Reading: notes shift with the operations."
  file: epoch.go
  old: 'since(note.From)'
  new: 'note.From'
  test: TestUnixTimesSurviveRecordingAndConverting

- rule: A hint that is in two places is not read.
  file: hintnames.go
  old: 'return normalizedName(p) != normalizedName(from[0]) })'
  new: 'return false })'
  test: TestHintSpellings
  package: internal/pipeline

- rule: "Reading: blocks: a line may start at the edge of a block."
  file: native_block.go
  old: 'max(from-1, 0)'
  new: 'from'
  test: TestParallelReadingEqualsSequential

- rule: "Reading: blocks: an early completion outlives its block."
  file: native_line.go
  old: 'c.strs[i] = strings.Clone(s)'
  new: 'c.strs[i] = s'
  test: TestParallelReadingEqualsSequential

- rule: "Reading: shortcuts: a long number may overflow."
  file: native_plain.go
  old: 'next-at > 18 || '
  new: ''
  test: TestPlainLinesEqualTheGeneralParser

- rule: "Reading: shortcuts: a leading zero is invalid."
  file: native_plain.go
  old: "s[at] == '0' || "
  new: ''
  test: TestPlainLinesEqualTheGeneralParser

- rule: There are as many ids as operations.
  file: validate.go
  old: 'h.IDs != nil && len(h.IDs) != n:'
  new: 'false:'
  test: TestValidate

- rule: There are as many origins as operations.
  file: validate.go
  old: 'h.Origins != nil && len(h.Origins) != n:'
  new: 'false:'
  test: TestValidate

- rule: An order of lines needs lines.
  file: validate.go
  old: 'h.Order == ByLine && h.Origins == nil && n > 0:'
  new: 'false:'
  test: TestValidate

- rule: Every process has a name.
  file: validate.go
  old: 'h.Processes != nil && (p < 0 || p >= len(h.Processes))'
  new: 'p < 0'
  test: TestValidate

- rule: An outcome exists.
  file: validate.go
  old: 'outcome > Info:'
  new: 'false:'
  test: TestValidate

- rule: An invocation lies in the range of times.
  file: validate.go
  old: 'case beyond(h.invoke[i]):'
  new: 'case false:'
  test: TestValidate

- rule: A return lies in the range of times.
  file: validate.go
  old: 'outcome != Info && beyond(h.ret[i]):'
  new: 'false:'
  test: TestValidate

- rule: A clock error is not negative.
  file: validate.go
  old: 'if e.All < 0 || e.All > MaxTime {'
  new: 'if e.All > MaxTime {'
  test: TestValidate

- rule: A clock error of a node is not negative.
  file: validate.go
  old: 'ns < 0 || ns > MaxTime {'
  new: 'ns > MaxTime {'
  test: TestValidate

- rule: Every node has a clock error where one has.
  file: validate.go
  old: 'if _, known := e.ByNode[node]; known {'
  new: 'if _, known := e.ByNode[node]; known || true {'
  test: TestValidate

- rule: An id stands for one operation.
  file: validate.go
  old: "\t\tif known {\n\t\t\treturn h.Errorf(i, \"duplicate id"
  new: "\t\tif known && false {\n\t\t\treturn h.Errorf(i, \"duplicate id"
  test: TestValidate

- rule: An operation does not return before it is invoked.
  file: validate.go
  old: 'case ret >= call:'
  new: 'case ret >= call || ret >= 0:'
  test: TestValidate

- rule: Only an unanswered operation has no completion.
  file: validate.go
  old: 'case h.Order == ByLine && ret < 0:'
  new: 'case false:'
  test: TestValidate

- rule: A process has one operation in flight.
  file: validate.go
  old: 'case ret > call:'
  new: 'case false:'
  test: TestValidate

- rule: A process may go on at the instant of its answer.
  file: validate.go
  old: 'case ret > call:'
  new: 'case ret >= call:'
  test: TestValidate

- rule: A process ends with an operation without an answer.
  file: validate.go
  old: 'case h.outcome[a] == Info:'
  new: 'case false:'
  test: TestValidate

- rule: With ties precede two operations without width of a key stand on two instants.
  file: validate.go
  old: 'if h.Header.Ties != TiesPrecede {'
  new: 'if true {'
  test: TestValidate

- rule: Failed operations need no order at an instant.
  file: validate.go
  old: 'call != ret || h.outcome[i] == Fail {'
  new: 'call != ret {'
  test: TestValidate

- rule: "Reading: a Return left at 0 is an error."
  file: validate.go
  old: 'origin+h.ret[i] == 0'
  new: 'false'
  test: TestReturnLeftAtZero

- rule: A failed operation did not happen.
  file: view.go
  old: 'if outcome != Fail {'
  new: 'if outcome != Fail || true {'
  test: TestFailedOperations
  package: models

- rule: A View has the times of the operations that did not fail.
  file: view.go
  old: "if v.Failed > 0 {\n\t\tv.Invoke"
  new: "if false {\n\t\tv.Invoke"
  test: TestViewLeavesOutTheTimesOfFailedOperations

- rule: A file without times stays one under its model.
  file: view.go
  old: 'Untimed: about.Untimed, '
  new: ''
  test: TestUntimedFiles
  package: cmd

- rule: Processes of a client whose calls overlap stay separate sessions.
  file: sessions_join.go
  old: 'earlier.end > t.call || slack > 0'
  new: 'slack > 0'
  test: TestSessionsByClient

- rule: Processes whose order a step of the clock leaves open stay separate sessions.
  file: sessions_join.go
  old: 'slack > 0 && earlier.op > t.op'
  new: 'false'
  test: TestSessionsByClient

- rule: A timeout sorts before the next call of its session, even at the same instant.
  file: sessions.go
  old: 'if v.Info[x] && v.Sessions == SessionsByClient {'
  new: 'if false {'
  test: TestSessionsByClient

- rule: The source in a header loses its secrets.
  file: native_header.go
  old: 'freeTextField("source"'
  new: 'textField("source"'
  test: TestScripts/secrets-in-histories
  package: cmd

- rule: A string that was appended to equals the same string written whole.
  file: long.go
  old: 'return internString(last), true'
  new: 'return Value{h: unique.Make(last)}, true'
  test: TestAppendedStringEqualsTheWholeOne
