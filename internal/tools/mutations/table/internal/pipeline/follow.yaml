- rule: An answer waits for the files that are behind.
  file: check.go
  old: 's.skew > 0 || len(s.files) > 1 ||'
  new: 's.skew > 0 ||'
  test: TestFilesTogether

- rule: A call in flight does not expire in a window.
  file: check.go
  old: 'if s.isOverdue(w, i) {'
  new: 'if true {'
  test: TestCallInFlightDoesNotExpire

- rule: A violation after a guess needs confirming.
  file: confirm.go
  old: 'c != nil || guessed'
  new: 'c != nil'
  test: TestGuessThatFailsIsUnknown

- rule: A read of a discarded write does not contradict the guess.
  file: guess.go
  old: 'v.Read[x] && !hints.followsWrite(x) || '
  new: 'hints == nil || '
  test: TestLateChanges

- rule: A read of a discarded write does not confirm a violation.
  file: guess.go
  old: 'p.needsGuess && s.readsOutOfReach(*p)'
  new: 'false'
  test: TestLateChanges

- rule: A doubtful guess shows no violation in a stream.
  file: guess.go
  old: 'doubt != "" {'
  new: 'false {'
  test: TestLateChanges

- rule: A new oracle must have seen the discarded hints.
  file: guess.go
  old: 'other != oracle.Name &&'
  new: 'other == "?" &&'
  test: TestLateChanges

- rule: Only lines that were read can show that another is late.
  file: progress.go
  old: 'present = min(present, f.progress)'
  new: '_ = f'
  test: TestUnreadLinesAreNotLate

- rule: A prefix of operation lines proves no violation.
  file: provisional.go
  old: 'at.DoneLine <= at.Line &&'
  new: 'false &&'
  test: TestFollow
  package: internal/pipeline

- rule: A call in flight holds back its key's horizon.
  file: prune.go
  old: 'open && p.window.call(p.check.windowOp(x)) <= horizon'
  new: 'false'
  test: TestWindowEqualsWhole

- rule: A list stays an element after its enqueue is discarded.
  file: queue.go
  old: 's.queue.count[s.normalized(in)]++'
  new: '_ = in'
  test: TestLateChanges

- rule: A list that was delivered before is not taken for a batch.
  file: queue.go
  old: 'q.releasedNestings[nesting(list)] = true'
  new: ''
  test: TestLateChanges

- rule: Discarded results may not change their meaning.
  file: reading.go
  old: 'known && earlier != meaning'
  new: 'known && earlier == meaning+"?"'
  test: TestLateChanges

- rule: Hints are found alike in every window.
  file: reading.go
  old: '!maps.Equal(found(alone, 0), found(together, i))'
  new: '!maps.Equal(found(alone, 0), found(alone, 0))'
  test: TestLateChanges

- rule: A stream leaves out the retry of a discarded request.
  file: requests.go
  old: 'isLateRetry = isDiscarded'
  new: 'isLateRetry = false'
  test: TestRetryOfADiscardedRequest

- rule: A scan cannot start from the states of keys.
  file: spanning.go
  old: 'joined && (k.starts != nil ||'
  new: 'joined && (false ||'
  test: TestLateChanges

- rule: A reported violation outlasts an error.
  file: stream.go
  old: 'err == nil || !s.KeepGoing'
  new: 'true || !s.KeepGoing'
  test: TestKeepGoingEndsInTheViolation

- rule: A pending write comes back when a key does not pass.
  file: undo.go
  old: 's.lines = append(s.lines, k.withheld...)'
  new: ''
  test: TestPendingWriteTakesEffectLate

- rule: A violation that needs a guessed oracle waits for the end.
  file: verdict.go
  old: 'p.needsGuess && !s.inputEnded && !s.outOfMemory()'
  new: 'false'
  test: TestLateChanges

- rule: Lines that are waiting may change the reading of a violation.
  file: verdict.go
  old: 'mayChange != "" && s.hasBacklog()'
  new: 'false'
  test: TestLateChanges

- rule: A prefix proves no violation of a weaker level.
  file: whole.go
  old: '!isLinearizability(&d.Level)'
  new: 'd.Level.Text() != ""'
  test: TestFollow
  package: internal/pipeline

