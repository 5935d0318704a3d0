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

- rule: "Reading: batches: an invented name may turn out to be taken."
  file: batch.go
  old: 'b.names[process] || '
  new: ''
  test: TestBatchesEqualTheWholeFile

- rule: A process that goes on after info gets a new name.
  file: build.go
  old: 'c.retired = ev.line'
  new: '_ = ev.line'
  test: TestLoad

- rule: What is open at the end is unanswered.
  file: build.go
  old: 'Return: history.Never, Outcome: history.Info}'
  new: 'Return: history.Never, Outcome: history.OK}'
  test: TestLoad

- rule: What nobody invoked and only informs is a note.
  file: build.go
  old: 'b.h.Notes = append(b.h.Notes, '
  new: '_ = append(b.h.Notes, '
  test: TestLoad

- rule: A process invokes one operation at a time.
  file: build.go
  old: "\tif c.open >= 0 {\n\t\tfirst"
  new: "\tif false {\n\t\tfirst"
  test: TestMalformedFilesAreRefusedWithLineAndReason

- rule: A completion completes what was invoked.
  file: build.go
  old: 'ev.f != "" && call.f != "" && ev.f != call.f'
  new: 'false'
  test: TestLoadRefuses

- rule: Strict refuses a process that goes on after info.
  file: build.go
  old: 'case b.opts.Strict:'
  new: 'case false:'
  test: TestLoadRefuses

- rule: An index stands once.
  file: build.go
  old: 'grows && ev.index > last, ev.index'
  new: 'grows && ev.index >= last, ev.index'
  test: TestMalformedFilesAreRefusedWithLineAndReason

- rule: A new name of a process is nobody else's.
  file: build.go
  old: 'for b.names[name] {'
  new: 'for false {'
  test: TestLoad

- rule: "Reading: batches: a later batch cannot change a decision."
  file: build.go
  old: 'b.base > 0 && b.decisions != before'
  new: 'false && b.decisions != before'
  test: TestBatchesEqualTheWholeFile

- rule: Two formats that fit are a question.
  file: detect.go
  old: "\tcase 1:\n\t\treturn fit[0]"
  new: "\tcase 1, 2:\n\t\treturn fit[0]"
  test: TestTwoFormatsThatFitAreAQuestion

- rule: An etcd log with a mistake is no log of another store.
  file: detect.go
  old: 'case t.fitClients > 0 && t.alike == t.ops:'
  new: 'case false:'
  test: TestTwoFormatsThatFitAreAQuestion

- rule: An operation that etcd lacks makes a log of another store.
  file: detect.go
  old: 'if !client || l.f == ":read" || l.f == ":write" || l.f == ":cas" {'
  new: 'if client || !client {'
  test: TestTwoFormatsThatFitAreAQuestion

- rule: A key-value log has no other fields.
  file: detect.go
  old: "\t\tdefault:\n\t\t\tstrict = false"
  new: "\t\tdefault:"
  test: TestTwoFormatsThatFitAreAQuestion

- rule: JSON with other fields than Jepsen's does not get its defaults.
  file: detect.go
  old: 'return isTyped && (!hasOthers || hasProcess && hasOperation)'
  new: 'return isTyped || (!hasOthers || hasProcess && hasOperation)'
  test: TestUneditedDraftsGiveNoWrongVerdict
  package: internal/pipeline

- rule: "Reading: shortcuts: a field appears once."
  file: ednplain_event.go
  old: ' || seen&field != 0'
  new: ''
  test: TestPlainEventsEqualGeneralOnes

- rule: "Reading: shortcuts: the time -1 means none."
  file: ednplain_event.go
  old: ' && ev.time >= 0'
  new: ''
  test: TestPlainEventsEqualGeneralOnes

- rule: A fail is a fail.
  file: event.go
  old: 'history.Info, history.OK, history.Fail, history.Info}[k]'
  new: 'history.Info, history.OK, history.Info, history.Info}[k]'
  test: TestLoad

- rule: "Tables: a range is no key in any format."
  file: importers.go
  old: 'if o.StrictKeys &&'
  new: 'if false &&'
  test: TestTextFormats
  package: internal/pipeline

