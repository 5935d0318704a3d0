package main

// This file has the rules about what SQL statements say of the existence of rows, and the warning about fractured reads.

const (
	rowCountTest  = "TestRowCountsAreChecked"
	rowClaimsTest = "TestRowCountsAreComparedWithReadsAndCommits"
	rowClaimsGo   = "models/transactions_rows_claims.go"
	rowCountGo    = "models/transactions_rows_count.go"
)

var _ = add([]mutation{
	tableRule(rowCountTest, "a delete that counted a row found one.", importersDir+"tablestep.go",
		`step.verb = "delete-existing"`, `step.verb = "delete"`),
	tableRule(rowCountTest, "an acknowledgement is no count of rows.", importersDir+"tablestep.go",
		`(isTag || isCount)`, `(isTag || isCount || true)`),
	tableRule(rowCountTest, "an update without a count may have found no row.", insertRuleGo,
		`u.mayInsert = true`, `u.left = rowPresent`),
	by("models", "TestExcessOfRowChangesIsImpossible", "A write counts only for the inserts that follow it.", rowCountGo,
		`now.startedEntries - before.endedUndos - 1`, `before.startedEntries - before.endedUndos - 1`),
	by("models", "TestExcessOfRowChangesIsImpossible", "An update counts only for the deletes before it.", rowCountGo,
		`before.endedEntries+1`, `now.endedEntries+1`),
	by("engine/solver/txn", "TestEveryFracturedPassGetsAWarning", "A missed append may be that of the last writer seen.",
		"engine/solver/txn/fracture.go", `order.firstMissed[v] <= lastSeen`, `order.firstMissed[v] < lastSeen`),
	by("engine/solver/txn", "TestEveryFracturedSumGetsAWarning", "A later sum may include more transactions.",
		"engine/solver/txn/fracture_sums.go", `if p.Strength == MonotonicView {`, `if false {`),
	by("engine/solver/txn", "TestEveryFracturedSumGetsAWarning", "One set of transactions explains all sums.",
		"engine/solver/txn/fracture_sums.go", `possible[set] = possible[set] &&`, `possible[set] =`),
	tableRule(rowClaimsTest, "a select of null contradicts a row from before the log.", rowClaimsGo,
		`isNullRead && !isAssumed`, `isNullRead`),
	tableRule(rowClaimsTest, "a row may be from before the log.", rowClaimsGo,
		`isListed || isAssumed`, `isListed`),
	tableRule(rowClaimsTest, "where updates may be lost, a statement need not count its snapshot.",
		"consistency/internal/strategy/isolation_rows.go", `if !p.Strength.KeepsUpdates() {`, `if false {`),
	by("engine/solver/txn", "TestRowClaimsAgreeWithSerialOrders", "An update that counted a row found one.", rowClaimsGo,
		`case verbUpdateExisting, verbDeleteExisting:`, `case verbDeleteExisting:`),
})
