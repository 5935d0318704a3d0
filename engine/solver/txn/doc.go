// Package txn decides the isolation levels of transactions on registers, lists, sets and counters,
// and explains violations by cycles with reasons.
//
// # The problem
//
// A history satisfies a level if its transactions have a commit order in which every read returned
// a version that the level lets it see. For example, T1 reads x = 0 and writes y = 1, while T2
// reads y = 0 and writes x = 1. Each missed the write of the other, so in a serial order each would
// have to come first. That cycle, write skew, violates serializability. Snapshot isolation allows
// it, since both may start before either commits.
//
// The values read show most of the order (Adya, "Weak Consistency", 1999; Kingsbury and Alvaro,
// "Elle", VLDB 2020). These dependencies and hard order form a graph, in which every cycle is
// forbidden. With unique values, that decides the levels below Prefix, except Parallel, in
// polynomial time. From Prefix on, the problem is NP-complete (Biswas and Enea, "On the Complexity
// of Checking Transactional Consistency", OOPSLA 2019). There, and at Parallel, a search settles
// what the graph leaves open.
//
// # Terms
//
//   - A transaction is an int32 index into a history.View, the table of the recorded operations.
//     Failed transactions are absent. View.Info[x] says that x is pending: it may or may not have
//     committed. View.Call and View.Ret are the times of its call and return, and View.Process is
//     its client. A session is the transactions of one client, in order.
//   - A cell is one key. It holds a register, a list, a set or a number. The model describes each
//     transaction as steps on cells (spec.CellUses; a step is a spec.CellUse). In a register,
//     history.Null means that there is no row. history.Absent means no value at all.
//   - A [Strength] says which versions a transaction may read. In ascending order they are
//     ReadUncommitted, ReadCommitted, MonotonicView, ReadAtomic, Causal, Parallel (parallel
//     snapshot isolation), Prefix, Snapshot, Repeatable and Serializable. From Prefix on, a
//     transaction reads a snapshot: all commits up to some point. A [Level] is a strength and a
//     [Binding], which is Unbound, Sessions (session order) or RealTime. [Levels] lists them, the
//     strongest first. Level a implies b if b allows every history that a allows.
//   - Hard order (order.Rules.Hard) is the order that the binding and the hints require. Hints are
//     what the store reported about its own order, such as commit timestamps. Each order.Source of
//     hard order is a list of edges or an order.Clock, in which a precedes b if Out[a] < In[b] and
//     both are in one group (Clock.Within). An Out of order.OutNever precedes nothing, and an In of
//     order.InNever follows nothing. Source.Hint marks hints. Soft order only guides the search.
//   - A [History] holds what was read and written. An [Access] is one read of a cell, or the net
//     write of a transaction to a cell. The source of a read is the transaction that wrote the
//     version which it saw, or [Initial]. A read is ambiguous if its value leaves several possible
//     sources; its source is then the constant severalSources.
//   - Lists and sets only grow, so their reads show the order of their versions. Access.Version
//     numbers these, and is [Unplaced] if no read shows it, as always for a register. A layer is a
//     group of writes that directly follow one version, in no known order.
//   - A write is visible to a read if the level requires the read to return that version or a later
//     one.
//   - A [Flaw] is a read that is impossible in every order, such as that of a value which nobody
//     wrote.
//   - A scan returns the rows in a range of keys that match a condition. A miss is the implied read
//     of a cell that a scan covered and did not return.
//   - The graph that decides has arcs between events: the start and the commit of each transaction.
//     The graph that explains has an [Edge] between transactions, of kind Hard, Saw (read from),
//     Missed (read an older version) or Overwrote. The place of a node is its index in the current
//     order.
//   - In the search, a literal says "a comes before b" or "this read has this source", and a clause
//     says that one of its literals is true.
//   - The suspects of a violation are the transactions that it rests on. An [Anomaly] is a
//     violation reduced to few of them.
//   - In the code, x is a transaction, r a read, w a write, c a cell and h a History.
//   - Work is counted by a workMeter, in visits of a node or an arc. A budget.Budget limits time,
//     states and memory; when it runs out, Budget.Check unwinds to the enclosing Budget.Run or
//     budget.Catch. A spec.Part is a verdict with its evidence.
//
// # Names that many files use
//
// The input is a [Problem], p: the steps (Uses), a Strength, the Rules and a Budget.
//
//   - Uses.Steps and Uses.Pending are indexed by transaction, and Uses.Key and Uses.Initial by cell.
//     Uses.Numbers says that there are counters. Uses.Aborted(cell, v) reports whether a failed
//     transaction wrote v. Kind.Updates says that a step changes its cell.
//   - Uses.ScanOf(step) is a spec.Scan. It covers Uses.Sorted[From:To], of the cells in key order,
//     and returned those at the indexes Found. Range.Where is its condition, or nil. It has a Fault
//     if no table could give its rows. Uses.Misses(scan, cell) reports whether the cell is a miss.
//   - p.level is the Level of p, and p.atLevel(l) is the same history at another. p.withCopiedSteps
//     is p with steps that may be changed. p.withShortBudget allows only a brief check.
//   - p.search analyzes the values and decides, without explaining; p.decideWithDeletes only
//     decides. Both make one or more attempts, each a call of History.decide. An attempt gives an
//     outcome: a kind of verdict, a commitOrder, and suspects(n), which has those of up to n
//     violations. Its workMeter, b, counts work and bytes, and b.spent says that it must stop.
//
// Values give a History, h.
//
//   - h.Reads and h.Writes are indexed by transaction, and Cell.Reads and Cell.Writes have the same
//     accesses by cell. h.ambiguous lists the ambiguous reads. h.scans is nil without scans.
//     h.Partial says that something was left out, so that a pass proves nothing. h.maybeSeen has the
//     pending transactions that may or may not have been read from.
//   - Access.List has the elements read or added. Access.Scan is set on a miss, and
//     h.readsAnyVersion(r) says that r is a miss at Repeatable, which may see any earlier version.
//     r.includes(w) says that the version of a list or set that r read includes the write w.
//   - Cell.Grows says that a cell is a list or set. Cell.Versions has its writes that reads show,
//     in order, and Cell.Longest is the read that shows the most. Cell.orderOnlyReads are made-up
//     reads that only show that order. Cell.retried is for ReadUncommitted: for an append that may
//     have been a retry, it has only a version that the append follows, and the read that shows it.
//   - Cell.Writers(v) are the writes of a value or element. c.Fits(r, v) says that the read r of a
//     register can have found v, and c.Candidates(r) are the writes that fit r. h.Sources narrows
//     these down by hard order.
//   - A sum (Cell.isSum) is a cell whose writes add an amount, and whose reads find the total.
//   - h.addFlaw(kind, r, other, v) records a flaw of r, with the other transaction and the value
//     involved. Internal: r contradicts its own transaction's writes. Unrepeatable: it differs from
//     an earlier read of that transaction. Unwritten: nobody wrote v. Intermediate: r shows only
//     part of what other wrote. Interleaved: a foreign element, Flaw.Rival, splits the appends of
//     other. Duplicate: v is there too often. Diverged: r and a read by other fit no one order.
//     Truncated: initial elements are missing. Misreported: a scan has a Fault.
//
// An attempt works on an eventGraph, e.
//
//   - Node x is the commit of transaction x, for x below e.view.N. e.start[x] is its start, which is
//     a node of its own only at Prefix and Snapshot. e.owner maps both back to x. All further nodes
//     are helpers, which only bundle arcs. e.hasBinding says that the level has a binding.
//   - e.into has the arcs into each node. e.link(from, to, why) adds one. Its reason is byHardOrder,
//     byValue or an inference, which are all negative, or else a literal of the search. An inference
//     names the read, a second read (via) and the path (from, to) from which the arc follows.
//     e.linkValues adds the arcs that values dictate, and e.linkVisible those for visible writes.
//   - e.sorted is the current order, e.place its inverse, and e.commits its transactions.
//     e.sortFrom(order) sorts the graph as close to that order as the arcs allow, and returns the
//     backward arcs, each of which closes a cycle. order.Places inverts any such list.
//   - A replay performs the current order on the cells, until a read gets a wrong result. It starts
//     at firstChanged, the first place that has changed since the last replay, and advances that
//     field. orderSearch.written has, by cell, the writes replayed so far.
//   - The learner holds the clauses. isTrue and isFalse say how a literal is assigned. decide makes
//     one true by choice, and backjump(0) takes back all decisions. propagate draws consequences. It
//     and addClause may return a conflict, a clause whose literals are all false. learn then takes
//     back a decision, or reports false if the conflict rests on none, which proves a violation. A
//     choice is one possible source of a read, with the literal (chosen) that says so.
//
// An explanation looks at few transactions.
//
//   - It compares up to maxCompared violations, seeks a cycle among up to [MaxCycle] transactions,
//     and spends up to shrinkWork. A violation of more than fewSuspects is called a long chain.
//   - p.violatedBy(h, txns, b) says that txns are a violation without what they read from others.
//     h.readsAmong(txns) has their reads, with their misses of the cells that they write.
//   - An [Order] is hard order as tests: Precedes(a, b) says that a commits before b starts, and
//     Commits(a, b) that a commits first. A [Need] says how much of it a conclusion rests on: ByValues
//     (none), ByProcess (sessions), ByRealTime or ByHints. Order.upTo(n) keeps only that much.
//   - Edge.Read is the read that shows an edge, and Edge.Because the path from which it follows. A
//     [Shape] has the features of a flaw or cycle on which its name depends, such as how many edges
//     of each kind it has.
//
// # The contract
//
//  1. Values may repeat.
//  2. [New] looks at values only, never at times or sessions. What it finds holds in every
//     execution that the Strength allows. If there are Flaws, there is no such execution.
//  3. An Edge holds in every such execution, and [History.Cycle] finds a short cycle of edges that
//     the Strength forbids. It may miss a violation that needs a case distinction.
//  4. [Problem.Decide] is exact unless it answers Unknown: it finds a commit order that obeys hard
//     order and explains every read, or proves that there is none. What it cannot decide of one
//     cell does not hide a violation in the others.
//  5. A pending transaction reads nothing. If nobody can have seen it, it writes nothing either.
//     Otherwise, that it never happened is the same as that it came last, so every order here
//     includes all transactions.
//
// # Files
//
// Start with decide.go. The other files follow in the order of a check, and each has its argument
// at the top.
//
//   - levels.go lists the levels, and order.go says what hard order means at each.
//   - Values give each read its source and each list its versions, or show a flaw: history.go,
//     lists.go, sets.go, uncommitted.go, flaw.go. counters.go, repeats.go, scans.go and deletes.go
//     bring the other cells and steps into that form.
//   - One graph holds hard order and these dependencies: events.go, on top of graph.go.
//     first_order.go guesses an order to start from.
//   - Below Prefix, a write that is visible to a read precedes the read's source: visible.go,
//     causal.go, and choose.go if values repeat. committed.go is a shortcut for a pass at the two
//     levels of read committed, on top of package versions. fracture.go finds the fractured
//     reads of lists that these levels allow, for a warning, and fracture_sums.go those of counters.
//   - From Prefix on, inference adds the arcs that follow from others (infer.go), and clause
//     learning repairs the order (serial.go, repair.go, learn.go; parallel.go at Parallel).
//     Stronger levels get a short try first (stronger.go).
//   - confirm.go checks the commit order of a pass again.
//   - A violation is reduced to a few transactions (counterexample.go). cycle.go and likely.go
//     derive the simplest cycle among them, and shape.go describes it for package taxonomy, which
//     names it.
//   - severity.go looks for a more severe anomaly, and census.go with dependencies.go for all
//     anomalies. Neither changes the verdict or its proof.
package txn
