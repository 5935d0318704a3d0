package main

// This file has the mutations for the rules of the oracles for Redis and PostgreSQL, which order operations by
// replication offsets or log sequence numbers (LSNs), and of the workloads for these databases. doc.go explains
// the columns of a row.

func init() {
	add([]mutation{
		by("oracles", "TestBuiltinsEqualTheirFiles", "Redis offsets are compared within one replication ID.", "oracles/databases.go",
			`return numberOf[id], ok`, `return 0, ok`),
		by("oracles", "TestBuiltinsEqualTheirFiles", "Writes of different rows may share an LSN.", "oracles/databases.go",
			`orderBy: numberLine("lsn", "lsn"),`, `orderBy: numberLine("lsn", "lsn"), allKeys: true,`),
		by("harness/internal/workload", "TestTransactionWorkload", "Retired keys get final reads.", "harness/internal/workload/workload.go",
			`return w.pool.used`, `return w.Keys`),
	})
}
