- rule: An analysis keeps its guesses.
  file: analysis_subject.go
  old: 's.Guesses = r.Guesses'
  new: ''
  test: TestScripts/mixed_analysis
  package: cmd

- rule: The pass of an analysis needs times.
  file: analysis_subject.go
  old: 'spec.Consistent && lacksTimes:'
  new: 'spec.Consistent && lacksTimes && false:'
  test: TestAnalysisWithoutTimesIsPartlyVacuous
  package: internal/pipeline

- rule: Every block of a range is reserved.
  file: block.go
  old: 's.with(in.Places, in.leaves)'
  new: 's.with(singlePlace(in.From), in.leaves)'
  test: TestObjectRules

- rule: A bounded queue is full at its capacity.
  file: bounded.go
  old: '} else if size(s) >= capacity {'
  new: '} else if size(s) > capacity {'
  test: TestRecordersOfEveryKind
  package: internal/recorder

- rule: An entry that a cache has missed does not come back.
  file: cache.go
  old: "case found == history.Null:\n\t\ts = s.settle(in.call)\n\t\ts.held = noCacheItem"
  new: "case found == history.Null:\n\t\ts = s.settle(in.call)"
  test: TestCacheAgreesWithEveryChoice
  package: models/internal/laws

- rule: An entry is gone after its time to live.
  file: cache.go
  old: 'case in.time > held.expires:'
  new: 'case false:'
  test: TestCacheAgreesWithEveryChoice
  package: models/internal/laws

- rule: A late put is gone after a delete and a wait.
  file: cache.go
  old: 'case in.call > held.deleted:'
  new: 'case false:'
  test: TestCacheAgreesWithEveryChoice
  package: models/internal/laws

- rule: A put is not later than the next wait.
  file: cache.go
  old: 'if puts.settled < now {'
  new: 'if puts.settled < now && false {'
  test: TestCacheAgreesWithEveryChoice
  package: models/internal/laws

- rule: A cas that failed is a read.
  file: cas_register.go
  old: 'in.Value == in.To || out != nil && *out == history.False'
  new: 'in.Value == in.To'
  test: TestReadOnlyIsExact

- rule: A successful cas is a write.
  file: cas_register.go
  old: 'in.Value == in.To || out != nil && *out == history.False'
  new: 'in.Value == in.To || out != nil'
  test: TestReadOnlyIsExact

- rule: A path knows containers that start empty.
  file: container.go
  old: 'if initial > 0 {'
  new: 'if initial < 0 {'
  test: TestPathsStandBack
  package: engine/solver/paths

- rule: Only an answer shows that a node is alive.
  file: crashes.go
  old: 'h.Outcome(i) == history.OK'
  new: 'h.Outcome(i) != history.Info'
  test: TestObjectRules

- rule: A compaction is no version.
  file: etcd.go
  old: 'case "range", "compact", "defragment":'
  new: 'case "compact": return false; case "range", "defragment":'
  test: TestEtcdCompactionsAreNoWrites
  package: internal/pipeline

- rule: A store that starts at revision 0 cannot return to it.
  file: etcd.go
  old: 'ok = ok && next.Revision == 0'
  new: ''
  test: TestEtcdFieldsAtTheirZeroValue
  package: internal/pipeline

- rule: etcd compacts a revision only once.
  file: etcd_compactions.go
  old: 'byRevision[c.revision] = c'
  new: ''
  test: TestEtcdCompactionsOnlyAdvance
  package: internal/pipeline

- rule: A range cannot read a compacted revision.
  file: etcd_compactions.go
  old: 'revisionRequests(s, store, "range")'
  new: 'revisionRequests(s, store, "")'
  test: TestEtcdCompactionsOnlyAdvance
  package: internal/pipeline

- rule: A compaction keeps its own revision.
  file: etcd_compactions.go
  old: 'r.revision < c.revision'
  new: 'r.revision <= c.revision'
  test: TestEtcdCompactionsOnlyAdvance
  package: internal/pipeline

- rule: Lease 0 is no lease.
  file: etcd_decode.go
  old: 'op.Lease = unlessZero(field.Value)'
  new: 'op.Lease = field.Value'
  test: TestEtcdFieldsAtTheirZeroValue
  package: internal/pipeline

