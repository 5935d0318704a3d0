package main

func init() {
	add([]mutation{
		by("oracles", "TestBuiltinsEqualTheirFiles", "Redis offsets are compared within one replication ID.", "oracles/databases.go",
			`return codes[id], ok`, `return 0, ok`),
		by("oracles", "TestBuiltinsEqualTheirFiles", "Writes of different rows may share an LSN.", "oracles/databases.go",
			`unique(false, "lsn")`, `unique(true, "lsn")`),
		by("harness", "TestTransactionWorkload", "Retired keys get final reads.", "harness/workload.go",
			`return w.pool.used`, `return w.keys`),
	})
}
