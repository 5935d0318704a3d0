- rule: "Just in time: a pending write may be left out."
  file: configurations.go
  old: 'if !s.Pending[ending] {'
  new: 'if true {'
  test: TestSweepEqualsReference

- rule: "Just in time: a pending write may be placed at its deadline."
  file: configurations.go
  old: 's.add(n) // this is'
  new: '_ = n // this is'
  test: TestSweepEqualsReference

- rule: "Just in time: having placed more pending writes is no gain."
  file: configurations.go
  old: 'case isComparable && other.placed.subsetOf(n.placed):'
  new: 'case isComparable:'
  test: TestSweepEqualsReference

- rule: "Just in time: only a read is placed without a choice."
  file: search.go
  old: 'if reads && len(states) == 1'
  new: 'if len(states) == 1'
  test: TestSweepEqualsReference

- rule: "Just in time: a write stands only for those that step alike."
  file: search.go
  old: 's.class[earlier] == class'
  new: 'class >= 0'
  test: TestSweepEqualsReference

- rule: "Just in time: a call overlaps an end at the same instant."
  file: stages.go
  old: '|| s.In[op] > now {'
  new: '|| s.In[op] >= now {'
  test: TestSweepEqualsReference

- rule: "Just in time: further hard order is obeyed."
  file: stages.go
  old: 'if s.Precedes != nil {'
  new: 'if false {'
  test: TestSweepEqualsReference
