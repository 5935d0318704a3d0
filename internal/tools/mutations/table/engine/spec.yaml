- rule: "scans: an initial row counts though no step names it."
  file: cells.go
  old: 't.numberRows(scans, number)'
  new: 't.numberRows(nil, number)'
  test: TestScanCases
  package: engine/solver/txn

- rule: A model's family does not come from its name.
  file: erase.go
  old: 'traits.Of{Family: m.family}'
  new: 'traits.Of{Family: max(m.family, map[string]traits.Family{"queue": traits.Container}[m.name])}'
  test: TestOwnModelsAreNotWhatTheyAreCalled
  package: models/internal/laws

- rule: What an unanswered operation holds as output is ignored.
  file: erase.go
  old: 'op.Outcome == history.OK && !op.NoOut'
  new: '!op.NoOut'
  test: TestEraseUnanswered

- rule: "Times: a pending operation may take effect at any later time."
  file: erase_times.go
  old: 'times.Return = pendingReturn'
  new: 'times.Return = times.Call'
  test: TestModelSeesTimes
  package: internal/recorder

- rule: A model's Times allow for the clock error.
  file: erase_times.go
  old: 'v.Clock()'
  new: 'v.Clock().Exact()'
  test: TestEveryCheckGivesTimesWithClockError
  package: internal/pipeline

- rule: A window starts in an unknown state.
  file: initial_states.go
  old: 'StartAt(m, deref(t.model.unknown))'
  new: ''
  test: TestWindowForgetsTheInitialState
  package: models

- rule: A pending removal may have taken an element.
  file: like.go
  old: 'Access{Kind: AccessUnknown}'
  new: 'Access{Kind: AccessEmpty}'
  test: TestLikeAgainstReference
  package: engine

- rule: A cut forgets answers that came after it.
  file: machine.go
  old: 'c.out = nil'
  new: '_ = c.out'
  test: TestCutForgetsAnswers

- rule: An operation whose answer is cut off steps like no other.
  file: machine.go
  old: 'if t.view.Info[op] && !t.whole.Info[i] && t.at(i, &t.scratch).out != nil {'
  new: 'if false {'
  test: TestCutForgetsAnswers

- rule: Operations that are grouped by key are looked up by their row.
  file: machine.go
  old: '{ return e.row[i] })'
  new: '{ return i })'
  test: TestCulpritAmongKeys
  package: consistency

- rule: "Steps: the result of a cancelled step is not used."
  file: machine.go
  old: 'if t.model.slow {'
  new: 'if false {'
  test: TestNoStepAfterTheEnd
  package: consistency

- rule: A repeated value is no certain change.
  file: operation_effect.go
  old: 'writer[w] = several'
  new: 'writer[w] = i'
  test: TestTransactionThatRewritesItsValuesMayBeIdle
  package: internal/pipeline

- rule: An operation without an answer is never a read.
  file: operations.go
  old: 'v.Idle[i] = true'
  new: 'v.Read[i], v.Idle[i] = true, true'
  test: TestEraseUnanswered

- rule: "scans: a limit ends the range."
  file: scans.go
  old: 'keys[t.from:t.to], rows)'
  new: 'keys[t.from:t.to], nil)'
  test: TestScanCases
  package: engine/solver/txn

- rule: A stale replica may miss a compaction.
  file: spec.go
  old: 'proof == nil && isLinearizable &&'
  new: '(proof == nil || isLinearizable) &&'
  test: TestEtcdCompactionsAreNoWrites
  package: internal/pipeline

- rule: A panic in a speculative step only ends that attempt.
  file: speculate.go
  old: '!fromModel || failure.IsMisuse()'
  new: 'fromModel || failure.IsMisuse()'
  test: TestSpeculativePanicEndsOnlyItsAttempt
  package: consistency/porcupine

- rule: What was noted of all operations is not what is asked of some.
  file: tokens.go
  old: 'k.view == k.whole && k.numbers.count == 0'
  new: 'k.numbers.count == 0'
  test: TestDecodedOnDemand

- rule: What was noted has numbers of its own.
  file: tokens.go
  old: 'k.view == k.whole && k.numbers.count == 0'
  new: 'k.view == k.whole'
  test: TestDecodedOnDemand

- rule: A step that is not remembered tells when it is illegal.
  file: try.go
  old: 'return next, next >= 0'
  new: 'return max(next, state), true'
  test: TestTryIsStep

- rule: The cells of a model whose step was replaced are ignored.
  file: untyped.go
  old: 'm.Cells; d != nil && d.of.holdsFor(m)'
  new: 'm.Cells; d != nil'
  test: TestChangedModelIsSearched
  package: models

