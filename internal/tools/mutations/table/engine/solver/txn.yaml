- rule: "Isolation: Session order is causal."
  file: causal.go
  old: 'if chain != nil {'
  new: 'if false {'
  test: TestAgainstReference

- rule: "Isolation: A cycle rules out only the choices that it rests on."
  file: choose.go
  old: 'ambiguous && !slices'
  new: 'false && ambiguous && !slices'
  test: TestAgainstReference

- rule: "Isolation: Read committed: a cycle is no pass."
  file: committed.go
  old: 'c.events.sortFrom(guessOrderFromTimes(p.Rules)) != nil'
  new: 'c.events.sortFrom(guessOrderFromTimes(p.Rules)) != nil && false'
  test: TestCommittedAgainstReference

- rule: "Isolation: Read committed: a later read must not return the initial value."
  file: committed.go
  old: "\t\t\tok = false\n"
  new: ''
  test: TestCommittedAgainstReference

- rule: "Isolation: Read committed: a visible write precedes the source of a later read."
  file: committed.go
  old: 'c.events.link(w, source, byValue)'
  new: ''
  test: TestCommittedEqualsFullCheck

- rule: "Isolation: Read committed: all writes of a long transaction become visible."
  file: committed.go
  old: 'mustSee(w, later.cell)'
  new: ''
  test: TestCommittedEqualsFullCheck

- rule: "Isolation: Read committed: the reads of one cell form a chain."
  file: committed.go
  old: 'mustSee(w, r.cell)'
  new: ''
  test: TestCommittedAgainstReference

- rule: "Isolation: Read committed: a confirmed read has an earlier writer."
  file: confirm.go
  old: 'committed.Has(s) ||'
  new: 'true ||'
  test: TestConfirmCommittedEqualsReplay

- rule: A snapshot holds the earlier writers of what its transaction writes.
  file: confirm.go
  old: 'max(oldest, replaced+1)'
  new: 'max(oldest, min(replaced, 0))'
  test: TestConfirmEqualsReference

- rule: The reads of a transaction fit one snapshot.
  file: confirm.go
  old: 'fits < place && oneSnapshot'
  new: 'fits < place && oneSnapshot && false'
  test: TestConfirmEqualsReference

- rule: A snapshot holds what precedes its transaction.
  file: confirm.go
  old: 'if c.Precedes(soonest'
  new: 'if false && c.Precedes(soonest'
  test: TestConfirmEqualsReference

- rule: A serializable transaction sees every earlier commit.
  file: confirm.go
  old: 'oldest = place'
  new: 'oldest = 0'
  test: TestConfirmEqualsReference

- rule: "Isolation: A core lacks the reads of other transactions' writes."
  file: counterexample.go
  old: '!ok || !h.keepsMeaning(r, txns)'
  new: '!ok'
  test: TestEvidence

- rule: "Isolation: A counter with blind additions is not decided as a register."
  file: counters.go
  old: '(sums || !c.hasBlind)'
  new: 'true'
  test: TestVariedAgainstReference

- rule: "Isolation: A blind addition does not overlap another."
  file: counters.go
  old: 'step(t.writes && sums'
  new: 'step(t.added != 0 && sums'
  test: TestVariedAgainstReference

- rule: "Isolation: The value of a counter that shrinks does not tell its additions."
  file: counters.go
  old: 'return !c.hasBlind || !c.shrinks'
  new: 'return true'
  test: TestVariedAgainstReference

- rule: "Isolation: A pass without the repeated elements is no pass."
  file: decide.go
  old: 'o.kind == spec.Consistent && h.Partial'
  new: 'false'
  test: TestVariedAgainstReference

- rule: "Isolation: A pending delete may have found no row."
  file: deletes.go
  old: 'for i, d := range deletions {'
  new: 'for i, d := range deletions[:0] {'
  test: TestDeleteBesideAnInsert

- rule: "Tables: where updates may be lost, a statement need not count its snapshot."
  file: deletes.go
  old: 'if !p.Strength.KeepsUpdates() {'
  new: 'if false {'
  test: TestRowCountsAreComparedWithReadsAndCommits
  package: internal/pipeline

- rule: "Cells: The versions of a list are in order."
  file: events.go
  old: 'e.link(made, e.nodeAfterEarlierWriters(w.Txn), byValue)'
  new: '_ = w'
  test: TestCellsAgainstReference
  args: [-cells.model=list-append]

- rule: "Cells: Transactions that touch in time are concurrent."
  file: events.go
  old: '>= c.In[x] })'
  new: '> c.In[x] })'
  test: TestCellsAgainstReference
  args: [-cells.model=multi-register]

- rule: "Isolation: A snapshot may be older than the commit."
  file: events.go
  old: 'len(h.Writes[x]) > 0 || e.hasHints'
  new: 'e.hasHints'
  test: TestAgainstReference

- rule: "Isolation: Writers of one key do not overlap at snapshot isolation."
  file: events.go
  old: 'e.h.Strength == Snapshot {'
  new: 'false {'
  test: TestLongHistories

