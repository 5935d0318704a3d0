- rule: Calls that are alike count as made when the first was.
  file: async.go
  old: 'l.start[c] = min(l.start[c], l.start[calls[0]])'
  new: ''
  test: TestAsyncReadsOutOfOrder
  package: internal/pipeline

- rule: "Reading: batches: a bystander may turn out to be a client."
  file: batch.go
  old: 'b.bystanders[process] || '
  new: ''
  test: TestBystanderInvokesInALaterBatch
  package: engine/history/importers

- rule: "Reading: batches: an invented name may turn out to be taken."
  file: batch.go
  old: 'b.names[process] || '
  new: ''
  test: TestBatchesEqualTheWholeFile
  package: engine/history/importers

- rule: A process that goes on after info gets a new name.
  file: build.go
  old: 'c.retired = ev.Line'
  new: '_ = ev.Line'
  test: TestLoad
  package: engine/history/importers

- rule: What is open at the end is unanswered.
  file: build.go
  old: 'Return: history.Never, Outcome: history.Info}'
  new: 'Return: history.Never, Outcome: history.OK}'
  test: TestLoad
  package: engine/history/importers

- rule: What nobody invoked and only informs is a note.
  file: build.go
  old: 'b.h.Notes = append(b.h.Notes, '
  new: '_ = append(b.h.Notes, '
  test: TestLoad
  package: engine/history/importers

- rule: A process invokes one operation at a time.
  file: build.go
  old: "\tif c.open >= 0 {\n\t\tfirst"
  new: "\tif false {\n\t\tfirst"
  test: TestMalformedFilesAreRefusedWithLineAndReason
  package: engine/history/importers

- rule: A completion completes what was invoked.
  file: build.go
  old: 'ev.F != "" && call.F != "" && ev.F != call.F'
  new: 'false'
  test: TestLoadRefuses
  package: engine/history/importers

- rule: Strict refuses a process that goes on after info.
  file: build.go
  old: 'case b.opts.Strict:'
  new: 'case false:'
  test: TestLoadRefuses
  package: engine/history/importers

- rule: An index stands once.
  file: build.go
  old: 'grows && ev.index > last, ev.index'
  new: 'grows && ev.index >= last, ev.index'
  test: TestMalformedFilesAreRefusedWithLineAndReason
  package: engine/history/importers

- rule: A new name of a process is nobody else's.
  file: build.go
  old: 'for b.names[name] {'
  new: 'for false {'
  test: TestLoad
  package: engine/history/importers

- rule: "Reading: batches: a later batch cannot change a decision."
  file: build.go
  old: 'b.base > 0 && b.decisions != before'
  new: 'false && b.decisions != before'
  test: TestBatchesEqualTheWholeFile
  package: engine/history/importers

- rule: "Reading: shortcuts: a field appears once."
  file: ednplain_event.go
  old: ' || seen&field != 0'
  new: ''
  test: TestPlainEventsEqualGeneralOnes
  package: engine/history/importers

- rule: "Reading: shortcuts: the time -1 means none."
  file: ednplain_event.go
  old: ' && ev.Time >= 0'
  new: ''
  test: TestPlainEventsEqualGeneralOnes
  package: engine/history/importers

- rule: A fail is a fail.
  file: event.go
  old: 'history.Info, history.OK, history.Fail, history.Info}[k]'
  new: 'history.Info, history.OK, history.Info, history.Info}[k]'
  test: TestLoad
  package: engine/history/importers

- rule: "Reading: a step moves no call before a timeout."
  file: intervals.go
  old: 'ok && call < since'
  new: 'ok && false'
  test: TestClockStepsInventNoOrder
  package: engine/history/importers

- rule: "Reading: without an answer, :hint 0 is no hint."
  file: loghint.go
  old: 'ev.Kind != EvOK &&'
  new: 'ev.Kind == EvInvoke &&'
  test: TestHintsInTextLogs
  package: engine/history/importers

- rule: "Reading: a named client is not a nemesis."
  file: nemesis.go
  old: '!namesFault(ev.F)'
  new: 'false'
  test: TestOrdinaryFiles
  package: engine/history/importers

- rule: "Reading: batches: the whole file decides who is a nemesis."
  file: nemesis.go
  old: 'case b.partial &&'
  new: 'case false &&'
  test: TestBatchesEqualTheWholeFile
  package: engine/history/importers

- rule: UTF-16 with a broken character is refused, since decoding could make two values equal.
  file: encoding.go
  old: '> recordedReplacements(data)'
  new: '> len(data)'
  test: TestWhatIsNoTextIsRefused
  package: engine/history/importers

- rule: "Monotonic: an increment read one less than it returned."
  file: monotonic.go
  old: 'count-- // what it read'
  new: 'count += 0'
  test: TestMonotonicBecomesTransactions
  package: engine/history/importers

- rule: "Monotonic: a missing row is -1."
  file: monotonic.go
  old: 'history.Int(-1)'
  new: 'history.Int(0)'
  test: TestMonotonicBecomesTransactions
  package: engine/history/importers

- rule: "Monotonic: a history with other operations is not of that workload."
  file: monotonic.go
  old: 'seen.recognized && !seen.ruledOut'
  new: 'seen.recognized'
  test: TestOtherIncrementsAreNotMonotonic
  package: engine/history/importers

- rule: "Monotonic: an increment returns the key that it was called with."
  file: monotonic.go
  old: ' || isIncrement && row.Key != key'
  new: ''
  test: TestMalformedMonotonic
  package: engine/history/importers

- rule: A skipped line loses its secrets.
  file: report.go
  old: 'text = redact.Recorded('
  new: 'text = strings.Clone('
  test: TestSkippedLineLosesItsPasswordBeforeItIsCut
  package: engine/history/importers
