package main

// This file has the mutations for the rules of reading histories from tables, such as CSV logs of SQL statements,
// and of the meaning of SQL inserts. A statement is idle if it changed no row. doc.go explains the columns of a
// row.

// tableRule makes a row whose test is in internal/pipeline.
func tableRule(test, name, file, from, to string) mutation {
	return by("internal/pipeline", test, "Tables: "+name, file, from, to)
}

const (
	importersDir = "engine/history/importers/"
	insertRuleGo = "models/transactions_rows.go"
)

var _ = add([]mutation{
	tableRule("TestRangesAreNeverKeys", "only a select can have a range.", importersDir+"tablestep.go",
		`case s.key.Kind() == history.KindObject:`, `case false:`),
	tableRule("TestGrammarOfStatements", "a row count is not the value that was written.", importersDir+"tablegrammar.go",
		` && !(countsRows && isNumber)`, ` && (isNumber || true)`),
	tableRule("TestKnownResultsInPendingTransactions", "a delete of no row stays idle when its commit times out.", importersDir+"tablestep.go",
		`case effect == effectNoRow && s.transaction != history.OK:`, `case false:`),
	tableRule("TestKnownResultsInPendingTransactions", "a delete of one row stays a write when its commit times out.", importersDir+"tablestep.go",
		`step.input = history.True`, `step.input = history.Null`),
	tableRule("TestTextStaysText", "two spellings of a decimal stay apart.", importersDir+"tabledecimal.go",
		`	return errDecimalsAreText`, `	return nil`),
	tableRule("TestStatusesThatAreAnswers", "a read with the status 404 found nothing, even if that is mapped to fail.", importersDir+"tablestatus.go",
		`case notFound && reads:`, `case notFound && reads && mapped == evOK:`),
	tableRule("TestRowsAreCreatedOnce", "a pending insert need not have created its row.", insertRuleGo,
		`if !committed {`, `if false {`),
	tableRule("TestRowsAreCreatedOnce", "a delete that found no row makes no room.", insertRuleGo,
		` || answered && step.answer == "false"`, ``),
	tableRule("TestRowsAreCreatedOnce", "the clock error may put a delete between two inserts.", insertRuleGo,
		`history.Never-clock.MaxSkew()) + clock.MaxSkew()`, `history.Never-clock.MaxSkew())`),
})
