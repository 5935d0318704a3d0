- rule: "Reading: a missing key reads as Go's zero value."
  file: porcupine.go
  old: 'r.rep.Defaults.Initial = zero'
  new: '_ = zero'
  test: TestOrdinaryFiles
  package: engine/history/importers

- rule: "Reading: a zero that was enqueued is a value."
  file: porcupine.go
  old: 'case !added:'
  new: 'case true:'
  test: TestOrdinaryFiles
  package: engine/history/importers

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
  package: engine/history/importers

- rule: A mapping to what no row has is refused.
  file: table.go
  old: 'if !hasEnough && !mayBeNowhere {'
  new: 'if hasEnough && mayBeNowhere && false {'
  test: TestTablesAreRefusedWithThePlaceAndTheMapping
  package: engine/history/importers

- rule: A refusal of one operation makes its answer false.
  file: rule.go
  old: 'u.answer = history.False'
  new: 'u.answer = history.True'
  test: TestOneColumnForInputsAndOutputs

- rule: A get-and-add returns the count before its addition.
  file: conditions.go
  old: 'history.Int(old+amount)'
  new: 'history.Int(old)'
  test: TestMappingsGiveTheRightVerdict
  package: internal/pipeline

- rule: "If-None-Match: * makes a put conditional."
  file: conditions.go
  old: 'needsAbsent = needsAbsent || !isFlag'
  new: 'needsAbsent = needsAbsent && isFlag'
  test: TestAssignmentsForAllOperations
  package: internal/pipeline

- rule: A condition on a version expects the value of that version.
  file: conditions.go
  old: 'return values[0], nil'
  new: 'return condition.v, nil'
  test: TestMappingsGiveTheRightVerdict
  package: internal/pipeline

- rule: A value that was written under two versions cannot stand for either.
  file: hashes.go
  old: 'len(s.versions) == 1 && ('
  new: 'true || ('
  test: TestAValueUnderTwoVersionsIsRefused
  package: internal/pipeline

- rule: A write that does not show its version may have given the value a new one.
  file: hashes.go
  old: 'algo.OneIf(isInitial) > 1 '
  new: 'algo.OneIf(isInitial) > 2 '
  test: TestVersionsThatComeBack

- rule: A short row at the end of a file may have been cut off.
  file: csv.go
  old: 'case t.r.InputOffset() == t.size && '
  new: 'case false && '
  test: TestShortRows

- rule: Different cells give different joined names.
  file: joins.go
  old: 'return escapePlus(c.text)'
  new: 'return c.text'
  test: TestJoinedNamesDoNotCollide

- rule: "Tables: two spellings of a decimal stay apart."
  file: decimal.go
  old: "\treturn errDecimalsAreText"
  new: "\treturn nil"
  test: TestTextStaysText
  package: internal/pipeline

- rule: A status of missing= says that the key was absent.
  file: status.go
  old: 'return notFoundStatus, "ok"'
  new: 'return "timeout", "info"'
  test: TestAssignmentsForAllOperations
  package: internal/pipeline

- rule: Events with a time are ordered by it.
  file: event.go
  old: "\tif r.byTime() && (r.clockError == 0 || !r.rowsInTurn()) {\n\t\torder"
  new: "\tif false {\n\t\torder"
  test: TestTables
  package: engine/history/importers

- rule: "Tables: commits that answer different numbers may have failed."
  file: grammar.go
  old: 'if first.v == result.v {'
  new: 'if true {'
  test: TestAmbiguousStatementsAskForAChoice
  package: internal/pipeline

- rule: "Tables: a row count is not the value that was written."
  file: grammar.go
  old: ' && !(countsRows && isNumber)'
  new: ' && (isNumber || true)'
  test: TestGrammarOfStatements
  package: internal/pipeline

- rule: "Tables: a count of 0 is a refusal in a key-value model."
  file: kv.go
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
  file: doubts.go
  old: 'if u.replaces(out) && saysNothing(out) || agrees {'
  new: 'if u.replaces(out) || agrees {'
  test: TestEveryMappedCellMatters

- rule: A result without a return time is in doubt.
  file: doubts.go
  old: 'case !u.hasOutcome && u.outcome == ingest.EvInfo:'
  new: 'case false:'
  test: TestAResultWithoutAReturnTimeIsInDoubt

- rule: A step that has read something is a result.
  file: doubts.go
  old: '!hasReadValue(out.v) && '
  new: ''
  test: TestAResultWithoutAReturnTimeIsInDoubt

- rule: A miss beside a success is in doubt unless the result shows it.
  file: doubts.go
  old: 'errorSaysMissing && r.showsMiss(row, u)'
  new: 'errorSaysMissing'
  test: TestAMissBesideASuccessMustShowInTheResult

- rule: A value beside a miss is in doubt.
  file: doubts.go
  old: 'if !onlySaysMissing(out.v) {'
  new: 'if false {'
  test: TestAValueBesideAMissIsInDoubt

