// Boltserver serves a bbolt database in the current directory, with the commands GET and SET of Redis's protocol.
// The command bench/durable runs it under disk faults.
//
//	boltserver -listen HOST:PORT [-no-sync]
package main
