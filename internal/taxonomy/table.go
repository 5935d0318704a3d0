package taxonomy

// This file has the rows of the table of anomalies, and the tests on a txn.Shape that several rows
// share. The list of anomalies in docs/reference/glossary.md is generated from it.

import "pinyon/engine/solver/txn"

// The names of the anomalies that other packages refer to. The Meaning of its row in Table defines
// each.
const (
	StaleRead         = "stale read"
	Inversion         = "new-old inversion"
	Disagreement      = "reads disagree"
	Divergence        = "replicas diverge"
	DivergedReplica   = "diverged replica"
	LostUpdate        = "lost update"
	Race              = "race"
	LostWrite         = "lost write"
	AppliedTwice      = "update applied twice"
	AppliedInPart     = "update applied in part"
	Rollback          = "rollback"
	NeverWritten      = "value nobody wrote"
	FailedWrite       = "read of a failed write"
	AbortedRead       = "aborted read"
	FutureRead        = "read from the future"
	WrongRefusal      = "compare-and-set wrongly refused"
	SessionBroken     = "session broken"
	CausalityBroken   = "causality broken"
	OrderCycle        = "cycle of dependencies"
	DuplicateElement  = "duplicate element"
	LostElement       = "lost element"
	FalseEmpty        = "wrongly empty"
	FalseFull         = "wrongly full"
	OverCapacity      = "over capacity"
	OutOfOrder        = "element out of order"
	TwoHolders        = "two lock holders"
	TooManyHolders    = "more holders than permits"
	NotHolder         = "release without the lock"
	HintsConflict     = "hints contradict each other"
	HintsAgainstTime  = "hints contradict real time"
	HintsAgainstOwn   = "hints contradict session order"
	HintsAgainstValue = "value and hint disagree"
	WrongRowCount     = "wrong row count"
	Impossible        = "impossible result"
)

