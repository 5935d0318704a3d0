package main

// This file has the mutations for the rules of checking transactions that scan a range of keys. doc.go explains
// the columns of a row.

func init() {
	// rule makes a row whose test is in engine/solver/txn.
	rule := func(test, name, file, from, to string) mutation {
		return mutation{Name: "scans: " + name, File: file, Package: "./engine/solver/txn", Test: test, Old: from, New: to}
	}
	const reference, cases = "TestScansAgainstReference/large", "TestScanCases"
	add([]mutation{
		rule(cases, "a pending delete may have hidden a row.", "engine/solver/txn/history.go", ` || hidesRow(w)`, ` || hidesRow(w) && false`),
		rule(reference, "the replay undoes rows.", "engine/solver/txn/serial.go", `s.table.Set(cell, s.value(cell))`, `s.table.Set(cell, history.Null)`),
		rule(cases, "at repeatable read a scan may miss a row.", "engine/solver/txn/scans.go", `return r.Scan != nil && h.Strength == Repeatable }`, `return false }`),
		rule(cases, "a limit ends the range.", "engine/spec/scans.go", `keys[t.from:t.to], rows)`, `keys[t.from:t.to], nil)`),
		rule(cases, "an initial row counts though no step names it.", "engine/spec/cells.go", `t.numberRows(scans, number)`, `t.numberRows(nil, number)`),
	})
}
