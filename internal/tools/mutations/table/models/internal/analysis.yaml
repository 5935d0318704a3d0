- rule: An analysis that is cut short is no pass.
  file: analysis.go
  old: 'ResultPart{Kind: spec.Unknown, Reason: budget'
  new: 'ResultPart{Kind: spec.Consistent, Reason: budget'
  test: TestEveryAnalysisStops
  package: consistency

- rule: A read is not checked while another client writes.
  file: close_to_open.go
  old: ' && !f.meetsWriter(s, returned)'
  new: ''
  test: TestObjectRules
  package: models

- rule: Overlapping writers leave the contents unknown.
  file: close_to_open.go
  old: 'f.meetsWriter(session, b.when.CallTime(i))'
  new: 'false'
  test: TestObjectRules
  package: models

- rule: A client reads its own writes even if it never closes the file.
  file: close_to_open.go
  old: 'return !s.mayHaveDropped && returned < s.interruptedAt'
  new: 'return false'
  test: TestObjectRules
  package: models

- rule: A client may lose a write before its close reports that.
  file: close_to_open.go
  old: '!s.mayHaveDropped && '
  new: ''
  test: TestObjectRules
  package: models

- rule: A client that opens a file again may have crashed.
  file: close_to_open.go
  old: 'op.Outcome != history.OK || op.In.f == "open"'
  new: 'op.Outcome != history.OK'
  test: TestObjectRules
  package: models

- rule: A pending write may arrive after its close.
  file: close_to_open.go
  old: 'if op.Outcome == history.Info {'
  new: 'if false {'
  test: TestObjectRules
  package: models

- rule: A close that returns an error publishes nothing.
  file: close_to_open.go
  old: ' || op.Out.failed'
  new: ''
  test: TestObjectRules
  package: models

- rule: A file must not end early.
  file: close_to_open.go
  old: 'reachedEnd && end < image.size'
  new: 'reachedEnd && end < 0'
  test: TestObjectRules
  package: models

- rule: A read among overlapping calls of its client is not checked.
  file: close_to_open.go
  old: '!s.overlaps && '
  new: ''
  test: TestCloseToOpenAllowsEitherOrderOfOverlappingCalls
  package: internal/pipeline

- rule: Overlapping writes of one client leave the contents unknown.
  file: close_to_open.go
  old: 's.inDoubt || s.overlaps'
  new: 's.inDoubt'
  test: TestCloseToOpenAllowsEitherOrderOfOverlappingCalls
  package: internal/pipeline

- rule: A call may begin during its client's write.
  file: close_to_open.go
  old: ' || began < s.changingUntil'
  new: ''
  test: TestCloseToOpenLeavesOverlappingCallsUnordered
  package: internal/pipeline

- rule: A write may begin during its client's read.
  file: close_to_open.go
  old: ' || changes && began < s.busyUntil'
  new: ''
  test: TestCloseToOpenAllowsEitherOrderOfOverlappingCalls
  package: internal/pipeline

- rule: An add called after a final read does not explain it.
  file: counter_final.go
  old: 'beforeRead(add) || afterRead(add)'
  new: 'beforeRead(add)'
  test: TestCounterFinalAgainstDefinition
  package: models

- rule: "Scan: a failed send explains no record."
  file: ledger.go
  old: 'l.h.Outcome(m.op) != history.Fail'
  new: 'true'
  test: TestStreamReference

- rule: "Scan: a pending send explains one record."
  file: ledger.go
  old: 'c.used++'
  new: 'c.used += 0'
  test: TestStreamReference

- rule: "Scan: a lease may delete a watched key."
  file: ledger.go
  old: ' || value == tombstone && l.mayExpire(l.evidence(at).op)'
  new: ''
  test: TestPlantedScans

- rule: "Scan: snowflake ids grow only per client."
  file: monotonic.go
  old: 'if perClient {'
  new: 'if false {'
  test: TestMonotonicReference

