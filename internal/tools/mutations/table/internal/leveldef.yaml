- rule: The definition puts ties in order where the history says so.
  file: definition.go
  old: 'return !instants'
  new: 'return !instants && false'
  test: TestBefore
  package: engine/verify

- rule: A core must miss a write that is older than the bound.
  file: definition.go
  old: 'd.Bound) < v.Call[x]'
  new: 'd.Bound) <= v.Call[x]'
  test: TestStaleCoresProveNoMore
  package: consistency

- rule: One version is no staleness.
  file: parts.go
  old: 'return d.Versions == 1'
  new: 'return false'
  test: TestModelRuleGoesByTheDefinition
  package: internal/pipeline/proof

- rule: A write expires only after the last call within its limit.
  file: expiry.go
  old: '< v.Call[b]'
  new: '<= v.Call[b]'
  test: TestDeadlinesOrderLikeReturns
  package: engine/verify