// Table lists the anomalies of single operations, and then those of transactions. The order of the
// second part matters, because Of takes the first row that matches: a special case stands before
// the general one, and each test relies on the failure of those before it. A name has several rows
// if it is reached in several ways.
var Table = []Kind{
	{Name: StaleRead, Breaks: "regular",
		Meaning: "A read missed an earlier update, and nothing shows that the update is lost."},
	{Name: Inversion, Breaks: "linearizable",
		Meaning: "One read saw a new value, and a later read the old one."},
	{Name: Disagreement, Breaks: "linearizable",
		Meaning: "Two reads after two writes differ on which write was last."},
	{Name: Divergence, Breaks: "eventual",
		Meaning: "The settled reads of a key disagree, and no pending write explains the difference."},
	{Name: DivergedReplica, Breaks: AnyLevel,
		Meaning: "The results of a node do not fit the log at the positions that it reports, while those of another node do."},
	{Name: LostUpdate, Breaks: "linearizable",
		Meaning: "An update built on a state that another had replaced, or left no trace."},
	{Name: Race, Breaks: "linearizable",
		Meaning: "A call was not atomic: it acted on a state that an overlapping call had changed, or had only half changed."},
	{Name: LostWrite, Breaks: "regular",
		Meaning: "An acknowledged write is missing, and no later result has it; in a " +
			"register, a later update built on the value before the write, or the settled reads lack it."},
	{Name: AppliedTwice, Breaks: "linearizable",
		Meaning: "A result fits only if one update is counted twice."},
	{Name: AppliedInPart, Breaks: "linearizable",
		Meaning: "Some calls always show the effect of an update, and others never do."},
	{Name: Rollback, Breaks: "regular",
		Meaning: "The object went back to an earlier state, and carried on from there."},
	{Name: NeverWritten, Breaks: AnyLevel,
		Meaning: "No update wrote the value, and it is not the initial one."},
	{Name: FailedWrite, Breaks: AnyLevel,
		Meaning: "Only an operation recorded as failed explains the result."},
	{Name: FutureRead, Breaks: "linearizable",
		Meaning: "Every write of the value comes after the read."},
	{Name: WrongRefusal, Breaks: "linearizable",
		Meaning: "A compare-and-set was refused although the key held the expected value."},
	{Name: SessionBroken, Breaks: "per-key-sequential",
		Meaning: "A client missed its own write, or its reads went backward."},
	{Name: CausalityBroken, Breaks: "causal",
		Meaning: "A client saw an effect, and then missed its cause."},
	{Name: OrderCycle, Breaks: "linearizable",
		Meaning: "What the operations saw and missed puts them in a cycle."},
	{Name: DuplicateElement, Breaks: "linearizable", Finding: "duplicated",
		Meaning: "An element came out more often than it went in."},
	{Name: LostElement, Breaks: "linearizable", Finding: "lost",
		Meaning: "An element was added to a set or container, is missing, and never appears again."},
	{Name: "unexpected element", Breaks: "linearizable", Finding: "unexpected",
		Meaning: "An element came out that had not gone in."},
	{Name: FalseEmpty, Breaks: "linearizable",
		Meaning: "A container was found empty while it held an element."},
	{Name: FalseFull, Breaks: "linearizable",
		Meaning: "A bounded queue refused an element while it had room."},
	{Name: OverCapacity, Breaks: "linearizable",
		Meaning: "A bounded queue accepted an element while it was full."},
	{Name: OutOfOrder, Breaks: "linearizable",
		Meaning: "A container handed out the wrong element."},
	{Name: TwoHolders, Breaks: "linearizable",
		Meaning: "A lock was granted while it was held."},
	{Name: TooManyHolders, Breaks: "linearizable",
		Meaning: "A semaphore granted a permit while all were held."},
	{Name: NotHolder, Breaks: "linearizable",
		Meaning: "A release succeeded for a client that did not hold the lock."},
	{Name: HintsConflict, Breaks: AnyLevel,
		Meaning: "The hints fit no order, as when two writes have one revision."},
	{Name: HintsAgainstTime, Breaks: "linearizable",
		Meaning: "The hints put an operation before one that had already returned."},
	{Name: HintsAgainstOwn, Breaks: "sequential",
		Meaning: "The hints reverse two operations of one client."},
	{Name: HintsAgainstValue, Breaks: AnyLevel,
		Meaning: "A read's value is not the one at the position of its hint."},
	{Name: "revision goes back", Breaks: "linearizable",
		Meaning: "A write started from a revision (or version, or tail) below one that the store had already reached."},
	{Name: "revision skipped", Breaks: "linearizable",
		Meaning: "The store reached a revision that the writes so far, pending ones included, cannot account for."},
	{Name: "compacted revision used", Breaks: "linearizable",
		Meaning: "etcd compacted at or below a revision at which it had already compacted, or read below it."},
	{Name: "duplicate insert", Breaks: AnyLevel,
		Meaning: "An SQL insert created a row that had been written, and no delete can have removed it in between."},
	{Name: "deleted row found", Breaks: AnyLevel,
		Meaning: "An SQL update or delete counted a row that had been deleted, and no write can have made it again."},
	{Name: WrongRowCount, Breaks: "linearizable",
		Meaning: "No commit order explains which rows the SQL inserts, updates and deletes found."},
	{Name: Impossible, Breaks: "linearizable",
		Meaning: "None of the above; the explanation says why the model rejects the result."},

	// Transactions: flaws.
	{Name: "internal inconsistency", Breaks: "read-uncommitted", Is: hasFlaw(txn.Internal),
		Meaning: "A read contradicts the writes of its own transaction."},
	{Name: AbortedRead, Code: "G1a", Breaks: "read-committed",
		Is:      func(s txn.Shape) bool { return s.Flaw == txn.Unwritten && s.Aborted },
		Meaning: "A read shows a write of a transaction that failed."},
	{Name: "lost row", Breaks: "read-uncommitted",
		Is:      func(s txn.Shape) bool { return s.Flaw == txn.Unwritten && s.Phantom },
		Meaning: "A scan lacks a row of the initial state that no transaction removed."},
	{Name: "malformed scan", Breaks: "read-uncommitted", Is: hasFlaw(txn.Misreported),
		Meaning: "A scan returned a row that it did not ask for, a row twice, or its rows out of order."},
	{Name: NeverWritten, Breaks: "read-uncommitted", Is: hasFlaw(txn.Unwritten),
		Meaning: "No transaction wrote the value, and it is not the initial one."},
	{Name: OutOfOrder, Breaks: "read-uncommitted",
		Is: func(s txn.Shape) bool { return s.Flaw == txn.Intermediate && s.Checked == txn.ReadUncommitted },
		Meaning: "A list has an element of a transaction that does not follow its earlier " +
			"ones; stronger levels call that an intermediate read."},
	{Name: "intermediate read", Code: "G1b", Breaks: "read-committed", Is: hasFlaw(txn.Intermediate),
		Meaning: "A read shows some of the changes that a transaction made to a key, but not its last."},
	{Name: DuplicateElement, Breaks: "read-uncommitted", Is: hasFlaw(txn.Duplicate),
		Meaning: "A read has an element more often than it was added."},
	{Name: Disagreement, Code: "incompatible-order", Breaks: "read-uncommitted", Is: hasFlaw(txn.Diverged),
		Meaning: "Of two reads of a list or set, neither extends the other; read-uncommitted " +
			"forbids that only for completed appends to a list."},
	{Name: LostElement, Breaks: "read-uncommitted", Is: hasFlaw(txn.Truncated),
		Meaning: "A read lacks an element that was there from the start."},
	// Transactions: cycles.
	{Name: LostUpdate, Code: "G-single", Breaks: "consistent-view",
		Is:      func(s txn.Shape) bool { return s.LosesUpdate && s.Saw == 0 && s.Checked.KeepsUpdates() },
		Meaning: "Two transactions changed a key, and the later had read it without the change of the earlier."},
	{Name: OrderCycle, Code: "G2", Breaks: "serializable",
		Is: func(s txn.Shape) bool { return needsSerialOrder(s) && s.Phantom },
		Meaning: "The order of writes in a cycle follows from a missed write, and the cycle " +
			"from a row that a scan did not find."},
	{Name: OrderCycle, Code: "G2-item", Breaks: "repeatable-read", Is: needsSerialOrder,
		Meaning: "The order of writes in a cycle follows from a missed write, and snapshot isolation allows it."},
	{Name: OrderCycle, Code: "G-nonadjacent", Breaks: "snapshot-isolation",
		Is: func(s txn.Shape) bool {
			return !s.Adjacent && (s.RestsOnMissed && s.Found != txn.Parallel || s.Missed > 1 && s.Overwrote > 0)
		},
		Meaning: "A cycle rests on overwrites and on several missed writes, no two of them in a row."},
	{Name: "write cycle", Code: "G0", Breaks: "read-uncommitted",
		Is: func(s txn.Shape) bool { return s.Flaw == txn.Interleaved || s.Edges > 0 && s.Saw+s.Missed == 0 },
		Meaning: "Transactions overwrote each other in a cycle; of registers, that shows only " +
			"at the level whose reads reveal it."},
	{Name: FutureRead, Code: "G1c", Breaks: "read-committed",
		Is: func(s txn.Shape) bool { return s.Edges == 2 && s.Saw == 1 && s.Hard == 1 },
		Meaning: "A transaction saw a write of one that comes after it, " +
			"by an order that the level or an oracle requires."},
	{Name: "circular information flow", Code: "G1c", Breaks: "read-committed",
		Is:      func(s txn.Shape) bool { return s.Edges > 0 && s.Missed == 0 },
		Meaning: "Transactions saw or overwrote each other's writes in a cycle."},
	{Name: StaleRead, Code: "G-single", Breaks: "strong-snapshot-isolation",
		Is:      func(s txn.Shape) bool { return s.Missed == 1 && s.Hard > 0 && s.Needs != txn.ByProcess },
		Meaning: "A transaction missed a write that real time or the hints put before it."},
	{Name: SessionBroken, Code: "G-single", Breaks: "strong-session-read-atomic",
		Is:      func(s txn.Shape) bool { return s.Edges == 2 && s.Missed == 1 && s.Hard == 1 },
		Meaning: "A transaction missed an earlier write of its own session."},
	{Name: CausalityBroken, Code: "G-single", Breaks: "transactional-causal",
		Is: func(s txn.Shape) bool {
			return s.Edges > 2 && s.Missed == 1 && s.Overwrote == 0 && (s.Hard > 0 || !s.Checked.KeepsUpdates())
		},
		Meaning: "A transaction missed a write that precedes it by way of sessions and reads."},
	{Name: "non-monotonic read", Code: "G-single", Breaks: "monotonic-atomic-view",
		Is: func(s txn.Shape) bool { return sawPartOfWriter(s) && foundAt(s, txn.MonotonicView) },
		Meaning: "A transaction saw a write of another, and afterward missed one; stronger " +
			"levels forbid that in either order."},
	{Name: "predicate-many-preceders", Code: "PMP", Breaks: "read-atomic",
		Is:      func(s txn.Shape) bool { return sawTwoVersions(s) && s.Phantom },
		Meaning: "A transaction found a row, and one of its scans did not: the phantom read of ANSI SQL."},
	{Name: "non-repeatable read", Code: "G-single", Breaks: "read-atomic", Is: sawTwoVersions,
		Meaning: "A transaction read a key twice, and another changed it in between."},
	{Name: "fractured read", Code: "G-single", Breaks: "read-atomic",
		Is: func(s txn.Shape) bool { return sawPartOfWriter(s) && !s.Checked.KeepsUpdates() },
		Meaning: "A transaction saw one write of another and missed a second; levels that " +
			"forbid lost updates call that read skew."},
	{Name: OrderCycle, Code: "G-single", Breaks: "transactional-prefix",
		Is:      func(s txn.Shape) bool { return s.Missed == 1 && foundAt(s, txn.Prefix) },
		Meaning: "A transaction saw a write, and missed one that overwrites and reads put before it."},
	{Name: "read skew through a predicate", Code: "G-single", Breaks: "consistent-view",
		Is:      func(s txn.Shape) bool { return s.Missed == 1 && s.Phantom },
		Meaning: "A scan did not find a row of a transaction that its own depends on."},
	{Name: "read skew", Code: "G-single", Breaks: "consistent-view",
		Is:      func(s txn.Shape) bool { return s.Missed == 1 },
		Meaning: "A transaction missed a write of one that it depends on."},
	{Name: "write skew through a phantom", Code: "G2", Breaks: "serializable",
		Is: func(s txn.Shape) bool { return s.Adjacent && s.Phantom },
		Meaning: "Write skew in which a scan did not find a row, as when two transactions " +
			"find a room free and both book it."},
	{Name: "write skew", Code: "G2-item", Breaks: "repeatable-read",
		Is:      func(s txn.Shape) bool { return s.Adjacent },
		Meaning: "A cycle has two missed writes in a row, as when each of two transactions misses the other's."},
	{Name: "long fork", Code: "G-nonadjacent", Breaks: "transactional-prefix",
		Is:      func(s txn.Shape) bool { return s.Missed > 1 },
		Meaning: "Readers saw independent writes in different orders."},
	{Name: Impossible, Breaks: "serializable",
		Is:      func(txn.Shape) bool { return true },
		Meaning: "No order gives the results, but no one short cycle shows that."},
}

// hasFlaw returns a test for a flaw of this kind.
func hasFlaw(kind txn.FlawKind) func(txn.Shape) bool {
	return func(s txn.Shape) bool { return s.Flaw == kind }
}

// foundAt reports whether a cycle was both found at this strength and checked at it, and so is not
// the explanation of a stronger level.
func foundAt(s txn.Shape, strength txn.Strength) bool {
	return s.Found == strength && s.Checked == strength
}

// needsSerialOrder recognizes a cycle that only a serial order forbids, although it is no write
// skew: the order of its writes was inferred from a missed write, at a strength that requires a
// serial order.
func needsSerialOrder(s txn.Shape) bool {
	return s.RestsOnMissed && !s.Adjacent && s.Found >= txn.Repeatable
}

// sawTwoVersions recognizes a transaction that saw two versions of one key.
func sawTwoVersions(s txn.Shape) bool {
	return s.Flaw == txn.Unrepeatable || sawPartOfWriter(s) && s.OneCell
}

// sawPartOfWriter recognizes a transaction that saw one write of another transaction, and missed a
// second.
func sawPartOfWriter(s txn.Shape) bool { return s.Edges == 2 && s.Saw == 1 && s.Missed == 1 }