- rule: An empty line is no empty file.
  file: importers.go
  old: 'case src.parts == nil && blank(src.text):'
  new: 'case false:'
  test: TestLoadRefuses

- rule: "Reading: a step moves no call before a timeout."
  file: intervals.go
  old: 'ok && call < since'
  new: 'ok && false'
  test: TestClockStepsInventNoOrder

- rule: "Reading: without an answer, :hint 0 is no hint."
  file: loghint.go
  old: 'ev.kind != evOK &&'
  new: 'ev.kind == evInvoke &&'
  test: TestHintsInTextLogs

- rule: "Reading: a named client is not a nemesis."
  file: nemesis.go
  old: '!namesFault(ev.f)'
  new: 'false'
  test: TestOrdinaryFiles

- rule: "Reading: batches: the whole file decides who is a nemesis."
  file: nemesis.go
  old: 'case b.partial &&'
  new: 'case false &&'
  test: TestBatchesEqualTheWholeFile

- rule: "Tables: Plume's load of zeros is the initial state."
  file: plume.go
  old: 'r.takeLoadsAsInitial(rep)'
  new: '_ = rep'
  test: TestTextFormats
  package: internal/pipeline

- rule: "Reading: transactions: Plume's 0 is the initial state."
  file: plume.go
  old: 's.operands[s.keyLength:] == ",0"'
  new: 'false'
  test: TestTransactionsInEveryFormat

- rule: "Reading: transactions: Plume's transaction -1 is aborted."
  file: plume.go
  old: 'op.Outcome = history.Fail'
  new: 'op.Outcome = history.OK'
  test: TestTransactionsInEveryFormat

- rule: "Reading: a missing key reads as Go's zero value."
  file: porcupine.go
  old: 'r.rep.Defaults.Initial = zero'
  new: '_ = zero'
  test: TestOrdinaryFiles

- rule: "Reading: a zero that was enqueued is a value."
  file: porcupine.go
  old: 'case !added:'
  new: 'case true:'
  test: TestOrdinaryFiles

- rule: "Tables: a time bound needs the unit of the times."
  file: table.go
  old: 'if o.MeasuresTime {'
  new: 'if false {'
  test: TestUnixTimesFromAPipeNeedTheirUnit
  package: internal/pipeline

- rule: Times that were rounded away are refused.
  file: table.go
  old: 'case answered < 2 || still < answered:'
  new: 'case true:'
  test: TestTablesAreRefusedWithThePlaceAndTheMapping

- rule: A mapping to what no row has is refused.
  file: table.go
  old: 'if !hasEnough && !mayBeNowhere {'
  new: 'if hasEnough && mayBeNowhere && false {'
  test: TestTablesAreRefusedWithThePlaceAndTheMapping

- rule: A refusal of one operation makes its answer false.
  file: rule.go
  old: 'u.answer = history.False'
  new: 'u.answer = history.True'
  test: TestOneColumnForInputsAndOutputs

- rule: A get-and-add returns the count before its addition.
  file: tableconditions.go
  old: 'history.Int(old+amount)'
  new: 'history.Int(old)'
  test: TestMappingsGiveTheRightVerdict
  package: internal/pipeline

- rule: "If-None-Match: * makes a put conditional."
  file: tableconditions.go
  old: 'needsAbsent = needsAbsent || !isFlag'
  new: 'needsAbsent = needsAbsent && isFlag'
  test: TestAssignmentsForAllOperations
  package: internal/pipeline

- rule: A condition on a version expects the value of that version.
  file: tableconditions.go
  old: 'return values[0], nil'
  new: 'return condition.v, nil'
  test: TestMappingsGiveTheRightVerdict
  package: internal/pipeline

- rule: A value that was written under two versions cannot stand for either.
  file: tablehashes.go
  old: 'len(s.versions) == 1 && ('
  new: 'true || ('
  test: TestAValueUnderTwoVersionsIsRefused
  package: internal/pipeline

- rule: A write that does not show its version may have given the value a new one.
  file: tablehashes.go
  old: 'algo.OneIf(isInitial) > 1 '
  new: 'algo.OneIf(isInitial) > 2 '
  test: TestVersionsThatComeBack