- rule: "Isolation: Hints order commits, not snapshots."
  file: events.go
  old: 'heads[x] = x'
  new: ''
  test: TestHints

- rule: "Isolation: Below prefix a read may miss a committed append."
  file: events.go
  old: 'e.h.Strength >= Prefix'
  new: 'true'
  test: TestAgainstReference

- rule: "Isolation: A retried append follows what a read shows before it."
  file: events.go
  old: 'f.version > 0'
  new: 'f.version < 0'
  test: TestCases

- rule: The hints of a pending transaction that no read needs constrain nothing.
  file: events.go
  old: 'withoutOrderFrom(s.Relation, leftOut)'
  new: 'withoutOrderFrom(s.Relation, leftOut[:0])'
  test: TestHints

- rule: A missed append may be that of the last writer seen.
  file: fracture.go
  old: 'order.firstMissed[v] <= lastSeen'
  new: 'order.firstMissed[v] < lastSeen'
  test: TestEveryFracturedPassGetsAWarning

- rule: A later sum may include more transactions.
  file: fracture_sums.go
  old: 'if p.Strength == MonotonicView {'
  new: 'if false {'
  test: TestEveryFracturedSumGetsAWarning

- rule: One set of transactions explains all sums.
  file: fracture_sums.go
  old: 'possible[set] = possible[set] &&'
  new: 'possible[set] ='
  test: TestEveryFracturedSumGetsAWarning

- rule: "Cells: A transaction reads its own write."
  file: history.go
  old: 'ownWrite.Value != s.Value'
  new: 'false'
  test: TestCellsAgainstReference
  args: [-cells.model=multi-register]

- rule: "Cells: Two reads of one transaction agree."
  file: history.go
  old: 'first.Value != r.Value || '
  new: ''
  test: TestCellsAgainstReference
  args: [-cells.model=multi-register]

- rule: "Cells: A value that is also the initial one has two sources."
  file: history.go
  old: "r.source = Initial\n\t\tn = 1"
  new: 'r.source = Initial; return 1'
  test: TestCellsAgainstReference
  args: [-cells.model=multi-register]

- rule: "Cells: A write hides only the sources that precede it."
  file: history.go
  old: '!o.Precedes(w.Txn, cover)'
  new: 'w.Txn == cover'
  test: TestCellsAgainstReference
  args: [-cells.model=multi-register]

- rule: "Isolation: Read committed may read a key twice with different results."
  file: history.go
  old: ' || h.Strength < ReadAtomic'
  new: ''
  test: TestAgainstReference

- rule: "Isolation: A pending write that may have been seen stays."
  file: history.go
  old: 'maybe[w.Txn] = true'
  new: '_ = w'
  test: TestAgainstReference

- rule: "Isolation: An append that its transaction reads back follows what that read saw."
  file: history.go
  old: 'c.addOwnAppends(r, ownWrite, rest)'
  new: ''
  test: TestAgainstReference

- rule: "scans: a pending delete may have hidden a row."
  file: history.go
  old: ' || hidesRow(w)'
  new: ' || hidesRow(w) && false'
  test: TestScanCases

- rule: "Isolation: Only a write after the source follows the read."
  file: infer.go
  old: ' && r.hasPath(source, w)'
  new: ''
  test: TestAgainstReference

- rule: "Isolation: Only a write before the read precedes the source."
  file: infer.go
  old: ' && r.hasPath(w, start)'
  new: ''
  test: TestAgainstReference

- rule: "Cells: A learned clause keeps the literals of earlier levels."
  file: learn.go
  old: 'learned.literals = append(learned.literals, l)'
  new: 'v.marked = false'
  test: TestCellsAtScale
  args: [-cells.model=rw-register]

- rule: "Cells: Reads of a list extend each other."
  file: lists.go
  old: 'n < len(longest) && n < len(r.List)'
  new: 'false'
  test: TestCellsAgainstReference
  args: [-cells.model=list-append]

- rule: "Cells: A list does not order two writes that both fit."
  file: lists.go
  old: 'case next != nil:'
  new: 'case false:'
  test: TestCellsAgainstReference
  args: [-cells.model=list-append]

- rule: "Cells: A read of a list sees whole transactions."
  file: lists.go
  old: 'case !whole:'
  new: 'case !whole && false:'
  test: TestCellsAgainstReference
  args: [-cells.model=list-append]

- rule: A snapshot holds every commit up to its exact position.
  file: order.go
  old: '!source.Hint || s >= Prefix && source.IsSeenBy(x)'
  new: '!source.Hint'
  test: TestCases
  package: internal/pipeline/positions

- rule: "Isolation: At parallel snapshot isolation, a writer depends on the one before it."
  file: parallel.go
  old: 'p.depend(x, last.Txn, overwriteReason(w.Cell))'
  new: 'p.work++'
  test: TestTrialsChangeNoVerdict

- rule: "Isolation: A missed write may come before the source of the read instead."
  file: parallel.go
  old: 'source != Initial && !c.Grows && !same'
  new: 'false'
  test: TestTrialsChangeNoVerdict

