# These mutants change no verdict, and so have no row:
# - Leaving idle operations in the list of optional ones. They change nothing, so they are never placed.
# - Counting the value that an optional operation itself wants among the wanted ones. An operation that writes what it
#   wants is idle.
# - Anything that only keeps more candidates or more configurations.

- rule: What is written later may be extended to a value that is demanded.
  file: appends.go
  old: '> 0 && a.prefixWrites == 0'
  new: '> 0'
  test: TestGrowingEqualsPlainSearch

- rule: An operation that has its value now does not wait for it.
  file: appends.go
  old: 'unreachable--'
  new: ''
  test: TestGrowingEqualsPlainSearch

- rule: Only what is left demands.
  file: appends.go
  old: 'g.needs[a.cell] > 0 && a.prefixWrites'
  new: 'a.prefixWrites'
  test: TestGrowingEqualsPlainSearch

- rule: Going back counts writes again that a value may be an extension of.
  file: appends.go
  old: 'g.needed[i].prefixWrites += n'
  new: 'g.needed[i].prefixWrites = max(0, g.needed[i].prefixWrites-1)'
  test: TestGrowingEqualsPlainSearch

- rule: A text can grow into itself.
  file: appends.go
  old: 'rest(r.from+i) >= piece'
  new: 'rest(r.from+i) > piece'
  test: TestGrowingEqualsPlainSearch

- rule: An operation that neither grows nor says what it leaves ends the rule.
  file: appends.go
  old: "\t\tcase v.Read[x] || v.Idle != nil && v.Idle[x] || appends:\n\t\tcase"
  new: "\t\tcase v.Read[x] || v.Idle != nil && v.Idle[x] || appends || true:\n\t\tcase"
  test: TestGrowingEqualsPlainSearch

- rule: "Call order: operations that share an instant are concurrent."
  file: callorder.go
  old: '> s.deadline {'
  new: '>= s.deadline {'
  test: TestCallOrderEqualsBruteForce

- rule: "Call order: a configuration includes its state."
  file: callorder.go
  old: 'if s.Trail.Same(s.depth, kept) {'
  new: 'if kept >= 0 {'
  test: TestCallOrderEqualsBruteForce

- rule: "Call order: a configuration includes its operations."
  file: callorder.go
  old: 'if !slices.Equal(key, other) {'
  new: 'if len(other) == 0 {'
  test: TestADeadEndNeedsTheSameOperations

- rule: "Call order: the memo finds only entries with the hash."
  file: callorder_memo.go
  old: 'uint32(m.slots[i]>>32) == hash && '
  new: ''
  test: TestDeadEnds

- rule: A finding is a violation.
  file: contradiction.go
  old: 'len(found) > 0'
  new: 'len(found) > 1'
  test: TestVerdictsEqualTheDefinitions
  package: oracles

- rule: A finding across keys is looked for before the keys are decided apart.
  file: contradiction.go
  old: 'len(r.Findings) == 0 && '
  new: ''
  test: TestVerdictsEqualTheDefinitions
  package: oracles

- rule: A cycle of session and real time is an error.
  file: contradiction.go
  old: 'if malformed {'
  new: 'if malformed && false {'
  test: TestMalformedCircle

- rule: A part without an answer is vacuous.
  file: decide.go
  old: 'if !slices.Contains(v.Info, false) {'
  new: 'if false {'
  test: TestEngineEqualsTwinSqueezed
  package: consistency
  args: [-fuzz.n=10000]

- rule: The order that a fast path finds is checked.
  file: decide.go
  old: 'return Confirm(j.Task, o.Witness)'
  new: 'return nil'
  test: TestWitnessOfAPathIsChecked

- rule: "Fixing timeouts: a late write may never happen."
  file: expiry.go
  old: '{neverHappens, happens}'
  new: '{happens}'
  test: TestFixingTimeoutsEqualsReference

- rule: "Fixing timeouts: a late write may happen in time."
  file: expiry.go
  old: '{neverHappens, happens}'
  new: '{neverHappens}'
  test: TestFixingTimeoutsEqualsReference

- rule: "Fixing timeouts: a failed guess proves nothing."
  file: expiry.go
  old: 'if guessed.Kind != spec.Violation {'
  new: 'if true {'
  test: TestFixingTimeoutsEqualsReference

- rule: "Fixing timeouts: a write may take effect until its deadline."
  file: expiry.go
  old: 'lastCallUntil(deadline)'
  new: 'lastCallUntil(deadline-1)'
  test: TestFixingTimeoutsEqualsReference

