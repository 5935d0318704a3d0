- rule: "Cells: An addition that touches a read counts toward its bound."
  file: cell_bounds.go
  old: 'g.problem.in[notCalled[0]] <= g.problem.out[x]'
  new: 'g.problem.in[notCalled[0]] < g.problem.out[x]'
  test: TestCellsAgainstReference
  package: engine/solver/txn
  args: [-cells.model=counter]

- rule: A read is bound only by those that returned before its call.
  file: cell_bounds.go
  old: 'minIncreases := atCall.decreases + value'
  new: 'minIncreases := now.decreases + value'
  test: TestStepsAgainstReference

- rule: A read may have seen the decreases that overlap it.
  file: cell_bounds.go
  old: 'atCall.increases - value + called.down +'
  new: 'atCall.increases - value + atCall.returned.down +'
  test: TestStepsAgainstReference

- rule: An unknown initial value bounds nothing.
  file: cell_bounds.go
  old: 'now.decreases = unknownDecreases'
  new: 'now.decreases = 0'
  test: TestStepsAgainstReference

- rule: A proof has the reads that its bounds rest on.
  file: cell_bounds.go
  old: '&readList{read: x, rest: atCall.increasesFrom}'
  new: '&readList{read: x}'
  test: TestStepsAgainstReference

- rule: "Cells: A write that overlaps additions is left to the search."
  file: decide.go
  old: '!p.resetsAlone()'
  new: 'false'
  test: TestCellsAgainstReference
  package: engine/solver/txn
  args: [-cells.model=kv]

- rule: The way back follows the read.
  file: detour.go
  old: 'child.after = t.additionsOn(inbound)'
  new: 'child.adds = slices.Concat(t.early, t.additionsOn(outbound, inbound))'
  test: TestStepsAgainstReference

- rule: What follows an operation need not follow another with the same hint.
  file: hints.go
  old: 'l.alone[x] = first && last'
  new: 'l.alone[x] = first || last'
  test: TestImpliedClockFollowsFromHardOrder

- rule: An operation without a hint starts after its predecessors only.
  file: hints.go
  old: 'c.Out[byOut[next]] < c.In[x]'
  new: 'c.Out[byOut[next]] <= c.In[x]'
  test: TestImpliedClockFollowsFromHardOrder

- rule: An operation without a hint ends before its successors only.
  file: hints.go
  old: 'c.Out[x] < c.In[byIn[next]]'
  new: 'c.Out[x] <= c.In[byIn[next]]'
  test: TestImpliedClockFollowsFromHardOrder

- rule: "Cells: Sums that may overflow are left to the search."
  file: problem.go
  old: 'ok && p.volume <= maxVolume'
  new: 'ok'
  test: TestCellsDoNotOverflow
  package: engine/solver/txn
  args: [-cells.model=]

- rule: "Cells: Values order reads only if nothing is subtracted."
  file: problem.go
  old: 'e.resets || total(e.adds) < 0'
  new: 'e.resets'
  test: TestCellsAgainstReference
  package: engine/solver/txn
  args: [-cells.model=counter]

- rule: "Cells: The total is fixed only if no operation changes it."
  file: quick_checks.go
  old: 'e.resets || total(e.adds) != 0'
  new: 'e.resets'
  test: TestCellsAgainstReference
  package: engine/solver/txn
  args: [-cells.model=counter]

- rule: A node is not done before its spare additions were tried.
  file: search.go
  old: 'hit == 0 && poolIsComplete'
  new: 'hit == 0 && (poolIsComplete || true)'
  test: TestStepsAgainstReference

- rule: A spare addition takes effect once.
  file: search.go
  old: 'return slices.Contains(adds, x)'
  new: 'return false'
  test: TestStepsAgainstReference

- rule: "Cells: Only a read that adds nothing is placed at once."
  file: search.go
  old: 'fits && len(op.adds) == 0 &&'
  new: 'fits &&'
  test: TestCellsAgainstReference
  package: engine/solver/txn
  args: [-cells.model=kv]

- rule: "Cells: Looking ahead includes additions that are called later."
  file: search.go
  old: 's.pool = append(s.pool, later[0])'
  new: ''
  test: TestCellsAgainstReference
  package: engine/solver/txn
  args: [-cells.model=bank]

- rule: "Cells: A node that hit a limit is expanded again."
  file: search.go
  old: 'return hit == 0 && poolIsComplete'
  new: 'return poolIsComplete'
  test: TestCellsAgainstReference
  package: engine/solver/txn
  args: [-cells.model=bank]

- rule: "Cells: Only equal additions stand in for each other."
  file: subsets.go
  old: ' && e.effects[v.op].class == e.effects[u.op].class'
  new: ''
  test: TestCellsAgainstReference
  package: engine/solver/txn
  args: [-cells.model=bank]

- rule: "Cells: An addition that waits for another stands in for none."
  file: subsets.go
  old: 'ok && e.settled == before.settled+1'
  new: 'true'
  test: TestCellsAgainstReference
  package: engine/solver/txn
  args: [-cells.model=counter]

- rule: "Cells: A set of additions includes their predecessors."
  file: subsets.go
  old: 'return e.takeBefore(x)'
  new: 'return true'
  test: TestCellsAgainstReference
  package: engine/solver/txn
  args: [-cells.model=counter]

- rule: "Cells: Reachable sums are a set of numbers."
  file: subsets.go
  old: 'if k > c.covered {'
  new: 'if true {'
  test: TestCellsAtScale
  package: engine/solver/txn
  args: [-cells.model=counter]

- rule: "Cells: A sum may need all remaining addends."
  file: subsets.go
  old: 'int(fewest) <= k'
  new: 'int(fewest) < k'
  test: TestCellsAgainstReference
  package: engine/solver/txn
  args: [-cells.model=counter]

- rule: Any concurrent transfer may precede a bank's first read.
  file: subsets.go
  old: 'e.extend(e.pool)'
  new: 'e.extend(nil)'
  test: TestCellsFromUnknownBalances
  package: engine/solver/txn

- rule: A window ignores the reads that were called before it.
  file: window.go
  old: 's.reads && w.problem.in[x] >= from'
  new: 's.reads && true'
  test: TestStepsAgainstReference

- rule: Merged orders keep the lower bounds.
  file: window.go
  old: 'min(bounds.decreases, old.decreases)'
  new: 'max(bounds.decreases, old.decreases)'
  test: TestStepsAgainstReference

- rule: In a window, only equal additions stand in for each other.
  file: window.go
  old: ' && s.adds == other.adds'
  new: ''
  test: TestStepsAgainstReference

- rule: A read is placed at once only if that raises no bound.
  file: window.go
  old: 's.adds == 0 && after(s) == bounds:'
  new: 'after(s) == bounds:'
  test: TestStepsAgainstReference
