- rule: An inferred guess that decides the verdict leaves none.
  file: alternatives.go
  old: 'ifPass:  compareReadings, ifViolation: compareReadings, '
  new: ''
  test: TestOtherReadingsOfResults
  package: internal/pipeline

- rule: A violation that another design may explain is withheld.
  file: alternatives.go
  old: 'unsettled = append(unsettled, t)'
  new: ''
  test: TestFewerStatesGiveTheSameVerdictOrUnknown
  package: internal/pipeline

- rule: A violation that no eviction explains stands.
  file: misses.go
  old: 'return !slices.Contains(stands, true)'
  new: 'return true'
  test: TestStaleMissesHideNoViolation
  package: internal/pipeline

- rule: A violation is checked again under the other designs.
  file: designs.go
  old: 'return algo.Map(d.likely, '
  new: 'return algo.Map(d.likely[:0], '
  test: TestBrokenAssumptionsAreNotBlamedOnTheStore
  package: internal/pipeline

- rule: A check never assumes batches by itself.
  file: designs.go
  old: 'if alternative.OnlyIfStated {'
  new: 'if false {'
  test: TestSharedPositionsAllowABatch
  package: internal/pipeline

- rule: A guessed oracle needs a read that confirms it.
  file: oracle_guess.go
  old: 'case withHintedRead[key]:'
  new: 'case withHintedRead != nil:'
  test: TestScripts/guesses
  package: cmd

- rule: A pass names the results that were discarded.
  file: readings.go
  old: 'unchecked = append(unchecked, *g.Unchecked)'
  new: '_ = g'
  test: TestPassSaysWhichResultsWereNotChecked
  package: internal/pipeline

- rule: A pass that has skipped the gaps excuses no violation that rests on them.
  file: alternatives.go
  old: 'if t.onlySkipsGaps(ctx) {'
  new: 'if false {'
  test: TestUncheckedGapsExcuseNoViolation
  package: internal/pipeline

- rule: Hard gaps elsewhere do not rule out a design that explains the violation.
  file: unchecked_gaps.go
  old: ' && !t.explainsBeginning(ctx)'
  new: ''
  test: TestUncheckedGapsElsewhereDoNotRuleOutADesign
  package: internal/pipeline

- rule: A key is unknown if another design is undecided for it.
  file: alternatives.go
  old: 'leavesKeysOpen := row.mayBeAdopted &&'
  new: 'leavesKeysOpen := false &&'
  test: TestKeyIsUnknownIfAnotherDesignIsUndecidedForIt
  package: internal/pipeline

- rule: A design that matters only together with another oracle is tried before a store is blamed.
  file: designs.go
  old: 'len(oracles) > 1 &&'
  new: 'false &&'
  test: TestDesignsOfTwoOraclesAreTriedTogether
  package: internal/pipeline/positions

- rule: A violation that may rest on an ignored write is no verdict.
  file: verdict.go
  old: 'err = a.allowForIgnoredWrites()'
  new: ''
  test: TestScripts/ignore
  package: cmd

- rule: A key that is checked without its guessed oracle has a warning.
  file: oracle_cost.go
  old: 'candidate.Undecided = true'
  new: ''
  test: TestAGuessedOracleDoesNotCostTheVerdict
  package: internal/pipeline

- rule: A check that must be complete keeps its guessed oracle.
  file: oracle_choice.go
  old: 'Refuses(remark.InferredOracleUntested)'
  new: 'Refuses(remark.InferredOracleUntested) && false'
  test: TestACompleteCheckKeepsItsGuessedOracle
  package: internal/pipeline

- rule: Other units are tried if the model reads times.
  file: units.go
  old: ' && !a.Subject.ReadsTimes'
  new: ''
  test: TestScripts/convert-doubts
  package: cmd

- rule: A violation that an unused field would explain is no verdict.
  file: unused_fields.go
  old: ' || t.disagrees() && !testsNothing'
  new: ' || false && !testsNothing'
  test: TestAnUnusedFieldThatMayBeAKeyLeavesNoVerdict
  package: internal/pipeline

- rule: A likely key in an unused field is asked about even if both readings fail.
  file: unused_fields.go
  old: 'if bothFail && isLikely ||'
  new: 'if false && bothFail && isLikely ||'
  test: TestAnUnusedFieldThatMayBeAKeyLeavesNoVerdict
  package: internal/pipeline

- rule: Unused fields that explain no violation alone are tried together.
  file: unused_fields.go
  old: 'if len(fitting) > 1 &&'
  new: 'if len(fitting) > 99 &&'
  test: TestAnUnusedFieldThatMayBeAKeyLeavesNoVerdict
  package: internal/pipeline

- rule: An undecided check of an unused field withholds the violation.
  file: unused_fields.go
  old: 'return after, nil'
  new: 'return a, nil'
  test: TestAnUndecidedCheckOfAFieldLeavesTheVerdictUnknown
  package: internal/pipeline

- rule: A pass is also checked with the field key as the key.
  file: unused_fields.go
  old: 'case verdict == spec.Consistent && isJepsen:'
  new: 'case false:'
  test: TestWhereAnUnusedKeyMayBe
  package: internal/pipeline

- rule: The unused columns of a table in a pipe are tested too.
  file: unused_fields.go
  old: ' && a.Input.Imported.Table == ""'
  new: ''
  test: TestAPipeGetsTheQuestionAboutAnUnusedColumn
  package: internal/pipeline