- rule: A short row at the end of a file may have been cut off.
  file: tablecsv.go
  old: 'case t.r.InputOffset() == t.size && '
  new: 'case false && '
  test: TestShortRows

- rule: Different cells give different joined names.
  file: tablejoins.go
  old: 'return escapePlus(c.text)'
  new: 'return c.text'
  test: TestJoinedNamesDoNotCollide

- rule: "Tables: two spellings of a decimal stay apart."
  file: tabledecimal.go
  old: "\treturn errDecimalsAreText"
  new: "\treturn nil"
  test: TestTextStaysText
  package: internal/pipeline

- rule: A status of missing= says that the key was absent.
  file: tablestatus.go
  old: 'return notFoundStatus, "ok"'
  new: 'return "timeout", "info"'
  test: TestAssignmentsForAllOperations
  package: internal/pipeline

- rule: Events with a time are ordered by it.
  file: tableevent.go
  old: "\tif r.byTime() && (r.clockError == 0 || !r.rowsInTurn()) {\n\t\torder"
  new: "\tif false {\n\t\torder"
  test: TestTables

- rule: "Tables: commits that answer different numbers may have failed."
  file: tablegrammar.go
  old: 'if first.v == result.v {'
  new: 'if true {'
  test: TestAmbiguousStatementsAskForAChoice
  package: internal/pipeline

- rule: "Tables: a row count is not the value that was written."
  file: tablegrammar.go
  old: ' && !(countsRows && isNumber)'
  new: ' && (isNumber || true)'
  test: TestGrammarOfStatements
  package: internal/pipeline

- rule: "Tables: a count of 0 is a refusal in a key-value model."
  file: tablekv.go
  old: 'history.Bool(count == history.Int(1))'
  new: 'history.True'
  test: TestUpdatesWithAnExpectedVersion
  package: internal/pipeline

- rule: A shared cell that may be an amount or a count is in doubt.
  file: rule.go
  old: 'isOptional && r.txns == nil'
  new: 'isOptional && false'
  test: TestASharedCellThatMayBeEitherIsInDoubt

- rule: A result that a status replaces is in doubt.
  file: tabledoubts.go
  old: 'if u.replaces(out) && saysNothing(out) || agrees {'
  new: 'if u.replaces(out) || agrees {'
  test: TestEveryMappedCellMatters

- rule: A result without a return time is in doubt.
  file: tabledoubts.go
  old: 'case !u.hasOutcome && u.outcome == evInfo:'
  new: 'case false:'
  test: TestAResultWithoutAReturnTimeIsInDoubt

- rule: A step that has read something is a result.
  file: tabledoubts.go
  old: '!hasReadValue(out.v) && '
  new: ''
  test: TestAResultWithoutAReturnTimeIsInDoubt

- rule: A miss beside a success is in doubt unless the result shows it.
  file: tabledoubts.go
  old: 'errorSaysMissing && r.showsMiss(row, u)'
  new: 'errorSaysMissing'
  test: TestAMissBesideASuccessMustShowInTheResult

- rule: A value beside a miss is in doubt.
  file: tabledoubts.go
  old: 'if !onlySaysMissing(out.v) {'
  new: 'if false {'
  test: TestAValueBesideAMissIsInDoubt

- rule: A result is read in the response, even if the request fills its column too.
  file: tablepairs.go
  old: '"outcome": responseFirst'
  new: '"outcome": requestFirst'
  test: TestAResponseSuppliesTheResultOfItsRequest

- rule: A hint that both a request and its response have is that of the request.
  file: tablepairs.go
  old: '"hint": requestFirst'
  new: '"hint": responseFirst'
  test: TestAResponseSuppliesTheResultOfItsRequest

- rule: One column for both times of a pair gives real time.
  file: tablepairs.go
  old: 'm.joined("invoke") == m.joined("return")'
  new: 'false'
  test: TestAResponseSuppliesTheResultOfItsRequest

- rule: A type and a status that disagree are in doubt.
  file: tabledoubts.go
  old: "\tr.doubtOutrankedOutcome(row, u)\n"
  new: ''
  test: TestATypeAndAStatusMustAgree