- rule: Hints that contradict each other are not followed.
  file: hinted.go
  old: ' && len(r.Findings) == 0'
  new: ''
  test: TestFollowingHintsEqualsReference
  package: oracles

- rule: A proof that a panic cut short proves nothing.
  file: infer.go
  old: 'proved = f.stepsAsGuessed(b)'
  new: 'proved = true; proved = f.stepsAsGuessed(b)'
  test: TestPanicDoesNotProveAGuess
  package: consistency/porcupine

- rule: An operation may find what was left by updates that were invoked before it returned.
  file: infer.go
  old: 'algo.CountLess(f.ins, f.called, f.out[x]+1)'
  new: 'algo.CountLess(f.ins, f.called, f.in[x]+1)'
  test: TestInferredRegisterEqualsSearch

- rule: An operation may find what an unanswered update left.
  file: infer.go
  old: 'if f.in[y] <= f.out[x] {'
  new: 'if false {'
  test: TestInferredRegisterEqualsSearch

- rule: An operation may find the initial state while no update is over.
  file: infer.go
  old: "\t\tf.add(f.initial)"
  new: ''
  test: TestInferredRegisterEqualsSearch

- rule: A guess is made anew where an operation may find more than was known.
  file: infer.go
  old: 'k == roleFind && f.finds[x] && !f.info[x]'
  new: 'k != roleOpen && k != roleNever'
  test: TestInferredRegisterFindsOrders

- rule: What a guessed register forbids is proved before it is believed.
  file: inferred.go
  old: '&& !register.prove(j.Budget)'
  new: '&& register.hopeless() && j.Mute && !register.prove(j.Budget)'
  test: TestInferredRegisterEqualsSearch

- rule: That an operation may find nothing legal is proved before it is believed.
  file: inferred.go
  old: '&& !register.prove(j.Budget)'
  new: '&& !(register.hopeless() && j.Mute) && !register.prove(j.Budget)'
  test: TestInferredRegisterEqualsSearch

- rule: A violation needs every possible initial value.
  file: initial.go
  old: 'range otherInitialValues(j.guessed.value, j.Rules)'
  new: 'range otherInitialValues(j.guessed.value, j.Rules)[:1]'
  test: TestObjectRules
  package: models

- rule: An unanswered write may give a value that no answered one gives any more.
  file: instances.go
  old: 'k.avail[r] == 0 && !k.mayBeLost(r, placed)'
  new: 'k.avail[r] == 0'
  test: TestPruningKeepsVerdicts
  package: engine/solver/paths
  args: [-fuzz.n=20000]

- rule: A write is dead only when nobody left can have read from it.
  file: instances.go
  old: 'return k.left[x] == 0 && k.may'
  new: 'return k.may'
  test: TestPruningKeepsVerdicts
  package: engine/solver/paths
  args: [-fuzz.n=20000]

- rule: An unanswered cas may need a write.
  file: instances.go
  old: 'k.may[k.write[x]] == 0 && k.shy'
  new: 'k.shy'
  test: TestPruningKeepsVerdicts
  package: engine/solver/paths
  args: [-fuzz.n=20000]

- rule: A failed cas may need a write to take a value away.
  file: instances.go
  old: ' && k.shy.before(k.out[x]) == 0'
  new: ''
  test: TestPruningKeepsVerdicts
  package: engine/solver/paths
  args: [-fuzz.n=20000]

- rule: An operation may have read the initial value.
  file: instances.go
  old: 'k.avail[x] == 0 && !atStart && !k'
  new: 'k.avail[x] == 0 && !k'
  test: TestPruningKeepsVerdicts
  package: engine/solver/paths
  args: [-fuzz.n=20000]

- rule: An operation may have read from a write called before it returned.
  file: instances.go
  old: "return k.in[list[i]] > k.out[x] })\n\tfor"
  new: "return k.out[list[i]] >= k.in[x] })\n\tfor"
  test: TestPruningKeepsVerdicts
  package: engine/solver/paths
  args: [-fuzz.n=20000]

- rule: A claim is tested before a violation is reported.
  file: like.go
  old: 'reliesOnClaim := o.Kind == spec.Violation &&'
  new: 'reliesOnClaim := false &&'
  test: TestWrongLike

