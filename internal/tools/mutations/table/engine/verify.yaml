- rule: In a witness, each read keeps its own limit on missed writes.
  file: lag.go
  old: '!p.LimitsMisses(p.view)'
  new: 'p.Missing == 0'
  test: TestWitnessKeepsPromisesOfReads

- rule: In a long witness, a read keeps the session guarantees of its promise.
  file: inorder.go
  old: 'return p.walkSessions(placed, true /* byKey */)'
  new: 'return nil'
  test: TestWitnessKeepsPromisesOfReads

- rule: The verifier treats reads with a promise alike only if they have the same key.
  file: inorder.go
  old: '_, hasPromise := k.promised.Promised()'
  new: 'hasPromise := false'
  test: TestWitnessKeepsPromisesOfReads

- rule: With keys on demand, a witness keeps read-your-writes for each process.
  file: on_demand.go
  old: 'group.process = v.Process[op]'
  new: 'group.process = 0'
  test: TestWitnessKeepsPromisesOfReads

- rule: Under a bound on staleness, the verifier lets a session go back to a position at which its key was the same.
  file: check.go
  old: 'if f.byPositions.replacesGuarantees() {'
  new: 'if false {'
  test: TestNoProofBlamesAHarmlessSetback
  package: internal/pipeline/positions

- rule: A proof cannot make a violation of a harmless setback by ignoring exact positions.
  file: check.go
  old: 'if f.hidesSetback(s) {'
  new: 'if false {'
  test: TestNoProofBlamesAHarmlessSetback
  package: internal/pipeline/positions

- rule: In a witness, no session goes back over a change, even if that was undone.
  file: positions_replay.go
  old: 'if r.liesBetween(op, read, x) {'
  new: 'if false {'
  test: TestNoProofGoesBackOverAChangeThatWasUndone
  package: internal/pipeline/positions

# These mutants change no verdict, and so have no row:
# - Letting an operation that never returned precede others in time. Its return is the greatest time.
# - Accepting unknown fields while a proof file is read. What was read is written again, and must be the same value.
# - Not requiring that the writes at both ends of a conflict are in the order of the process. A chain of steps leads
#   from them to a write that is.
# - Letting the reads of other processes see writes at pram. There, those reads are not certain to have happened.
# - Allowing a session step through reads at monotonic-writes. It leads to the same writes.
# - Not requiring that an update in a proof has certainly happened, unless it is the operation that saw something.

- rule: A proof must respect the order of a Go level.
  file: check.go
  old: 'a != b && levelOrder(a, b)'
  new: 'false'
  test: TestOwnDefinitions
  package: cmd

- rule: A proof file belongs to one history.
  file: check.go
  old: 'case f.Digest != Digest(s):'
  new: 'case false:'
  test: TestTamperedFiles

- rule: A proof file has a part for every key.
  file: check.go
  old: 'if _, missing := code[name]; missing {'
  new: 'if _, missing := code[name]; missing && false {'
  test: TestTamperedFiles

- rule: A proof file names a key once.
  file: check.go
  old: 'delete(code, parts[i].Key)'
  new: '_ = i'
  test: TestTamperedFiles

- rule: A file's verdict follows from its parts.
  file: check.go
  old: 'if c.file.Verdict != all.String() {'
  new: 'if false {'
  test: TestTamperedFiles

- rule: A vacuous part has no answer.
  file: check.go
  old: "\t\tif answered {"
  new: "\t\tif false {"
  test: TestTamperedFiles

- rule: The orders of the keys fit into one order.
  file: check.go
  old: 'open = c.join()'
  new: '_ = c.join'
  test: TestCheck

- rule: Only hints that contradict each other are a proof.
  file: check.go
  old: 'return slices.Equal(of, ops) }) {'
  new: 'return len(of) == len(ops) }) {'
  test: TestForgedHints
  package: oracles

- rule: No order is a pass where hints contradict each other.
  file: check.go
  old: 'if c.contradicted(members) {'
  new: 'if false && c.contradicted(members) {'
  test: TestForgedHints
  package: oracles

- rule: Only a verified violation excuses the other keys.
  file: check.go
  old: 'kind == spec.Violation && r.Answer == Accepted'
  new: 'r.Answer == Accepted'
  test: TestOneSmallKeyIsEnough
  package: internal/pipeline/proof

