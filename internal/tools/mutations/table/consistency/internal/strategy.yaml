# These mutants change no verdict, and so have no row:
# - together.go: merging the orders of keys at a level that counts entries over all keys. A merge can prove only a
#   pass, and the gate tests its order against the level.

- rule: A history's witness is checked.
  file: check.go
  old: 'return c.question.Test(c.budget, &o)'
  new: 'return nil'
  test: TestWitnessOfANewStrategyIsChecked

- rule: A serial commit order must fit the log too.
  file: conditions.go
  old: 'if !c.question.NeedsLegalOrder() {'
  new: 'if c.checksIsolation() {'
  test: TestGapsBindTransactionsUnderEveryEngine
  package: internal/pipeline

- rule: What a cut shows to be a core is one of the whole history, or is left.
  file: explain.go
  old: ' && k.stands(core.Ops) {'
  new: ' {'
  test: TestFirstBadReturnIsTheFirst
  package: consistency

- rule: A cut knows no answer that came after it.
  file: explain.go
  old: 'append(lost, k.place[i] >= int32(returned))'
  new: 'append(lost, k.view.Info[i])'
  test: TestFirstBadReturnIsTheFirst
  package: consistency

- rule: "Isolation: No serial order does not refute a weaker level."
  file: isolation.go
  old: ' && c.needsSerialOrder()'
  new: ''
  test: TestSingleOperations
  package: engine/solver/txn

- rule: "Isolation: Sessions tie several models together."
  file: isolation_mixed.go
  old: 'len(c.rules.Hard) > 0'
  new: 'false'
  test: TestOneSessionWithTwoModels
  package: engine/solver/txn

- rule: "Tables: a statement without a count may have missed its row."
  file: isolation_rows.go
  old: 'lenient := p.WithMisses()'
  new: 'lenient := p'
  test: TestStatementsThatMayHaveMissedTheirRows
  package: internal/pipeline

- rule: A key over its share of the memory is decided again with all of it.
  file: key_pool.go
  old: 'if sharesMemory && p.parts[i].Budget == budget.Memory && !p.isAnswered() {'
  new: 'if sharesMemory && false {'
  test: TestKeysOverTheirShareOfMemory
  package: consistency

- rule: A key that is vacuous alone convicts nobody.
  file: together.go
  old: 'return p.Kind == spec.Violation })]'
  new: 'return p.Kind != spec.Consistent })]'
  test: TestCulpritAmongKeys
  package: consistency

- rule: The orders of the keys are merged under all hard order.
  file: together.go
  old: 'slices.Clip(rules.Hard)'
  new: 'slices.Clip(rules.Hard[:0])'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: The merged order keeps the orders of the keys.
  file: together.go
  old: 'pairs = append(pairs, [2]int32{ops[lastWrite], op})'
  new: '_ = op'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: Orders are merged only when every key has one.
  file: together.go
  old: 'case spec.Consistent:'
  new: 'case spec.Consistent, spec.Unknown:'
  test: TestUnknownKeyIsNoPass
  package: consistency

- rule: A violation of a stronger level is no verdict.
  file: stronger.go
  old: "\tresult := withoutVerdict(o)\n"
  new: "\tresult := withoutVerdict(o)\n\tt.asked = o\n\tt.refusal = nil\n"
  test: TestAnyModelPassesByAStrongerLevel
  package: consistency

- rule: A pass looks for an order that keeps the reads at one position together.
  file: check.go
  old: 'c.keepPositionsTogether(&a.Outcome)'
  new: ''
  test: TestAnotherOrderKeepsAPositionTogether
  package: internal/pipeline

- rule: With --require complete, the search that keeps a position together goes on in a long history.
  file: check.go
  old: 'patient.neverGivesUp || patient.insistsOnPositions && c.gaveUpOnPositions'
  new: 'patient.neverGivesUp'
  test: TestPaddingKeepsAPassComplete
  package: internal/pipeline

- rule: Under a custom validity that never refuses a read, its hints prove no violation.
  file: read_hints.go
  old: 'probe.hasRefusedReadsOf(&part, c.view)'
  new: 'true'
  test: TestHintsOfReadsThatAValidityMayAllow
  package: consistency

- rule: Under a custom validity that accepts more, the hints of reads prove no violation.
  file: read_hints.go
  old: 'if probe.mayAcceptMore {'
  new: 'if false {'
  test: TestValidityFunctionUsesHints
  package: .

- rule: Under a custom validity that accepts less, a stale read keeps its reservation.
  file: read_hints.go
  old: 'probe.acceptsLess'
  new: 'false'
  test: TestValidityFunctionUsesHints
  package: .

- rule: Under a custom validity without real time, the hints of reads have no bound.
  file: read_hints.go
  old: ' || !c.hasOrderOf(level)'
  new: ''
  test: TestHintsOfReadsThatAValidityMayAllow
  package: consistency

- rule: A key that meets the conditions, or is undecided, does not settle a history whose keys share one order.
  file: conditions.go
  old: "keepsSpans)\n\t\tif err != nil || p.Kind == spec.Violation {"
  new: "keepsSpans)\n\t\tif true {"
  test: TestMostCorrectStoresNeedFewStatesWithTwoOracles
  package: internal/pipeline/positions

- rule: Every key is tried alone under the conditions, and not only the first.
  file: conditions_keys.go
  old: 'part.Kind == spec.Violation'
  new: 'true'
  test: TestOneKeyRefutesAHistoryInOneOrder
  package: internal/pipeline/positions

- rule: A custom validity must accept the order that fits the hints.
  file: read_hints.go
  old: 'if err != nil || confirmed.Kind != spec.Consistent {'
  new: 'if err != nil || confirmed == nil {'
  test: TestValidityFunctionIsAskedAtTheHintedVersion
  package: .

- rule: A violation that may rest on merged capacities is searched for again.
  file: capacities.go
  old: "spec.Violation {\n\t\treturn false"
  new: "spec.Violation {\n\t\treturn true"
  test: TestNoVerdictRestsOnMergedCapacities
  package: internal/recorder

- rule: A pass that may rest on merged capacities needs an order that the model accepts.
  file: capacities.go
  old: ' && !slices.ContainsFunc(byKey, isRefused)'
  new: ' || slices.ContainsFunc(byKey, isRefused)'
  test: TestNoVerdictRestsOnMergedCapacities
  package: internal/recorder