- rule: A call in flight does not expire in a file.
  file: whole.go
  old: 'o.Unfinished = !f.isComplete'
  new: 'o.Unfinished = false'
  test: TestCallInFlightDoesNotExpire

- rule: A stream reports no violation that another reading of discarded answers might explain.
  file: verdict.go
  old: 'why := s.whyAmbiguous(ctx, p); why != ""'
  new: 'why := s.whyAmbiguous(ctx, p); why == "never"'
  test: TestDiscardedAnswersMayBeMisread

- rule: Under another reading of its discarded answers, a key may start in any state.
  file: other_readings.go
  old: 'return k.restsOn(r)'
  new: 'return false'
  test: TestDiscardedAnswersMayBeMisread

- rule: A reading under which the beginning of a stream fails explains no later violation.
  file: other_readings.go
  old: 'isRefuted := s.beginningFailsUnder(ctx, r)'
  new: 'isRefuted := false'
  test: TestDiscardedAnswersMayBeMisread

- rule: A reading under which another key of a stream fails explains no violation.
  file: other_readings.go
  old: 'isRefuted = s.keysFailUnder(ctx, keys, r, true /* lenient */)'
  new: 'isRefuted = false'
  test: TestDiscardedAnswersMayBeMisread

- rule: The id of a discarded operation must not recur.
  file: recurring.go
  old: 'f.ids.add(id)'
  new: '_ = id'
  test: TestConflictWithADiscardedOperationIsNoPass

- rule: A process must not continue after a discarded timeout.
  file: recurring.go
  old: 'past.retired.add(processNumber(l.process))'
  new: '_ = l'
  test: TestConflictWithADiscardedOperationIsNoPass

- rule: A unique hint of a discarded write must not recur.
  file: recurring.go
  old: 'past.add(n)'
  new: '_ = n'
  test: TestConflictWithADiscardedOperationIsNoPass

- rule: Hints that lose their anchor keep a stream from passing.
  file: prune.go
  old: 's.noteUnanchored(c, x)'
  new: '_ = x'
  test: TestShardWhoseHintsAreAllDiscardedIsNoPass

- rule: Keys that are ordered together are cut by one horizon.
  file: prune.go
  old: 'p.readHorizon = p.commonHorizon()'
  new: '_ = p'
  test: TestCallInFlightHoldsBackTheCutsOfAllKeys

- rule: A late line is compared with the cuts of all keys.
  file: admit.go
  old: 'max(k.horizon, commonHorizon)'
  new: 'max(k.horizon, min(k.horizon, commonHorizon))'
  test: TestLateLineThatContradictsAnotherKeyIsNoPass

- rule: A window must fit between the ranks of discarded operations.
  file: order.go
  old: 'lower[node] >= upper[node]'
  new: 'false'
  test: TestChainThroughADiscardedOperationIsNoPass

- rule: The last window is compared with the discarded operations too.
  file: round.go
  old: 's.joinLastWindow(ctx, c, passed)'
  new: '_ = c'
  test: TestChainThroughADiscardedOperationIsNoPass

- rule: A discarded pending write keeps its position in the log.
  file: gaps.go
  old: 'if j.leaving[r.op] {'
  new: 'if false {'
  test: TestPendingWriteNeedsAGapAmongDiscardedWrites

- rule: The position of a discarded write is no gap.
  file: gaps.go
  old: '!given[n] && !j.takenPositions.has(n)'
  new: '!given[n]'
  test: TestPendingWriteNeedsAGapAmongDiscardedWrites

- rule: A key continues only from a state that the gaps in the log allow.
  file: prune.go
  old: 'p.joining != nil,'
  new: 'false,'
  test: TestQueueContinuesOnlyFromStatesThatTheLogAllows

- rule: A cut keeps the position before a recent pending write.
  file: prune.go
  old: 'min(p.readHorizon, p.firstRecentTimeout())'
  new: 'p.readHorizon + 0'
  test: TestCutMakesNoRoomInTheLog

- rule: A pipe that closes inside a line is no pass.
  file: follow.go
  old: 'f.truncation != nil &&'
  new: 'false &&'
  test: TestPipeThatClosesInsideALineIsNoPass