- rule: "Scan: a read may return a number again; only generated ids must be unique."
  file: monotonic.go
  old: 'if op.In {'
  new: 'if true {'
  test: TestMonotonicReference

- rule: Copies come out in order.
  file: once_queue.go
  old: '(once || len(ins) == 1)'
  new: 'len(ins) == 1'
  test: TestRepeatedElements

- rule: An invalidation serves one yield.
  file: page_cache.go
  old: 'finished[len(old):]'
  new: 'finished'
  test: TestObjectRules
  package: models

- rule: A dequeue does not explain a later copy.
  file: queue_copies.go
  old: 'n >= missing'
  new: 'false'
  test: TestRepeatedElements

- rule: "Scan: a pending dequeue may have taken one missing element, which is then not lost."
  file: queue_loss.go
  old: 'missing > explained {'
  new: 'missing > 0 {'
  test: TestRedeliveryReference

- rule: "Scan: a dequeue that is called after the drain took nothing before it."
  file: queue_loss.go
  old: 't.calledBy(t.pendingSingles, e.end)'
  new: 'len(t.pendingSingles)'
  test: TestTotalQueueReference

- rule: "Scan: if dequeues return batches, a pending one may have taken all missing elements."
  file: queue_loss.go
  old: '(isDrain || hasBatches)'
  new: '(isDrain || hasBatches && false)'
  test: TestTotalQueueReference

- rule: "Scan: an unacknowledged element must be redelivered."
  file: redelivery.go
  old: 'len(deliveries) > len(nacks) && !holdsExpired'
  new: 'len(deliveries) > len(nacks)'
  test: TestRedeliveryReference

- rule: Sets mean the same only if they are read once, at the end.
  file: set_full.go
  old: ', If: readOnceAtTheEnd}'
  new: '}'
  test: TestInferredModels
  package: internal/pipeline

- rule: A set that reads as nil is empty by default.
  file: set_full.go
  old: 'if h.Header.NilReadAssumed {'
  new: 'if false {'
  test: TestScripts/sets-and-banks
  package: cmd

- rule: "Scan: a poll from an offset skips nothing before its first record."
  file: stream.go
  old: '(k > 0 || run.from != noOffset)'
  new: 'k > 0'
  test: TestStreamReference

- rule: A group reads back no offset that it has not reached.
  file: stream_commits.go
  old: 'query.offset > s.furthestPosition(p, g, query.op)'
  new: 'false'
  test: TestCommittedOffsets

- rule: A commit or seek that answers an error did not succeed.
  file: stream_decode.go
  old: '!isRefusal(r.Out)'
  new: 'true'
  test: TestShapesOfStreamsAndWatches
  package: models

- rule: "Scan: an output that leaves out a send of its call is rejected as malformed."
  file: stream_decode.go
  old: 'len(called.left) > 0'
  new: 'false'
  test: TestAnswersAndOldEvents
  package: models

- rule: "Scan: a subscriber may be rebalanced between polls."
  file: stream_decode.go
  old: 'case c.subscribed:'
  new: 'case false:'
  test: TestStreamReference

- rule: "Scan: a pending poll may move its group."
  file: stream_groups.go
  old: ' || !b.toUnknown.precede(w, send)'
  new: ''
  test: TestStreamReference

- rule: "Scan: a jump explains skipped records only below the offset to which it moves."
  file: stream_groups.go
  old: 'offset < b.to ||'
  new: '0 < b.to ||'
  test: TestStreamReference

- rule: "Scan: a jump explains skipped records only in later polls."
  file: stream_groups.go
  old: 'return w.ByCall(op, j[k].op) < 0'
  new: 'return false'
  test: TestStreamReference

- rule: A repeated value is no offset.
  file: stream_rows.go
  old: 'found.inSendOutputs = sendsReturnPairs || found.inPollInputs'
  new: ''
  test: TestValuesInTheColumnOfOffsets

