- rule: order_by compares only within a shard.
  file: apply.go
  old: 'c.Within = n.limit(n.View, c.Within)'
  new: ''
  test: TestOrderOfSpelledHintsEqualsPairs

- rule: Redis offsets are compared within one replication ID.
  file: databases.go
  old: 'numberedTexts(v, replidOf)'
  new: 'numberedTexts(v, func(i int32) (string, bool) { _, ok := replidOf(i); return "", ok })'
  test: TestBuiltinsEqualTheirFiles

- rule: Writes of different rows may share an LSN.
  file: databases.go
  old: 'orderBy: numberLine("lsn", "lsn"),'
  new: 'orderBy: numberLine("lsn", "lsn"), allKeys: true,'
  test: TestBuiltinsEqualTheirFiles

- rule: "Vacuous: an oracle that is undefined on every pair tests nothing."
  file: defined.go
  old: 'decided != nil || !lackedHint'
  new: 'decided != nil || !lackedHint || true'
  test: TestUndefinedOracles
  package: consistency

- rule: "Vacuous: a rule that hints make false is defined."
  file: defined.go
  old: 'onStripped.Eval(a, b) == rule.Unknown'
  new: 'onStripped == nil'
  test: TestUndefinedOracles
  package: consistency

- rule: "Vacuous: a few operations with hints are not lost in a sample."
  file: defined.go
  old: 'pairsOf(hinted) < pairsOf(all)'
  new: 'false'
  test: TestOracleOnFewOfMany
  package: consistency

- rule: EPaxos has one graph for all keys.
  file: dependencies.go
  old: 'withGaps.Gaps = true'
  new: 'withGaps.Gaps, withGaps.Within = true, v.Key'
  test: TestEPaxosOrdersEqualTheReference

- rule: A skipped instance may close a cycle.
  file: dependencies.go
  old: 'withGaps.Gaps = true'
  new: 'withGaps.Gaps = false'
  test: TestEPaxosOrdersEqualTheReference

- rule: Without pos, a store may execute each key by itself.
  file: dependencies.go
  old: "\treturn both"
  new: "\treturn allKeys"
  test: TestEPaxosOrdersEqualTheReference

- rule: A store that names reads as dependencies waits for them.
  file: dependencies.go
  old: '!graph.DependsOnReads()'
  new: 'true'
  test: TestEPaxosOrdersEqualTheReference

- rule: A failed compare-and-set is ordered like a write.
  file: dependencies.go
  old: ' && !mayWrite[v.CanonicalName(i)] && !v.Effect(i).Refused'
  new: ''
  test: TestEPaxosOrdersEqualTheReference

- rule: A position in the log of a store never restarts.
  file: design.go
  old: 'idleNew, neverRestarts: true}'
  new: 'idleNew}'
  test: TestWholeHistoryMustFitTheDesignOfDeletes
  package: internal/pipeline

- rule: A delete after which the numbers go on rules out restarts.
  file: design_deletes.go
  old: 'if !takeCreator(deleteCall, lastPeriodEnd) {'
  new: 'if !takeCreator(deleteCall, lastPeriodEnd) && false {'
  test: TestWholeHistoryMustFitTheDesignOfDeletes
  package: internal/pipeline

- rule: "etcd: a no-op is ordered as a read."
  file: design_order.go
  old: 'seen.Read[op] = seen.Read[op] || idle && !n.Info[op]'
  new: '_, _ = op, idle'
  test: TestEtcdNoOpsKeepTheRevision

- rule: "etcd: a pending delete may have removed the key."
  file: design_order.go
  old: 'if !hasRival || !restarts'
  new: 'if !hasRival || true || !restarts'
  test: TestEtcdNoOpsKeepTheRevision

- rule: "etcd: either of two tied deletes may be the write."
  file: design_order.go
  old: 'mayBeIdle[op] = mayBeIdle[op] && tied[op]'
  new: 'mayBeIdle[op] = false'
  test: TestEtcdAcceptsACorrectStore

- rule: Between two deletes, a write of a new value is not idle.
  file: design_order.go
  old: 'restarts = true'
  new: 'return'
  test: TestADeleteMakesNoOtherWriteIdle
  package: internal/pipeline

- rule: A stated restart may begin at any number.
  file: design_order.go
  old: 'numbering.Restarts && n.design.hasOneStart'
  new: 'numbering.Restarts'
  test: TestWholeHistoryMustFitTheDesignOfDeletes
  package: internal/pipeline

- rule: A write that may be idle may follow the reads of its number.
  file: design_order.go
  old: 'c.Out[op] = place | 1'
  new: 'c.Out[op] = place - 1'
  test: TestOnlyAnIdleWriteExplainsASharedNumber
  package: internal/pipeline