- rule: A result is read in the response, even if the request fills its column too.
  file: pairs.go
  old: '"outcome": responseFirst'
  new: '"outcome": requestFirst'
  test: TestAResponseSuppliesTheResultOfItsRequest

- rule: A hint that both a request and its response have is that of the request.
  file: pairs.go
  old: '"hint": requestFirst'
  new: '"hint": responseFirst'
  test: TestAResponseSuppliesTheResultOfItsRequest

- rule: One column for both times of a pair gives real time.
  file: pairs.go
  old: 'm.joined("invoke") == m.joined("return")'
  new: 'false'
  test: TestAResponseSuppliesTheResultOfItsRequest

- rule: A type and a status that disagree are in doubt.
  file: doubts.go
  old: "\tr.doubtOutrankedOutcome(row, u)\n"
  new: ''
  test: TestATypeAndAStatusMustAgree

- rule: A request without a response is pending.
  file: pairs.go
  old: 'return r.position > 0 && r.answer == nil'
  new: 'return false'
  test: TestAnUnansweredRequestIsPending

- rule: A request without a response is in doubt unless it is pending.
  file: doubts.go
  old: 'if row.isUnanswered() && u.outcome != ingest.EvInfo {'
  new: 'if false {'
  test: TestAnUnansweredRequestIsPending

- rule: A paired response of type fail is a failure.
  file: pairs.go
  old: 'case word == "fail", word == "info":'
  new: 'case word == "info":'
  test: TestMappedTablesAreNotMisread
  package: internal/pipeline

- rule: "Tables: a rollback to a savepoint undoes the later writes."
  file: savepoints.go
  old: 'kept = kept[:savepoints[k]+1]'
  new: '_ = k'
  test: TestSavepoints
  package: internal/pipeline

- rule: "Tables: selects may belong to a transaction that gets its id later."
  file: sql.go
  old: 'r.txns.lateID > 0 &&'
  new: 'false &&'
  test: TestAmbiguousStatementsAskForAChoice
  package: internal/pipeline

- rule: "Reading: transactions: without its commit a transaction is pending."
  file: sql.go
  old: 'case t.hasCommit && '
  new: 'case false && '
  test: TestStatements

- rule: "Reading: transactions: a rollback does not undo a commit that timed out."
  file: sql.go
  old: 'case a.end == "":'
  new: 'case a.end == "" || f == "abort":'
  test: TestStatementLogs

- rule: "Reading: transactions: a second commit may be what committed."
  file: sql.go
  old: 'case a.commitInDoubt && '
  new: 'case false && '
  test: TestStatementLogs

- rule: "Tables: an unknown status is no grant."
  file: status.go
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
  new: 'case isMiss && reads && u.outcome == ingest.EvOK:'
  test: TestStatusesThatAreAnswers
  package: internal/pipeline

- rule: "Tables: a delete that counted a row found one."
  file: step.go
  old: 'step.Verb = "delete-existing"'
  new: 'step.Verb = "delete"'
  test: TestRowCountsAreChecked
  package: internal/pipeline

- rule: "Tables: an acknowledgement is no count of rows."
  file: step.go
  old: '(isTag || isCount)'
  new: '(isTag || isCount || true)'
  test: TestRowCountsAreChecked
  package: internal/pipeline

- rule: "Tables: only a select can have a range."
  file: step.go
  old: 'case s.key.Kind() == history.KindObject:'
  new: 'case false:'
  test: TestRangesAreNeverKeys
  package: internal/pipeline

- rule: "Tables: a delete of no row stays idle when its commit times out."
  file: step.go
  old: 'case effect == effectNoRow && s.transaction != history.OK:'
  new: 'case false:'
  test: TestKnownResultsInPendingTransactions
  package: internal/pipeline

- rule: "Tables: a delete of one row stays a write when its commit times out."
  file: step.go
  old: 'step.Input = history.True'
  new: 'step.Input = history.Null'
  test: TestKnownResultsInPendingTransactions
  package: internal/pipeline

- rule: A time with a fraction needs a unit.
  file: time.go
  old: 'if clock.fraction && !given {'
  new: 'if given && !given {'
  test: TestTablesAreRefusedWithThePlaceAndTheMapping
  package: engine/history/importers

- rule: A return at the greatest integer is none.
  file: time.go
  old: 'case name == "return" && way == wayNumber && n >= ingest.Endless:'
  new: 'case false:'
  test: TestTables
  package: engine/history/importers

- rule: A text that may be a null, and that nobody wrote, is a question.
  file: value.go
  old: 'if !r.written[text] {'
  new: 'if false {'
  test: TestTablesAreRefusedWithThePlaceAndTheMapping
  package: engine/history/importers