- rule: A range at a revision does not see the writes of its own transaction.
  file: etcd_txn.go
  old: 'return t.before.look(op, recorded), true'
  new: 'return t.look(op, recorded), true'
  test: TestRequests
  package: internal/pipeline/etcdapi

- rule: A range returns what its revision held.
  file: etcd_past.go
  old: 's.corrections = p.correctionsAfter(s)'
  new: '_ = s'
  test: TestEtcdRangesAtPastRevisions
  package: internal/pipeline

- rule: A revision or version of 0 was not recorded.
  file: etcd_zero.go
  old: 'return m.Value == history.Int(0) && countsFromOne(m.Key)'
  new: 'return false'
  test: TestEtcdFieldsAtTheirZeroValue
  package: internal/pipeline

- rule: An fsync covers only the writes of its own node.
  file: extent.go
  old: 'w.operation.node == in.node && '
  new: ''
  test: TestObjectRules

- rule: Bytes that were read cannot be lost.
  file: extent.go
  old: 'base == nil || len(writes) > 0'
  new: 'base == nil && len(writes) == 0 || false'
  test: TestObjectRules

- rule: A lost write still binds reads from before the crash.
  file: extent.go
  old: 's.withDurable(p, read, lost...)'
  new: 's.withDurable(p, read, lost[:0]...)'
  test: TestObjectRules

- rule: A fence includes its own generation.
  file: generation.go
  old: 'highest) > 0'
  new: 'highest) >= 0'
  test: TestObjectRules

- rule: A listing with a condition leaves out only what does not match.
  file: kv.go
  old: '!conditionOf(text).holds(in.To, s)'
  new: 'text != ""'
  test: TestScansAndListingsOfKV
  package: internal/pipeline/proof

- rule: A replace does not create its key.
  file: kv.go
  old: 'isPresent(s, in.To, gone) == history.False'
  new: 'false'
  test: TestReplaceAndExists

- rule: A key that starts as a number keeps its numbers.
  file: kv_digits.go
  old: 'numberAsText(initial) == initial'
  new: 'true'
  test: TestNumbersInTablesCanBeAppendedTo

- rule: An append does not meet a number that was overwritten.
  file: kv_digits.go
  old: 'numberUntil >= lastOverwrite(h.Invoke(i)-1)'
  new: 'numberUntil >= lastOverwrite(h.Invoke(i)-1) || true'
  test: TestNumbersInTablesCanBeAppendedTo

- rule: A delete says whether its key existed.
  file: kv_presence.go
  old: 'return history.Bool(s != gone)'
  new: 'return recorded'
  test: TestDeleteAnswers

- rule: A listed name must exist.
  file: kv_presence.go
  old: 'row.Value == someValue && held != history.Null'
  new: 'row.Value == someValue'
  test: TestListingsOfNames

- rule: A conflict does not show that a key is absent.
  file: kv_presence.go
  old: 'history.False, saysAbsent'
  new: 'history.False, saysAbsent || decode.Declines(r.Out)'
  test: TestReplaceAndExists

- rule: A lease lasts for its time to live.
  file: lease.go
  old: 'if ret < s.at {'
  new: 'if false {'
  test: TestObjectRules

- rule: A resource remembers the highest token.
  file: lease.go
  old: 's.written = token'
  new: ''
  test: TestObjectRules

- rule: A refused acquire names no owner of a lease.
  file: lease_owners.go
  old: ' && op.Out != history.False'
  new: ''
  test: TestObjectRules

- rule: A pending acquire names the owner only if it was granted.
  file: lease_owners.go
  old: 'if grantsTaken.has(grant.id) {'
  new: 'if true {'
  test: TestObjectRules

- rule: A tag that equals a status is not a refusal.
  file: lock_answers.go
  old: 'case isRelease(f), isNumber && numbers.HasData:'
  new: 'case isRelease(f):'
  test: TestNumbersThatAreNotAnswers

- rule: A refused attempt names no owner of a lock.
  file: lock_owners.go
  old: 'case !c.pending && !c.refused:'
  new: 'case !c.pending:'
  test: TestObjectRules

- rule: "Reading: what may be an owner is not taken for a lock's name."
  file: lock_values.go
  old: 'case u.sharedByClients && !u.someLackOne'
  new: 'case !u.someLackOne'
  test: TestLockValues

