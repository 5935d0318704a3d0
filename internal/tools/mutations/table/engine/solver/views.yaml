# These mutants change no verdict, and so have no row:
# - guarantees.go: ordering a pending write that nobody saw. It is the last of its session and precedes nothing, so it
#   closes no cycle, and it is removed from the order afterwards.

- rule: A read of an old value comes before the next write.
  file: between.go
  old: 't.before(read, op, spec.StepOverwrites)'
  new: '_ = read'
  test: TestPositionsAcrossKeysAgreeWithAllOrders
  package: internal/pipeline

- rule: A read comes after the write that it saw.
  file: between.go
  old: 't.before(write, op, spec.StepSaw)'
  new: '_ = write'
  test: TestPositionsAcrossKeysAgreeWithAllOrders
  package: internal/pipeline

- rule: A read of what was overwritten in its causal past convicts.
  file: causal.go
  old: '(r.saw[x] == initially || k.precedes(r.saw[x], w))'
  new: 'r.saw[x] == initially'
  test: TestViewsEqualTwin
  package: consistency

- rule: A read of the initial value has no write of its key in its past.
  file: causal.go
  old: '(r.saw[x] == initially || k.precedes'
  new: '(r.saw[x] >= 0 && k.precedes'
  test: TestViewsEqualTwin
  package: consistency

- rule: With shared slots, conflicts are sought again in each new order.
  file: causal.go
  old: 'case k.width == len(r.chains):'
  new: 'case true:'
  test: TestConflictHiddenByASharedSlot

- rule: Processes share an order of causal memory only if no value repeats.
  file: causal.go
  old: 'len(r.open) > 0,'
  new: 'false,'
  test: TestManySessions

- rule: A view keeps the order that others' reads give to its writes.
  file: causal.go
  old: "followers = next\n"
  new: ''
  test: TestManySessions

- rule: Reads agree on one order of the writes in their past.
  file: causal.go
  old: 'if !wrong {'
  new: 'if !wrong || true {'
  test: TestLitmus
  package: consistency

- rule: A read found the value of the write that it saw.
  file: confirm.go
  old: 'written != sees(tokens, v, e.Op) || '
  new: 'written < 0 || '
  test: TestConfirmRefusesAWrongSource

- rule: In a linearization, a read saw the last write before it.
  file: convert.go
  old: 'last[key] = x'
  new: ''
  test: TestLinearizationsAreConverted
  package: consistency

- rule: What a process wrote after the write that it read comes before that one.
  file: gathered.go
  old: 'for q := from; q < n; q++ {'
  new: 'for q := from + n; q < n; q++ {'
  test: TestLitmus
  package: consistency

- rule: Gathered writes come before all that is linked to their list.
  file: gathered.go
  old: "\tif p > 0 {\n"
  new: "\tif false {\n"
  test: TestAReadFollowsAllOwnWrites

- rule: Writes come before one that was gathered, too.
  file: gathered.go
  old: '(!there || g.known[p] < p)'
  new: '!there'
  test: TestViewsEqualTwin
  package: consistency

- rule: Own writes are not before the next by themselves.
  file: gathered.go
  old: "\tif after {"
  new: "\tif true {"
  test: TestViewsEqualTwin
  package: consistency

- rule: "Sessions: a read without a result saw the writes of its process."
  file: guarantees.go
  old: 's.unrecorded(x)'
  new: '_ = x'
  test: TestScripts/session
  package: cmd

- rule: A read must have seen the earlier writes of its process.
  file: guarantees.go
  old: "\t\tif s.g.ReadYourWrites {"
  new: "\t\tif false {"
  test: TestViewsEqualTwin
  package: consistency

- rule: A read must have seen what the earlier reads of its process saw.
  file: guarantees.go
  old: 'w >= 0 && s.g.MonotonicReads {'
  new: 'false {'
  test: TestViewsEqualTwin
  package: consistency

- rule: The writes of a process are ordered as it issued them.
  file: guarantees.go
  old: 'if s.g.MonotonicWrites && s.lastWrite >= 0 {'
  new: 'if false {'
  test: TestLitmus
  package: consistency

- rule: What a process saw comes before what it writes later.
  file: guarantees.go
  old: "\tif s.g.WritesFollowReads {"
  new: "\tif false {"
  test: TestLitmus
  package: consistency

- rule: In the order of the writes, a pending write that was read obeys its hints.
  file: hinted.go
  old: 'if !h.anyAssignment && !slices.Equal(happened, h.included) {'
  new: 'if false {'
  test: TestSessionsEqualReference
  package: consistency

- rule: By read-your-writes, a read comes after the writes of its process.
  file: hinted_reads.go
  old: 'h.addOwnWrites(t)'
  new: '_ = t'
  test: TestSessionsEqualReference
  package: consistency

- rule: A read that missed a write gives a pass a warning.
  file: hinted_reads.go
  old: 'return p.findMissedWrite(saw, arbitration), nil'
  new: 'return nil, nil'
  test: TestAMissedWriteIsFoundThroughOtherOperations
  package: internal/pipeline

- rule: A write without a hint comes before its reads.
  file: hinted_reads.go
  old: 't.before(e.Write, e.Op, spec.StepSaw)'
  new: ''
  test: TestAMissedWriteIsFoundThroughOtherOperations
  package: internal/pipeline

- rule: What comes before a read is no later than what it saw.
  file: impossible.go
  old: 't.add(spec.Step{From: w, To: r.saw[x], Why: spec.StepConflict, Read: x, After: -1})'
  new: '_ = w'
  test: TestEvidence

