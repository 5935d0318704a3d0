// Durable checks Pinyon's simulated disk against real stores. With its durable settings, each store must pass every
// disk fault that it is meant to survive. With syncing turned off, a power failure must expose it.
//
//	go run ./bench/durable [-seeds N] [-only REGEXP] [-parallel N] [-out DIR] [-pinyon PROGRAM]
//
// Run it at the root of a clone. It takes about half an hour, and needs /dev/fuse, python3, redis-server and
// PostgreSQL with pg_config. It prints a table, and fails unless every row is as expected. Each run is saved under
// -out, with its output.
//
// Every store runs as a single node, so that replication cannot hide a loss. A run counts as a pass only if a fault was
// verified, and reads succeeded after the last fault. A run that shows nothing, because a trigger never fired for
// example, is listed as undecided, and another seed takes its place.
//
// Read cells.go first, which lists the stores and their faults. The directory stores has the cluster files, and the
// server for SQLite. The server for bbolt is bench/libraries/boltserver.
package main