- rule: "The pair rule for EPaxos: one way only."
  file: epaxos.go
  old: 'return known && on && knows && !back'
  new: 'return known && on && !back && (knows || !knows)'
  test: TestBuiltinsEqualTheirFiles

- rule: EPaxos goes by components, not by pairs.
  file: epaxos.go
  old: 'hints.order("", false),'
  new: 'epaxosByPairs,'
  test: TestPairRuleAccusesACorrectStore

- rule: "Erwin: indexes count in one view."
  file: erwin.go
  old: "\tsameView.Within = numbered(v, view)\n"
  new: ''
  test: TestVerdictsEqualTheDefinitions

- rule: "Erwin: a read has seen an append that is at most its index everywhere."
  file: erwin.go
  old: 'return atMost(v, at(k), idx) }'
  new: 'return lower(v, at(k), idx) }'
  test: TestVerdictsEqualTheDefinitions

- rule: Unique is about writes.
  file: facts.go
  old: 'if v.Read[i] || v.Info[i] || slices'
  new: 'if v.Info[i] || slices'
  test: TestUniqueByKey

- rule: Unique is per key, unless of all.
  file: facts.go
  old: 'if groups != nil {'
  new: 'if false {'
  test: TestUniqueByKey

- rule: Writes of different terms are no batch.
  file: facts.go
  old: 'placeOfA == placeOfB ||'
  new: 'placeOfA+placeOfB != "" ||'
  test: TestSharedPositionsAllowABatch
  package: internal/pipeline

- rule: The parts of one write may have the same hint.
  file: facts.go
  old: '!v.Siblings(j, i)'
  new: '!v.Siblings(j, i) || true'
  test: TestPartsOfOneWriteShareItsHints

- rule: Of a number line, a write comes before a read at the same place.
  file: numberline.go
  old: 'ties: WriteBeforeRead,'
  new: 'ties: ReadBeforeWrite,'
  test: TestVerdictsEqualTheDefinitions

- rule: "Carstamps and terms: a write comes before a read at the same place."
  file: numberline.go
  old: 'read: anyParts(names), ties: ties}'
  new: 'read: anyParts(names), ties: ReadBeforeWrite}'
  test: TestVerdictsEqualTheDefinitions

- rule: Places too far apart for one integer are ranked.
  file: orderby.go
  old: 'room /= uint64(most[d]-least[d]) + 1'
  new: 'room /= 1'
  test: TestPlacesAreNumberedInOrder

- rule: A rank is no position in a log.
  file: positions.go
  old: 'if slices.Contains(n.ranked, last) {'
  new: 'if false && slices.Contains(n.ranked, last) {'
  test: TestRanksAreNoPositions

- rule: Two writes may not share a stated own position.
  file: positions.go
  old: 'byPosition.findDuplicates(&v, r, n.scope)'
  new: ''
  test: TestStatedOwnPositionsAreEnforced
  package: internal/pipeline

- rule: Only a known delete is exempt from the positions of its key.
  file: positions.go
  old: 'isDelete(n.View, op, effect.Removal)'
  new: 'effect.Removal != history.Keeps'
  test: TestCheckEqualsTryingEveryOrder
  package: engine/solver/walk

- rule: A delete explains no read that returned before its call.
  file: read_positions.go
  old: 'known && !u.realTime().Precedes(read, write)'
  new: 'known && write >= 0'
  test: TestALaterDeleteExplainsNothing
  package: internal/pipeline

- rule: A read that names a write and returned another value is a finding.
  file: reads_from.go
  old: 'if len(named) > 0 && !slices.ContainsFunc('
  new: 'if false && !slices.ContainsFunc('
  test: TestVerdictsEqualTheDefinitions
  args: [-oracles.verdicts=5000]

- rule: A hint older than every write may name the initial value.
  file: reads_from.go
  old: 'w.grows && end > 0'
  new: 'w.grows'
  test: TestVerdictsEqualTheDefinitions

- rule: A value whose write has no answer contradicts nothing.
  file: reads_from.go
  old: 'w.addUnhinted(k, w.stores[op], op)'
  new: '_ = op'
  test: TestVerdictsEqualTheDefinitions
  args: [-oracles.verdicts=5000]

- rule: A read comes before the write after the one that it names.
  file: reads_from.go
  old: 'w.edges = append(w.edges, [2]int32{read, next})'
  new: '_ = next'
  test: TestReadComesBeforeTheWriteAfterTheOneThatItNames
  package: internal/pipeline

- rule: Reads that name one write return one value.
  file: reads_from_unmatched.go
  old: 'differ(first.found, read.found)'
  new: 'false'
  test: TestReadsThatNameOneWriteWithoutAHintAgree
  package: internal/pipeline

