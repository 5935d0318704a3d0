package main

// This file has the mutations for the rules of the models and solvers for the histories of common test workloads:
// sets, counters, conditional writes and banks. doc.go explains the columns of a row.

func init() {
	add([]mutation{
		by("cmd", "TestScripts", "A set that reads as nil is empty by default.", "models/internal/analysis/set_full.go", `if h.Header.NilReadAssumed {`, `if false {`),
		by("models", "TestCounterFinalAgainstDefinition", "An add called after a final read does not explain it.", "models/internal/analysis/counter_final.go",
			`beforeRead(add) || afterRead(add)`, `beforeRead(add)`),
		by("models", "TestPutIfAbsent", "A SETNX that returned 0 was refused.", "models/internal/decode/answers.go",
			`return history.Bool(succeeded), succeeded ||`, `return history.True, succeeded ||`),
		by("engine/solver/txn", "TestCellsFromUnknownBalances", "Any concurrent transfer may precede a bank's first read.", "engine/solver/sums/subsets.go", `e.extend(e.pool)`, `e.extend(nil)`),
	})
}
