- rule: A read of a repeated value has no certain source.
  file: lag.go
  old: 'u.allEffectsKnown && candidates == 1 &&'
  new: 'u.allEffectsKnown && candidates >= 1 &&'
  test: TestMaxStalenessEqualsBrute
  package: consistency

- rule: A read misses what follows it by its hints.
  file: lag.go
  old: '[2]int32{source, r}'
  new: '[2]int32{source, -1}'
  test: TestLagsEqualDirectComputation
  package: consistency

- rule: What overwrites begins after what was seen has ended.
  file: lag.go
  old: 'l.place[l.writes[i]] > q.after'
  new: 'l.place[l.writes[i]] >= q.after'
  test: TestAgesEqualTwin
  package: consistency

- rule: What overwrites ends before the read begins.
  file: lag.go
  old: 'k.end[l.firstToEnd[i]] < k.begin[q.read]'
  new: 'k.end[l.firstToEnd[i]] <= k.begin[q.read]+4'
  test: TestAgesEqualTwin
  package: consistency

- rule: The earliest of what overwrites gives the age in time.
  file: lag.go
  old: 'end[l.firstToEnd[i+1]] < end[l.writes[i]]'
  new: 'end[l.firstToEnd[i+1]] != end[l.writes[i]]'
  test: TestAgesEqualTwin
  package: consistency

- rule: An update that may have been refused overwrites nothing.
  file: lag.go
  old: 'k.valueRead[x] >= 0 && k.tokens.Demand(x) < 0:'
  new: 'false:'
  test: TestAgesEqualTwin
  package: consistency

- rule: Of several candidates the one that ends last counts.
  file: lag.go
  old: 'k.end[last] < k.end[w] {'
  new: 'true {'
  test: TestAgesEqualTwin
  package: consistency

- rule: An update that comes after the read is no candidate.
  file: lag.go
  old: 'return k.begin[writers[i]] > k.end[x]'
  new: 'return false'
  test: TestAgesEqualTwin
  package: consistency

- rule: The initial value is a candidate.
  file: lag.go
  old: 'if k.initial < 0 || k.initial == value {'
  new: 'if k.initial < 0 {'
  test: TestAgesEqualTwin
  package: consistency

- rule: What nobody had written is not measured.
  file: lag.go
  old: 'if k.initial < 0 || k.initial == value {'
  new: 'if true {'
  test: TestAgesEqualTwin
  package: consistency

- rule: A read that may have seen an update of unknown effect is not measured.
  file: lag.go
  old: 'case u.firstUnknownValue <= k.end[x] &&'
  new: 'case false &&'
  test: TestAgesEqualTwin
  package: consistency

- rule: An update of unknown effect that comes after the read does not count.
  file: lag.go
  old: 'case u.firstUnknownValue <= k.end[x] &&'
  new: 'case u.firstUnknownValue < math.MaxInt64 &&'
  test: TestAgesEqualTwin
  package: consistency

- rule: An age in versions counts what ended before the read began.
  file: lag.go
  old: 'ends[entering[entered]] < calls[i]'
  new: 'ends[entering[entered]] <= calls[i]'
  test: TestAgesEqualTwin
  package: consistency

- rule: An age in versions counts what began late enough only.
  file: lag.go
  old: 'int32(entered)-sums.Below(l.firstUnseen(l.stale[i]))'
  new: 'int32(entered)'
  test: TestAgesEqualTwin
  package: consistency

- rule: A read without an answer is not measured.
  file: lag.go
  old: 'case v.Idle != nil && v.Idle[x]:'
  new: 'case false:'
  test: TestAgesEqualTwin
  package: consistency

- rule: An answer that names no value is not measured.
  file: lag.go
  old: 'k.Reads[x].Sight = Unnamed'
  new: 'k.Reads[x].Sight = Measured'
  test: TestAgesEqualTwin
  package: consistency

- rule: The reader that is called last misses the most.
  file: sources.go
  old: 'k.begin[r] > k.begin[s.lastReader[w]]'
  new: 'k.begin[r] < k.begin[s.lastReader[w]]'
  test: TestLagsEqualDirectComputation
  package: consistency

- rule: The limit is raised only as far as needed.
  file: arrange.go
  old: 'least == nil || lagIsLess(lag, *least, a.limit)'
  new: 'least == nil'
  test: TestMaxStalenessEqualsBrute
  package: consistency