- rule: A request without a response is pending.
  file: tablepairs.go
  old: 'return r.position > 0 && r.answer == nil'
  new: 'return false'
  test: TestAnUnansweredRequestIsPending

- rule: A request without a response is in doubt unless it is pending.
  file: tabledoubts.go
  old: 'if row.isUnanswered() && u.outcome != evInfo {'
  new: 'if false {'
  test: TestAnUnansweredRequestIsPending

- rule: A paired response of type fail is a failure.
  file: tablepairs.go
  old: 'case word == "fail", word == "info":'
  new: 'case word == "info":'
  test: TestMappedTablesAreNotMisread
  package: internal/pipeline

- rule: "Tables: a rollback to a savepoint undoes the later writes."
  file: tablesavepoints.go
  old: 'kept = kept[:savepoints[k]+1]'
  new: '_ = k'
  test: TestSavepoints
  package: internal/pipeline

- rule: "Tables: selects may belong to a transaction that gets its id later."
  file: tablesql.go
  old: 'r.txns.lateID > 0 &&'
  new: 'false &&'
  test: TestAmbiguousStatementsAskForAChoice
  package: internal/pipeline

- rule: "Reading: transactions: without its commit a transaction is pending."
  file: tablesql.go
  old: 'case t.hasCommit && '
  new: 'case false && '
  test: TestStatements

- rule: "Reading: transactions: a rollback does not undo a commit that timed out."
  file: tablesql.go
  old: 'case a.end == "":'
  new: 'case a.end == "" || f == "abort":'
  test: TestStatementLogs

- rule: "Reading: transactions: a second commit may be what committed."
  file: tablesql.go
  old: 'case a.commitInDoubt && '
  new: 'case false && '
  test: TestStatementLogs

- rule: "Tables: an unknown status is no grant."
  file: tablestatus.go
  old: '!r.mayBeDeclined(f)'
  new: 'true'
  test: TestCellsAreReadByTheirOperation
  package: internal/pipeline

- rule: "Tables: a read whose error is NoSuchKey found nothing."
  file: rule.go
  old: 'case kind.errorSaysMissing && '
  new: 'case false && '
  test: TestAnswersInOtherColumns
  package: internal/pipeline

- rule: "Tables: a read with the status 404 found nothing, even if that is mapped to fail."
  file: rule.go
  old: 'case isMiss && reads:'
  new: 'case isMiss && reads && u.outcome == evOK:'
  test: TestStatusesThatAreAnswers
  package: internal/pipeline

- rule: "Tables: a delete that counted a row found one."
  file: tablestep.go
  old: 'step.verb = "delete-existing"'
  new: 'step.verb = "delete"'
  test: TestRowCountsAreChecked
  package: internal/pipeline

- rule: "Tables: an acknowledgement is no count of rows."
  file: tablestep.go
  old: '(isTag || isCount)'
  new: '(isTag || isCount || true)'
  test: TestRowCountsAreChecked
  package: internal/pipeline

- rule: "Tables: only a select can have a range."
  file: tablestep.go
  old: 'case s.key.Kind() == history.KindObject:'
  new: 'case false:'
  test: TestRangesAreNeverKeys
  package: internal/pipeline

- rule: "Tables: a delete of no row stays idle when its commit times out."
  file: tablestep.go
  old: 'case effect == effectNoRow && s.transaction != history.OK:'
  new: 'case false:'
  test: TestKnownResultsInPendingTransactions
  package: internal/pipeline

- rule: "Tables: a delete of one row stays a write when its commit times out."
  file: tablestep.go
  old: 'step.input = history.True'
  new: 'step.input = history.Null'
  test: TestKnownResultsInPendingTransactions
  package: internal/pipeline

- rule: A time with a fraction needs a unit.
  file: tabletime.go
  old: 'if clock.fraction && !given {'
  new: 'if given && !given {'
  test: TestTablesAreRefusedWithThePlaceAndTheMapping

- rule: A return at the greatest integer is none.
  file: tabletime.go
  old: 'case name == "return" && way == wayNumber && n >= endless:'
  new: 'case false:'
  test: TestTables

