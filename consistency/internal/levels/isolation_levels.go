package levels

// This file adds the isolation levels of package txn to the list of built-in levels, with their definitions and
// sources as `pinyon levels` prints them.

import (
	"pinyon/engine/history"
	"pinyon/engine/order"
	"pinyon/engine/solver/txn"
)

// The papers that define the levels.
const (
	adya = `Adya, "Weak Consistency: A Generalized Theory and Optimistic Implementations for Distributed ` +
		`Transactions", 1999`
	biswasEnea = `Biswas and Enea, "On the Complexity of Checking Transactional Consistency", OOPSLA 2019`
	cerone     = `Cerone, Bernardi, Gotsman, "A Framework for Transactional Consistency Models with Atomic ` +
		`Visibility", CONCUR 2015`
	ceroneGotsman = `Cerone and Gotsman, "Analysing Snapshot Isolation", PODC 2016`
	crooks        = `Crooks, Pu, Alvisi, Clement, "Seeing is Believing: A Client-Centric Specification of ` +
		`Database Isolation", PODC 2017`
	daudjee = `Daudjee and Salem, "Lazy Database Replication with Snapshot Isolation", VLDB 2006`
)

// isolationDocs has the definition and the source of each isolation level, by name.
var isolationDocs = map[string]struct{ definition, source string }{
	"strict-serializable": {
		definition: "Like serializable, but the commit order also respects real time and each process's order. For " +
			"single operations, this is the same as linearizable.",
		source: `Papadimitriou, "The Serializability of Concurrent Database Updates", 1979`,
	},
	"strong-session-serializable": {
		definition: "Like serializable, but the commit order also respects each process's order. For single " +
			"operations, this is the same as sequential.",
		source: biswasEnea + " (serializability)",
	},
	"serializable": {
		definition: "Transactions appear to run one at a time, so each sees all that committed before it. The " +
			"commit order need not respect real time or each process's order.",
		source: adya + " (PL-3)",
	},
	RepeatableRead: {
		definition: "Like serializable, but phantoms are allowed. A scan may miss a row, as it may at " +
			"read-committed. In Adya's terms, anti-dependencies through predicates are allowed. Without scans, " +
			"this is the same as serializable.",
		source: adya + " (PL-2.99)",
	},
	"strong-snapshot-isolation": {
		definition: "Like snapshot-isolation, but snapshots are fresh. A transaction's snapshot includes every " +
			"transaction that returned before it started, or that came earlier in its session.",
		source: daudjee,
	},
	"strong-session-snapshot-isolation": {
		definition: "Like snapshot-isolation, but a snapshot includes the earlier transactions of its session.",
		source:     daudjee,
	},
	"snapshot-isolation": {
		definition: "Each transaction reads from one snapshot, and of two that write the same key, one sees the " +
			"other. A snapshot is a prefix of the commit order. It must include every earlier transaction that wrote " +
			"a key which this transaction writes. Write skew is allowed. PostgreSQL calls this level repeatable " +
			"read.",
		source: adya + " (PL-SI)",
	},
	"strong-session-transactional-prefix": {
		definition: "Like transactional-prefix, but the prefix includes the earlier transactions of the same " +
			"session.",
		source: biswasEnea + " (prefix consistency)",
	},
	"transactional-prefix": {
		definition: "Each transaction reads one prefix of the commit order. Lost updates are allowed, long " +
			"forks are not.",
		source: cerone,
	},
	"strong-session-parallel-snapshot-isolation": {
		definition: "Like parallel-snapshot-isolation, but a transaction also depends on the earlier transactions " +
			"of its session.",
		source: ceroneGotsman,
	},
	"parallel-snapshot-isolation": {
		definition: "A transaction sees the writes of every transaction that it depends on, or newer versions. T2 " +
			"depends on T1 if it reads or overwrites a write of T1, directly or through a chain of other " +
			"transactions. Long forks are allowed, but lost updates are not.",
		source: cerone,
	},
	"consistent-view": {
		definition: "No cycle of dependencies has exactly one anti-dependency (G-single). This is another " +
			"definition of parallel-snapshot-isolation, and the two allow the same histories.",
		source: adya + " (PL-2+); " + crooks + " (their equality)",
	},
	"transactional-causal": {
		definition: "A transaction sees the writes in its causal past, or newer versions. Its causal past contains " +
			"the earlier transactions of its session, the transactions that it read from, and their causal pasts " +
			"in turn. For single operations, this is the same as causal-convergence.",
		source: biswasEnea + " (causal consistency)",
	},
	"strong-session-read-atomic": {
		definition: "Like read-atomic, but a transaction also sees the earlier writes of its session, or newer " +
			"versions. The transactions of each session commit in order.",
		source: biswasEnea + " (read atomic)",
	},
	"read-atomic": {
		definition: "Like read-committed, but a transaction sees all of another's writes or none. If T2 sees one " +
			"of T1's writes, then on every key that T1 wrote, T2 sees T1's version or a newer one. " +
			"A read of a list counts as seeing only its last append. If T2 misses a write of T1 and sees another only " +
			"as an earlier element of a list, the level holds, and Pinyon warns; consistent-view forbids that. " +
			"Likewise, a read of a counter counts as seeing only its last addition.",
		source: `Bailis et al., "Scalable Atomic Visibility with RAMP Transactions", SIGMOD 2014`,
	},
	"strong-session-read-committed": {
		definition: "Like monotonic-atomic-view, but the transactions of each session commit in order. Elle's " +
			"level of the same name is weaker: it adds session order to read-committed.",
		source: biswasEnea + " (read committed)",
	},
	"monotonic-atomic-view": {
		definition: "Like read-committed, but once T2 has seen a write of T1, it cannot miss the others. On every " +
			"key that T1 wrote, the later steps of T2 see T1's version or a newer one.",
		source: `Bailis et al., "Highly Available Transactions: Virtues and Limitations", VLDB 2014`,
	},
	"read-committed": {
		definition: "A transaction sees only initial values, its own writes, " +
			"and the final writes of earlier transactions. This rules " +
			"out aborted reads, intermediate reads and circular information flow.",
		source: adya + " (PL-2)",
	},
	"read-uncommitted": {
		definition: "A transaction sees its own writes, and may see any write of another, even an aborted one. " +
			"Completed transactions must append to all lists in the same order.",
		source: adya + " (PL-1)",
	},
}

// RepeatableRead is the one level whose name means different things in the literature and in databases.
const RepeatableRead = "repeatable-read"

// repeatableReadNotice is printed with every verdict at that level.
const repeatableReadNotice = "repeatable-read is Adya's level, which is serializable except for phantoms; for " +
	"PostgreSQL's repeatable read, use snapshot-isolation"

// bindings gives, for each txn.Binding, the function that adds its hard order: none, session order, or session
// order and real time.
var bindings = [...]func(*history.View, *order.Rules) error{
	txn.Unbound:  func(*history.View, *order.Rules) error { return nil },
	txn.Sessions: orderSession,
	txn.RealTime: orderSessionAndRealTime,
}

// isolationFamilies returns the entries of the isolation levels for the list of built-in levels.
func isolationFamilies() (list []family) {
	for _, l := range txn.Levels {
		doc := isolationDocs[l.Name]
		list = append(list, family{
			name:     l.Name,
			doc:      doc.definition,
			source:   doc.source,
			whyLocal: "transactions span keys", // why the level is not local
			build:    withoutParameters(bindings[l.Binding]),
		})
	}
	return list
}

// IsIsolation reports whether name is an isolation level of transactions.
func IsIsolation(name string) bool { _, ok := isolationDocs[name]; return ok }
