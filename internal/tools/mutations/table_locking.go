package main

// This file has the mutations for the rules of reading logs of SQL statements or HTTP requests that use optimistic
// locking, in which an update names the version that it expects. An update is idle if it changed no row. tableRule
// is in table_tables.go. doc.go explains the columns of a row.

var _ = add([]mutation{
	tableRule("TestUpdatesWithAnExpectedVersion", "an idle update with a version was refused.",
		importersDir+"tableversions.go",
		"\treturn conditional\n", "\treturn f\n"),
	tableRule("TestUpdatesWithAnExpectedVersion", "a count of 0 is a refusal in a key-value model.",
		importersDir+"tablekv.go",
		"history.Bool(count == history.Int(1))", "history.True"),
	tableRule("TestAnswersInOtherColumns", "a read whose error is NoSuchKey found nothing.",
		importersDir+"tablestatus.go",
		"\treturn message.text\n", "\treturn \"\"\n"),
})
