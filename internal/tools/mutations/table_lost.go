package main

// lostWriteRule is a rule by which a run counts lost writes.
func lostWriteRule(name, from, to string) mutation {
	return mutation{Name: name, File: "harness/internal/checks/lost_ledger.go", Old: from, New: to, Package: "./harness/internal/checks",
		Test: "TestLedgerAgainstSimulatedStore"}
}

func init() {
	add([]mutation{
		lostWriteRule("A write that a later one overwrote is not lost.", `lastReturn >= w.call-l.clockError`, `false`),
		lostWriteRule("A counter that has reached its sum has lost nothing.", `sum >= w.sum`, `sum > w.sum`),
		lostWriteRule("An element that a node has is not lost.", `present[w.value]`,
			`false && present[w.value]`),
		{Name: "A write that shows late is not lost.", File: "harness/internal/checks/lost.go",
			Old: `if c.readsAreFresh() ||`, New: `if !c.readsAreFresh() ||`,
			Package: "./cmd", Test: "TestToyLostWrites"},
		{Name: "Lost writes fail a run only if durability is promised.", File: "harness/internal/checks/lost.go",
			Old: `lost.Fails = c.Promises.Durable &&`, New: `lost.Fails =`,
			Package: "./cmd", Test: "TestToyLostWrites"},
		{Name: "Durability covers only the damage that a store claims to survive.", File: "harness/internal/checks/lost.go",
			Old: `!slices.Contains(survives, e.Kind)`, New: `slices.Contains(survives, e.Kind)`,
			Package: "./harness/internal/checks", Test: "TestLedgerExcusesDamage"},
	})
}