- rule: A read sees the last k versions and no older one.
  file: validity.go
  old: 'if len(list) == s.k {'
  new: 'if len(list) == s.k+1 {'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: A read sees every one of the last k versions.
  file: validity.go
  old: 'for i := len(list) - 1; i >= 0; i-- {'
  new: 'for i := len(list) - 1; i >= len(list)-1; i-- {'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: A write of the value that is there makes a version.
  file: validity.go
  old: "\treturn s.push(state, op, next), true"
  new: "\tif next == list[len(list)-1] {\n\t\treturn state, true\n\t}\n\treturn s.push(state, op, next), true"
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: The initial state is a version.
  file: validity.go
  old: 'if len(list) == s.k {'
  new: 'if len(list) == s.k || len(list) == 1 {'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: A write works on the newest version.
  file: validity.go
  old: 's.base.Step(list[len(list)-1], op)'
  new: 's.base.Step(list[0], op)'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: Lists of versions share no array.
  file: validity.go
  old: "\tfresh := make([]int32, 0, len(list)+1)\n\treturn s.number(append(append(fresh, list...), next))"
  new: "\treturn s.number(append(list, next))"
  test: TestBranchesKeepTheirOwnVersions

- rule: A step over a set of states follows every one.
  file: validity.go
  old: "\tfor _, n := range s.lists[state] {\n\t\tall"
  new: "\tfor _, n := range s.lists[state][:1] {\n\t\tall"
  test: TestNondeterministicEqualsTwin
  package: consistency

- rule: Every past of a nondeterministic model has its own versions.
  file: validity.go
  old: "\t\tfor _, n := range list {\n\t\t\tif len(s.nd"
  new: "\t\tfor _, n := range list[len(list)-1:] {\n\t\t\tif len(s.nd"
  test: TestNondeterministicEqualsTwin
  package: consistency

- rule: Reads of bounded-staleness:k=2 may see the last but one version.
  file: validity.go
  old: "\t\tif k == 1 {"
  new: "\t\tif k <= 2 {"
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=20000]

- rule: The function of a validity judges each read.
  file: validity_function.go
  old: 'return state, j.judge(states, op)'
  new: 'return state, j.judge(states, op) || true'
  test: TestValidityFunctionEqualsBoundedStaleness
  package: .

- rule: A violation outranks what is unknown.
  file: verdict.go
  old: 'Violation: 3, Unknown: 2'
  new: 'Violation: 2, Unknown: 3'
  test: TestWorse

- rule: What is unknown outranks a pass.
  file: verdict.go
  old: 'Consistent: 1, Violation: 3, Unknown: 2'
  new: 'Consistent: 2, Violation: 3, Unknown: 1'
  test: TestWorse

- rule: A pass outranks what is vacuous.
  file: verdict.go
  old: 'Vacuous: 0}'
  new: 'Vacuous: 2}'
  test: TestWorse

- rule: A kept result serves only its own state and input.
  file: results.go
  old: 'slot.isKept = false'
  new: ''
  test: TestOneResultServesEqualInputs

- rule: A kept result has no next state until an output has fit it.
  file: results.go
  old: 'slot.next = -1'
  new: ''
  test: TestOneResultServesEqualInputs

- rule: A machine that numbers its states anew keeps no results.
  file: contents.go
  old: 'other.results = nil'
  new: ''
  test: TestOneResultServesEqualInputs

- rule: An addition of 0 asked the store to write.
  file: operation_effect.go
  old: 'effect.Refused = true'
  new: 'effect.Refused = false'
  test: TestAWriteOfNothingMayStandInsideABatch
  package: internal/pipeline

- rule: An operation on a set says which member it adds or removes.
  file: operation_effect.go
  old: 'addMemberEffect(&effect, m.memberUse(c))'
  new: ''
  test: TestOnlyWritesThatAreKnownToBeIdleRuleOutThatDesign
  package: internal/pipeline

- rule: Recorded keys do not split a service with keys on demand.
  file: keys_erase.go
  old: 'len(v.KeyName) <= 1'
  new: 'len(v.KeyName) <= 9'
  test: TestRecordedKeysDoNotSplitAService

- rule: A model with keys on demand is refused if its step was replaced.
  file: keys_erase.go
  old: '*seal != *stepsOf(model)'
  new: 'seal == nil'
  test: TestKeysHonorTheFieldsOfTheModel

- rule: Values of keys that a model can tell apart get different numbers.
  file: keys.go
  old: 'govalue.AppendKey(nil, stored.(storedValue[V]).value)'
  new: 'govalue.Content(stored.(storedValue[V]).value)'
  test: TestSimilarValuesStayDifferent

- rule: A step gets its own copy of the slices in the value of a key.
  file: keys.go
  old: 'return k.copyOf(value)'
  new: 'return value'
  test: TestAStepMayModifyItsSlices

- rule: A step that modifies the value of a key through a pointer is an error.
  file: keys.go
  old: 'govalue.FingerprintToCapacity(lent.value) != lent.fingerprint'
  new: 'false'
  test: TestAChangeBehindAPointerIsAnError

- rule: A write that keeps its value is no read.
  file: operations.go
  old: 'case e.model.isRewrite(c):'
  new: 'case false:'
  test: TestAWriteThatKeepsItsValueOccupiesItsNumber
  package: internal/pipeline