- rule: "Tables: an idle update with a version was refused."
  file: versions.go
  old: "\treturn conditional\n"
  new: "\treturn f\n"
  test: TestUpdatesWithAnExpectedVersion
  package: internal/pipeline

- rule: The resolution of coarse times is a clock error.
  file: table.go
  old: 'h.Header.ClockError.All = r.rep.Resolution'
  new: ''
  test: TestCoarseTimesAreAllowedFor
  package: internal/pipeline

- rule: Many round times are coarse times, whatever their digits.
  file: resolution.go
  old: 'odds >= minOdds'
  new: 'false'
  test: TestSimulatedLogsWithCoarseTimes
  package: internal/pipeline

- rule: With coarse times, rows that are out of order give no session order.
  file: resolution.go
  old: 'rowsAreInOrder = false'
  new: ''
  test: TestSimulatedLogsWithCoarseTimes
  package: internal/pipeline

- rule: With coarse times, the rows of an asynchronous client give no session order.
  file: resolution.go
  old: '!r.opts.Async && (rows'
  new: '(rows'
  test: TestCoarseTimesAreAllowedFor
  package: internal/pipeline

- rule: A skipped line of unknown meaning gets a warning.
  file: pairs.go
  old: 'r.unknown = append(r.unknown, row.line)'
  new: ''
  test: TestRowsThatAreNoOperations

- rule: Text above a header gets a warning.
  file: table.go
  old: 'r.src.warnOfTitles(r.rep)'
  new: ''
  test: TestLinesAboveAHeader

- rule: A write keeps its version only if some version has come back.
  file: hashes.go
  old: ' && v.cameBack'
  new: ''
  test: TestVersionsThatComeBack

- rule: A write keeps its version only if other writes show new ones.
  file: hashes.go
  old: ' && v.showsNewVersions()'
  new: ''
  test: TestVersionsThatComeBack

- rule: A write keeps its version only if it has returned.
  file: conditions.go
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
  file: doubts.go
  old: 'if isRefusal(result) {'
  new: 'if false {'
  test: TestAnEchoThatMayBeARefusal

- rule: The end of a call that has another key is in doubt.
  file: event.go
  old: 'key.Label() != repeated.Label()'
  new: 'false'
  test: TestEveryMappedCellMatters

- rule: A result that is joined with an input is a result.
  file: doubts.go
  old: 'return part.text == ""'
  new: 'return part.line >= 0'
  test: TestAResultWithoutAReturnTimeIsInDoubt

- rule: Only the mapping makes a zero blank.
  file: doubts.go
  old: '|| c.text == "-" ||'
  new: '|| c.text == "-" || c.text == "0" ||'
  test: TestAResultWithoutAReturnTimeIsInDoubt

- rule: An error beside a success is in doubt.
  file: doubts.go
  old: 'if !r.m.listsWord("ok", message.text) {'
  new: 'if false {'
  test: TestAMissBesideASuccessMustShowInTheResult

- rule: A result that equals its input in one column is in doubt.
  file: doubts.go
  old: 'if !hasTwoRows || r.txns != nil'
  new: 'if hasTwoRows || r.txns != nil'
  test: TestAResultThatRepeatsItsInputIsInDoubt

- rule: A column of results is the input too only if the mapping says so.
  file: doubts.go
  old: 'if !u.sharesInputUnasked ||'
  new: 'if true ||'
  test: TestNoCellIsChangedOrGivenToAnotherCall

- rule: A violation does not rest on a default word for a failure.
  file: doubts.go
  old: 'if isDefined ||'
  new: 'if isDefined || true ||'
  test: TestOnlyTheUserSaysThatAnErrorHadNoEffect

- rule: A status that the mapping leaves out is in doubt.
  file: omitted.go
  old: 'if u == nil || !saysProblem {'
  new: 'if u == nil || saysProblem {'
  test: TestAMappingIsHeldAgainstTheNamesOfItsColumns

- rule: A time is not read in another unit than its name says.
  file: omitted.go
  old: 'if isGiven || !algo.All(times, isScaledAlike) {'
  new: 'if isGiven && !algo.All(times, isScaledAlike) {'
  test: TestATimeHasTheUnitThatItsNameSays

- rule: A misspelt column of outcomes is refused.
  file: omitted.go
  old: 'suggest.Closest(column, others) == ""'
  new: 'suggest.Closest(column, others) != "?"'
  test: TestALogWithoutErrorsTakesTheMappingForErrors

- rule: A quoted cell keeps its spaces.
  file: csv.go
  old: '&& s.isQuoted(t, start, i)'
  new: '&& !s.isQuoted(t, start, i)'
  test: TestNoCellIsChangedOrGivenToAnotherCall

- rule: A response does not go to the request of another client.
  file: pairs.go
  old: 'client.process() == other.process()'
  new: 'client.process() != other.process()'
  test: TestNoCellIsChangedOrGivenToAnotherCall