- rule: A text that may be a null, and that nobody wrote, is a question.
  file: tablevalue.go
  old: 'if !r.written[text] {'
  new: 'if false {'
  test: TestTablesAreRefusedWithThePlaceAndTheMapping

- rule: "Tables: an idle update with a version was refused."
  file: tableversions.go
  old: "\treturn conditional\n"
  new: "\treturn f\n"
  test: TestUpdatesWithAnExpectedVersion
  package: internal/pipeline

- rule: UTF-16 with a broken character is refused, since decoding could make two values equal.
  file: encoding.go
  old: '> recordedReplacements(data)'
  new: '> len(data)'
  test: TestWhatIsNoTextIsRefused

- rule: What a gzip file unpacks to has a ceiling.
  file: unpack.go
  old: 'case size > most:'
  new: 'case false:'
  test: TestUnpackingHasACeiling

- rule: The resolution of coarse times is a clock error.
  file: table.go
  old: 'h.Header.ClockError.All = r.rep.Resolution'
  new: ''
  test: TestCoarseTimesAreAllowedFor
  package: internal/pipeline

- rule: Many round times are coarse times, whatever their digits.
  file: tableresolution.go
  old: 'odds >= minOdds'
  new: 'false'
  test: TestSimulatedLogsWithCoarseTimes
  package: internal/pipeline

- rule: With coarse times, rows that are out of order give no session order.
  file: tableresolution.go
  old: 'rowsAreInOrder = false'
  new: ''
  test: TestSimulatedLogsWithCoarseTimes
  package: internal/pipeline

- rule: With coarse times, the rows of an asynchronous client give no session order.
  file: tableresolution.go
  old: '!r.opts.Async && (rows'
  new: '(rows'
  test: TestCoarseTimesAreAllowedFor
  package: internal/pipeline

- rule: "Monotonic: an increment read one less than it returned."
  file: monotonic.go
  old: 'count-- // what it read'
  new: 'count += 0'
  test: TestMonotonicBecomesTransactions

- rule: "Monotonic: a missing row is -1."
  file: monotonic.go
  old: 'history.Int(-1)'
  new: 'history.Int(0)'
  test: TestMonotonicBecomesTransactions

- rule: "Monotonic: a history with other operations is not of that workload."
  file: monotonic.go
  old: 'seen.recognized && !seen.ruledOut'
  new: 'seen.recognized'
  test: TestOtherIncrementsAreNotMonotonic

- rule: "Monotonic: an increment returns the key that it was called with."
  file: monotonic.go
  old: ' || isIncrement && row.Key != key'
  new: ''
  test: TestMalformedMonotonic

- rule: A skipped line of unknown meaning gets a warning.
  file: tablepairs.go
  old: 'r.unknown = append(r.unknown, row.line)'
  new: ''
  test: TestRowsThatAreNoOperations

- rule: Text above a header gets a warning.
  file: table.go
  old: 'r.src.warnOfTitles(r.rep)'
  new: ''
  test: TestLinesAboveAHeader

- rule: A write keeps its version only if some version has come back.
  file: tablehashes.go
  old: ' && v.cameBack'
  new: ''
  test: TestVersionsThatComeBack

- rule: A write keeps its version only if other writes show new ones.
  file: tablehashes.go
  old: ' && v.showsNewVersions()'
  new: ''
  test: TestVersionsThatComeBack

- rule: A write keeps its version only if it has returned.
  file: tableconditions.go
  old: '(hasReturn || hasLatency)'
  new: '(true || hasReturn || hasLatency)'
  test: TestVersionsThatComeBack

- rule: The value that a write stores is not its result, even if one column holds both.
  file: rule.go
  old: 'u.skipsOutput = true'
  new: ''
  test: TestOneColumnForInputsAndOutputs

- rule: A refusal by its status counts, even if one column holds inputs and outputs.
  file: rule.go
  old: 'return !out.isFinal && ('
  new: 'return !out.isFinal && !u.skipsOutput && ('
  test: TestOneColumnForInputsAndOutputs

- rule: A status does not stand in for the value that an operation found.
  file: rule.go
  old: ' || returnsOldValue(u.operation.Name)'
  new: ''
  test: TestAStatusAndAResultMustAgree