- rule: Every edge of a cycle holds.
  file: cycle.go
  old: '!d.Holds(s.View, e.From, e.To) && (extra == nil || !extra(e.From, e.To))'
  new: 'false'
  test: TestCycleTurnedRound

- rule: A cycle is closed.
  file: cycle.go
  old: 'e.To != next.From {'
  new: 'false && e.To != next.From {'
  test: TestCycle

- rule: A cycle holds only completed operations.
  file: cycle.go
  old: 'return s.View.Info[e.From]'
  new: 'return false'
  test: TestCycle

- rule: A false claim of a violation is refused.
  file: exhaust.go
  old: 'case !ok:'
  new: 'case !ok || true:'
  test: TestSmallViolationsAreVerified
  package: internal/pipeline/proof

- rule: Trying every order respects the oracles.
  file: exhaust.go
  old: 'c.extra != nil &&'
  new: 'false &&'
  test: TestViolationsOfHintsAreVerified
  package: internal/pipeline/proof

- rule: The digest covers the times.
  file: file.go
  old: 'v.Invoke[i], v.Return[i], v.Call[i], v.Ret[i]}'
  new: 'v.Invoke[i], v.Call[i], v.Ret[i]}'
  test: TestDigestCoversTheHistory

- rule: A proof file has every field, spelt exactly.
  file: file.go
  old: 'isSame = err == nil && same == value'
  new: 'isSame = err == nil && (same == value || true)'
  test: TestReadFile

- rule: The digest in old proofs stays valid.
  file: file.go
  old: 'h.Write(append(line, ''\n''))'
  new: 'h.Write(line)'
  test: TestCompatProofs
  package: cmd

- rule: A witness obeys the oracles in every pair.
  file: inorder.go
  old: 'if pair != nil {'
  new: 'if false && pair != nil {'
  test: TestOrderAgreesWithAllPairs

- rule: Large histories keep their sessions.
  file: inorder.go
  old: 'last >= 0 && place[x] < place[last]'
  new: 'false'
  test: TestOrderAgreesWithAllPairs

- rule: Large histories keep real time.
  file: inorder.go
  old: 'ok && p.InTime(v, x, early)'
  new: 'false && ok && p.InTime(v, x, early)'
  test: TestOrderAgreesWithAllPairs

- rule: Of operations that real time treats alike the latest call counts.
  file: inorder.go
  old: '!ok || v.Call[x] > v.Call[old]'
  new: '!ok || v.Call[x] < v.Call[old]'
  test: TestOrderAgreesWithAllPairs

- rule: "Isolation: The verifier ignores what a core read from others."
  file: isolation.go
  old: 'e.load(txns, e.writtenOutside(txns))'
  new: 'e.load(txns, nil)'
  test: TestEvidence
  package: engine/solver/txn

- rule: A cycle through a pending transaction is checked by commit orders.
  file: isolation.go
  old: 'c.cycle(p, members).Answer != NotCheckable'
  new: 'true'
  test: TestCycleThroughPendingIsNoProof
  package: engine/solver/txn

- rule: "Isolation: The verifier keeps writers of one key apart."
  file: isolation_execution.go
  old: 'e.rule == snapshotView &&'
  new: 'false &&'
  test: TestEvidence
  package: engine/solver/txn

- rule: "Isolation: The verifier reads the keys that a scan did not return."
  file: isolation_scans.go
  old: '!written[cell] && !miss.explainedBy(e.outsideValues[cell])'
  new: 'false'
  test: TestHermitage
  package: engine/solver/txn

- rule: Orders of large histories join only where sessions lie in real time.
  file: join.go
  old: 'c.InSession(v, a, b) && crosses && !c.InTime(v, a, b)'
  new: 'false && c.InSession(v, a, b) && crosses && !c.InTime(v, a, b)'
  test: TestKeysThatMeetAtAnInstant

- rule: The verifier lets a write without a position take effect.
  file: log.go
  old: 'key.loose = append(key.loose, op)'
  new: '_ = op'
  test: TestProofsOfSmallLogs
  package: internal/pipeline/proof

- rule: The verifier fills every free position of a gap.
  file: log.go
  old: 'min(room, key.pending)'
  new: 'min(room, key.pending, 1)'
  test: TestProofsOfSmallLogs
  package: internal/pipeline/proof

- rule: A walk that has reached its limit proves nothing.
  file: log.go
  old: 'if w.stepsLeft < 0 { // the sets may lack some states'
  new: 'if false {'
  test: TestWalkAlongTheLogGivesUp
  package: internal/pipeline/proof

