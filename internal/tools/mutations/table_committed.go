package main

// This file has the mutations for the shortcuts that decide and confirm long histories at read committed, in
// engine/solver/txn. doc.go explains the columns of a row.

// shortcutRule makes a row about the shortcut that decides.
func shortcutRule(name, from, to, test string) mutation {
	return isolated("Read committed: "+name, "engine/solver/txn/committed.go", from, to, test)
}

var _ = add([]mutation{
	shortcutRule("a cycle is no pass.",
		`c.events.sortFrom(guessOrderFromTimes(p.Rules)) != nil`, `c.events.sortFrom(guessOrderFromTimes(p.Rules)) != nil && false`,
		"TestCommittedAgainstReference"),
	shortcutRule("a later read must not return the initial value.", "\t\t\tok = false\n", "", "TestCommittedAgainstReference"),
	shortcutRule("a visible write precedes the source of a later read.",
		`c.events.link(w, source, byValue)`, ``, "TestCommittedEqualsFullCheck"),
	shortcutRule("all writes of a long transaction become visible.",
		`mustSee(w, later.cell)`, ``, "TestCommittedEqualsFullCheck"),
	shortcutRule("the reads of one cell form a chain.", `mustSee(w, r.cell)`, ``, "TestCommittedAgainstReference"),
	isolated("Read committed: a confirmed read has an earlier writer.", "engine/solver/txn/confirm.go",
		`committed.Has(s) ||`, `true ||`, "TestConfirmCommittedEqualsReplay"),
	by("engine/solver/txn/internal/versions", "TestVersionTableEqualsMap", "Read committed: a value that is written twice has several sources.",
		"engine/solver/txn/internal/versions/table.go", `return SeveralWriters, true`, `break`),
	isolated("A lost update is found without a search.", "engine/solver/txn/severity.go",
		`updating[r.source+1] = r`, ``, "TestSeverityInLongHistories"),
})
