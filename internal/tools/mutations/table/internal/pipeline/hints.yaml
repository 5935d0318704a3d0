- rule: A guess that several keys contradict shows no violation.
  file: guess.go
  old: 'len(c.Contradicting) > 1:'
  new: 'len(c.Contradicting) > 2:'
  test: TestScripts/guesses
  package: cmd

- rule: A hint that grows like a request counter shows no violation.
  file: guess.go
  old: 'c.RisingReads >= minReadsOfCounter && !c.Stalls'
  new: 'false'
  test: TestRequestCountersFailNoLinearizableHistory
  package: internal/pipeline

- rule: A lower bound places only a read that it proves fresh.
  file: placed_reads.go
  old: 'if isBounded[read] || b.sawAll(read, earlier) {'
  new: 'if true {'
  test: TestALowerBoundPlacesNoStaleRead
  package: internal/pipeline

- rule: A read that may have missed a write without hints is not placed.
  file: placed_reads.go
  old: 'if len(oracle.Hints) == 0 || '
  new: 'if true || '
  test: TestAReadBehindWritesWithoutHintsIsNotPlaced
  package: internal/pipeline
