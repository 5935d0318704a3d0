- rule: A write that a later one overwrote is not lost.
  file: key.go
  old: '!precedes(lastReturn, w.Call)'
  new: 'false'
  test: TestCountAgainstSimulatedStores

- rule: A counter that has reached its sum has lost nothing.
  file: key.go
  old: 'sum-initial >= w.sum'
  new: 'sum-initial > w.sum'
  test: TestCountAgainstSimulatedStores

- rule: An element that a node has is not lost.
  file: key.go
  old: 'return isShown(w) || mayBeUndone'
  new: 'return mayBeUndone'
  test: TestCountAgainstSimulatedStores

- rule: A read that may be stale proves no loss.
  file: count.go
  old: 'case c.IsMarked(r.op):'
  new: 'case true:'
  test: TestCountAgainstSimulatedStores