- rule: A session step lies in a session.
  file: pattern.go
  old: 'return leveldef.Session(r.view, s.From, s.To) && (writes &&'
  new: 'return (writes &&'
  test: TestEveryProof

- rule: Who saw something in a step saw it.
  file: pattern.go
  old: 'return r.saw(s.To, s.From) && (!ofWrites'
  new: 'return (!ofWrites'
  test: TestEveryProof

- rule: A conflict needs a write that must have been seen.
  file: pattern.go
  old: 'r.rival(s.From, s.Read) && r.mustHaveSeen(s)'
  new: 'r.rival(s.From, s.Read)'
  test: TestEveryProof

- rule: A conflict is between writes of one key.
  file: pattern.go
  old: 's.From != s.To && r.rival(s.From, s.Read) &&'
  new: 's.From != s.To &&'
  test: TestEveryProof

- rule: A conflict rests on who saw the later write.
  file: pattern.go
  old: 'return r.saw(s.Read, s.To) && s.From != s.To'
  new: 'return s.From != s.To'
  test: TestEveryProof

- rule: What follows a read was written by its process later.
  file: pattern.go
  old: 'r.write[s.To] >= 0 && leveldef.Session(r.view, s.Read, s.To)'
  new: 'r.write[s.To] >= 0'
  test: TestEveryProof

- rule: An overwriting write comes after what was seen.
  file: pattern.go
  old: 'return seen == initially || seen != w && path(r.next, seen, w)'
  new: 'return seen != w'
  test: TestEveryProof

- rule: A pattern is one that the level forbids.
  file: pattern.go
  old: 'if name != spec.ThinAirRead && !slices.Contains(c.patterns, name) {'
  new: 'if false {'
  test: TestForeignEvidence
  package: engine/solver/views

- rule: A step is of a kind that the level knows.
  file: pattern.go
  old: 'if !slices.Contains(r.steps, step.Why) {'
  new: 'if false {'
  test: TestEveryProof

- rule: Out of thin air is what nothing can have written.
  file: pattern.go
  old: 'r.want[x] < 0 || len(r.maySee(x)) > 0 ||'
  new: 'r.want[x] < 0 ||'
  test: TestForeignEvidence
  package: engine/solver/views

- rule: A read of the initial value saw that alone.
  file: pattern.go
  old: 'if !r.saw(x, initially) || !r.rival(w, x) || !path(before, w, x) {'
  new: 'if !r.rival(w, x) || !path(before, w, x) {'
  test: TestEveryProof

- rule: A write before a read of the initial value comes before it by steps.
  file: pattern.go
  old: 'if !r.saw(x, initially) || !r.rival(w, x) || !path(before, w, x) {'
  new: 'if !r.saw(x, initially) || !r.rival(w, x) {'
  test: TestTamperedEvidence
  package: engine/solver/views

- rule: A read saw what another write overwrote before it.
  file: pattern.go
  old: '!path(before, w, over) || !path(before, over, x) {'
  new: '!path(before, over, x) {'
  test: TestEveryProof

- rule: A forgotten write must have been seen.
  file: pattern.go
  old: '!r.rival(w, x) || !must {'
  new: '!r.rival(w, x) || !must && false {'
  test: TestEveryProof

- rule: A circle is closed by steps.
  file: pattern.go
  old: 'if !slices.Contains(r.next[x], y) {'
  new: 'if false {'
  test: TestEveryProof

- rule: What was overwritten, was so in the causal past.
  file: pattern.go
  old: 'before := r.causes // of'
  new: 'before := r.next // of'
  test: TestEveryProof

- rule: The verifier compares the reads of one position.
  file: positions_replay.go
  old: 'case !r.agree(other, x, isStrict):'
  new: 'case other < 0:'
  test: TestFalseProofsAreRefused
  package: internal/pipeline/positions

- rule: "Sessions: the verifier holds the order of the writes to the hints."
  file: session.go
  old: 'if len(removed) < len(all) {'
  new: 'if false {'
  test: TestSessionsEqualReference
  package: consistency

- rule: A proof rests on what can have been seen alone.
  file: sights.go
  old: 'if choices := t.maySee(x); len(choices) == 1 {'
  new: 'if choices := t.maySee(x); len(choices) > 0 {'
  test: TestEveryProof