- rule: "Scan: a sent value that is itself a pair is not read as [offset, value]."
  file: stream_sends.go
  old: 'if s.remove(partition, result) {'
  new: 'if false {'
  test: TestPlantedScans

- rule: "Scan: the offsets of a pending transaction count once it has committed."
  file: stream_txn.go
  old: 's.commitProofs[send.op] != nil'
  new: 'false'
  test: TestPlantedScans

- rule: "Scan: the offsets of a pending transaction count only if it has committed."
  file: stream_txn.go
  old: 's.commitProofs[send.op] != nil'
  new: 'true'
  test: TestStreamReference

- rule: "Scan: a transaction commits after those whose records it received."
  file: stream_txn.go
  old: 'if visitedIn[op] == walk {'
  new: 'if false {'
  test: TestStreamCycleReference

- rule: "Scan: a log is drained only after the last send."
  file: stream_unseen.go
  old: 'everything.precede(s.when, poll)'
  new: 'true'
  test: TestStreamReference

- rule: "Scan: a send without an offset may lie in any gap that nobody read."
  file: stream_unseen.go
  old: 'from <= p.gapStart(g) && '
  new: ''
  test: TestStreamReference

- rule: A watch from R gets no bookmark below R-1.
  file: watch.go
  old: 'e.bookmark && e.offset < sub.from-1:'
  new: 'e.bookmark && e.offset < sub.from-2:'
  test: TestBookmarkBeforeTheStart
  package: models

- rule: "Scan: a watch resumes at the requested revision."
  file: watch.go
  old: 'if n == 0 && sub.from != 0 {'
  new: 'if false {'
  test: TestWatchReference

- rule: "Scan: a bookmark covers its own revision."
  file: watch.go
  old: 'all[k].offset <= span.to'
  new: 'all[k].offset < span.to'
  test: TestWatchReference

- rule: "Scan: a watch must deliver a write even if the write's revision is not known."
  file: watch.go
  old: 'w.checkUnseen(span)'
  new: 'true'
  test: TestWatchReference

- rule: "Scan: a watch need not deliver the deletion of a key that was already absent."
  file: watch_changes.go
  old: 'last.value == tombstone && last.offset < del.offset'
  new: 'false && last.offset < del.offset'
  test: TestWatchWithDeletes

- rule: A delete of a range is not taken for that of one key.
  file: watch_decode.go
  old: 'end == history.False ||'
  new: 'true ||'
  test: TestShapesOfStreamsAndWatches
  package: models

- rule: "Scan: a watch from a resourceVersion starts after it."
  file: watch_decode.go
  old: 'after + 1'
  new: 'after'
  test: TestPlantedScans

- rule: "Scan: a read at a revision shows no later change."
  file: watch_reads.go
  old: 'seen.offset > read.revision'
  new: 'false'
  test: TestReadAtReference

- rule: "Scan: a read at a revision shows the last change up to it."
  file: watch_reads.go
  old: 'found && seen.offset < last.offset'
  new: 'false'
  test: TestReadAtReference

- rule: "Scan: a read at a revision includes that revision."
  file: watch_reads.go
  old: 'l.offsets[k] > read.revision'
  new: 'l.offsets[k] >= read.revision'
  test: TestReadAtReference

- rule: "Scan: a key may be missing from a read if a pending delete can have removed it."
  file: watch_reads.go
  old: ' && !l.mayBeDeleted(read.op)'
  new: ''
  test: TestReadAtReference

- rule: "Scan: offsets follow real time."
  file: when.go
  old: 'return last.tag, true'
  new: 'return last.tag, false'
  test: TestPlantedScans

- rule: An empty dequeue before a failed drain does not show a loss.
  file: queue_loss.go
  old: 'case isDrain && op.Outcome == history.Fail:'
  new: 'case false:'
  test: TestRedeliveryReference

- rule: A total queue whose drain failed may still hold an element.
  file: total_queue.go
  old: ' || t.hasFailedDrain'
  new: ''
  test: TestTotalQueueReference
