- rule: At cosmos-tla2018 the writes of all keys count.
  file: cosmos.go
  old: 'staleBy{writes: p.k, all: true}'
  new: 'staleBy{writes: p.k}'
  test: TestOrdersEqualTwin
  package: consistency
  args: [-breadth.n=20000]

- rule: At cosmos-tla2018 k writes may be missed, not k-1.
  file: cosmos.go
  old: 'staleBy{writes: p.k, all: true}'
  new: 'staleBy{writes: p.k - 1, all: true}'
  test: TestOrdersEqualTwin
  package: consistency
  args: [-breadth.n=20000]

- rule: At cosmos-tla2018 the reads of a region do not go back.
  file: cosmos.go
  old: 'order.Span{From: reads(v), To: reads(v), Within: v.Node}'
  new: 'order.Span{From: reads(v), To: func(int32) bool { return false }, Within: v.Node}'
  test: TestOrdersEqualTwin
  package: consistency
  args: [-breadth.n=20000]

- rule: At cosmos-tla2018 the reads of two regions are not ordered.
  file: cosmos.go
  old: 'To: reads(v), Within: v.Node}'
  new: 'To: reads(v)}'
  test: TestOrdersEqualTwin
  package: consistency
  args: [-breadth.n=20000]

- rule: Prefix-staleness by time grants the bound and not more.
  file: cosmos.go
  old: 'readsEarlier(v, t)'
  new: 'readsEarlier(v, t+1)'
  test: TestOrdersEqualTwin
  package: consistency
  args: [-breadth.n=20000]

- rule: Prefix-staleness by time counts writes of every key.
  file: cosmos.go
  old: 'Early: readsEarlier(v, t)}'
  new: 'Early: readsEarlier(v, t), Within: v.Key}'
  test: TestOrdersEqualTwin
  package: consistency
  args: [-breadth.n=20000]

- rule: Cosmos-docs forgives neither bound.
  file: cosmos.go
  old: '[]params{{k: p.k + 1}, {t: p.t, hasT: true}}'
  new: '[]params{{k: p.k + 1}}'
  test: TestOrdersEqualTwin
  package: consistency
  args: [-breadth.n=20000]

- rule: At safe, a read that overlaps a write demands no value.
  file: guarantees.go
  old: 'return f.unlessFree(op, f.Tokens.Demand(op))'
  new: 'return f.Tokens.Demand(op)'
  test: TestOrdersEqualTwin
  package: consistency

- rule: A read that overlaps a write is free at safe, and only such.
  file: guarantees.go
  old: 'v.Read[x] && count(x) < len(writes)'
  new: 'v.Read[x] && count(x) >= 0'
  test: TestOrdersEqualTwin
  package: consistency

- rule: An unanswered read frees no other.
  file: guarantees.go
  old: 'return !v.Read[x] && (v.Idle == nil || !v.Idle[x]) }'
  new: 'return !v.Read[x] }'
  test: TestLitmus
  package: consistency

- rule: Regular keeps a read before a later write.
  file: guarantees.go
  old: 'return !v.MakesVersion(x)'
  new: 'return false'
  test: TestOrdersEqualTwin
  package: consistency

- rule: A guarantee under one order keeps its own class of session edges.
  file: guarantees.go
  old: 'v.Read[x] == g.toRead'
  new: 'true'
  test: TestOrdersEqualTwin
  package: consistency

- rule: Causal does not imply PRAM.
  file: implications.go
  old: '{"causal-convergence", sessionName},'
  new: '{"causal-convergence", sessionName}, {"causal", "pram"},'
  test: TestHierarchyOnLitmus
  package: consistency

- rule: PRAM does not imply causal.
  file: implications.go
  old: '{"causal-convergence", sessionName},'
  new: '{"causal-convergence", sessionName}, {"pram", "causal"},'
  test: TestHierarchyOnLitmus
  package: consistency

- rule: Ordered-sequential does not imply regular-sequential.
  file: implications.go
  old: '{"ordered-sequential", "timeline"},'
  new: '{"ordered-sequential", "timeline"}, {"ordered-sequential", "regular-sequential"},'
  test: TestHierarchy
  package: consistency
  args: [-hierarchy.n=3000, -hierarchy.engine=0]

- rule: Regular does not imply sequential.
  file: implications.go
  old: '{"regular", "safe"},'
  new: '{"regular", "safe"}, {"regular", "sequential"},'
  test: TestHierarchy
  package: consistency
  args: [-hierarchy.n=3000, -hierarchy.engine=0]