- rule: Nothing is seen that the own session wrote only later.
  file: sights.go
  old: 'if w != x && !leveldef.Session(t.view, x, w) {'
  new: 'if w != x {'
  test: TestForeignEvidence
  package: engine/solver/views

- rule: A core must miss more writes than the bound.
  file: stale.go
  old: 'acknowledged) >= s.piece.Missing'
  new: 'acknowledged)+1 >= s.piece.Missing'
  test: TestStaleCoresProveNoMore
  package: consistency

- rule: The verifier's sweep may leave out a pending predecessor.
  file: sweep.go
  old: 'c.settled.includes(next.predecessors, w.completed)'
  new: 'c.settled.includes(next.predecessors, next.predecessors)'
  test: TestSweepAgreesWithTryingEveryOrder

- rule: The sweep does not place a read at once if a pending write may still precede it.
  file: sweep.go
  old: 'c.settled.includes(o.predecessors, w.pending) && len(w.pastsAfter(c, o)) > 0 {'
  new: 'len(w.pastsAfter(c, o)) > 0 {'
  test: TestSweepDecidesStaleReads

- rule: The sweep places only reads at once.
  file: sweep.go
  old: '!w.reads.has(o.slot) || !w.isReady(c, o)'
  new: '!w.isReady(c, o)'
  test: TestSweepDecidesStaleReads

- rule: The sweep lets a read miss as many writes as the level allows.
  file: sweep.go
  old: '> limit.mayMiss'
  new: '> max(limit.mayMiss-1, 0)'
  test: TestSweepDecidesStaleReads

- rule: The sweep starts again without pruning if a read changes the state.
  file: sweep.go
  old: 'w.prunedWrongly = true'
  new: 'w.prunedWrongly = false'
  test: TestSweepNoticesReadsThatChangeTheState

- rule: A configuration of the sweep covers another only if it has placed all its reads.
  file: sweep_frontier.go
  old: 'c.settled.includes(rival.settled, w.reads) && '
  new: ''
  test: TestSweepDecidesStaleReads

- rule: A configuration of the sweep covers another only if it can still place the same pending writes.
  file: sweep_frontier.go
  old: ' && rival.settled.includes(c.settled, w.pending)'
  new: ''
  test: TestSweepDecidesStaleReads

- rule: Rivals in the sweep have the same states.
  file: sweep_frontier.go
  old: 'append(text, past.code...)'
  new: 'append(text, past.code[:1]...)'
  test: TestSweepDecidesStaleReads

- rule: Rivals in the sweep have placed the same completed writes.
  file: sweep_frontier.go
  old: 'w.reads.union(w.pending)'
  new: 'w.completed.union(w.pending)'
  test: TestSweepDecidesStaleReads

- rule: A pending predecessor does not keep an operation out of the sweep.
  file: sweep_window.go
  old: '!w.view.Info[other] && w.precedes(other, op)'
  new: 'w.precedes(other, op)'
  test: TestSweepDecidesStaleReads

- rule: A predecessor keeps a whole queue out of the sweep only by real time.
  file: sweep_window.go
  old: 'case w.Timely(w.view, blocker, op):'
  new: 'case true:'
  test: TestSweepDecidesStaleReads

- rule: The sweep opens a read that misses just as many unopened writes as it may.
  file: sweep_window.go
  old: 'w.unopenedMisses(op, key, limit) > limit'
  new: 'w.unopenedMisses(op, key, limit) >= limit'
  test: TestSweepDecidesStaleReads

- rule: The sweep counts the unopened writes again after it has opened some.
  file: sweep_window.go
  old: '!hasCounted || len(w.open) == openBefore'
  new: '!hasCounted || len(w.open) >= openBefore'
  test: TestSweepDecidesStaleReads

- rule: A read that misses too many writes does not keep the reads of other keys out of the sweep.
  file: sweep_window.go
  old: 'k.key = v.Key[op]'
  new: '_ = k'
  test: TestSweepCountsMissedWritesOfEachKey

- rule: The sweep counts a missed write only once.
  file: sweep_window.go
  old: 'limit.mayMiss++'
  new: '_ = other'
  test: TestSweepDecidesStaleReads

- rule: A read does not miss an operation that reuses the slot of a closed write.
  file: sweep_window.go
  old: 'o.limits[i].missable.removeAll(closed)'
  new: '_ = i'
  test: TestSweepDecidesStaleReads

