- rule: An inferred guess that decides the verdict leaves none.
  file: alternatives.go
  old: 'ifPass:  compareReadings, ifViolation: compareReadings, '
  new: ''
  test: TestOtherReadingsOfResults

- rule: A violation that another design may explain is withheld.
  file: alternatives.go
  old: 'unsettled = cmp.Or(unsettled, &t)'
  new: ''
  test: TestFewerStatesGiveTheSameVerdictOrUnknown

- rule: A result without a verdict is not a pass.
  file: check.go
  old: '&Result{Kind: spec.Unknown,'
  new: '&Result{'
  test: TestErrorsAreNeverAPass
  package: .

- rule: A request with two results never passes.
  file: check.go
  old: 'return input.disputedResult'
  new: 'return nil'
  test: TestRetries

- rule: A violation that no eviction explains stands.
  file: decide_misses.go
  old: 'return !slices.Contains(stands, true)'
  new: 'return true'
  test: TestStaleMissesHideNoViolation

- rule: Undecided watches leave a report undecided.
  file: decide_watches.go
  old: ', watches.Kind == spec.Unknown && operations.Kind != spec.Unknown:'
  new: ':'
  test: TestScripts/streams
  package: cmd

- rule: The header's oracles apply.
  file: options.go
  old: 'h.Header.Oracles, h)'
  new: 'nil, h)'
  test: TestCheckHonoursHeaderAndOptions
  package: .

- rule: A named oracle is not used on keys that break its assumptions.
  file: oracle_assumptions.go
  old: 'exempt[key] = true'
  new: '_ = key'
  test: TestOracleIsNotUsedWhereItsOwnTestFindsABreach

- rule: A violation is checked again under the other designs.
  file: oracle_designs.go
  old: 'return algo.Map(d.likely, '
  new: 'return algo.Map(d.likely[:0], '
  test: TestBrokenAssumptionsAreNotBlamedOnTheStore

- rule: A check never assumes batches by itself.
  file: oracle_designs.go
  old: 'if alternative.OnlyIfStated {'
  new: 'if false {'
  test: TestSharedPositionsAllowABatch

- rule: A guessed oracle needs a read that confirms it.
  file: oracle_guess.go
  old: 'case withHintedRead[key]:'
  new: 'case withHintedRead != nil:'
  test: TestScripts/guesses
  package: cmd

- rule: A guess that several keys contradict shows no violation.
  file: oracle_guess.go
  old: 'len(c.Contradicting) > 1:'
  new: 'len(c.Contradicting) > 2:'
  test: TestScripts/guesses
  package: cmd

- rule: A hint that grows like a request counter shows no violation.
  file: oracle_guess.go
  old: 'c.RisingReads >= minReadsOfCounter && !c.Stalls'
  new: 'false'
  test: TestRequestCountersFailNoLinearizableHistory

- rule: No command is proposed if two readings give different verdicts.
  file: propose_flags.go
  old: 'case kind != verdict:'
  new: 'case kind != verdict && false:'
  test: TestNoProposalLeavesOutWhatItCannotCheck

- rule: No command is proposed that passes by leaving something unchecked.
  file: propose_flags.go
  old: 'kind != spec.Violation && draft.MayHide != nil'
  new: 'false && draft.MayHide != nil'
  test: TestNoProposalLeavesOutWhatItCannotCheck

- rule: A hidden attempt keeps its id.
  file: read_truncated.go
  old: 'h.SetRequest(i, request)'
  new: '_ = request'
  test: TestRequestKeepsAnAttemptWhoseResultIsHidden
  package: internal/pipeline/follow

- rule: "Endless: an operation in flight at the cut may have come before it."
  file: read_truncated.go
  old: 'pendingUntil := until + skew'
  new: 'pendingUntil := -skew - 1'
  test: TestEveryCut
  package: internal/pipeline/segments

- rule: "Endless: a stale read may see a dropped version."
  file: read_truncated.go
  old: 'bound == nil || isLaterWrite(i)'
  new: 'true'
  test: TestExpiredWriteMayBeMissed
  package: internal/pipeline/segments

- rule: A pass names the results that were discarded.
  file: readings_guesses.go
  old: 'unchecked = append(unchecked, *g.Unchecked)'
  new: '_ = g'
  test: TestPassSaysWhichResultsWereNotChecked

- rule: An option that cannot be honoured is an error.
  file: settings_takers.go
  old: 'if s.topic&(t.takes|t.tolerates) == 0 &&'
  new: 'if false && s.topic&(t.takes|t.tolerates) == 0 &&'
  test: TestErrorsAreNeverAPass
  package: .

- rule: A pass that has skipped the gaps excuses no violation that rests on them.
  file: alternatives.go
  old: 'if t.onlySkipsGaps(ctx) {'
  new: 'if false {'
  test: TestUncheckedGapsExcuseNoViolation

- rule: Two results that fit two updates are a violation.
  file: decide.go
  old: 'input.forbidTwoRuns(s)'
  new: ''
  test: TestRetriesWithTwoResults

- rule: Hard gaps elsewhere do not rule out a design that explains the violation.
  file: unchecked_gaps.go
  old: ' && !t.explainsBeginning(ctx)'
  new: ''
  test: TestUncheckedGapsElsewhereDoNotRuleOutADesign