- rule: "Cells: A write may move ahead of the source of a read."
  file: repair.go
  old: 's.addBefore(c, other, source)'
  new: ''
  test: TestCellsAgainstReference
  args: [-cells.model=multi-register]

- rule: "Cells: A write may move behind a read."
  file: repair.go
  old: 's.addBefore(c, s.events.start[r.Txn], other)'
  new: ''
  test: TestCellsAgainstReference
  args: [-cells.model=multi-register]

- rule: "Cells: What follows from one source holds only if it is chosen."
  file: repair.go
  old: 'c.source, c.chosen.not())'
  new: 'c.source)'
  test: TestCellsAtScale
  args: [-cells.model=rw-register]

- rule: "Cells: Another append may join those before a read."
  file: repair.go
  old: 's.addBefore(c, w.Txn, end)'
  new: ''
  test: TestCellsAgainstReference
  args: [-cells.model=list-append]

- rule: "Isolation: Either of two overlapping writers may come first."
  file: repair.go
  old: 's.addBefore(c, w.Txn, s.events.start[other])'
  new: ''
  test: TestLongHistories

- rule: "scans: at repeatable read a scan may miss a row."
  file: scans.go
  old: 'return r.Scan != nil && h.Strength == Repeatable }'
  new: 'return false }'
  test: TestScanCases

- rule: "Isolation: Overlaps that inference overlooks are found in the replay."
  file: serial.go
  old: 'len(s.written[w.Cell]) > 0 &&'
  new: 'false &&'
  test: TestLongHistories

- rule: "scans: the replay undoes rows."
  file: serial.go
  old: 's.table.Set(cell, s.value(cell))'
  new: 's.table.Set(cell, history.Null)'
  test: TestLongHistoriesWithScans

- rule: "Isolation: Reads of a set contain each other."
  file: sets.go
  old: 'old < len(c.Longest.List)'
  new: 'old < 0'
  test: TestImpossibleReadsOfSets

- rule: "Isolation: A read of a set sees whole transactions."
  file: sets.go
  old: 'len(found[w]) < len(w.List)'
  new: 'false'
  test: TestImpossibleReadsOfSets

- rule: "Isolation: A violation of a stronger level is none."
  file: stronger.go
  old: ' && t.rules == p.Rules && strong == h:'
  new: ':'
  test: TestTrialsChangeNoVerdict

- rule: "Isolation: A trial keeps the order of the level."
  file: stronger.go
  old: 'slices.Concat(p.Rules.Hard, more)'
  new: 'more'
  test: TestTrialsKeepTheHints

- rule: "Isolation: Read uncommitted may see an aborted write."
  file: uncommitted.go
  old: ', uses.Aborted(r.Cell, r.Value):'
  new: ':'
  test: TestAgainstReference

- rule: "Isolation: Read uncommitted has no write cycle."
  file: uncommitted.go
  old: 'h.checkElementCounts(r, s) && !c.IsSet'
  new: 'h.checkElementCounts(r, s) && false'
  test: TestAgainstReference

- rule: "Isolation: A dirty read may be of an attempt that was retried."
  file: uncommitted.go
  old: ' && s.total(v) == 1'
  new: ''
  test: TestVariedAgainstReference

- rule: "Isolation: Read atomic binds earlier reads too."
  file: visible.go
  old: 'atomic := e.h.Strength >= ReadAtomic'
  new: 'atomic := false'
  test: TestAgainstReference

- rule: "Isolation: Read committed binds later reads only."
  file: visible.go
  old: 'atomic := e.h.Strength >= ReadAtomic'
  new: 'atomic := true'
  test: TestAgainstReference

- rule: "Isolation: A session sees its own writes at read atomic."
  file: visible.go
  old: 'if e.hasBinding {'
  new: 'if false {'
  test: TestAgainstReference

- rule: "Isolation: The initial state is older than every write."
  file: visible.go
  old: 'e.link(w, w, e.addInference(f))'
  new: ''
  test: TestAgainstReference

- rule: The snapshot at a start timestamp has the earlier writers of the keys that its transaction writes.
  file: starts.go
  old: 'oldest[x] = max(oldest[x], afterOtherWriters)'
  new: 'oldest[x] = max(oldest[x], 0*afterOtherWriters)'
  test: TestStartTimestampsAgreeWithAllOrders
  package: internal/pipeline

- rule: At snapshot isolation, no writer of a key commits between a twin and its transaction.
  file: starts.go
  old: 'withTwins = p.addGuards(withTwins, ownTwins)'
  new: '_ = ownTwins'
  test: TestStartTimestampsAgreeWithAllOrders
  package: internal/pipeline

- rule: The snapshot at a start timestamp has the predecessors that the level gives its transaction.
  file: starts.go
  old: 'return !source.Hint && (p.Strength == Prefix || p.Strength == Snapshot)'
  new: 'return false'
  test: TestLevelAppliesToSnapshotAtStart
  package: internal/pipeline