- rule: The ladder concludes only what random histories bear out.
  file: implications.go
  old: "\t{\"sequential\", \"pram\"}, //"
  new: "\t{\"causal-memory\", \"pram\"}, //"
  test: TestHierarchy
  package: consistency

- rule: The first class that matches decides.
  file: levelfile.go
  old: 'if isTrueOf(b, x) {'
  new: 'if k == len(conditions)-1 && isTrueOf(b, x) {'
  test: TestLoadLevel
  package: consistency

- rule: The condition of a class is about one operation.
  file: levelfile.go
  old: '!c.when.OnlyA()'
  new: 'false'
  test: TestLoadLevelRefuses
  package: consistency

- rule: Sequential allows keys apart that it does not allow together.
  file: levels.go
  old: 'How to Make a Multiprocessor Computer That Correctly Executes Multiprocess Programs\", 1979",'
  new: 'How to Make a Multiprocessor Computer That Correctly Executes Multiprocess Programs\", 1979", local: true,'
  test: TestLocality
  package: consistency
  args: [-locality.n=1000, -locality.engine=0]

- rule: PRAM allows keys apart that it does not allow together.
  file: levels.go
  old: '(the Pine paper counts three session guarantees)",'
  new: '(the Pine paper counts three session guarantees)", local: true,'
  test: TestLocality
  package: consistency
  args: [-locality.n=1000, -locality.engine=0]

- rule: Real-time-writes allows keys apart that it does not allow together.
  file: levels.go
  old: '"Pine, arXiv 2608.17388, 2026",'
  new: '"Pine, arXiv 2608.17388, 2026", local: true,'
  test: TestLocalityFiles
  package: consistency
  args: [-locality.n=1000, -locality.engine=0]

- rule: No history of timeline tells the whole from its keys.
  file: levels.go
  old: 'VLDB 2008", local: true,'
  new: 'VLDB 2008",'
  test: TestLocalityFiles
  package: consistency
  args: [-locality.n=1000, -locality.engine=0]

- rule: Bounded staleness by time and versions has both.
  file: levels.go
  old: "\tif p.k > 0 {\n\t\tl.Validity"
  new: "\tif p.k > 0 && !p.hasT {\n\t\tl.Validity"
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: Sequential is not local.
  file: levels.go
  old: 'How to Make a Multiprocessor Computer That Correctly Executes Multiprocess Programs\", 1979",'
  new: 'How to Make a Multiprocessor Computer That Correctly Executes Multiprocess Programs\", 1979", local: true,'
  test: TestOnlyLocalLevelsAreSplit
  package: consistency

- rule: Ordered-sequential is not local.
  file: levels.go
  old: 'where A is the set of updates",'
  new: 'where A is the set of updates", local: true,'
  test: TestOnlyLocalLevelsAreSplit
  package: consistency

- rule: Real-time-writes is not local.
  file: levels.go
  old: '"Pine, arXiv 2608.17388, 2026",'
  new: '"Pine, arXiv 2608.17388, 2026", local: true,'
  test: TestOnlyLocalLevelsAreSplit
  package: consistency

- rule: Regular-sequential is not local.
  file: levels.go
  old: 'SOSP 2021",'
  new: 'SOSP 2021", local: true,'
  test: TestOnlyLocalLevelsAreSplit
  package: consistency

- rule: The window of a log counts writes of all keys.
  file: logwindow.go
  old: 'version{next, w.length + 1}), w.length+1)'
  new: 'version{next, int32(len(list))}), int32(len(list)))'
  test: TestOrdersEqualTwin
  package: consistency
  args: [-breadth.n=20000]

- rule: The window of a log has k prefixes.
  file: logwindow.go
  old: 'list[1].since-1 < length-w.k+1'
  new: 'list[1].since-1 < length-w.k'
  test: TestOrdersEqualTwin
  package: consistency
  args: [-breadth.n=20000]

- rule: A version that left the window is gone.
  file: logwindow.go
  old: "\tfor len(list) > 1 && list[1]"
  new: "\tfor false && list[1]"
  test: TestOrdersEqualTwin
  package: consistency
  args: [-breadth.n=20000]

- rule: A lag of exactly the bound is allowed where ties precede.
  file: promises.go
  old: "\t\t\tbound++\n"
  new: ''
  test: TestMaxStalenessEqualsBrute
  package: consistency

- rule: A client's writes keep their order at a tie.
  file: max_staleness.go
  old: 'lastWriteEnd[v.Process[x]] >= realTime.In[x]'
  new: 'false'
  test: TestMaxStalenessEqualsBrute
  package: consistency