- rule: A write without a hint explains only one number.
  file: reads_from_unmatched.go
  old: 'spare[value] = spare[value][1:]'
  new: ''
  test: TestAWriteWithoutAHintHasOnlyOneNumber
  package: internal/pipeline

- rule: Numbers too great to be doubled go by their order.
  file: rules.go
  old: 'if least >= -great && most <= great {'
  new: 'if most <= math.MaxInt64 {'
  test: TestRulesTwin

- rule: A name that a's object lacks does not count.
  file: rules.go
  old: "\t\tcase absent:\n"
  new: ''
  test: TestPlannedEqualsPairs

- rule: Two halves of the clocks may order a pair both ways.
  file: rules.go
  old: '2*s.parts.AtLeast > len(s.each)'
  new: '2*s.parts.AtLeast >= len(s.each)'
  test: TestOwnErrorsOfDominance

- rule: Beyond the end of a's array all holds by itself.
  file: rules.go
  old: "clock.Out[i] = math.MinInt64\n"
  new: "clock.Out[i] = order.OutNever\n"
  test: TestBuiltinsEqualTheirFiles

- rule: Equal numbers precede where the comparison says so.
  file: rules.go
  old: "\t\t\t\tclock.In[i]++\n"
  new: ''
  test: TestBuiltinsEqualTheirFiles

- rule: A transaction that writes saw no later commit.
  file: serial_order.go
  old: "return cells.Read\n\t}\n\treturn nil"
  new: "return nil\n\t}\n\treturn nil"
  test: TestSerialOrderMayDifferFromCommitOrder
  package: internal/pipeline

- rule: A reader that ties with a write comes before the next one.
  file: serial_order.go
  old: 'firstTied--'
  new: 'break'
  test: TestSerialOrderMayDifferFromCommitOrder
  package: internal/pipeline

- rule: A snapshot that may have seen a pending write gives a pass a warning.
  file: serial_order.go
  old: 'hasSnapshot && n.hasPendingWrite()'
  new: 'hasSnapshot && false'
  test: TestSerialOrderMayDifferFromCommitOrder
  package: internal/pipeline

- rule: A snapshot precedes the next version.
  file: serial_order.go
  old: 'slices.Concat(v.writers, v.readers)'
  new: 'v.writers'
  test: TestSerialOrderMayDifferFromCommitOrder
  package: internal/pipeline

- rule: "Skyros: a supermajority, not a majority, holds the order."
  file: skyros.go
  old: 'return f + (f+1)/2 + 1'
  new: 'return f + 1'
  test: TestBuiltinsEqualTheirFiles

- rule: "Skyros: of arrays of several lengths each has a supermajority of its own."
  file: skyros.go
  old: 'Clocks: clocks[:m], AtLeast: enough(m), Reason'
  new: 'Clocks: clocks, AtLeast: enough(len(clocks)), Reason'
  test: TestSkyrosOfSeveralLengths

- rule: "Skyros: a dominance orders only the writes of its length."
  file: skyros.go
  old: 'if list, ok := array.List(i); !ok || len(list) != m {'
  new: 'if list, ok := array.List(i); ok && len(list) == 0 {'
  test: TestSkyrosOfSeveralLengths

- rule: "Skyros: the leader holds the order too."
  file: skyros.go
  old: "lower(v, where(write, atLeader), where(write, atLeader))\n\twrites.Within"
  new: "lower(v, where(write, view), where(write, func(i int32) (int64, bool) { n, ok := view(i); return n + 1, ok }))\n\twrites.Within"
  test: TestBuiltinsEqualTheirFiles

- rule: A Skyros leader that reuses a position is not excused.
  file: skyros.go
  old: 'return !leaderReusesPosition(v)'
  new: 'return true'
  test: TestBrokenAssumptionsAreNotBlamedOnTheStore
  package: internal/pipeline

- rule: A read may miss as many entries as the bound says, and no more.
  file: staleness.go
  old: '<= uint64(s.entries) {'
  new: '< uint64(s.entries) {'
  test: TestVerdictsEqualTheDefinitions

- rule: A read may miss what was acknowledged within the bound in time.
  file: staleness.go
  old: 'return int64(s.time), v.Read[i] }'
  new: 'return 0, v.Read[i] }'
  test: TestVerdictsEqualTheDefinitions

- rule: Nothing sees the future under bounded staleness by the log.
  file: staleness.go
  old: 'r.AddHard(order.RealTimeName, source.Relation)'
  new: '_ = source'
  test: TestVerdictsEqualTheDefinitions

- rule: A late acquire needs a number of its own.
  file: unnumbered.go
  old: 'cameTooLate[v.Ops[waiter]] = true'
  new: ''
  test: TestOnlyAWaitingAcquireRepeatsTheRevisionOfARelease
  package: internal/pipeline