- rule: What overwrites what was seen comes after who saw it.
  file: impossible.go
  old: "\t\t\t\tt.before(x, w, spec.StepOverwrites)\n"
  new: ''
  test: TestPatterns

- rule: The causal pasts count towards the budget of memory.
  file: past.go
  old: 'r.budget.Reserve(4 * int64(size))'
  new: ''
  test: TestMemoryBudget

- rule: Causality goes through what was read.
  file: past.go
  old: 'if w := r.saw[x]; w >= 0 {'
  new: 'if w := r.saw[x]; w >= 0 && false {'
  test: TestViewsEqualTwin
  package: consistency

- rule: A session keeps its slot while a read can be wrong about its writes.
  file: past.go
  old: 'horizon[source+1] = int32(at)'
  new: '_ = source'
  test: TestManySessions

- rule: A later session in a slot says nothing about an earlier one.
  file: past.go
  old: ' && chain[p.order[known-1]] == chain[a]'
  new: ''
  test: TestManySessions

- rule: An unanswered compare-and-set that nobody needs is left out.
  file: readsfrom.go
  old: 'case r.v.Info[x] && !wanted[x]:'
  new: 'case false:'
  test: TestUnneededUpdates

- rule: An unanswered compare-and-set that somebody needs happened.
  file: readsfrom.go
  old: 'if n := len(r.choices[w]); n > 0 &&'
  new: 'if n := len(r.choices[w]); false &&'
  test: TestEvidence

- rule: What is sure convicts whatever else is chosen.
  file: readsfrom.go
  old: 'if done = r.certain(bad); done || depth >= far {'
  new: 'if depth >= far {'
  test: TestWhatIsSureEndsTheSearch

- rule: A compare-and-set whose answer was not recorded is no register's.
  file: readsfrom.go
  old: 'if !v.Info[x] && r.demand[x] >= 0 && tokens.Demand(x) < 0 {'
  new: 'if false {'
  test: TestUnusableModels

- rule: Every way in which reads may have seen writes is tried.
  file: readsfrom.go
  old: "\t\tfor _, w := range choices {\n\t\t\tr.saw[x] = w"
  new: "\t\tfor _, w := range choices[:min(1, len(choices))] {\n\t\t\tr.saw[x] = w"
  test: TestViewsEqualTwin
  package: consistency

- rule: A read cannot have seen what its process wrote only later.
  file: readsfrom.go
  old: 'if w != x && !r.after(x, w) {'
  new: 'if w != x {'
  test: TestViewsEqualTwin
  package: consistency

- rule: A proof by choice is no proof.
  file: trace.go
  old: 'case s.Why == spec.StepSaw && !r.forced(s.To),'
  new: 'case false,'
  test: TestEvidence

- rule: A step is older than those that rest on it.
  file: trace.go
  old: 'if i < limit {'
  new: 'if true {'
  test: TestEvidence

- rule: An unanswered operation that somebody knows of is in the order of a process.
  file: views.go
  old: "\tasked.Info = make([]bool, sub.N)\n"
  new: ''
  test: TestPatterns

- rule: An unanswered compare-and-set in the order of a process had its effect.
  file: views.go
  old: 'if want, ok := e.wants[op]; ok && e.Tokens.Held(state) != want {'
  new: 'if false {'
  test: TestPatterns

- rule: Causal memory judges every process' view.
  file: views.go
  old: 'if members == nil {'
  new: 'if members == nil || w.causes != nil && first > 0 {'
  test: TestLitmus
  package: consistency

- rule: PRAM keeps the order of every process.
  file: views.go
  old: 'order.Session(sub, nil, false)'
  new: 'order.Session(sub, func(int32) bool { return false }, false)'
  test: TestViewsEqualTwin
  package: consistency

- rule: A refusal may have seen a write outside its causal past.
  file: views.go
  old: 'if e.unchecked[op] {'
  new: 'if false {'
  test: TestRefusalsAtLevelsWithoutASingleOrder
  package: consistency

- rule: The answer of a delete that found its key is unchecked.
  file: views.go
  old: '!isRead && tokens.Write(x) < 0'
  new: 'false && tokens.Write(x) < 0'
  test: TestRefusalsAtLevelsWithoutASingleOrder
  package: consistency

- rule: "Weakly regular: what was invoked after the read is not seen."
  file: weak.go
  old: 'y == x || w.before(x, y)'
  new: 'y == x'
  test: TestViewsEqualTwin
  package: consistency
  args: [-breadth.n=20000]

- rule: "Weakly regular: what was overwritten before the read is not seen."
  file: weak.go
  old: "\t\tif between < 0 {\n\t\t\treturn y"
  new: "\t\tif true {\n\t\t\treturn y"
  test: TestViewsEqualTwin
  package: consistency
  args: [-breadth.n=20000]

- rule: "Weakly regular: the initial value is older than every write."
  file: weak.go
  old: "\t\tif over = w.between(initially, x); over < 0 {"
  new: "\t\tif over = -1; over < 0 {"
  test: TestViewsEqualTwin
  package: consistency
  args: [-breadth.n=20000]

- rule: A pending operation binds no later operation of its session.
  file: guarantees.go
  old: 'if r.v.Info[x] { // it binds no later operation of the session'
  new: 'if false {'
  test: TestViewsEqualTwin
  package: consistency

- rule: A pending operation is not in the causal past of the rest of its session.
  file: readsfrom.go
  old: 'hasBranches = true'
  new: 'hasBranches, last = true, x'
  test: TestViewsEqualTwin
  package: consistency
