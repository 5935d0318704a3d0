package main

// The shortcuts of the readers must agree with the general parsers.
func init() {
	line := func(name, from, to string) mutation {
		return timeRule("TestPlainLinesEqualTheGeneralParser", "shortcuts: "+name, "native_plain.go", from, to)
	}
	event := func(name, from, to string) mutation {
		return fileRule("TestPlainEventsEqualGeneralOnes", "shortcuts: "+name, "importers/ednplain_event.go", from, to)
	}
	txn := func(name, from, to string) mutation {
		return mutation{Name: "shortcuts: " + name, File: "models/transactions.go", Package: "./models",
			Test: "TestTransactionShortcutsEqualTheParser", Old: from, New: to}
	}
	add([]mutation{
		line("a long number may overflow.", `next-at > 18 || `, ``),
		line("a leading zero is invalid.", `s[at] == '0' || `, ``),
		event("a field appears once.", ` || seen&field != 0`, ``),
		event("the time -1 means none.", ` && ev.time >= 0`, ``),
		txn("writes after the last read must match too.", `ok && asked == done`, `ok`),
		txn("a later write may restore the value.", ` && !strings.Contains(c.Rest(), pair[:len(key)+len(",,")])`, ``),
	})
}
