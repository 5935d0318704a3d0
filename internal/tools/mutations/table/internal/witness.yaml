- rule: The plain container gives out the next element.
  file: container.go
  old: 'return length > 0 && s.next() == a.Value[op]'
  new: 'return length > 0'
  test: TestReplayEqualsModel
  package: engine/solver/paths

- rule: The plain container is empty when nothing is in it.
  file: container.go
  old: 'return a.Index == nil && length == 0 ||'
  new: 'return a.Index == nil ||'
  test: TestReplayEqualsModel
  package: engine/solver/paths

- rule: A pending operation in a linearization obeys hard order.
  file: order.go
  old: 'return relation.Precedes(y, x)'
  new: 'return false && relation.Precedes(y, x)'
  test: TestCheckBindsPendingOnlyIfPlaced
  package: engine/solver/paths

- rule: It must obey the clocks.
  file: order.go
  old: 'return r.Obeyed(ops)'
  new: 'return r.Obeyed(ops) || true'
  test: TestFollowingHintsEqualsReference
  package: oracles

- rule: It must obey explicit edges.
  file: order.go
  old: 'return r.Obeyed(order.Places(ops, n))'
  new: 'return r.Obeyed(order.Places(ops, n)) || true'
  test: TestFollowingHintsEqualsReference
  package: oracles

- rule: It must obey a relation that has an index.
  file: order.go
  old: 'last(x, int32(at)+1) >= 0 {'
  new: 'last(x, int32(at)+1) >= 0 && false {'
  test: TestFollowingHintsEqualsReference
  package: oracles

- rule: A linearization is performed on the model.
  file: order.go
  old: 'return Legal(b, r.View, m, ops)'
  new: 'return nil'
  test: TestOnlyOrdersStand
  package: engine

- rule: A linearization obeys the hard order.
  file: order.go
  old: '!obeysRelation(b, v.N, ops, source.Relation)'
  new: 'source.Relation == nil'
  test: TestOnlyOrdersStand
  package: engine

- rule: A linearization holds every answered operation.
  file: order.go
  old: '!pending && !seen.Test(uint(x))'
  new: '!pending && x < 0'
  test: TestOnlyOrdersStand
  package: engine

- rule: A linearization holds no operation twice.
  file: order.go
  old: 'if seen.Test(uint(x)) {'
  new: 'if false {'
  test: TestOnlyOrdersStand
  package: engine

- rule: An order that hints suggest must be legal.
  file: replay.go
  old: 'if legal < len(ops) {'
  new: 'if legal < 0 {'
  test: TestFollowingHintsEqualsReference
  package: oracles

- rule: It must be legal on every key.
  file: replay.go
  old: 'own)); err != nil {'
  new: 'own)); key == 0 && err != nil {'
  test: TestFollowingHintsEqualsReference
  package: oracles
