// Package sqlstore runs Pinyon's workloads on one table of a SQL server. The adapters for PostgreSQL and MySQL share
// it, and each brings a Dialect with its own driver. An adapter is a program that performs operations on a store for
// Pinyon's test harness, which records and checks the results; see package adapter.
//
// The table has a key column k and a value column v, which holds JSON text. In statements, {t} stands for the
// table's name, and $1, $2, ... for parameters. Read sqlstore.go first, and then client.go, whose method run sends
// every statement. attach.go and roles.go deal with a server that was already running, and follow.go
// with its failovers.
//
// # Rules that hold everywhere
//
//  1. Keys, values and bounds are parameters. The text of a statement has only constants
//     and the name of the table, which Pinyon chose.
//  2. A statement is sent once. There is no pool and no database/sql, which repeats a
//     statement on another connection.
//  3. A transaction that has an error before COMMIT is never committed, so it failed. An
//     error at COMMIT, or of a write outside a transaction, leaves it pending, unless the
//     SQLSTATE proves that the server rolled it back.
//
// # Terms
//
//	operation   an adapter.Op, with a name F, a Key and an input In; "cas" is compare-and-set
//	outcome     adapter.OK, adapter.Fail (certainly no effect) or adapter.Info (pending: unknown)
//	hint        an extra field of a result that says where the server ordered the operation
//	node        one server, named n1, n2, ...; also called an endpoint
//	workload    the kind of load: registers (kv), set, bank, or transactions (list-append,
//	            rw-register and scans), whose inputs are lists of steps
//	isolation   one of SQL's four levels, which the server is asked for
//	level       one of Pinyon's, which the history is checked against; "timeline" orders the
//	            writes of each key, and lets reads be stale
//	claim       the level that the server's manual promises
//	attach      to use a server that was already running, and that must not be harmed
//	refusal     an error that the server itself sent, as opposed to a failed connection; see Refused
//	Store       the table, with its Writable nodes; Store.Server describes the first of those, and
//	            Store.writers counts how many different servers they are
//	Server      its Product selects the claims, and is Unknown if the manual is not known. ClusterKind
//	            names a cluster with several writable nodes, such as Galera.
//	Dialect     Table creates the table. Get, Put and Append read, set and extend the value of key $1.
//	            Create inserts it if it is absent, and Swap sets it to $2 if it is $3.
//
// # Names from other packages
//
// The servers that an adapter attaches to are the user's, or else disposable: Pinyon has started them from a cluster
// file, and nobody else uses them. An adapter.Site has their URLs, and a unique Name for the run's data. In the
// adapter.Attachment, Create and Remove make and delete that data, Touches describes it, and Removal says how to
// delete it by hand. Replicas has the level that is promised of each replica's reads.
//
// endpoint.Each asks all nodes at once. A server's Role says whether it is a Replica (and why it is Stalled, if it
// receives no writes) or ReadOnly. Equal values of Server mean the same process, of Cluster a group that coordinates
// its writes, and of Origin copies of the same data. Unreadable says why the role is unknown. endpoint.Writable
// picks the primaries from the roles, unless the user's option writable names them, and AsOneCluster spares
// disposable nodes the proof that they are one cluster.
//
// adapter.Value turns stored JSON into an output, with null for nothing. Op.Pair returns the old and the new value
// of a cas. A client embeds route.Conns: To returns its connection to a node, Drop closes one, and Served notes in a
// result which node answered.
package sqlstore
