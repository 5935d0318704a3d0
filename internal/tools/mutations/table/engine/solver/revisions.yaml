- rule: "Revisions: a key's revision is not above the store's."
  file: facts.go
  old: 'o.limit(w, cond.lo, infinity, none)'
  new: '_ = cond'
  test: TestFacts

- rule: "Revisions: an operation starts from at least the revision that its predecessors left."
  file: facts.go
  old: 'o.limit(w, floor, infinity, by)'
  new: '_ = w'
  test: TestFacts

- rule: "Revisions: an operation leaves at most the revision that its successors found."
  file: facts.go
  old: 'o.limit(w, 0, ceiling-w.adds, by)'
  new: '_ = by'
  test: TestFacts

- rule: "Revisions: two writes cannot take the same revision."
  file: facts.go
  old: 'writeFrom[w.lo] = x'
  new: '_ = x'
  test: TestFacts

- rule: "Revisions: a missing revision needs a write that was open then."
  file: facts.go
  old: 'if reachable < lo[x] {'
  new: 'if reachable < 0 {'
  test: TestFacts

- rule: "Revisions: a pending write that was named counts as a completed one."
  file: facts.go
  old: 's.checkDistinctRevisions, s.collectObservations, // again'
  new: '// again'
  test: TestFacts

- rule: "Revisions: a key has been the same since its revision."
  file: observations.go
  old: "obs.from = m\n"
  new: "_ = m\n"
  test: TestFacts

- rule: "Revisions: a key was written at the revision that created it."
  file: observations.go
  old: 's.addObservation(creation)'
  new: '_ = creation'
  test: TestFacts

- rule: "Revisions: a write with a known revision shows its key there."
  file: observations.go
  old: 's.observeWrites(x, w)'
  new: '_ = w'
  test: TestFacts

- rule: "Revisions: a value that was seen has a write."
  file: observations.go
  old: 'if len(writers) == 0 {'
  new: "if len(writers) == 0 {\nreturn nil"
  test: TestFacts

- rule: "Revisions: a value and a revision name a pending write and its revision."
  file: observations.go
  old: "first = obs.from\n\t\tfirstBy = obs.by[modified]"
  new: '_ = obs'
  test: TestFacts

- rule: "Revisions: a value was written since another was last seen."
  file: observations.go
  old: "first = prev.to + 1\n\t\tfirstBy = prev.by[value]"
  new: '_ = prev'
  test: TestFacts

- rule: "Revisions: a value was written before it was seen."
  file: observations.go
  old: 'o.limit(w, 0, obs.from-w.adds, reader)'
  new: '_ = reader'
  test: TestFacts

- rule: "Revisions: a guarded write cannot run once its key has changed."
  file: observations.go
  old: 's.limitToBeforeChange(o, w)'
  new: '_ = w'
  test: TestFacts

- rule: "Revisions: a write had not happened while its key was absent for good."
  file: observations.go
  old: 's.limitToAfterAbsence(o, w)'
  new: '_ = w'
  test: TestFacts

- rule: "Revisions: a value with several writes names none of them."
  file: observations.go
  old: 'len(writers) > 1 || '
  new: ''
  test: TestAgainstBruteForce

- rule: "Revisions: a key that can be deleted may have been written before it was absent."
  file: observations.go
  old: 'k.deletable || '
  new: ''
  test: TestAgainstBruteForce

- rule: "Revisions: a revision says nothing about a key that changes without one."
  file: observations.go
  old: '} else if !k.changesWithinRevision {'
  new: '} else {'
  test: TestAgainstBruteForce

- rule: "Revisions: a dead end that the model caused holds for that state only."
  file: search.go
  old: '&deadEnd{modelDependent: true, '
  new: '&deadEnd{'
  test: TestAgainstBruteForce

- rule: "Revisions: a search that left moves out rejects nothing."
  file: search.go
  old: '!end.modelDependent || !s.truncated'
  new: 'true'
  test: TestAgainstBruteForce

- rule: "Revisions: a pending write that takes no revision is tried where it matters."
  file: search.go
  old: ' || end.mentions(m.writes)'
  new: ''
  test: TestAgainstBruteForce

- rule: "Revisions: a version depends on the writes before it."
  file: deadend.go
  old: "cond.hi--\n\t\treturn []condition{cond}"
  new: "cond.hi--\n\t\treturn nil"
  test: TestCorrectStoresPass

- rule: "Revisions: a dead end names the pending writes that were used up."
  file: moves.go
  old: '; used > 0 {'
  new: '; used < 0 {'
  test: TestAgainstBruteForce
