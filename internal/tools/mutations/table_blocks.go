package main

// This file has the mutations for the rules of reading history files in pieces: the native format in parallel
// blocks of lines, Jepsen's EDN format in batches of events, and the formats of other checkers of transactions,
// such as Plume. doc.go explains the columns of a row.
//
// timeRule and fileRule come from other tables. Both take (test, name, file, from, to), with a file below
// engine/history.

// blockRule makes a row about reading the native format in parallel. file is below engine/history.
func blockRule(name, file, from, to string) mutation {
	return timeRule("TestParallelReadingEqualsSequential", "blocks: "+name, file, from, to)
}

// batchRule makes a row about reading events in batches. file is below engine/history/importers.
func batchRule(name, file, from, to string) mutation {
	return fileRule("TestBatchesEqualTheWholeFile", "batches: "+name, "importers/"+file, from, to)
}

// txnInputRule makes a row about reading transactions. file is below engine/history/importers.
func txnInputRule(test, name, file, from, to string) mutation {
	return fileRule(test, "transactions: "+name, "importers/"+file, from, to)
}

func init() {
	add([]mutation{
		blockRule("a line may start at the edge of a block.", "native_block.go", `max(from-1, 0)`, `from`),
		blockRule("an early completion outlives its block.", "native_line.go", `c.strs[i] = strings.Clone(s)`, `c.strs[i] = s`),
		batchRule("a later batch cannot change a decision.", "build.go", `b.base > 0 && b.decisions != before`, `false && b.decisions != before`),
		fileRule("TestBystanderInvokesInALaterBatch", "batches: a bystander may turn out to be a client.", "importers/batch.go", `b.bystanders[process] || `, ``),
		batchRule("an invented name may turn out to be taken.", "batch.go", `b.names[process] || `, ``),
		batchRule("the whole file decides who is a nemesis.", "nemesis.go", `case b.partial &&`, `case false &&`),
		txnInputRule("TestTransactionsInEveryFormat", "Plume's 0 is the initial state.", "plume.go", `s.operands[s.keyLength:] == ",0"`, `false`),
		txnInputRule("TestTransactionsInEveryFormat", "Plume's transaction -1 is aborted.", "plume.go", `op.Outcome = history.Fail`, `op.Outcome = history.OK`),
		txnInputRule("TestStatements", "without its commit a transaction is pending.", "tablesql.go", `case t.hasCommit && `, `case false && `),
		txnInputRule("TestStatementLogs", "a rollback does not undo a commit that timed out.", "tablesql.go", `case a.end == "":`, `case a.end == "" || f == "abort":`),
		txnInputRule("TestStatementLogs", "a second commit may be what committed.", "tablesql.go", `case a.commitInDoubt && `, `case false && `),
	})
}