- rule: "Scan: a log whose positions contradict each other is a violation, even if their gaps suggest the model stream."
  file: log_positions.go
  old: ' || !l.isStream()'
  new: ''
  test: TestMisnumberedLog
  package: models/internal/analysis

- rule: What is provisional stays so when one key is checked.
  file: mixed.go
  old: 'all.Provisional = cmp.Or(all.Provisional, s.Provisional)'
  new: ''
  test: TestOneKeyStaysProvisional

- rule: Locks mean the same only if their holders release them.
  file: mutex.go
  old: ', If: holdersRelease}'
  new: '}'
  test: TestInferredModels
  package: internal/pipeline

- rule: Only adjacent entries of a listing share a sighting.
  file: namespace.go
  old: 'i > 0 && at == from'
  new: 'i > 0'
  test: TestListingAgreesWithLookups

- rule: A new directory is empty.
  file: namespace.go
  old: 'origin: in.origin, entries: noEntries'
  new: 'origin: in.origin'
  test: TestPathRules

- rule: Nothing sorts before the page at offset 0.
  file: namespace.go
  old: 'in.offset <= 0'
  new: 'in.offset < 0'
  test: TestObjectRules

- rule: A rename joins its two directories.
  file: namespace_decode.go
  old: 'cmp.Or(n.joinedKey[in.dir], in.dir)'
  new: 'in.dir'
  test: TestObjectRules

- rule: A key follows the rename of its directory.
  file: namespace_paths.go
  old: 'if shared {'
  new: 'if shared && false {'
  test: TestPathRules

- rule: The target of a rename can show directories.
  file: namespace_slashes.go
  old: 'use.leadsThroughKey(in.to)'
  new: 'false'
  test: TestMeaningOfSlashes

- rule: Without a sign of directories, names are not taken for paths.
  file: namespace_slashes.go
  old: 'use.showsDirectory(&s.Ops[i])'
  new: 'true'
  test: TestMeaningOfSlashes

- rule: Names are not taken for flat ones if one may be a renamed directory.
  file: namespace_slashes.go
  old: '(movesIt || findsIt'
  new: '(movesIt && false || findsIt'
  test: TestMeaningOfSlashes

- rule: A path shows that its directories exist.
  file: namespace_state.go
  old: 'after.origin = originDirectory'
  new: '_ = after'
  test: TestPathRules

- rule: A new file has no hard link from before the recording.
  file: namespace_state.go
  old: 'a == originBeforeRecording && b == originBeforeRecording'
  new: 'a == originBeforeRecording || b == originBeforeRecording'
  test: TestObjectRules

- rule: A name that a rename kept has the inode of the new name.
  file: namespace_state.go
  old: 'moved.inode = placeholder'
  new: '_ = placeholder'
  test: TestObjectRules

- rule: The release of the holder is never refused.
  file: owner_mutex.go
  old: 'history.False, s != who'
  new: 'history.False, true'
  test: TestRefusedRelease

- rule: Equal range maps have one shape.
  file: range_trie.go
  old: ' || used == 1 && n.shift > 0'
  new: ''
  test: TestRangeMapAgreesWithASlice

- rule: "Vacuous: a granted lock is a test."
  file: refusable.go
  old: 'out != nil || !strings'
  new: 'out != nil && !strings'
  test: TestVacuousModels

- rule: A cas that failed changes nothing.
  file: register.go
  old: 'return s, history.False, true'
  new: 'return in.To, history.False, true'
  test: TestStories

- rule: A cas compares.
  file: register.go
  old: 'if s == in.Value {'
  new: 'if true {'
  test: TestStories

- rule: A dead node keeps its locks until its last event.
  file: rw_mutex_timed.go
  old: 'h.at = crash.lastAlive'
  new: 'h.at = crash.at'
  test: TestObjectRules

- rule: An append needs the tail that it names.
  file: s2.go
  old: 'in.Match >= 0 && in.Match != s.Tail'
  new: 'false'
  test: TestS2EqualsTwin

- rule: An append needs the token that it names.
  file: s2.go
  old: 'in.Fence != history.Absent && in.Fence != s.Token'
  new: 'false'
  test: TestS2EqualsTwin