- rule: A read misses no more than it may.
  file: missing.go
  old: 'g.missed(op) > g.may(op)'
  new: 'g.missed(op) > g.may(op)+1'
  test: TestOrdersEqualTwin
  package: consistency
  args: [-breadth.n=20000]

- rule: Only the writes of its key count for a read.
  file: missing.go
  old: "\tif !b.all {\n\t\tspan.Within"
  new: "\tif false {\n\t\tspan.Within"
  test: TestOrdersEqualTwin
  package: consistency
  args: [-breadth.n=20000]

- rule: A write that was taken back is missed again.
  file: missing.go
  old: 'func (b *byClock) Unplaced(op int32) { b.add(op, -1) }'
  new: 'func (b *byClock) Unplaced(op int32) {}'
  test: TestOrdersEqualTwin
  package: consistency
  args: [-breadth.n=20000]

- rule: Under clock errors by node every pair is asked.
  file: missing.go
  old: "\tif len(sources) > 1 {\n\t\treturn &byPairs"
  new: "\tif false {\n\t\treturn &byPairs"
  test: TestOrdersEqualTwin
  package: consistency
  args: [-breadth.n=20000]

- rule: Young writes may be missed.
  file: missing.go
  old: "\tif b.aged {"
  new: "\tif false {"
  test: TestPairsAreSeparated
  package: consistency

- rule: Linearizable keeps sessions.
  file: orders.go
  old: "func orderSessionAndRealTime(v *history.View, r *order.Rules) error {\n\taddHardOrder(r, order.Session(v, nil, false))"
  new: 'func orderSessionAndRealTime(v *history.View, r *order.Rules) error {'
  test: TestEngineEqualsTwinSqueezed
  package: consistency
  args: [-fuzz.n=10000]

- rule: Linearizable keeps real time.
  file: orders.go
  old: 'order.Span{})...)'
  new: 'order.Span{To: func(int32) bool { return false }})...)'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: Sequential keeps sessions across keys.
  file: orders.go
  old: "func orderSession(v *history.View, r *order.Rules) error {\n\taddHardOrder(r, order.Session(v, nil, false))"
  new: "func orderSession(v *history.View, r *order.Rules) error {\n\taddHardOrder(r, order.Session(v, nil, true))"
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: Per-key-sequential keeps sessions within a key only.
  file: orders.go
  old: 'order.Session(v, nil, true)'
  new: 'order.Session(v, nil, false)'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: Ordered-sequential leaves reads free of real time.
  file: orders.go
  old: 'order.Span{To: writes(v)}'
  new: 'order.Span{}'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: Ordered-sequential orders reads before later writes.
  file: orders.go
  old: 'order.Span{To: writes(v)}'
  new: 'order.Span{From: writes(v), To: writes(v)}'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: Real-time-writes does not order reads before later writes.
  file: orders.go
  old: 'order.Span{From: writes(v), To: writes(v)}'
  new: 'order.Span{To: writes(v)}'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: Real-time-writes does not order writes before later reads.
  file: orders.go
  old: 'order.Span{From: writes(v), To: writes(v)}'
  new: 'order.Span{From: writes(v)}'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: Regular-sequential orders writes before later reads of their key.
  file: orders.go
  old: 'To: reads(v), Within: v.Key}'
  new: 'To: func(int32) bool { return false }, Within: v.Key}'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: Regular-sequential does not order writes before reads of another key.
  file: orders.go
  old: 'To: reads(v), Within: v.Key}'
  new: 'To: reads(v)}'
  test: TestRegularSequentialByKey
  package: consistency

- rule: Regular-sequential does not order reads by real time.
  file: orders.go
  old: 'order.Span{From: v.MakesVersion, To: reads(v)'
  new: 'order.Span{To: reads(v)'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: Bounded staleness by time keeps sessions of writes.
  file: orders.go
  old: 'order.Session(v, writes(v), false)'
  new: 'order.Session(v, func(int32) bool { return false }, false)'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: Bounded staleness by time frees reads from their session.
  file: orders.go
  old: 'order.Session(v, writes(v), false)'
  new: 'order.Session(v, nil, false)'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: Bounded staleness by time grants the bound and not more.
  file: orders.go
  old: 'return int64(t), true'
  new: 'return int64(t) + 1, true'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: Bounded staleness by time moves reads only.
  file: orders.go
  old: 'if v.Read[i] {'
  new: 'if v.Read[i] || true {'
  test: TestEngineEqualsTwin
  package: consistency
  args: [-fuzz.n=10000]

