// Package verify checks the evidence behind a verdict again, without using the engine that found the verdict. It
// is what `pinyon verify` runs. The evidence is stored in a proof file ([File]), and [File.Check] accepts it,
// refuses it, or says that it is not checkable.
//
// # Why its answer can be trusted
//
// A level is a predicate on pairs of operations ([Definition]), written down as the documents state it and
// evaluated pair by pair. Nothing here is shared with the engine's clocks, chains, tie rules or splitting by key.
// Only the columns of the history and the user's model are common to both.
//
// # What it verifies
//
//   - A proof file belongs to the history, has a part for every key, and its verdict follows from its parts.
//   - A witness (an order of operations) holds every completed operation exactly once, respects the level's
//     relation between the operations that it holds, and is legal step by step.
//   - Every edge of a cycle follows from the definition, and every operation on it completed.
//   - At a level without a single order, such as causal: the sources of the reads, the order of the writes and the
//     orders of the processes meet the definition, and every step of the proof of a violation follows.
//   - At an isolation level: the level allows the commit order, or allows no order of the transactions named.
//
// A violation that only a search found is verified by a walk along the store's log, if hints give the operations their
// positions there ([Log]). If that does not confirm it, every order is tried, provided that the history or a violating
// key has at most 12 operations (maxTried). Otherwise it is not checkable. The text of a reason is not verified.
//
// # Terms
//
// A spec.Subject is a history together with its model. Its history.View holds the operations as columns, and an
// int32 such as x, a, b, r or w is the index (position) of an operation there. View.Info[x] says that x is pending
// ("unanswered"): its outcome is unknown, so it may or may not have taken effect. View.Read[x] says that x cannot
// change the state, and View.Idle[x] that x is pending and could only have read. A spec.Machine is the model as a
// step function over numbered states. Its Tokens, if any, give the values that operations read and write as small
// integers, or -1 for none: Want is the value that an operation expects, Demand the same only if the operation is
// illegal without it (unlike a compare-and-set whose result is unknown), Write the value that it writes, and Held the
// value in a state. Subject.Machine(ctx, view, debug) makes a machine; debug is never set here. Subject.Transactional
// says that the operations are transactions. Subject.Groups is set only if different keys follow different models, and
// lists the operations by model.
//
// Hard order is all the order that a witness must respect: the order of the level, and "extra", which is the order
// that oracles derive from hints (metadata from the store, such as revisions). A session is the operations of one
// process. The source of a read is the write whose value the read returned: the read "saw" that write.
//
// A transaction is a list of steps (spec.CellUse), each of which reads or updates a cell: one key, which holds a
// value, a list, a set or a number. spec.CellUses has the steps of all transactions. A scan is a step that reads a
// range of cells, and a miss is a cell in that range which the scan did not return. A version is the content of a
// cell after one transaction. A commit order is the order in which transactions take effect.
//
// The Kind of a step is CellRead or CellWrite for a value, CellReadList or CellAppend for a list, CellReadSet or
// CellInsert for a set, CellAdd for a number, CellScan, or CellRestZero, which finds 0 in every number that the
// transaction has not read. Its Value, or its List of elements, is what it read or wrote; history.Absent means none.
// In CellUses, Key and Initial give each cell's name and initial content, and Pending marks the pending transactions.
// Numbers says that some step is a CellAdd or a CellRestZero. ScanOf returns the range and results of a scan, and
// Misses and Missed tell its misses. Aborted, Failures and Failed tell whether, how often and which values failed
// transactions wrote to a cell.
//
// The package's own words:
//
//   - part (FilePart): the verdict and evidence for one key, or for the whole history if File.Split is false. Its
//     members are the positions of its operations, in ascending order. Its evidence is an Order for a pass, and for a
//     violation a Cycle, operations with contradictory Hints, a Core, or Transactions that have no commit order. At a
//     weak level (below), it is Saw, Arbitration and Views for a pass, and a Pattern for a violation.
//   - checker: one run of File.Check. It embeds the level's definition (leveldef.Detailed), whose method Holds
//     says whether the level puts one operation before another. Its field at maps the ids in the proof to
//     positions.
//   - piece: the operations of one part as a View of their own.
//   - core: a counterexample, that is, a few operations that are a violation by themselves.
//   - refuse, cannot: make a Result that is Refused or NotCheckable. The zero Result is Accepted.
//   - weak: a level without a single order (weakLevel), or one run of its check.
//   - sights: the possible sources of each read. The constant initially stands for the initial value as a source.
//   - arbitration: one order of all writes. The type witness holds the evidence of a pass at a weak level, and its
//     place[x] is the rank of write x in the arbitration, from 1, or 0 if x has none.
//   - execution: transactions that are committed one by one (isolation_execution.go). Its field uses has their steps,
//     versions the versions of each cell so far, and variants the reads and updates that each may have done. gaveUp
//     says that a limit was reached, so that a failure proves nothing; maxTries is the limit on its counter tries.
//   - readRule: which versions a transaction may read. From weak to strong: anyWrite (read-uncommitted), anyVersion
//     (read-committed), monotonicView (monotonic-atomic-view), atomicView (read-atomic), causalView
//     (transactional-causal), parallelSnapshot, prefixView, snapshotView (snapshot-isolation) and latestVersion
//     (serializable). latestRows (repeatable-read) is latestVersion, except that a miss may be of any version.
//   - txnRead: a step that reads. Its ownUpdates are the earlier updates of its transaction. wouldMatch is set only
//     for a miss, and says whether the scan would have returned a value. returns(c) reports whether the read gives
//     its recorded result if the cell has the content c. content.after(step) applies an update.
//   - line: a topological order. past: the causal past, or the versions that a key has had.
//
// # Files
//
// Start with check.go, and file.go for the format. witness.go, inorder.go, lag.go and join.go check a witness.
// cycle.go, stale.go, model_rule.go, log.go and exhaust.go check a violation. weak*.go, sights.go, pattern.go and
// session.go cover the levels without a single order, and isolation*.go the isolation levels.
package verify