- rule: A write that may be refused needs a number if it changes.
  file: unnumbered.go
  old: "n.dependsOnChanges = true\n\t\tincidental ="
  new: 'incidental ='
  test: TestAYAMLModelStatesEffects
  package: internal/pipeline

- rule: A write of the initial value may repeat a number.
  file: design_idle.go
  old: 'hasRival || mayDelete || mayBeInitial'
  new: 'hasRival || mayDelete || mayBeInitial && false'
  test: TestWriteOfTheInitialValueMayRepeatANumber
  package: internal/pipeline

- rule: A write that was called too late excuses no repeated number.
  file: design_order.go
  old: 'return exists && !n.realTime().Precedes(op, rival)'
  new: 'return exists && rival >= 0'
  test: TestScripts/idle-tie-later-write
  package: cmd

- rule: An idle write whose number follows a gap says nothing against kept numbers.
  file: design_idle.go
  old: 'isNext := hasPrevious && h.numbers[ops[0]].comesNextAfter(previous)'
  new: 'isNext := hasPrevious && previous != nil'
  test: TestNoDesignIsRuledOutByWhatItsStoresShow
  package: internal/pipeline

- rule: A timed-out write explains two writes that seem idle and have new numbers.
  file: design_idle.go
  old: '2*(hidden+gaps)'
  new: 'hidden+2*gaps'
  test: TestNoDesignIsRuledOutByWhatItsStoresShow
  package: internal/pipeline

- rule: Gaps show that idle writes may report the entries of another application.
  file: design_idle.go
  old: '2*(hidden+gaps)'
  new: '2*hidden'
  test: TestNoDesignIsRuledOutByWhatItsStoresShow
  package: internal/pipeline

- rule: Many idle writes that each have the next number rule out kept numbers.
  file: design_idle.go
  old: 'if i+1 > max('
  new: 'if i < 0 && i+1 > max('
  test: TestIdleWritesWithNewIndexesRuleOutThatDesign
  package: internal/pipeline

- rule: The gaps of a key count up to its first delete, even if its numbers may restart.
  file: positions.go
  old: 'first >= 0 && !n.realTime().Precedes(op, first)'
  new: 'first >= 0'
  test: TestALaterDeleteExcusesNoViolation
  package: internal/pipeline

- rule: A write whose number may have restarted explains no result before the first delete.
  file: design_order.go
  old: 'n.putFirstEpochsFirst(place, epochs, r)'
  new: ''
  test: TestALaterDeleteExcusesNoViolation
  package: internal/pipeline

- rule: A read with the hints of a write may stand anywhere in its batch.
  file: unnumbered.go
  old: '(triedToWrite(p.v, op) || p.usesWriteHints(op))'
  new: 'triedToWrite(p.v, op)'
  test: TestAWriteOfNothingMayStandInsideABatch
  package: internal/pipeline

- rule: Two reads inside one batch need not have seen the same state.
  file: read_positions.go
  old: ' || n.mayStandInBatch(p, op)'
  new: ''
  test: TestAWriteOfNothingMayStandInsideABatch
  package: internal/pipeline

- rule: Adding a member again need not be idle if the set may have been cleared.
  file: design_idle.go
  old: 'isOneCell[key] = true'
  new: ''
  test: TestRefillingAClearedSetRulesOutNoDesign
  package: internal/pipeline

- rule: A late read may have missed only idle writes, although no number is in doubt.
  file: design_idle.go
  old: '&& !h.hasLateRead(d.groupByNumber(v, d.numbersSeen(h))) {'
  new: '{'
  test: TestALateReadMayLackOnlyTheEntryThatAnIdleWriteReports
  package: internal/pipeline

- rule: A read that names an older write may have missed only idle ones.
  file: design_idle.go
  old: 'if d.readsFrom == nil {'
  new: 'if d.readsFrom == nil || true {'
  test: TestALateReadMayLackOnlyTheEntryThatAnIdleWriteReports
  package: internal/pipeline

- rule: A marker in place of a timestamp makes a pass vacuous.
  file: markers.go
  old: 'if len(lost) > 0 {'
  new: 'if len(lost) < 0 {'
  test: TestMarkersAreNoTimestamps
  package: internal/pipeline

- rule: A negative timestamp is a marker.
  file: markers.go
  old: 'return n < 0 || !countsFromZero'
  new: 'return n == 0 && !countsFromZero'
  test: TestMarkersAreNoTimestamps
  package: internal/pipeline

- rule: 0 is a timestamp of a store that counts from 0.
  file: markers.go
  old: 'countsFromZero := hasEarly || !hasLate'
  new: 'countsFromZero := hasEarly && !hasLate && false'
  test: TestMarkersAreNoTimestamps
  package: internal/pipeline
