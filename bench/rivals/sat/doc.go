// Command sat compares Pinyon's search for a serial order of transactions with the general SAT solver gophersat:
//
//	go run -C bench/rivals ./sat FILE...
//
// Each file is a history of transactions on registers, in which no value is written twice to a key. So each read
// has a known source: the transaction that wrote its value. The level is strong-session-serializable, which asks
// for a serial order that keeps the order of each process. The command prints both verdicts and times.
//
// Pinyon's package txn is used only to parse the history. main.go explains the encoding.
package main
