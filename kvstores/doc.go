// Package kvstores holds the example stores, also called fixture stores: small replicated stores that run as real
// processes, and of which the test harness records histories. Each can be started with one deliberate mistake (a
// [Bug]), so every broken store has a correct counterpart. The package shares no code with the checker.
//
// [Stores] lists the stores, and [Lookup] finds one by its name. The function New of a [Store] makes a [Node] from a
// [Config].
//
// # Rules that hold everywhere
//
//  1. A store declares what it claims: a consistency level, and the oracle that reads its
//     hints. The harness checks it against that.
//  2. A reply never says more than the store knows: what may have been applied is never
//     answered with Fail.
//  3. The code that answers takes each hint from its own replica's protocol state; hints
//     cost no message.
//  4. A node listens on loopback, ends with its parent (standard input closes) and on
//     SIGTERM, and speaks to its peers only at the addresses that it was given, so that a
//     proxy can stand between.
package kvstores

// Read kvstores.go first, and then kvsingle.go, the simplest store. Each file kvNAME.go has a function that returns
// the description of one Store. Its function New makes a Node from a Config, which has the node's own ID, the names
// of all Nodes, its data directory Dir, and the Bug to commit. server.go serves a Node over HTTP. Node.Do answers a
// client's Request, whose field F names the operation, and Node.Peer answers a message from another node.
//
// Glossary of names in kvstores.go, protocol.go, journal.go, circle.go and kvsingle.go, whose own comments are brief:
//
//	okay, failed, unknown   make a Reply: done, certainly without effect, or of unknown outcome
//	marshal    encodes a value as JSON
//	journal    an append-only file of JSON records, which a node replays after a restart
//	           (journal.go); wal.go is its counterpart for Raft
//	circle     a node among its peers, with its background goroutines (circle.go)
//	book       a key-value state together with its journal (kvsingle.go)
//	patience   how long a node works on one request
//	carried    a token from one reply that the client sends with its next request
//
// A Store names its Model (the specification of the object), the level that it claims (Claim, or ClaimFor if its
// Options change that), its Ops, and how many Keys a run uses by default. A Bug's Faults are the fault profiles under
// which it shows; "none" means that it needs no fault. Its Workload is the one that shows it. A Store may also
// declare Actions, Moments in its log, and the options of an Upgraded node; kvlsm.go has all three.
//
// A journal's append returns the offset of the record's end, and sync waits until the file is on disk up to such
// an offset. openJournal passes each old record to a function, which decoding or applying makes from one that takes
// the decoded record. A nil journal keeps nothing.
