- rule: An enqueue that returned before an empty result is dequeued before it.
  file: moves.go
  old: 'max(c.latest, e.in) <= min(b.adds, b.front)'
  new: 'e.in <= b.front'
  test: TestEqualsReference

- rule: An element is not enqueued after its dequeue has returned.
  file: moves.go
  old: 'deadline := min(b.adds, b.front)'
  new: 'deadline := b.adds'
  test: TestEqualsReference

- rule: A late call at the front can rule out an empty result.
  file: moves.go
  old: 'min(b.front, max(b.adds, c.latest, firstEmpty))'
  new: 'min(b.front, max(b.front, firstEmpty))'
  test: TestLateCallWaitsForEmptyResult

- rule: A pending operation takes effect only after its call.
  file: moves.go
  old: 's.problem.In[s.pools[pool][c.used[pool]]] <= deadline'
  new: 'true'
  test: TestEqualsReference