- rule: A hit of the memory compares whole keys.
  file: memo.go
  old: 'slot>>32<<32 == tag && bytes.Equal(m.base(m.key(uint32(*slot)-1)), m.base(key))'
  new: 'slot>>32<<32 == tag && bytes.Equal(nil, nil)'
  test: TestConstantHashSameVerdicts

- rule: What more unanswered operations cannot do, fewer may.
  file: memo.go
  old: 'if m.within(held, set) {'
  new: 'if m.within(held, set) || m.within(set, held) {'
  test: TestMemoKnowsWhatFewerKnew

- rule: An operation stands for an optional one only where it drops nothing.
  file: optional.go
  old: 's.object[c.op] == s.object[y] && s.f.Strict(c.op) {'
  new: 's.object[c.op] == s.object[y] {'
  test: TestUnansweredWhereTheyAreNeeded

- rule: Nothing stands for an optional operation that precedes others.
  file: optional.go
  old: 'if s.class == nil || s.Graph.Bridge(y) {'
  new: 'if s.class == nil {'
  test: TestUnansweredWhereTheyAreNeeded

- rule: Only operations on one object stand for each other.
  file: optional.go
  old: 's.object[c.op] == s.object[y] && s.f.Strict(c.op) {'
  new: 's.f.Strict(c.op) {'
  test: TestUnansweredWhereTheyAreNeeded

- rule: Only operations that step alike stand for each other.
  file: optional.go
  old: 's.class[c.op] == s.class[y] && s.object'
  new: 's.object'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: The memory of configurations knows which optional operations are placed.
  file: optional.go
  old: 'o.bits[k>>3] ^= 1 << (k & 7)'
  new: 'o.bits[k>>3] ^= 0 << (k & 7)'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: The first of a lane stands for the others only where it drops nothing.
  file: optional.go
  old: 'if !l.alone && s.f.Strict(y) {'
  new: 'if !l.alone {'
  test: TestUnansweredWhereTheyAreNeeded

- rule: A lane is of one class.
  file: optional.go
  old: 'of := [2]int32{class[x], object[x]}'
  new: 'of := [2]int32{0, object[x]}'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: A lane is of one object.
  file: optional.go
  old: 'of := [2]int32{class[x], object[x]}'
  new: 'of := [2]int32{class[x], 0}'
  test: TestUnansweredWhereTheyAreNeeded

- rule: That one of a lane may not come yet says nothing of the others, unless times alone order them.
  file: optional.go
  old: "\t\t\t\tif s.optional.timed {"
  new: "\t\t\t\tif true {"
  test: TestSearchLooksPastAPendingWriteThatMustWait
  package: models

- rule: A lane begins with the first that is not placed.
  file: optional.go
  old: "\tl.first = min(l.first, at)\n"
  new: "\t_ = at\n"
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: A value that somebody can still write may be overwritten.
  file: pins.go
  old: ' || p.gives[held] > 0 {'
  new: ' {'
  test: TestPinsEqualTwin

- rule: Values are pinned only where every update says what it writes.
  file: pins.go
  old: 'if now == next || !p.exact[object] {'
  new: 'if now == next {'
  test: TestPinsEqualTwin

- rule: No write is unwanted where somebody observes that a value is not there.
  file: pins.go
  old: 'p.exact[object] && p.silent[object]'
  new: 'p.exact[object]'
  test: TestPinsEqualTwin

- rule: An operation that overwrites a value has seen it itself.
  file: pins.go
  old: 'if p.demand[x] == held {'
  new: 'if false {'
  test: TestPinsEqualTwin

- rule: A pending operation matters through another.
  file: relevant.go
  old: 'r.mark(r.touches[slot])'
  new: ''
  test: TestSearchFollowsAChainOfPendingOperations
  package: models

- rule: A search tells the level what it places.
  file: search.go
  old: "\tif s.watcher != nil {\n\t\ts.watcher.Placed(op)\n\t}"
  new: ''
  test: TestOrdersEqualTwin
  package: consistency
  args: [-breadth.n=20000]

- rule: A search tells the level what it takes back.
  file: search.go
  old: "\t\tif s.watcher != nil {\n\t\t\ts.watcher.Unplaced(last.op)\n\t\t}"
  new: ''
  test: TestOrdersEqualTwin
  package: consistency
  args: [-breadth.n=20000]

- rule: A read is placed at once only where it drops nothing.
  file: search.go
  old: '!s.f.Ready(x) || !s.f.Strict(x) {'
  new: '!s.f.Ready(x) {'
  test: TestUnansweredWhereTheyAreNeeded