- rule: An append returns the tail behind its records.
  file: s2.go
  old: 'out != nil && out.Tail != next.Tail'
  new: 'false'
  test: TestS2EqualsTwin

- rule: An append may set the token.
  file: s2.go
  old: 'cmp.Or(in.Set, s.Token)'
  new: 'cmp.Or(s.Token)'
  test: TestS2EqualsTwin

- rule: A read returns the hash of the stream.
  file: s2.go
  old: '(!out.HasHash || out.Hash == s.Hash)'
  new: 'true'
  test: TestS2EqualsTwin

- rule: A read and a check return the tail.
  file: s2.go
  old: 'out.Tail == s.Tail &&'
  new: 'true &&'
  test: TestS2EqualsTwin

- rule: The hash of a stream goes on from what was there.
  file: s2.go
  old: 'next.Hash = S2Chain(next.Hash, '
  new: 'next.Hash = S2Chain(0, '
  test: TestS2EqualsTwin

- rule: An append adds as many records as it has hashes.
  file: s2.go
  old: 'Tail: s.Tail + n,'
  new: 'Tail: s.Tail + min(n, 1),'
  test: TestStories

- rule: "shortcuts: writes after the last read must match too."
  file: transactions.go
  old: 'ok && inRest == outRest'
  new: 'ok'
  test: TestTransactionShortcutsEqualTheParser

- rule: "shortcuts: a later write may restore the value."
  file: transactions.go
  old: '!strings.Contains(c.Rest(), keyAlone)'
  new: 'keyAlone != ""'
  test: TestTransactionShortcutsEqualTheParser

- rule: "shortcuts: a long key or value may overflow."
  file: transactions_plain.go
  old: 'end-at > 18 || '
  new: ''
  test: TestPlainTransactionsEqualTheParser

- rule: "shortcuts: plain writes after the last read must match too."
  file: transactions_plain.go
  old: 'inRest == out[compared:]'
  new: 'true'
  test: TestPlainTransactionsEqualTheParser

- rule: "Tables: an update without a count may have found no row."
  file: transactions_rows.go
  old: 'u.mayInsert = true'
  new: 'u.left = rowPresent'
  test: TestRowCountsAreChecked
  package: internal/pipeline

- rule: "Tables: a pending insert need not have created its row."
  file: transactions_rows.go
  old: 'if !committed {'
  new: 'if false {'
  test: TestRowsAreCreatedOnce
  package: internal/pipeline

- rule: "Tables: a delete that found no row makes no room."
  file: transactions_rows.go
  old: ' || answered && step.answer == "false"'
  new: ''
  test: TestRowsAreCreatedOnce
  package: internal/pipeline

- rule: "Tables: the clock error may put a delete between two inserts."
  file: transactions_rows.go
  old: 'history.Never-clock.MaxSkew()) + clock.MaxSkew()'
  new: 'history.Never-clock.MaxSkew())'
  test: TestRowsAreCreatedOnce
  package: internal/pipeline

- rule: "Tables: a select of null contradicts a row from before the log."
  file: transactions_rows_claims.go
  old: 's.readsNull && isAssumed'
  new: 'false'
  test: TestRowCountsAreComparedWithReadsAndCommits
  package: internal/pipeline

- rule: "Tables: a row may be from before the log."
  file: transactions_rows_claims.go
  old: 'isListed || isAssumed'
  new: 'isListed'
  test: TestRowCountsAreComparedWithReadsAndCommits
  package: internal/pipeline

- rule: An update that counted a row found one.
  file: transactions_rows_claims.go
  old: 'add(ifFound, s.x, spec.CellRead, rowPresent)'
  new: 'add(ifFound, s.x, spec.CellRead, rowUnknown)'
  test: TestRowClaimsAgreeWithSerialOrders
  package: engine/solver/txn

- rule: A write counts only for the inserts that follow it.
  file: transactions_rows_count.go
  old: 'now.startedEntries - before.endedUndos - 1'
  new: 'before.startedEntries - before.endedUndos - 1'
  test: TestExcessOfRowChangesIsImpossible

