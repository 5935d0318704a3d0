- rule: A majority is asked for answers only where it can be one.
  file: served.go
  old: '|| overlapped(evidence, i) {'
  new: '|| i < 0 {'
  test: TestServedCountsTheMajoritySide

- rule: A majority has the time to find a leader.
  file: served.go
  old: 'e.To-e.From < int64(settleWithin)'
  new: 'false'
  test: TestServedCountsTheMajoritySide
