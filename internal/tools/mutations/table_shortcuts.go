package main

// This file has the mutations for the rules of the quick parsers for common, plain records of history files. Each
// must give the same result as the general parser. doc.go explains the columns of a row.
//
// timeRule and fileRule come from other tables. Both take (test, name, file, from, to), with a file below
// engine/history.

func init() {
	// line makes a row about records of the native format.
	line := func(name, from, to string) mutation {
		return timeRule("TestPlainLinesEqualTheGeneralParser", "shortcuts: "+name, "native_plain.go", from, to)
	}
	// event makes a row about events of Jepsen's EDN format.
	event := func(name, from, to string) mutation {
		return fileRule("TestPlainEventsEqualGeneralOnes", "shortcuts: "+name, "importers/ednplain_event.go", from, to)
	}
	// txn makes a row about decoding the steps of a transaction.
	txn := func(name, from, to string) mutation {
		return mutation{Name: "shortcuts: " + name, File: "models/transactions.go", Package: "./models",
			Test: "TestTransactionShortcutsEqualTheParser", Old: from, New: to}
	}
	// plainTxn makes a row about decoding a plain transaction on registers.
	plainTxn := func(name, from, to string) mutation {
		return mutation{Name: "shortcuts: " + name, File: "models/transactions_plain.go", Package: "./models",
			Test: "TestPlainTransactionsEqualTheParser", Old: from, New: to}
	}
	add([]mutation{
		plainTxn("a long key or value may overflow.", `end-at > 18 || `, ``),
		plainTxn("plain writes after the last read must match too.", `inRest == out[compared:]`, `true`),
		line("a long number may overflow.", `next-at > 18 || `, ``),
		line("a leading zero is invalid.", `s[at] == '0' || `, ``),
		event("a field appears once.", ` || seen&field != 0`, ``),
		event("the time -1 means none.", ` && ev.time >= 0`, ``),
		txn("writes after the last read must match too.", `ok && inRest == outRest`, `ok`),
		txn("a later write may restore the value.", `!strings.Contains(c.Rest(), keyAlone)`, `keyAlone != ""`),
	})
}