- rule: An update counts only for the deletes before it.
  file: transactions_rows_count.go
  old: 'before.endedEntries+1'
  new: 'now.endedEntries+1'
  test: TestExcessOfRowChangesIsImpossible

- rule: Whose release was refused is not the unknown holder.
  file: unknown.go
  old: 'clues.notHolders.has(in.Owner)'
  new: 'false'
  test: TestRefusedRelease

- rule: An initial value is certain only if nobody writes it.
  file: unknown_register.go
  old: 'g.certain = !written'
  new: 'g.certain = true'
  test: TestFirstReadNeedNotBeInitial

- rule: Versions with gaps must still increase.
  file: versioned_gaps.go
  old: 'decode.CompareNumbers(out.Answer, in.Version) > 0'
  new: 'decode.CompareNumbers(out.Answer, in.Version) >= 0'
  test: TestVersionsWithGaps

- rule: A refused put rules out its version.
  file: versioned_gaps.go
  old: ' && !s.ruledOut.has(version)'
  new: ''
  test: TestVersionsWithGaps

- rule: A guess at an unknown initial value rules out no design of the store.
  file: unknown_register.go
  old: 'v.InitialOf = nil'
  new: ''
  test: TestWriteOfTheInitialValueMayRepeatANumber
  package: internal/pipeline

- rule: A pass of etcd must hold if the omitted fields are empty.
  file: etcd_decode.go
  old: 'if binding.openOmission != nil {'
  new: 'if false {'
  test: TestOmittedFieldsThatDecideTheVerdict
  package: internal/pipeline/etcdapi

- rule: A field that cannot be empty is restored if another answer has it.
  file: etcd_omitted.go
  old: 'cannotBeEmpty && !f.isRecorded[name]'
  new: 'cannotBeEmpty'
  test: TestOmittedFieldsThatDecideTheVerdict
  package: internal/pipeline/etcdapi

- rule: A field that cannot be empty, and that no answer has, was not recorded.
  file: etcd_omitted.go
  old: 'cannotBeEmpty && !f.isRecorded[name]'
  new: 'false'
  test: TestOmittedFieldsThatDoNotMatter
  package: internal/pipeline/etcdapi

- rule: Among several models, an omitted field makes a pass vacuous.
  file: etcd_omitted.go
  old: 'if isAmongModels {'
  new: 'if false {'
  test: TestOmittedFieldsWithoutASecondCheck
  package: internal/pipeline/etcdapi

- rule: A range before the start makes a pass vacuous.
  file: etcd_past.go
  old: 'if len(p.beforeStart) == 0 {'
  new: 'if true {'
  test: TestRangesBeforeTheStart
  package: internal/pipeline/etcdapi

- rule: A range returns no key from after its revision.
  file: etcd_txn.go
  old: '!slices.ContainsFunc(kvs, isFromLater)'
  new: '!slices.ContainsFunc(kvs[:0], isFromLater)'
  test: TestRangesBeforeTheStart
  package: internal/pipeline/etcdapi

- rule: In Go too, a range returns what its revision held.
  file: etcd.go
  old: 'm.Step = keepingPast(m.Step)'
  new: ''
  test: TestEtcdInGoChecksPastRevisions

- rule: A read returns no bytes past the end of the file.
  file: extent_size.go
  old: 'case shown.least > possible.most:'
  new: 'case false:'
  test: TestObjectRules

- rule: A read does not stop before the end of the file.
  file: extent_size.go
  old: 'case shown.most < possible.least:'
  new: 'case false:'
  test: TestObjectRules

- rule: A crash may undo a change of the size.
  file: extent_size.go
  old: 'if read.operation.mayMiss(change.node, change.crash) {'
  new: 'if false {'
  test: TestObjectRules

- rule: An fsync makes the size durable.
  file: extent.go
  old: 's.size = s.size.sync(in)'
  new: ''
  test: TestObjectRules

- rule: What an analysis could not check makes a pass vacuous.
  file: analysis_subject.go
  old: 's.Warnings = warningsOfUnchecked(r.Findings)'
  new: ''
  test: TestAnalysisGivesNoPassForWhatItCannotCheck
  package: internal/pipeline

- rule: A file cannot be removed as a directory.
  file: namespace.go
  old: 's.at(in.at).origin == originFile:'
  new: 'false:'
  test: TestPathRules