- rule: The verifier counts only the missed writes of a read's key, unless the level counts all.
  file: lag.go
  old: '(d.MissingAll || v.Key[op] == v.Key[read]) && '
  new: ''
  test: TestSweepDecidesStaleReads

- rule: A sweep that gives up confirms nothing.
  file: sweep.go
  old: 'return false, errManyOrders'
  new: 'return false, nil'
  test: TestWalkAlongTheLogGivesUp
  package: internal/pipeline/proof

- rule: The order of a process holds its members.
  file: weakviews.go
  old: "\t\tif member != (place[x] > 0) {"
  new: "\t\tif false {"
  test: TestTamperedEvidence
  package: engine/solver/views

- rule: The order of a process keeps causality.
  file: weakviews.go
  old: 'if member && place[x] < latest[x] {'
  new: 'if false {'
  test: TestTamperedEvidence
  package: engine/solver/views

- rule: The order of a process is legal.
  file: weakviews.go
  old: 'if len(next) == 0 || w.write[x] >= 0'
  new: 'if len(next) == 0 && false || w.write[x] >= 0'
  test: TestForgedWitnesses

- rule: At pram every process that read has an order.
  file: weakviews.go
  old: 'if !ok && reads {'
  new: 'if false {'
  test: TestTamperedEvidence
  package: engine/solver/views

- rule: In causal memory every process has an order.
  file: weakviews.go
  old: 'if ok != (last > 0) {'
  new: 'if false {'
  test: TestTamperedEvidence
  package: engine/solver/views

- rule: A process has one order.
  file: weakviews.go
  old: 'if _, twice := orders[p.Process]; twice {'
  new: 'if false {'
  test: TestTamperedEvidence
  package: engine/solver/views

- rule: What was seen is what the write left.
  file: weakwitness.go
  old: 'case !slices.Contains(w.maySee(x), saw):'
  new: 'case false:'
  test: TestTamperedEvidence
  package: engine/solver/views

- rule: Everyone who names a value says what was seen.
  file: weakwitness.go
  old: 'case saw == nothing && w.want[x] >= 0 && !v.Info[x]:'
  new: 'case false:'
  test: TestTamperedEvidence
  package: engine/solver/views

- rule: Nobody saw two things.
  file: weakwitness.go
  old: 'case w.saw[x] != nothing:'
  new: 'case false:'
  test: TestTamperedEvidence
  package: engine/solver/views

- rule: Causality has no cycle.
  file: weakwitness.go
  old: "\tif len(w.line) < n {"
  new: "\tif false {"
  test: TestCrossedReadsHaveNoWitness

- rule: What was seen is not overwritten in the causal past.
  file: weakwitness.go
  old: 'if y := w.saw[x]; y >= 0 && over[x]&bit[y] != 0 {'
  new: 'if y := w.saw[x]; y >= 0 && over[x]&bit[y] != 0 && false {'
  test: TestForgedWitnesses

- rule: The initial value is not overwritten in the causal past.
  file: weakwitness.go
  old: 'if w.saw[x] == initially && written[x]&bitOfKey(x) != 0 {'
  new: 'if false {'
  test: TestForgedWitnesses

- rule: The order of the writes keeps causality.
  file: weakwitness.go
  old: 'if w.place[x] > 0 && w.place[x] < latest[x] {'
  new: 'if false {'
  test: TestTamperedEvidence
  package: engine/solver/views

- rule: What was seen is the last write of the causal past.
  file: weakwitness.go
  old: 'y >= 0 && latest[x] != w.place[y]) {'
  new: 'false) {'
  test: TestCrossedReadsHaveNoWitness

- rule: The order of the writes holds a write once.
  file: weakwitness.go
  old: 'case w.place[x] > 0:'
  new: 'case false:'
  test: TestTamperedEvidence
  package: engine/solver/views

- rule: The order of the writes holds each that happened.
  file: weakwitness.go
  old: 'if w.write[x] >= 0 && w.there[x] && w.place[x] == 0 {'
  new: 'if false {'
  test: TestTamperedEvidence
  package: engine/solver/views

- rule: An update stands after what it saw.
  file: weakwitness.go
  old: 'y >= 0 && w.place[x] > 0 && w.place[y] > w.place[x] {'
  new: 'y >= 0 && w.place[x] > 0 && w.place[y] > w.place[x] && false {'
  test: TestTamperedEvidence
  package: engine/solver/views

