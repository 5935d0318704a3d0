- rule: "Just in time: a pending write loses its chance when a successor is placed."
  file: precedence.go
  old: 's.at.ofPending.setDone(y)'
  new: '_ = y'
  test: TestSweepEqualsReference

- rule: "Just in time: a read that ends the chance of a pending write is a choice."
  file: reads.go
  old: ' && len(s.overtaken(x)) == 0 {'
  new: ' {'
  test: TestSweepEqualsReference

- rule: "Just in time: having placed more pending writes is no gain."
  file: configurations.go
  old: '!placedMore && !usedLess,'
  new: '!placedMore && (true || usedLess),'
  test: TestSweepEqualsReference

- rule: "Just in time: a configuration that has placed other reads is not redundant."
  file: configurations.go
  old: 'return !placedMore &&'
  new: 'return (true || placedMore) &&'
  test: TestSweepEqualsReference

- rule: "Just in time: a write stands only for those that step alike."
  file: precedence.go
  old: 's.classOf(x) != s.classOf(y) || '
  new: ''
  test: TestSweepEqualsReference

- rule: "Just in time: a call overlaps an end at the same instant."
  file: precedence.go
  old: 'out[p.sources[last+1]] < in[x]'
  new: 'out[p.sources[last+1]] <= in[x]'
  test: TestSweepEqualsReference

- rule: "Just in time: every clock is obeyed."
  file: precedence.go
  old: 'if p != passed && '
  new: 'if passed == nil && '
  test: TestSweepEqualsReference

- rule: "Just in time: a read is released once it misses few enough writes."
  file: precedence.go
  old: 'if missed > p.mayMiss {'
  new: 'if missed > 0 {'
  test: TestLongLateReadsEqualReference
  package: consistency

- rule: "Just in time: a write stands only for those of its key."
  file: precedence.go
  old: ' || s.keyOf(x) != s.keyOf(y)'
  new: ''
  test: TestLateReadsEqualBrute
  package: consistency

- rule: "Just in time: a write stands only for those that precede no more than it does."
  file: precedence.go
  old: 'if p.indexOf[y] > 0 && !precedesAsMuch {'
  new: 'if false && !precedesAsMuch {'
  test: TestLongLateReadsEqualReference
  package: consistency

- rule: "Just in time: a node shares only unchanged words with its parent."
  file: window.go
  old: ' && old.ready == ready[index]'
  new: ''
  test: TestLongLateReadsEqualReference
  package: consistency

- rule: "Product: a write of a constant key joins the operations that have read it."
  file: factors.go
  old: 'w.lacking = append(w.lacking, r.openAmong(&state.watchers)...)'
  new: ''
  test: TestProductEqualsSearch

- rule: "Product: a write of any key joins the operations that have listed the keys."
  file: factors.go
  old: 'w.lacking = append(w.lacking, r.openAmong(&r.watchersOfAll)...)'
  new: ''
  test: TestProductEqualsSearch

- rule: "Product: a blind write is tried again after another write of its key."
  file: fill.go
  old: 'r.watch(op, v) // even'
  new: '// even'
  test: TestShortServicesEqualBrute
  package: consistency

- rule: "Product: having placed more pending writes is no gain."
  file: fill.go
  old: 'return fewerPlaced'
  new: 'return morePlaced'
  test: TestProductEqualsSearch

- rule: "Product: a configuration that has placed a read is not dropped for one that has not."
  file: fill.go
  old: 'return morePlaced'
  new: 'return fewerPlaced'
  test: TestProductEqualsSearch

- rule: "Product: an open operation stays in one factor with its keys."
  file: split.go
  old: 'r.uniteWithTouched(int32(column), &r.ops[v].touched)'
  new: '_ = v'
  test: TestProductEqualsSearch

- rule: "Product: a dead end after a guess is no violation."
  file: product.go
  old: 'r.isStuck && r.guide == nil'
  new: 'r.isStuck'
  test: TestLongServicesEqualSharedModel
  package: consistency
  args: [-services.seed=200, -services.long=60]

- rule: "Product: a pending write stays open until its deadline."
  file: timeline.go
  old: 'lastBeginningUpTo(deadlines.Out[x]))'
  new: 'min(0, lastBeginningUpTo(deadlines.Out[x])))'
  test: TestShortServicesEqualBrute
  package: consistency

- rule: "Product: a pending write waits for a read that its session holds back."
  file: timeline.go
  old: 'if endsBefore[read] <= latest {'
  new: 'if isDelayed[read] = true; endsBefore[read] <= latest {'
  test: TestProductDecidesReadsWithOverdueWrites
  package: consistency

- rule: "Product: a read is not delayed past a write that it may miss."
  file: timeline.go
  old: 'latest = min(latest, endsBefore[writes[0]])'
  new: ''
  test: TestConflictsEqualBrute
  package: consistency

- rule: "Product: only an overdue write spoils a read."
  file: overdue.go
  old: 'isOverdue && '
  new: ''
  test: TestConflictsEqualBrute
  package: consistency

- rule: "Product: a setback needs a key of the earlier read."
  file: sessions.go
  old: 'r.learnedKeys[earlier].has(c.Key) && '
  new: ''
  test: TestSetbacksOnDemandEqualBrute
  package: consistency

- rule: "Product: a setback needs an earlier read that is not placed."
  file: sessions.go
  old: 'if !r.isInCandidate(earlier) {'
  new: 'if true {'
  test: TestSetbacksOnDemandEqualBrute
  package: consistency

- rule: "Product: a setback spoils a read."
  file: overdue.go
  old: ' || r.makesSetback(write, read, changes)'
  new: ''
  test: TestSetbacksOnDemandEqualBrute
  package: consistency

- rule: "Product: a repair that leads to a dead end is dropped."
  file: listings.go
  old: 'p.repairs = nil'
  new: ''
  test: TestProductGivesUpAnOrderThatItCannotRepair
  package: consistency
