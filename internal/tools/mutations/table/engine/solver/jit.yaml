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
