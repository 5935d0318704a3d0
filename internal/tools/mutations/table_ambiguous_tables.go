package main

// This file has the mutations for the rules by which readers of formats ask instead of guessing. tableRule is in
// table_tables.go, and doc.go explains the columns of a row.

var _ = add([]mutation{
	tableRule("TestAmbiguousStatementsAskForAChoice", "selects may belong to a transaction that gets its id later.",
		importersDir+"tablesql.go", `r.txns.lateID > 0 &&`, `false &&`),
	tableRule("TestAmbiguousStatementsAskForAChoice", "commits that answer different numbers may have failed.",
		importersDir+"tablegrammar.go", `if first.v == result.v {`, `if true {`),
	tableRule("TestSavepoints", "a rollback to a savepoint undoes the later writes.",
		importersDir+"tablesavepoints.go", `kept = kept[:savepoints[k]+1]`, `_ = k`),
	tableRule("TestCellsAreReadByTheirOperation", "an unknown status is no grant.",
		importersDir+"tablestatus.go", `!r.mayBeDeclined(f)`, `true`),
	tableRule("TestUnixTimesFromAPipeNeedTheirUnit", "a time bound needs the unit of the times.",
		importersDir+"table.go", `if o.MeasuresTime {`, `if false {`),
	tableRule("TestTextFormats", "a range is no key in any format.",
		importersDir+"importers.go", `if o.RefuseRangeKeys &&`, `if false &&`),
	tableRule("TestTextFormats", "Plume's load of zeros is the initial state.",
		importersDir+"plume.go", `r.takeLoadsAsInitial(rep)`, `_ = rep`),
})