- rule: A level that asks for reads refuses a model that cannot tell.
  file: orders.go
  old: "\tif v.Read == nil {\n\t\treturn spec.ErrCannotTell"
  new: "\tif false {\n\t\treturn spec.ErrCannotTell"
  test: TestLevelsThatAskForReads
  package: consistency

- rule: Real time does not bind what is untimed.
  file: peroperation.go
  old: 'return !list[i].Untimed }'
  new: 'return true }'
  test: TestPerOperationEqualsTwin
  package: consistency
  args: [-breadth.n=5000]

- rule: Session order does not bind what is sessionless.
  file: peroperation.go
  old: 'return !list[i].Sessionless &&'
  new: 'return'
  test: TestPerOperationEqualsTwin
  package: consistency
  args: [-breadth.n=5000]

- rule: Session order binds all others.
  file: peroperation.go
  old: 'return !list[i].Sessionless &&'
  new: 'return !list[i].Sessionless && !list[i].Untimed &&'
  test: TestPerOperationEqualsTwin
  package: consistency
  args: [-breadth.n=5000]

- rule: Only reads are early.
  file: peroperation.go
  old: 'list[i].EarlyRead(v.Read[i])'
  new: 'list[i].EarlyRead(true)'
  test: TestPerOperationEqualsTwin
  package: consistency
  args: [-breadth.n=5000]

- rule: With keys on demand, a read need not follow the writes of other keys.
  file: on_demand.go
  old: 'if v.OnDemand {'
  new: 'if false {'
  test: TestKeysOnDemandMeanSeparateKeys
  package: consistency

- rule: With keys on demand, a read must follow the overdue writes of its own keys.
  file: on_demand.go
  old: 'l.Validity = conflictValidity(l.toReads)'
  new: ''
  test: TestKeysOnDemandMeanSeparateKeys
  package: consistency

- rule: With keys on demand, a pending write becomes overdue after its deadline.
  file: conflicts.go
  old: 'err != nil || v.PendingExpires <= 0 {'
  new: 'err != nil || true {'
  test: TestConflictsEqualBrute
  package: consistency

- rule: A bound in versions is refused for keys on demand.
  file: on_demand.go
  old: 'case l.countsVersions || l.promises.include(v, boundsVersions):'
  new: 'case false:'
  test: TestLevelsThatNeedFixedKeysAreRefused
  package: consistency

- rule: A promise of monotonic reads orders the reads of a session.
  file: promises.go
  old: 'if p.include(v, followsReads) {'
  new: 'if false {'
  test: TestPromisesEqualBruteAndTheirLevelFiles
  package: consistency

- rule: A promise of read-your-writes orders a read after the writes of its session.
  file: promises.go
  old: 'if p.include(v, followsWrites) {'
  new: 'if false {'
  test: TestPromisesEqualBruteAndTheirLevelFiles
  package: consistency

- rule: A promise is only about the key of its read.
  file: promises.go
  old: 'true /* perKey */'
  new: 'false'
  test: TestPromisesFollowThePositionsOfEachKey
  package: consistency

- rule: A promise of a class may bound versions.
  file: for_subject.go
  old: 'return l.countingMisses()'
  new: 'return l'
  test: TestPromisesEqualBruteAndTheirLevelFiles
  package: consistency

- rule: A promise takes its read out of real time.
  file: peroperation.go
  old: 'timed(i) && !isPromisedRead(i)'
  new: 'timed(i)'
  test: TestPromisesEqualBruteAndTheirLevelFiles
  package: consistency

- rule: With keys on demand, only a read that is promised monotonic reads must not go back.
  file: conflicts.go
  old: 'IsMonotonic: c.In[x] != order.InNever'
  new: 'IsMonotonic: true'
  test: TestClassesOfReadsOnDemandEqualBrute
  package: consistency

- rule: A bound in versions counts the writes of each key of a transaction separately.
  file: missing.go
  old: 'return !b.all && v.JoinsKeys()'
  new: 'return false'
  test: TestStalenessIsCountedByKey
  package: internal/pipeline

- rule: A write is overdue only for the reads of its own keys within an object.
  file: joined_keys.go
  old: 'r.Hard[i] = r.Hard[i].OnCommonKeys(v, amongWrites)'
  new: '_ = amongWrites'
  test: TestWritesOfOtherKeysDoNotAgeARead
  package: internal/pipeline
