# These mutants change no verdict, and so have no row:
# - Not keeping delayed chunks in order. Their queue can give no other order.

- rule: No other fault overlaps a replacement.
  file: combine.go
  old: 'if step.Kind == Replace {'
  new: 'if false {'
  test: TestAReplacementIsAlone

- rule: A fault waits for the node or link that another holds.
  file: combine.go
  old: 'ok && holder.step != owner'
  new: 'ok && false'
  test: TestEveryPairOfFaultsCombines

- rule: A connection that lost something is reset when the drop ends.
  file: conn.go
  old: 'c.p.has(Reset) || holed && !dropping {'
  new: 'c.p.has(Reset) || holed && !dropping && false {'
  test: TestDropLeavesAHole

- rule: The end of a stream that was dropped is a hole, too.
  file: pipe.go
  old: 'q.hole = true'
  new: 'q.hole = q.hole || len(ch.data) > 0'
  test: TestDropLeavesAHole

- rule: Nothing follows a hole while the other way still drops.
  file: pipe.go
  old: 'case q.hole || q.rule().Kind == Drop:'
  new: 'case q.rule().Kind == Drop:'
  test: TestDropLeavesAHole

- rule: A stall throws nothing away.
  file: pipe.go
  old: 'q.hole || q.rule().Kind == Drop:'
  new: 'q.hole || q.rule().Kind == Drop || q.rule().Kind == Stall:'
  test: TestStallInARequest

- rule: What a stalled write has not written is written later.
  file: pipe.go
  old: 'n == len(head.data) {'
  new: 'n <= len(head.data) {'
  test: TestStallKeepsEveryByte

- rule: Damage and I/O errors hit only a minority.
  file: plan_store.go
  old: 'p.t.Nodes[n-(n-1)/2:]'
  new: 'p.t.Nodes[n-n/2:]'
  test: TestAMajorityIsNeverDisabled

- rule: No sound member is replaced while another may be disabled.
  file: request.go
  old: 'if !atRisk {'
  new: 'if true {'
  test: TestAMajorityIsNeverDisabled

- rule: No fault is planned for a spared service.
  file: services.go
  old: 's.Spared || len(s.Nodes) < minNodes'
  new: 'len(s.Nodes) < minNodes'
  test: TestFaultsReachServicesUnlessTheyAreSpared

- rule: Swarm plans no kind that the store does not allow.
  file: swarm.go
  old: 'return forbidden(s.Kind) })'
  new: 'return false })'
  test: TestSwarmDrawsOnlyWhatTheStoreAllows