- rule: A read is placed at once only where it leaves the set of states as it is.
  file: search.go
  old: 'return ok && next == now'
  new: 'return ok && (next == now || true)'
  test: TestNondeterministicEqualsTwin
  package: consistency

- rule: A read is placed at once only where the validity promises that it changes nothing.
  file: search.go
  old: 'if s.View.Read == nil || !s.Eager {'
  new: 'if s.View.Read == nil {'
  test: TestReadsThatMoveTheState

- rule: The memory of configurations knows the states.
  file: search.go
  old: 'AppendUint32(k, uint32(n))'
  new: 'AppendUint32(k, uint32(n&0))'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: The memory of configurations knows the positions in the chains.
  file: search.go
  old: 'AppendUint16(k, uint16(p))'
  new: 'AppendUint16(k, uint16(p&0))'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: Chains of more than 65,535 operations have wider positions.
  file: search.go
  old: 'len(chain) > 0xffff'
  new: 'len(chain) > 0x7fffffff'
  test: TestChainsBeyond16Bits

- rule: Where steps depend on what was placed, so does the memory of configurations.
  file: search.go
  old: "\tif s.watcher != nil {\n\t\tbits = 0"
  new: "\tif false {\n\t\tbits = 0"
  test: TestMoreUnansweredMayHelp

- rule: Going back takes the values back that operations demand and write.
  file: search.go
  old: 's.pins.count(last.op, 1)'
  new: 's.pins.count(last.op, 0)'
  test: TestPinsEqualTwin

- rule: Of writes of one value the first to return comes first.
  file: search.go
  old: '(s.inst.out[d.op] < s.inst.out[c.op] ||'
  new: '(s.inst.out[d.op] > s.inst.out[c.op] ||'
  test: TestPruningKeepsVerdicts
  package: engine/solver/paths
  args: [-fuzz.n=20000]

- rule: An unanswered write may unblock a failed cas.
  file: search.go
  old: 'return !blocked && s.pins.unneeded(y)'
  new: 'return s.pins.unneeded(y)'
  test: TestPruningKeepsVerdicts
  package: engine/solver/paths
  args: [-fuzz.n=20000]

- rule: Dead writes may come on their own.
  file: search.go
  old: "\t\tcs = append(cs, child{op: -1, batch: true})\n"
  new: ''
  test: TestPruningKeepsVerdicts
  package: engine/solver/paths
  args: [-fuzz.n=20000]

- rule: What an operation that is taken back could have read is free again.
  file: search.go
  old: "\t\t\ts.inst.move(last.op, 1)\n"
  new: ''
  test: TestPruningKeepsVerdicts
  package: engine/solver/paths
  args: [-fuzz.n=20000]

- rule: Of what is old, what fewer unanswered operations could not do stays known, not what more could not.
  file: memo.go
  old: 'm.within(m.set(m.key(n-1)), m.set(key)) {'
  new: 'm.within(m.set(key), m.set(m.key(n-1))) {'
  test: TestForgettingChangesNoVerdict

- rule: "A read of one of the last k versions may miss k-1 writes."
  file: missed_writes.go
  old: 'versions - 1 - margin'
  new: 'max(0, versions-2-margin)'
  test: TestLateReadsEqualBrute
  package: consistency

- rule: "A violation of a tighter bound on missed writes proves nothing."
  file: missed_writes.go
  old: ' && margin > 0:'
  new: ' && false:'
  test: TestLateReadsEqualBrute
  package: consistency

- rule: A search that was paused tells the watcher again what it has placed.
  file: search.go
  old: 'if !s.budget.Pause() || s.watcher == nil {'
  new: 'if !s.budget.Pause() || true {'
  test: TestResumedSearchRestoresItsWatcher

- rule: "Product: a read is not delayed if its session may move to a node with a worse clock."
  file: jit_keys.go
  old: ' || j.Rules.View.Clock().ByNode()'
  new: ''
  test: TestProductDecidesReadsWithOverdueWrites
  package: consistency

- rule: A read that may miss n writes of a key must follow one of the last n+1, and no particular one.
  file: jit_joined_keys.go
  old: 'writes[len(writes)-bound.MayMiss(read)-1:]'
  new: 'writes[len(writes)-1:]'
  test: TestWritesOfOtherKeysDoNotAgeARead
  package: internal/pipeline