- rule: An echo that may be a refusal is in doubt.
  file: tabledoubts.go
  old: 'if isRefusal(result) {'
  new: 'if false {'
  test: TestAnEchoThatMayBeARefusal

- rule: The end of a call that has another key is in doubt.
  file: tableevent.go
  old: 'key.Label() != repeated.Label()'
  new: 'false'
  test: TestEveryMappedCellMatters

- rule: The directory above a run is not checked as a history.
  file: place.go
  old: 'dir != path && IsRun(dir)'
  new: 'false'
  test: TestRunIsReadOnlyFromItsOwnDirectory

- rule: A directory or an archive with a second history is refused.
  file: siblings.go
  old: 'case isCompanion(name, chosen), entry.IsDir():'
  new: 'case true:'
  test: TestSecondHistoryIsRefused

- rule: A line of history.txt that is no operation raises a doubt.
  file: logs.go
  old: 'skipped = append(skipped, line)'
  new: 'skipped = nil'
  test: TestDamagedLineOfATextLogIsNotPassedOver

- rule: A last line that may be cut inside its value raises a doubt.
  file: importers.go
  old: 'plainLines[name] && mayBeCutOff(src.text)'
  new: 'false'
  test: TestDamagedLineOfATextLogIsNotPassedOver

- rule: A skipped line loses its secrets.
  file: report.go
  old: 'text = redact.Recorded('
  new: 'text = strings.Clone('
  test: TestSkippedLineLosesItsPasswordBeforeItIsCut

- rule: A result that is joined with an input is a result.
  file: tabledoubts.go
  old: 'return part.text == ""'
  new: 'return part.line >= 0'
  test: TestAResultWithoutAReturnTimeIsInDoubt

- rule: Only the mapping makes a zero blank.
  file: tabledoubts.go
  old: '|| c.text == "-" ||'
  new: '|| c.text == "-" || c.text == "0" ||'
  test: TestAResultWithoutAReturnTimeIsInDoubt

- rule: An error beside a success is in doubt.
  file: tabledoubts.go
  old: 'if !r.m.listsWord("ok", message.text) {'
  new: 'if false {'
  test: TestAMissBesideASuccessMustShowInTheResult

- rule: A result that equals its input in one column is in doubt.
  file: tabledoubts.go
  old: 'if !hasTwoRows || r.txns != nil'
  new: 'if hasTwoRows || r.txns != nil'
  test: TestAResultThatRepeatsItsInputIsInDoubt

- rule: A column of results is the input too only if the mapping says so.
  file: tabledoubts.go
  old: 'if !u.sharesInputUnasked ||'
  new: 'if true ||'
  test: TestNoCellIsChangedOrGivenToAnotherCall

- rule: A violation does not rest on a default word for a failure.
  file: tabledoubts.go
  old: 'if isDefined ||'
  new: 'if isDefined || true ||'
  test: TestOnlyTheUserSaysThatAnErrorHadNoEffect

- rule: A status that the mapping leaves out is in doubt.
  file: tableomitted.go
  old: 'if u == nil || !saysProblem {'
  new: 'if u == nil || saysProblem {'
  test: TestAMappingIsHeldAgainstTheNamesOfItsColumns

- rule: A time is not read in another unit than its name says.
  file: tableomitted.go
  old: 'if isGiven || !algo.All(times, isScaledAlike) {'
  new: 'if isGiven && !algo.All(times, isScaledAlike) {'
  test: TestATimeHasTheUnitThatItsNameSays

- rule: A misspelt column of outcomes is refused.
  file: tableomitted.go
  old: 'suggest.Closest(column, others) == ""'
  new: 'suggest.Closest(column, others) != "?"'
  test: TestALogWithoutErrorsTakesTheMappingForErrors

- rule: A quoted cell keeps its spaces.
  file: tablecsv.go
  old: '&& s.isQuoted(t, start, i)'
  new: '&& !s.isQuoted(t, start, i)'
  test: TestNoCellIsChangedOrGivenToAnotherCall

- rule: A response does not go to the request of another client.
  file: tablepairs.go
  old: 'client.process() == other.process()'
  new: 'client.process() != other.process()'
  test: TestNoCellIsChangedOrGivenToAnotherCall