- rule: The verifier orders the writes of a process at monotonic-writes.
  file: weakwitness.go
  old: 'case w.has(leveldef.WriteWrite) && w.write[y] >= 0'
  new: 'case false && w.write[y] >= 0'
  test: TestTamperedEvidence
  package: engine/solver/views

- rule: The verifier orders writes after what their process saw.
  file: weakwitness.go
  old: 'case w.has(leveldef.ReadWrite) && w.saw[y] >= 0'
  new: 'case false && w.saw[y] >= 0'
  test: TestTamperedEvidence
  package: engine/solver/views

- rule: The verifier lets a process see its own writes.
  file: weakwitness.go
  old: 'if w.has(leveldef.WriteRead) && w.rival(y, x) {'
  new: 'if false {'
  test: TestForgedWitnesses

- rule: The verifier lets no read go back.
  file: weakwitness.go
  old: 'if w.has(leveldef.ReadRead) && w.saw[y] >= 0 && w.view.Key[y] == w.view.Key[x] {'
  new: 'if false {'
  test: TestForgedWitnesses

- rule: A witness holds no operation twice.
  file: witness.go
  old: 'case seen[x]:'
  new: 'case false:'
  test: TestWitness

- rule: A witness holds every operation that got an answer.
  file: witness.go
  old: '!seen[x] && !p.view.Info[x]'
  new: 'false'
  test: TestWitness

- rule: A witness is legal.
  file: witness.go
  old: 'err := p.replay(placed); err != nil'
  new: 'err := p.replay(placed); false'
  test: TestWitness

- rule: A version beyond the last k is forgotten.
  file: witness.go
  old: 'len(longer) - max(p.Versions, 1)'
  new: 'len(longer) - max(p.Versions+1, 1)'
  test: TestWitness

- rule: A witness of a nondeterministic model follows every state.
  file: witness.go
  old: 'for _, s := range steps(m, past[len(past)-1], x) {'
  new: 'for _, s := range steps(m, past[len(past)-1], x)[:min(1, len(steps(m, past[len(past)-1], x)))] {'
  test: TestNondeterministicWitness

- rule: A sequential order does not show a level that has real time.
  file: weak.go
  old: '!f.followsFromSequential() || f.Split'
  new: 'f.Split'
  test: TestOnlyASequentialOrderShowsAWeakerLevel
  package: consistency

- rule: A witness for keys on demand must put a read after the overdue writes of its keys.
  file: on_demand.go
  old: 'if !p.HasConflicts(p.view) {'
  new: 'if true {'
  test: TestVerifierTestsConflicts
  package: consistency

- rule: With keys on demand, a read and a write that it has missed are no counterexample by themselves.
  file: stale.go
  old: 'if v.OnDemand {'
  new: 'if false {'
  test: TestMissedWriteOfAnotherKeyIsNoCounterexample

- rule: An operation rules out a state of a key only if all its legal steps touch that key.
  file: sweep_keys.go
  old: 'wasChanged, wasTouched := a.alwaysTouched[key]; wasTouched {'
  new: 'wasChanged, wasTouched := a.alwaysTouched[key]; wasTouched || true {'
  test: TestSweepOfKeysRefutesOnlyViolations

- rule: An open operation is stepped again when one of its keys gains a state.
  file: sweep_keys.go
  old: 'a.isCurrent = false'
  new: '_ = a'
  test: TestSweepOfKeysRefutesOnlyViolations

- rule: The reads that must see one state fit some place of a proof's order together.
  file: positions_groups.go
  old: 'return len(branches) > 0'
  new: 'return true'
  test: TestUnknownStartIsSomeKnownStart
  package: internal/pipeline/positions

- rule: A proof that disclaims gaps or positions must still keep the session guarantees.
  file: positions.go
  old: 'if p.admits(machine, order, isStrict, comparesReads) {'
  new: 'if !comparesReads || p.admits(machine, order, isStrict, comparesReads) {'
  test: TestNoProofDisclaimsASessionGuarantee
  package: internal/pipeline/positions

- rule: A pass is not accepted if its order changes a key within one position, around an operation without that position.
  file: positions_groups.go
  old: 'if g.hasObstacle(key) {'
  new: 'if false {'
  test: TestNoProofChangesAKeyBackWithinOnePosition
  package: internal/pipeline/positions

- rule: The verifier refuses no order only for the reads of one position, if their key is in several logs.
  file: positions.go
  old: 'hasSeveralLogs := p.hasKeyInSeveralLogs()'
  new: 'hasSeveralLogs := false'
  test: TestProofsOfAKeyInSeveralLogs
  package: internal/pipeline/positions

- rule: A setback is not checkable at a level in Go that has session guarantees.
  file: check.go
  old: 'if f.hasSetbackAtGoLevel(s) {'
  new: 'if false {'
  test: TestProofsOfACopiedLevelWithASetback
  package: internal/pipeline/positions

- rule: Only a write that certainly changed a key outdates its values for stale reads.
  file: sweep_keys.go
  old: 'if isChanged {'
  new: 'if isChanged || true {'
  test: TestWriteOutdatesOnlyTheKeysThatItChanges

- rule: A stale read may see a value from before a write that it need not follow.
  file: sweep_stale.go
  old: 'if w.OnConflict(w.view, old.write, read) || w.precedes(old.write, read) {'
  new: 'if true {'
  test: TestSweepOfKeysRefutesOnlyReadsThatAreTooStale

- rule: A state of a key covers another only if they differ by reads.
  file: sweep_keys.go
  old: '} else if !w.isRead(op) {'
  new: '} else if false {'
  test: TestSweepOfKeysRefutesOnlyViolations

- rule: A read is stepped with the values of the states that it has touched already.
  file: sweep_keys.go
  old: 'return w.isRead(op) || !isMember(s.touchedBy, op)'
  new: 'return !isMember(s.touchedBy, op)'
  test: TestSweepOfKeysRefutesOnlyViolations

- rule: The verifier tests every read without a position that stands before an operation which it must see.
  file: positions_replay.go
  old: 'case !havePosition:'
  new: 'case false:'
  test: TestNoProofHidesAChangeBehindAReadWithoutAPosition
  package: internal/pipeline/positions

- rule: An operation that nothing orders does not keep two reads of one state apart.
  file: positions_doubts.go
  old: 'return !isRelated && !g.isUnordered(op)'
  new: 'return !isRelated'
  test: TestAnUnorderedReadSpoilsNoProof
  package: internal/pipeline/positions

- rule: An operation that its session orders may keep two reads of one state apart.
  file: positions_doubts.go
  old: 'return !isRelated && !g.isUnordered(op)'
  new: 'return !isRelated && !g.isWeak'
  test: TestNoProofChangesAKeyBackWithinOnePosition
  package: internal/pipeline/positions

- rule: The verifier lets no read see a pending write that must follow it.
  file: positions_groups.go
  old: 'g.deadlines = g.findDeadlines(key)'
  new: ''
  test: TestNoProofMovesAReadPastALaterPendingWrite
  package: internal/pipeline/positions

- rule: A pass is not accepted if an attempt to write saw a pending write that a read at its position lacks.
  file: unshown.go
  old: 'return slices.Contains(afterWrite, last)'
  new: 'return false'
  test: TestNoProofHidesAPendingWriteBeforeAnAttempt
  package: internal/pipeline/positions

- rule: A pass is not accepted unless it explains which rows were found.
  file: unshown.go
  old: 'rows.Answer != Accepted {'
  new: 'false {'
  test: TestAProofMustExplainWhichRowsWereFound
  package: internal/pipeline/proof

- rule: A pass that leaves the positions unchecked is not accepted.
  file: positions_doubts.go
  old: 'case f.IgnoresPositions && favored == Accepted:'
  new: 'case false:'
  test: TestIdleTransactionThatSawAPendingWrite
  package: internal/pipeline/positions

- rule: A sort order is tested against the greatest earlier number.
  file: relations.go
  old: 'if greatest < 0 || r.In[op] > r.In[greatest] {'
  new: 'if true {'
  test: TestTheFormsOfARelationEqualAllPairs

- rule: The verifier lets no two writers of a key overlap between their timestamps.
  file: isolation_starts.go
  old: 'e.rule == snapshotView && e.writeCommonCell(earlier, x)'
  new: 'false'
  test: TestStartTimestampsAgreeWithAllOrders
  package: internal/pipeline

- rule: The verifier holds the reads of a transaction to its start timestamp.
  file: isolation_starts.go
  old: '!e.allReadFrom(txns, length)'
  new: 'false'
  test: TestStartTimestampsAgreeWithAllOrders
  package: internal/pipeline
